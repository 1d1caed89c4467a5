package extension

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
)

// errForeign means that the Machines are no workers of a MachineDeployment with RKE2.
var errForeign = errors.New("only workers of a MachineDeployment with an RKE2ConfigTemplate and an RKE2ControlPlane are changed in place")

// deployment is a MachineDeployment with the objects that its workers depend on.
type deployment struct {
	*clusterv1.MachineDeployment
	cluster      *clusterv1.Cluster
	controlPlane *controlplanev1.RKE2ControlPlane
}

// loadDeployment reads the MachineDeployment of a Machine or MachineSet.
func loadDeployment(ctx context.Context, r client.Reader, member client.Object) (*deployment, error) {
	key := client.ObjectKey{Namespace: member.GetNamespace(), Name: member.GetLabels()[clusterv1.MachineDeploymentNameLabel]}
	if key.Name == "" {
		return nil, errForeign
	}
	d := &deployment{&clusterv1.MachineDeployment{}, &clusterv1.Cluster{}, &controlplanev1.RKE2ControlPlane{}}
	if err := r.Get(ctx, key, d.MachineDeployment); err != nil {
		return nil, fmt.Errorf("failed to get MachineDeployment %s: %w", key, err)
	}
	key.Name = d.Spec.ClusterName
	if err := r.Get(ctx, key, d.cluster); err != nil {
		return nil, fmt.Errorf("failed to get Cluster %s: %w", key, err)
	}
	key, ok := scope.ControlPlaneOf(d.cluster)
	if !ok {
		return nil, errForeign
	}
	if err := r.Get(ctx, key, d.controlPlane); err != nil {
		return nil, fmt.Errorf("failed to get RKE2ControlPlane %s: %w", key, err)
	}
	return d, nil
}

// mode returns the mode of the workers. The error is for the user.
func (d *deployment) mode() (controlplanev1.InPlaceMode, error) {
	return modeOf(d.Name, d.Annotations, d.controlPlane.Spec.Rollout.InPlace.Mode)
}

func modeOf(deployment string, annotated map[string]string, inherited controlplanev1.InPlaceMode) (controlplanev1.InPlaceMode, error) {
	text, ok := annotated[controlplanev1.InPlaceAnnotation]
	if !ok {
		return cmp.Or(inherited, controlplanev1.InPlaceNever), nil
	}
	if mode := controlplanev1.InPlaceMode(text); mode == controlplanev1.InPlaceNever || mode.Enabled() {
		return mode, nil
	}
	return "", fmt.Errorf("annotation %s of MachineDeployment %s has the invalid value %.40q: use Never, Prefer or Require",
		controlplanev1.InPlaceAnnotation, deployment, text)
}

// members lists the Machines of the MachineDeployment.
func (d *deployment) members(ctx context.Context, r client.Reader) ([]clusterv1.Machine, error) {
	return members(ctx, r, d.MachineDeployment)
}

func members(ctx context.Context, r client.Reader, md *clusterv1.MachineDeployment) ([]clusterv1.Machine, error) {
	list := &clusterv1.MachineList{}
	err := r.List(ctx, list, client.InNamespace(md.Namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: md.Spec.ClusterName, clusterv1.MachineDeploymentNameLabel: md.Name})
	if err != nil {
		return nil, fmt.Errorf("failed to list the Machines of MachineDeployment %s: %w", md.Name, err)
	}
	return list.Items, nil
}

// frozen returns why nothing may be written for a Machine, empty if it may.
func (d *deployment) frozen(m *clusterv1.Machine) string {
	if annotations.IsPaused(d.cluster, d.cluster) {
		return "Cluster " + d.cluster.Name + " is paused"
	}
	return workers.Worker{Machine: m}.Frozen()
}

// paused returns why the next step of a change may not begin, empty if it may.
func (d *deployment) paused() string {
	if annotations.HasPaused(d.controlPlane) {
		return "RKE2ControlPlane " + d.controlPlane.Name + " is paused"
	}
	return workers.OfDeployment(d.MachineDeployment).Paused()
}

// usesRKE2 reports whether the spec of a Machine, or of the Machines of a set, references a config of the kind.
func usesRKE2(spec *clusterv1.MachineSpec, kind string) bool {
	return spec.Bootstrap.ConfigRef.APIGroup == bootstrapv1.GroupVersion.Group && spec.Bootstrap.ConfigRef.Kind == kind
}

// isWorker reports whether RKE2 runs on the Machine, and not as a server.
func isWorker(m *clusterv1.Machine) bool {
	return workers.Is(m) && workers.HasRKE2Config(&m.Spec)
}

// watches reports whether this manager is responsible for the workers.
func (e *Extension) watches(d *deployment) bool {
	return e.WatchFilter == "" || d.controlPlane.Labels[clusterv1.WatchLabel] == e.WatchFilter
}

func (e *Extension) watchesNamespace(namespace string) bool {
	return e.Namespace == "" || e.Namespace == namespace
}
