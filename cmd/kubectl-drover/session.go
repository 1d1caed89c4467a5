package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/pflag"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrapdata"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/observe"
	"github.com/drover-project/drover/internal/places"
	"github.com/drover-project/drover/internal/plugin/permission"
	"github.com/drover-project/drover/internal/plugin/readonly"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// userAgent is the user agent for all API servers.
const userAgent = "kubectl-drover"

// lookTimeout returns the deadline of one observation. Each call has a shorter
// deadline.
func lookTimeout(ctx context.Context) time.Duration {
	return 3 * workload.TimeoutsOf(ctx).Observation()
}

// access is the kubeconfig, chosen by the rules of kubectl.
type access struct {
	rules     *clientcmd.ClientConfigLoadingRules
	overrides clientcmd.ConfigOverrides
}

// add adds the flags that choose a kubeconfig and override its values.
func (a *access) add(flags *pflag.FlagSet) {
	a.rules = clientcmd.NewDefaultClientConfigLoadingRules()
	flags.StringVar(&a.rules.ExplicitPath, "kubeconfig", "", "Path to the kubeconfig of the management cluster")
	clientcmd.BindOverrideFlags(&a.overrides, flags, clientcmd.RecommendedConfigOverrideFlags(""))
}

// session reads one Cluster with the operator's permissions.
type session struct {
	client    client.Client
	observer  *observe.Observer
	connector *connect.Connector
	denied    *permission.Recorder
	key       client.ObjectKey
	// dryRuns is the only access with which the session may send a write, and only as a dry run.
	dryRuns *rest.Config
}

// open returns a session for a Cluster in the chosen namespace. Nothing is read
// yet.
func (a *access) open(cluster string) (*session, error) {
	config, key, err := a.load(cluster)
	if err != nil {
		return nil, err
	}
	return newSession(config, key)
}

// load returns the chosen management cluster, and the key of a Cluster in the chosen
// namespace.
func (a *access) load(cluster string) (*rest.Config, client.ObjectKey, error) {
	// Log lines of libraries would disturb the output. Errors are returned anyway.
	log.SetLogger(logr.Discard())
	klog.SetLogger(logr.Discard())
	kubeconfig := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(a.rules, &a.overrides)
	config, err := kubeconfig.ClientConfig()
	if err != nil {
		return nil, client.ObjectKey{}, fmt.Errorf("kubeconfig: %w", err)
	}
	namespace, _, err := kubeconfig.Namespace()
	if err != nil {
		return nil, client.ObjectKey{}, fmt.Errorf("kubeconfig: %w", err)
	}
	return config, client.ObjectKey{Namespace: namespace, Name: cluster}, nil
}

func newSession(config *rest.Config, key client.ObjectKey) (*session, error) {
	denied := &permission.Recorder{}
	config = rest.CopyConfig(config)
	config.UserAgent = userAgent
	dryRuns := rest.CopyConfig(config)
	dryRuns.Timeout = cmp.Or(config.Timeout, readonly.CallTimeout)
	denied.Watch(permission.Management, config)
	c, err := readonly.New(config)
	if err != nil {
		return nil, err
	}
	clusters := workload.Kubeconfigs{Secrets: c, UserAgent: userAgent, Adjust: func(w *rest.Config) { denied.Watch(permission.Workload, w) }}
	s := &session{client: c, denied: denied, key: key, dryRuns: dryRuns}
	s.connector = &connect.Connector{Secrets: c, Clusters: workload.New(clusters), Kubeconfigs: &clusters, Members: etcd.NewPool(time.Now)}
	s.observer = observe.New(observe.Options{
		Client: c, Live: c, Connector: s.connector, Dial: notFromHere, AskSurvivors: true, Standing: places.Reported,
		// The flags of the manager are not known here.
		BootstrapData: bootstrapdata.Settings{CrossNamespaceReferences: true},
	})
	return s, nil
}

// notFromHere replaces the network: the operator's machine can't show whether
// servers reach the registration address.
func notFromHere(context.Context, string, string) (net.Conn, error) {
	return nil, errors.New("not checked from an operator's machine")
}

// load reads the Cluster, its control plane and their objects.
func (s *session) load(ctx context.Context) (*scope.Scope, error) {
	cluster := &clusterv1.Cluster{}
	if err := s.client.Get(ctx, s.key, cluster); err != nil {
		return nil, fmt.Errorf("failed to read Cluster %s: %w", s.key, err)
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return nil, fmt.Errorf("the control plane of Cluster %s is %s %q, not an %s", s.key, cluster.Spec.ControlPlaneRef.Kind, key.Name, scope.ControlPlaneKind.Kind)
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := s.client.Get(ctx, key, cp); err != nil {
		return nil, fmt.Errorf("failed to read RKE2ControlPlane %s: %w", key, err)
	}
	return scope.Load(ctx, s.client, s.client, cp)
}
