package observe

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload/drainrule"
	"github.com/drover-project/drover/internal/workload/pdb"
)

// drainEnded reports whether the status of a Machine shows that the drain and the wait
// for volumes were completed, or waived by the user. The Machine controller also
// reaches the pre-terminate hook without both (ADR 22).
func drainEnded(m *clusterv1.Machine, infra scope.External) bool {
	hostIsDeleted := infra.Object != nil && !infra.Object.GetDeletionTimestamp().IsZero()
	if infra.Missing || hostIsDeleted {
		return true // the pods end with the host, and Cluster API 1.14 skips the drain
	}
	d, limits := cmp.Or(m.Status.Deletion, &clusterv1.MachineDeletionStatus{}), m.Spec.Deletion
	ended := func(exclusion string, condition clusterv1.ConditionType, began metav1.Time, timeout *int32) bool { //nolint:staticcheck // see below
		if _, excluded := m.Annotations[exclusion]; excluded {
			return true
		}
		// Only these deprecated conditions distinguish a completed step from one that was given up.
		conditions := m.GetV1Beta1Conditions()
		i := slices.IndexFunc(conditions, func(c clusterv1.Condition) bool { return c.Type == condition }) //nolint:staticcheck // see above
		if i < 0 {
			return !began.IsZero()
		}
		return conditions[i].Status == corev1.ConditionTrue || timedOut(began.Time, desired.PreTerminateSince(m), timeout)
	}
	return ended(clusterv1.ExcludeNodeDrainingAnnotation, clusterv1.DrainingSucceededV1Beta1Condition, d.NodeDrainStartTime, limits.NodeDrainTimeoutSeconds) &&
		ended(clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation, clusterv1.VolumeDetachSucceededV1Beta1Condition, d.WaitForNodeVolumeDetachStartTime, limits.NodeVolumeDetachTimeoutSeconds)
}

// timedOut reports whether a step has lasted for its timeout. Both times come from the
// Machine controller. Without an end, the step may have been given up at any time.
func timedOut(began, end time.Time, seconds *int32) bool {
	hasTimeout := seconds != nil && *seconds > 0
	if !hasTimeout || began.IsZero() || end.IsZero() {
		return false
	}
	return end.Sub(began) >= time.Duration(*seconds)*time.Second
}

// countRemaining counts the pods or volumes of each Node that is being drained. Only a falling number matters, so pods
// that a drain skips may count. After a failed read, the number is unknown.
func countRemaining(ctx context.Context, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		beforeRestart := m.Change != nil && m.Change.Step == model.StepDrain && m.Change.State == model.ChangeRunning
		switch {
		case w.session == nil, !m.Node.Value.Exists:
		case m.Phase == model.PhaseWaitingForVolumes:
			if volumes, err := w.session.Workload.VolumeAttachments(ctx, m.NodeName); err == nil {
				m.Remaining = new(len(volumes) + len(w.nodes[m.NodeName].Status.VolumesAttached))
			}
		case m.Phase == model.PhaseDraining, beforeRestart:
			if pods, err := w.session.Workload.PodsOn(ctx, m.NodeName); err == nil {
				m.Remaining = new(len(slices.DeleteFunc(pods, hasEnded)))
			}
		}
	}
}

// findProtected adds the pods that PDBs protect on each Node whose drain has ended without success. The Machine
// controller reports nothing about these pods when its timeout ends. On a host that is gone, no drain ends a pod.
func (o *Observer) findProtected(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		machine := s.Machines[m.Name]
		switch {
		case !m.Deleting:
			if r, _ := restart.RecordOf(machine); r.Protected.Count > 0 {
				m.Protected = &r.Protected
			}
		case !isPastDrain(m), m.HostGone().IsYes(), drainSucceeded(machine):
		case w.session != nil:
			m.Protected = &model.ProtectedPods{Unknown: true}
			rules, _ := drainrule.For(ctx, o.Live, s.Cluster, machine) // without the rules, more pods count
			if names, err := pdb.Protected(ctx, w.session.Workload, rules, m.NodeName); err == nil {
				m.Protected = new(model.Protect(names))
			}
		case !observed.ControlPlane.HasMembers(): // else the Machine is not released before the cluster responds
			m.Protected = &model.ProtectedPods{Unknown: true}
		}
	}
}

// isPastDrain reports whether the Machine controller has left the drain behind, while Drover still keeps the host.
func isPastDrain(m *model.Machine) bool {
	isPast := m.Phase == model.PhaseWaitingForVolumes || (m.Phase == model.PhaseWaitingForPreTerm && !m.DrainSkipped)
	keepsOnlyHost := m.PreTerminateHook && !m.PreDrainHook
	return isPast && m.NodeName != "" && keepsOnlyHost
}

func drainSucceeded(m *clusterv1.Machine) bool {
	return slices.ContainsFunc(m.GetV1Beta1Conditions(), func(c clusterv1.Condition) bool { //nolint:staticcheck // see drainEnded
		return c.Type == clusterv1.DrainingSucceededV1Beta1Condition && c.Status == corev1.ConditionTrue
	})
}

func hasEnded(pod corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
}
