package preflight

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/plan/remediation"
)

// RemediatedEvent reports that Drover has deleted a failed worker whose rollout waits for a maintenance window.
//
// Normal event on: RKE2ControlPlane.
const RemediatedEvent = "WorkerRemediated"

// NotRemediatedEvent reports why a failed worker stays while its rollout waits for a maintenance window.
//
// Warning event on: RKE2ControlPlane.
const NotRemediatedEvent = "WorkerNotRemediated"

// remediationRecheck is the interval while a failed worker is left. No watch reports that a window has closed, or that
// another reason to wait has ended.
const remediationRecheck = time.Minute

// isLeftToRollout reports whether the MachineSet of a marked worker leaves the deletion to the rollout of the
// MachineDeployment.
func isLeftToRollout(m clusterv1.Machine) bool {
	return m.DeletionTimestamp.IsZero() && conditions.IsFalse(&m, clusterv1.MachineOwnerRemediatedCondition) &&
		conditions.GetReason(&m, clusterv1.MachineOwnerRemediatedCondition) == clusterv1.MachineSetMachineCannotBeRemediatedReason
}

// remediate deletes at most one failed worker, as the rules of package remediation decide. The result is the time until
// the next look, zero for none.
func (r *Reconciler) remediate(ctx context.Context, cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) (time.Duration, error) {
	if !cp.Spec.Rollout.InPlace.WorkersFollowWindows {
		return 0, nil
	}
	// The cache only saves requests. The decision uses none of its objects.
	cached := &clusterv1.MachineList{}
	if err := listOfCluster(ctx, r.Client, cluster, cached, client.UnsafeDisableDeepCopy); err != nil {
		return 0, err
	}
	if !slices.ContainsFunc(cached.Items, isLeftToRollout) {
		return 0, nil
	}
	s, err := r.survey(ctx, client.ObjectKeyFromObject(cluster))
	if err != nil || s.cp == nil {
		return remediationRecheck, err
	}
	for i := range s.machines.Items {
		m := &s.machines.Items[i]
		if !isLeftToRollout(*m) {
			continue
		}
		switch d := remediation.Next(r.factsOf(ctx, s, m)); {
		case d.Delete:
			return remediationRecheck, r.deleteWorker(ctx, s.cp, m)
		case d.Problem != "":
			r.Recorder.Eventf(s.cp, m, corev1.EventTypeWarning, NotRemediatedEvent, d.Rule,
				"The failed worker %s stays while its rollout waits for a maintenance window, because %s", m.Name, d.Problem)
		default:
			ctrl.LoggerFrom(ctx).V(1).Info("Leaving a marked worker", "Machine", m.Name, "rule", d.Rule)
		}
	}
	return remediationRecheck, nil
}

// deleteWorker fails if the Machine has changed since the decision, for example if the worker has recovered.
func (r *Reconciler) deleteWorker(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) error {
	if err := r.Client.Delete(ctx, m, client.Preconditions{UID: &m.UID, ResourceVersion: &m.ResourceVersion}); err != nil {
		return fmt.Errorf("failed to delete Machine %s: %w", client.ObjectKeyFromObject(m), err)
	}
	r.Recorder.Eventf(cp, m, corev1.EventTypeNormal, RemediatedEvent, "Delete",
		"Deleted the failed worker %s, because its rollout waits for a maintenance window", m.Name)
	m.DeletionTimestamp = ptr.To(metav1.Now())
	return written.Await(ctx, r.Client, m)
}
