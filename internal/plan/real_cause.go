package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// The ways out that an operator takes on a host.
const (
	raiseQuota  = "raise etcd's quota on each server with the steps that kubectl drover explain prints; do not delete Machines"
	mendDrift   = "follow the steps that kubectl drover explain prints; do not delete a Node"
	allowMirror = "exempt RKE2's static pods in kube-system from the policy or the quota; do not delete the Machine"
)

// withRealCause returns a wait for a server with the cause that is behind the symptom. No rule has to know these
// causes, because they change only the advice.
func (v *view) withRealCause(w model.Wait) model.Wait {
	blamesServer := w.Cause == model.CauseUnhealthy || w.Offers(model.RemedyDeleteMachine)
	if blamesServer && v.Etcd.IsFull() {
		return whileEtcdIsFull(w)
	}
	if m := v.restarting; m != nil && w.Cause == model.CauseWork && awaitsMirror(m) {
		return v.withMirrorRefusal(w, m)
	}
	if !blamesServer && w.Cause != model.CauseUnreachable {
		return w
	}
	for _, m := range v.staying {
		if m.Drift.Disrupts() {
			w = v.withDrift(w, m)
		}
		if m.MirrorRefusal != "" && !v.IsUnhealthy(m) {
			w = v.withMirrorRefusal(w, m)
		}
	}
	return w
}

// whileEtcdIsFull returns a wait that only a higher quota ends. A new server would get the same data and could not
// register, and a task needs a write for its pod.
func whileEtcdIsFull(w model.Wait) model.Wait {
	w.Blockers = slices.Clone(w.Blockers)
	for i := range w.Blockers {
		w.Blockers[i].Unblock = raiseQuota
	}
	w.NeedsOperator = true
	return w.Because(model.CauseAlarm, model.RemedyRepairServer)
}

// withDrift names the Drift of a server if the wait is for that server, or for an answer of the cluster.
func (v *view) withDrift(w model.Wait, m *model.Machine) model.Wait {
	i := v.blockerOf(w, m)
	if i >= 0 {
		w.Blockers = slices.Clone(w.Blockers)
		w.Blockers[i].Unblock = mendDrift
	}
	if i >= 0 || w.Cause == model.CauseUnreachable {
		w.Message += "; " + m.DriftProblem()
	}
	return w
}

// awaitsMirror reports whether only a refused mirror pod keeps a restart from ending.
func awaitsMirror(m *model.Machine) bool {
	hasEnded := changeIs(m, model.StepSwitch, model.ChangeSucceeded) || changeIs(m, model.StepSwitch, model.ChangeReverted)
	return hasEnded && m.MirrorRefusal != "" && !m.HasUnhealthyComponent()
}

// withMirrorRefusal names the policy that hides the health of a server. A new server would meet the same policy.
func (v *view) withMirrorRefusal(w model.Wait, m *model.Machine) model.Wait {
	i := v.blockerOf(w, m)
	if i < 0 && w.Cause != model.CauseUnreachable {
		return w
	}
	awaitsHealth := awaitsMirror(m) && m.Change.State == model.ChangeSucceeded
	isAboutHealth := i >= 0 && (w.Cause == model.CauseUnhealthy || awaitsHealth)
	if !isAboutHealth || v.ProblemOf(m) != model.ComponentNotHealthy { // the reason of the component is the refusal
		w.Message += "; " + m.MirrorRefusal
	}
	if i < 0 {
		return w
	}
	w.Blockers = slices.Clone(w.Blockers)
	w.Blockers[i].Unblock = allowMirror
	return forOperator(w, w.Cause, model.RemedyCorrectBlocker)
}

// blockerOf returns the index of the blocker that is a server or its member, -1 for none.
func (v *view) blockerOf(w model.Wait, m *model.Machine) int {
	member, listed := v.MemberOf(m.Name)
	return slices.IndexFunc(w.Blockers, func(b model.Blocker) bool {
		return b.Name == m.Name || (listed && b.Name == member.Label())
	})
}
