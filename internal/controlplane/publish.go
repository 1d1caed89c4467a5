package controlplane

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	kerrors "k8s.io/apimachinery/pkg/util/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// publish updates the status of the control plane and the conditions of its
// Machines. If changed details are not written yet, the result is the time until then.
func (r *Reconciler) publish(ctx context.Context, s *scope.Scope, rep report.Report) (time.Duration, error) {
	var errs []error
	key, now := client.ObjectKeyFromObject(s.ControlPlane), time.Now()
	last, _ := r.memory.update(key, func(m *reported) {
		if !isDeleted(s) {
			m.deletion = time.Time{}
		} else if m.deletion.IsZero() {
			m.deletion = now
		}
	})
	// Most Machines of a deleted control plane are gone in moments, and each write is work for Cluster API.
	goneSoon := isDeleted(s) && now.Sub(cmp.Or(last.deletion, now)) < deletionDetails*r.DetailInterval
	for _, name := range s.Names() {
		if goneSoon && !s.Machines[name].DeletionTimestamp.IsZero() {
			continue
		}
		if err := r.publishMachine(ctx, s.Machines[name], rep.MachineConditions[name]); err != nil {
			errs = append(errs, fmt.Errorf("failed to update the conditions of Machine %s: %w", name, err))
		}
	}
	updated := s.ControlPlane
	later := r.DetailInterval - now.Sub(last.published)
	nextStep := r.DetailInterval/stepsPerDetail - now.Sub(last.published)
	showsDeletion := !last.deletion.IsZero() && updated.Status.ObservedGeneration == rep.Status.ObservedGeneration
	switch {
	case equality.Semantic.DeepEqual(updated.Status, rep.Status):
		later = 0
	case later > 0 && equality.Semantic.DeepEqual(withoutDetails(updated.Status), withoutDetails(rep.Status)):
	case later > 0 && goneSoon && showsDeletion:
	case nextStep > 0 && s.Operation == nil && isOnlyNextStep(updated.Status, rep.Status):
		later = nextStep
	default:
		updated = updated.DeepCopy()
		updated.Status = rep.Status
		later = 0
		// The cache contained the last status. Only the listing of snapshots also writes a
		// condition, and writes it again if this patch has replaced it.
		if err := ignoreNotFound(r.Client.Status().Patch(ctx, updated, client.MergeFrom(s.ControlPlane))); err != nil {
			errs = append(errs, fmt.Errorf("failed to update the status: %w", err))
		}
		r.memory.update(key, func(m *reported) { m.published = now })
	}
	return later, kerrors.NewAggregate(append(errs, written.Await(ctx, r.Client, updated)))
}

// deletionDetails is the number of DetailIntervals for which the progress of the deletion of a whole
// control plane is a detail.
const deletionDetails = 6

// stepsPerDetail is the number of steps that the status shows in one DetailInterval. The removal of a server has
// several steps that last only moments.
const stepsPerDetail = 5

// isOnlyNextStep reports whether a control plane goes on by itself, and has the same numbers and true conditions as before.
func isOnlyNextStep(before, after controlplanev1.RKE2ControlPlaneStatus) bool {
	goesOn := func(s controlplanev1.RKE2ControlPlaneStatus) bool {
		return s.Verdict != nil && s.Verdict.State == controlplanev1.VerdictProgressing && len(s.Waits) > 0
	}
	withoutStep := func(s controlplanev1.RKE2ControlPlaneStatus) controlplanev1.RKE2ControlPlaneStatus {
		s = withoutDetails(s)
		s.Waits = nil
		s.Etcd = nil
		s.Verdict = &controlplanev1.Verdict{FailedNewServers: s.Verdict.FailedNewServers}
		return s
	}
	return goesOn(before) && goesOn(after) && equality.Semantic.DeepEqual(withoutStep(before), withoutStep(after))
}

func isDeleted(s *scope.Scope) bool {
	return !s.ControlPlane.DeletionTimestamp.IsZero() || !s.Cluster.DeletionTimestamp.IsZero()
}

