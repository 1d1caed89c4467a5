package snapshot

import (
	"context"
	"errors"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

// hostDeleted is bucket.ErrNotFound for a file whose host is deleted. The value is the name of the Node.
type hostDeleted string

func (e hostDeleted) Error() string {
	return "the file was only on the host of Node " + string(e) + ", and was deleted with that host"
}

// Is makes errors.Is find bucket.ErrNotFound.
func (hostDeleted) Is(target error) bool { return target == bucket.ErrNotFound }

// losesHost reports whether Cluster API has asked for the deletion of the host of a Machine.
func losesHost(m *clusterv1.Machine) bool {
	return !m.DeletionTimestamp.IsZero() && model.Phase(conditions.GetReason(m, clusterv1.MachineDeletingCondition)).PastHooks()
}

// clusterOfLostDisk returns the Cluster of a server whose host is deleted with the snapshots. No bucket is listed for that.
func (r *Reconciler) clusterOfLostDisk(o client.Object) string {
	m, isMachine := o.(*clusterv1.Machine)
	owner := metav1.GetControllerOfNoCopy(o)
	if !isMachine || !losesHost(m) || owner == nil {
		return ""
	}
	if owner.Kind != scope.ControlPlaneKind.Kind {
		return ""
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	// A read of the cache does not wait.
	if err := r.Client.Get(context.Background(), client.ObjectKey{Namespace: m.Namespace, Name: owner.Name}, cp); err != nil || !desired.KeepsSnapshotsOnHost(cp) {
		return ""
	}
	return m.Spec.ClusterName
}

// reportDeletedHosts reports the snapshots of deleted hosts as missing, and returns their files. That needs no listing,
// which fails during a replacement, and for as long as the next server does not run.
func (r *Reconciler) reportDeletedHosts(ctx context.Context, namespace, cluster string) (lost []string, _ error) {
	known, machines := &controlplanev1.RKE2SnapshotList{}, &clusterv1.MachineList{}
	if err := r.Client.List(ctx, known, client.InNamespace(namespace)); err != nil {
		return nil, fmt.Errorf("failed to list RKE2Snapshots: %w", err)
	}
	if err := r.Live.List(ctx, machines, client.InNamespace(namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: cluster}, client.HasLabels{clusterv1.MachineControlPlaneLabel}); err != nil {
		return nil, fmt.Errorf("failed to list Machines: %w", err)
	}
	var errs []error
	for i := range known.Items {
		s := &known.Items[i]
		isOnHost := s.Spec.ClusterName == cluster && s.Status.OnHost && s.Status.NodeName != ""
		hasFile := func(m clusterv1.Machine) bool { return m.Status.NodeRef.Name == s.Status.NodeName && !losesHost(&m) }
		if !isOnHost || slices.ContainsFunc(machines.Items, hasFile) {
			continue
		}
		lost = append(lost, s.Status.File)
		if conditions.IsTrue(s, controlplanev1.SnapshotAvailableCondition) && !annotations.HasPaused(s) {
			errs = append(errs, r.report(ctx, s, bucket.Object{}, hostDeleted(s.Status.NodeName)))
		}
	}
	return lost, errors.Join(errs...)
}
