// Package inspect observes one cluster with the operator's permissions and the manager's own code, to explain the
// cluster or to plan a change.
package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/input/crossnamespace"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/permission"
	"github.com/drover-project/drover/internal/plugin/readonly"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// UserAgent is the user agent for all API servers.
const UserAgent = "kubectl-drover"

// LookTimeout returns the deadline of one observation. Each call has a shorter
// deadline.
func LookTimeout(ctx context.Context) time.Duration {
	return 3 * workload.TimeoutsOf(ctx).Observation()
}

// Session reads one Cluster with the operator's permissions.
type Session struct {
	Client    client.Client
	observer  *observe.Observer
	Connector *connect.Connector
	Denied    *permission.Recorder
	Key       client.ObjectKey
	// controlPlane is the name that the operator gave instead of the Cluster's, empty for none.
	controlPlane string
	// dryRuns is the only access with which the session may send a write, and only as a dry run.
	dryRuns *rest.Config
	// neededSecrets are the Secrets that a full view of the last observation needs.
	neededSecrets []string
}

// NewSession returns a Session for a Cluster. Nothing is read yet.
func NewSession(config *rest.Config, key client.ObjectKey) (*Session, error) {
	denied := &permission.Recorder{}
	config = rest.CopyConfig(config)
	config.UserAgent = UserAgent
	dryRuns := rest.CopyConfig(config)
	dryRuns.Timeout = cmp.Or(config.Timeout, readonly.CallTimeout)
	denied.Watch(permission.Management, config)
	c, err := readonly.New(config)
	if err != nil {
		return nil, err
	}
	clusters := workload.Kubeconfigs{Secrets: c, UserAgent: UserAgent, Unlimited: true, Adjust: func(w *rest.Config) { denied.Watch(permission.Workload, w) }}
	s := &Session{Client: c, Denied: denied, Key: key, dryRuns: dryRuns}
	s.Connector = &connect.Connector{Secrets: c, Clusters: workload.New(clusters), Kubeconfigs: &clusters, Members: etcd.NewPool(time.Now)}
	s.observer = observe.New(observe.Options{
		Client: c, Live: withoutPools{c}, Connector: s.Connector, Dial: notFromHere, AskSurvivors: true, AfterStart: true, SlotState: reportedSlot, Waves: reportedWaves,
		// The flags of the manager are not known here.
		BootstrapData: bootstrapdata.Settings{CrossNamespaceReferences: crossnamespace.All()},
	})
	return s, nil
}

// notFromHere replaces the network: the operator's machine can't show whether
// servers reach the registration address.
func notFromHere(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("not checked from an operator's machine")
}

// absence is the error for a Cluster that has no control plane yet, or no longer. That is no fault.
type absence struct{ doing, next string }

// Error implements error.
func (a absence) Error() string { return a.doing + ": " + a.next }

var (
	notCreated = absence{"not started yet", "the topology creates the control plane; the condition TopologyReconciled of the Cluster shows the progress"}
	gone       = absence{"being deleted", "the control plane is gone, and Cluster API deletes the rest of the Cluster"}
)

// Resolve sets the name of the Cluster if the Key has the name of its control plane. Load reports a missing Cluster or permission.
func (s *Session) Resolve(ctx context.Context) error {
	// Each command for one cluster begins here. In a wrong context, a missing Cluster would hide the cause.
	for _, kind := range []schema.GroupVersionKind{controlplanev1.GroupVersion.WithKind(scope.ControlPlaneKind.Kind), clusterv1.GroupVersion.WithKind(clusterv1.ClusterKind)} {
		if _, err := s.Client.RESTMapper().RESTMapping(kind.GroupKind(), kind.Version); meta.IsNoMatchError(err) {
			return errors.New(readonly.NotServed(s.dryRuns.Host, kind.GroupVersion()))
		} else if err != nil {
			return fmt.Errorf("failed to read Cluster %s: %w", s.Key, err)
		}
	}
	switch err := s.Client.Get(ctx, s.Key, &clusterv1.Cluster{}); {
	case err == nil, apierrors.IsForbidden(err):
		return nil
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("failed to read Cluster %s: %w", s.Key, err)
	}
	if cp := (&controlplanev1.RKE2ControlPlane{}); s.Client.Get(ctx, s.Key, cp) == nil {
		s.controlPlane = cp.Name
		s.Key.Name = fleet.ClusterOf(cp).Name
	}
	s.Denied.Clear()
	return nil
}

// Load reads the Cluster, its control plane and their objects.
func (s *Session) Load(ctx context.Context) (*scope.Scope, error) {
	cluster := &clusterv1.Cluster{}
	if err := s.Client.Get(ctx, s.Key, cluster); apierrors.IsNotFound(err) && s.controlPlane != "" {
		return nil, fmt.Errorf("RKE2ControlPlane %s/%s has no Cluster, and Drover does nothing until a Cluster names it in spec.controlPlaneRef: %w",
			s.Key.Namespace, s.controlPlane, err)
	} else if err != nil {
		return nil, fmt.Errorf("failed to read Cluster %s: %w", s.Key, err)
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if cluster.Spec.Topology.IsDefined() && !cluster.Spec.ControlPlaneRef.IsDefined() {
		return nil, notCreated
	}
	if !ok {
		return nil, fmt.Errorf("the control plane of Cluster %s is %s %q, not an %s", s.Key, cluster.Spec.ControlPlaneRef.Kind, key.Name, scope.ControlPlaneKind.Kind)
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := s.Client.Get(ctx, key, cp); apierrors.IsNotFound(err) && !cluster.DeletionTimestamp.IsZero() {
		return nil, gone
	} else if err != nil {
		return nil, fmt.Errorf("failed to read RKE2ControlPlane %s: %w", key, err)
	}
	// Cluster API sets the owner some time after the creation.
	owned := cp.DeepCopy()
	if !slices.ContainsFunc(cp.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == clusterv1.ClusterKind }) {
		owned.OwnerReferences = []metav1.OwnerReference{{APIVersion: clusterv1.GroupVersion.String(), Kind: clusterv1.ClusterKind, Name: cluster.Name}}
	}
	sc, err := scope.Load(ctx, s.Client, s.Client, owned)
	if err == nil {
		sc.ControlPlane = cp
	}
	return sc, err
}
