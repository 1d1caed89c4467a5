package bootstrap

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/scope"
)

const (
	configKind       = "RKE2Config"
	controlPlaneKind = "RKE2ControlPlane"
	machineKind      = "Machine"
	poolKind         = "MachinePool"
)

// target contains the owner of the data and the state of its bootstrap.
type target struct {
	bootstrapdata.Target
	// boot is the state of the machine after the data were created.
	boot *boot
	// controlPlane is what the data were rendered with.
	controlPlane *controlplanev1.RKE2ControlPlane
	// servers is the result of otherServers, nil before the first call.
	servers *clusterv1.MachineList
}

// target returns the owner and the Cluster of a config, nil if one of them does not exist yet. No condition is
// necessary, because Cluster API sets the owner and the watch reports the change.
func (r *Reconciler) target(ctx context.Context, config *bootstrapv1.RKE2Config) (*target, error) {
	log := ctrl.LoggerFrom(ctx)
	t := &target{Target: bootstrapdata.Target{Config: config, Cluster: &clusterv1.Cluster{}}}
	ref := bootstrapdata.OwnerOf(config, clusterv1.GroupVersion.Group, machineKind)
	if ref != nil {
		t.Machine = &clusterv1.Machine{}
	} else {
		ref = bootstrapdata.OwnerOf(config, clusterv1.GroupVersion.Group, poolKind)
		if ref == nil {
			log.V(4).Info("No Machine and no MachinePool owns this RKE2Config yet")
			return nil, nil
		}
		t.Pool = &clusterv1.MachinePool{}
	}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: config.Namespace, Name: ref.Name}, t.Owner())
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("failed to get %s %s/%s: %w", ref.Kind, config.Namespace, ref.Name, err)
	}
	name := t.clusterName()
	err = r.Client.Get(ctx, client.ObjectKey{Namespace: config.Namespace, Name: name}, t.Cluster)
	if apierrors.IsNotFound(err) {
		log.V(4).Info("The Cluster does not exist yet", "Cluster", name)
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("failed to get Cluster %s/%s: %w", config.Namespace, name, err)
	}
	return t, nil
}

// ownerName returns kind and name of the owner for messages.
func (t *target) ownerName() string {
	if t.Pool != nil {
		return poolKind + " " + t.Pool.Name
	}
	return machineKind + " " + t.Machine.Name
}

func (t *target) clusterName() string {
	if t.Pool != nil {
		return t.Pool.Spec.ClusterName
	}
	return t.Machine.Spec.ClusterName
}

// otherServers returns the Machines of the cluster's other servers, sorted by name. The read bypasses the cache,
// because a missing Machine could be the first server. A reconcile reads only once.
func (r *Reconciler) otherServers(ctx context.Context, t *target) ([]clusterv1.Machine, error) {
	if t.servers != nil {
		return t.servers.Items, nil
	}
	list := &clusterv1.MachineList{}
	err := r.APIReader.List(ctx, list, client.InNamespace(t.Cluster.Namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: t.Cluster.Name}, client.HasLabels{clusterv1.MachineControlPlaneLabel})
	if err != nil {
		return nil, fmt.Errorf("failed to list the servers of Cluster %s: %w", t.ClusterKey(), err)
	}
	list.Items = slices.DeleteFunc(list.Items, func(m clusterv1.Machine) bool { return t.Machine != nil && m.Name == t.Machine.Name })
	slices.SortFunc(list.Items, func(a, b clusterv1.Machine) int { return strings.Compare(a.Name, b.Name) })
	t.servers = list
	return list.Items, nil
}

// controlPlane returns the control plane of the cluster: for a server the owner of its Machine, for a worker the
// control plane of the Cluster. The read bypasses the cache, because an annotation that determines settings of all
// servers is written shortly before the first Machine.
func (r *Reconciler) controlPlane(ctx context.Context, t *target) (*controlplanev1.RKE2ControlPlane, error) {
	name, err := t.controlPlaneName()
	if err != nil {
		return nil, err
	}
	controlPlane := &controlplanev1.RKE2ControlPlane{}
	err = r.APIReader.Get(ctx, client.ObjectKey{Namespace: t.Config.Namespace, Name: name}, controlPlane)
	if apierrors.IsNotFound(err) {
		return nil, bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason, "waiting for RKE2ControlPlane %s to exist", name)
	}
	if err != nil {
		return nil, fmt.Errorf("failed to get RKE2ControlPlane %s/%s: %w", t.Config.Namespace, name, err)
	}
	return controlPlane, scope.RestoreFirstServerBy(ctx, r.APIReader, t.ClusterKey(), controlPlane)
}

func (t *target) controlPlaneName() (string, error) {
	if t.IsServer() {
		ref := bootstrapdata.OwnerOf(t.Machine, controlplanev1.GroupVersion.Group, controlPlaneKind)
		if ref == nil {
			return "", bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
				"Machine %s has the label %s but no owner of kind RKE2ControlPlane: create servers through an RKE2ControlPlane",
				t.Machine.Name, clusterv1.MachineControlPlaneLabel)
		}
		return ref.Name, nil
	}
	ref := t.Cluster.Spec.ControlPlaneRef
	switch {
	case !ref.IsDefined():
		return "", bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"Cluster %s has no control plane: set spec.controlPlaneRef to an RKE2ControlPlane", t.Cluster.Name)
	case ref.Kind != controlPlaneKind || ref.APIGroup != controlplanev1.GroupVersion.Group:
		return "", bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"the control plane of Cluster %s is a %s of group %s; an RKE2Config requires an RKE2ControlPlane",
			t.Cluster.Name, ref.Kind, ref.APIGroup)
	}
	return ref.Name, nil
}