// lastContact returns when the workload cluster was last observed. Between observations,
// which are hours apart at rest, watches and the probe observe the cluster. After a failed
// observation the probe no longer counts: an API server also answers the probe without etcd.
func (r *Reconciler) lastContact(run run) time.Time {
	contact := r.Clusters.Probes(run.scope.ClusterKey()).LastSuccess
	r.memory.update(client.ObjectKeyFromObject(run.scope.ControlPlane), func(m *reported) {
		switch {
		case run.observation.WorkloadObserved():
			m.contact = nil
			contact = run.observation.Now
		case m.contact != nil:
			contact = *m.contact
		default:
			if m.observed.After(contact) {
				contact = m.observed
			}
			m.contact = &contact
		}
	})
	return contact
}

// withoutDetails returns a status without messages and timers, and without the difference between
// conditions that are false and unknown.
func withoutDetails(status controlplanev1.RKE2ControlPlaneStatus) controlplanev1.RKE2ControlPlaneStatus {
	out := *status.DeepCopy()
	for i, c := range out.Conditions {
		out.Conditions[i] = metav1.Condition{Type: c.Type}
		if c.Status == metav1.ConditionTrue {
			out.Conditions[i].Status = c.Status
		}
	}
	for i := range out.Waits {
		out.Waits[i].Message = ""
	}
	if v := out.Verdict; v != nil {
		out.Verdict = &controlplanev1.Verdict{State: v.State, StallsAt: v.StallsAt, FailedNewServers: v.FailedNewServers}
	}
	return out
}

// publishMachine applies all conditions of Drover if one of them has changed. An
// apply removes conditions that it does not contain. Unlike a patch of the list of
// conditions, an apply has no conflicts with other controllers.
func (r *Reconciler) publishMachine(ctx context.Context, m *clusterv1.Machine, wanted []metav1.Condition) error {
	updated := m.DeepCopy()
	for _, c := range wanted {
		conditions.Set(updated, c)
	}
	if !needsConditions(m, updated.Status.Conditions) {
		return nil
	}
	var applied []any
	for _, c := range wanted {
		fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(conditions.Get(updated, c.Type))
		if err != nil {
			return err
		}
		applied = append(applied, fields)
	}
	u := &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"conditions": applied}}}
	u.SetGroupVersionKind(clusterv1.GroupVersion.WithKind("Machine"))
	u.SetNamespace(m.Namespace)
	u.SetName(m.Name)
	u.SetUID(m.UID)
	err := r.Client.Status().Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(controlplanev1.FieldManager), client.ForceOwnership)
	if err != nil {
		return ignoreNotFound(err)
	}
	updated.SetResourceVersion(u.GetResourceVersion())
	return written.Await(ctx, r.Client, updated)
}

// needsConditions reports whether a Machine lacks one of the conditions. The generation of a Machine changes several times
// during its start and its deletion, and these changes alone are not worth a write.
func needsConditions(m *clusterv1.Machine, wanted []metav1.Condition) bool {
	isInTransit := !m.Status.NodeRef.IsDefined() || !m.DeletionTimestamp.IsZero()
	return !slices.EqualFunc(m.Status.Conditions, wanted, func(has, want metav1.Condition) bool {
		if isInTransit {
			has.ObservedGeneration = want.ObservedGeneration
		}
		return equality.Semantic.DeepEqual(has, want)
	})
}

// reportWaits reports long waits in events, in the log and in metrics. The events
// have the type Warning if an operator has to act.
func (r *Reconciler) reportWaits(ctx context.Context, run run, v verdict.Result) {
	key := client.ObjectKeyFromObject(run.scope.ControlPlane)
	var waits []report.LongWait
	before, now := r.memory.update(key, func(m *reported) {
		m.waits, waits = report.LongWaits(m.waits, model.Decision{Waits: v.Waits}, run.observation.Now)
		m.phases = report.PhaseStarts(m.phases, run.observation)
	})
	for _, e := range waits {
		kind := corev1.EventTypeNormal
		if e.NeedsOperator {
			kind = corev1.EventTypeWarning
		}
		r.Recorder.Eventf(run.scope.ControlPlane, nil, kind, report.WaitingEvent, e.Action, "%s", e.Note)
		if m := run.scope.Machines[e.Machine]; m != nil {
			r.Recorder.Eventf(m, run.scope.ControlPlane, kind, report.WaitingEvent, e.Action, "%s", e.Note)
		}
		ctrl.LoggerFrom(ctx).Info("Waiting", "cause", e.Note)
	}
	measured.show(key, run.observation, run.decision, v, waits, report.PhaseDurations(before.phases, now.phases, run.observation.Now))
}
