package preflight

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/written"
)

// RemediatedEvent reports that Drover has deleted a failed worker whose rollout waits for a maintenance window.
//
// Normal event on: RKE2ControlPlane.
const RemediatedEvent = "WorkerRemediated"

// remediationRecheck is the interval while a failed worker is left. No watch reports that a window has closed.
const remediationRecheck = time.Minute

// isLeftToRollout reports whether a MachineHealthCheck has marked a worker, and its MachineSet leaves the deletion to
// the rollout of the MachineDeployment.
func isLeftToRollout(m *clusterv1.Machine) bool {
	return m.DeletionTimestamp.IsZero() && conditions.IsFalse(m, clusterv1.MachineHealthCheckSucceededCondition) &&
		conditions.GetReason(m, clusterv1.MachineOwnerRemediatedCondition) == clusterv1.MachineSetMachineCannotBeRemediatedReason
}

// remediate deletes one failed worker whose rollout waits for a maintenance window. Its MachineSet then creates a worker
// with the previous settings. The result is the time until the next look, zero for none.
func (r *Reconciler) remediate(ctx context.Context, cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) (time.Duration, error) {
	if !cp.Spec.Rollout.InPlace.WorkersFollowWindows {
		return 0, nil
	}
	list := &clusterv1.MachineList{}
	if err := r.Client.List(ctx, list, client.InNamespace(cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: cluster.Name},
		client.UnsafeDisableDeepCopy); err != nil {
		return 0, fmt.Errorf("failed to list the Machines of Cluster %s: %w", client.ObjectKeyFromObject(cluster), err)
	}
	var recheck time.Duration
	for i := range list.Items {
		m := &list.Items[i]
		if !isLeftToRollout(m) {
			continue
		}
		recheck = remediationRecheck
		// Without working servers, all workers look failed.
		serversWork := isInService(cp) && conditions.IsTrue(cp, clusterv1.AvailableCondition)
		if serversWork && r.isWindowClosed(cp) && isNextBesideUpdate(m, list.Items) {
			return recheck, r.deleteWorker(ctx, cp, m.DeepCopy())
		}
	}
	return recheck, nil
}

// isWindowClosed is also true for an invalid window, which keeps workers waiting too.
func (r *Reconciler) isWindowClosed(cp *controlplanev1.RKE2ControlPlane) bool {
	calendar, errs := window.Parse(field.NewPath("spec", "rollout", "windows"), cp.Spec.Rollout.Windows)
	return len(errs) > 0 || !calendar.NextOpening(r.Now()).IsZero()
}

// isNextBesideUpdate reports whether the MachineDeployment of a worker changes another worker in place, and deletes none.
func isNextBesideUpdate(m *clusterv1.Machine, all []clusterv1.Machine) bool {
	deployment := m.Labels[clusterv1.MachineDeploymentNameLabel]
	pool := slices.DeleteFunc(slices.Clone(all), func(other clusterv1.Machine) bool {
		return other.Labels[clusterv1.MachineDeploymentNameLabel] != deployment
	})
	isUpdating := func(m clusterv1.Machine) bool {
		return metav1.HasAnnotation(m.ObjectMeta, clusterv1.UpdateInProgressAnnotation)
	}
	isDeleting := func(m clusterv1.Machine) bool { return !m.DeletionTimestamp.IsZero() }
	mayGo := deployment != "" && !annotations.HasPaused(m) && !isUpdating(*m)
	return mayGo && slices.ContainsFunc(pool, isUpdating) && !slices.ContainsFunc(pool, isDeleting)
}

// deleteWorker fails if the worker has changed, for example if the worker has recovered.
func (r *Reconciler) deleteWorker(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) error {
	if err := r.Client.Delete(ctx, m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion}); err != nil {
		return fmt.Errorf("failed to delete Machine %s: %w", client.ObjectKeyFromObject(m), err)
	}
	r.Recorder.Eventf(cp, m, corev1.EventTypeNormal, RemediatedEvent, "Delete",
		"Deleted the failed worker %s, because its rollout waits for a maintenance window", m.Name)
	m.DeletionTimestamp = ptr.To(metav1.Now())
	return written.Await(ctx, r.Client, m)
}
