package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// ReplacementReasons returns why an outdated Machine can't be changed in place. The result is empty with the mode Never.
func ReplacementReasons(s model.Observation, m model.Machine) []string {
	return (&view{Observation: &s}).replacementReasons(&m)
}

func (v *view) replacementReasons(m *model.Machine) []string {
	if all := v.problemOfAll(); all != "" && v.ControlPlane.InPlace != model.InPlaceNever && !m.UpToDate() {
		return append(slices.Clone(m.ReplacementReasons), all)
	}
	return m.ReplacementReasons
}

// problemOfAll returns why no server of the control plane can restart safely, empty for none.
func (v *view) problemOfAll() string {
	switch c := &v.ControlPlane; {
	case c.Replicas == 1, c.Datastore == model.External:
		return ""
	case c.Replicas == 2:
		return "spec.replicas is 2, and the restart of one of two etcd members costs the quorum"
	case c.Datastore == model.Inaccessible:
		return "Drover has no access to etcd, and can't check the quorum before a restart (" + model.Manual + "operate/external-datastore.md)"
	default:
		return ""
	}
}

// allowsInPlace reports whether the mode and the differences allow a change in place.
func (v *view) allowsInPlace(m *model.Machine) bool {
	unobstructed := len(m.ReplacementReasons) == 0 && v.problemOfAll() == ""
	return v.ControlPlane.InPlace != model.InPlaceNever && !m.UpToDate() && unobstructed
}

// changesInPlace reports whether a change reaches a server without a replacement.
func (v *view) changesInPlace(m *model.Machine) bool { return v.allowsInPlace(m) && !v.isStuck(m) }

// isStuck reports whether an unhealthy server runs no tasks. The only server stays
// without a surge, so a task is its only chance.
func (v *view) isStuck(m *model.Machine) bool {
	if v.hasNoSpareHost() || !m.Node.Known {
		return false
	}
	runsNoTasks := m.ServesAPI().IsNo() || (m.Superseded && preparesTooLong(m))
	return runsNoTasks && v.isRepairedByChange(m)
}

// hasNoSpareHost reports whether the spec allows only one server, also during a rollout.
func (v *view) hasNoSpareHost() bool { return v.ControlPlane.Replicas+v.ControlPlane.MaxSurge == 1 }

// repairAdvice says what to do about a server that stays unhealthy. The deletion of the only
// server needs a second host, can't be taken back, and ends all changes in place.
func (v *view) repairAdvice() string {
	if v.keepsOnlyMachine() {
		return "repair the server (" + model.Manual + "operate/in-place-fails.md); do not delete the only Machine without a second host"
	}
	return "repair the server, or delete its Machine"
}

func (v *view) keepsOnlyMachine() bool {
	return v.ControlPlane.InPlace != model.InPlaceNever && len(v.machines) == 1
}

// isReplaced reports whether a change reaches a server by a replacement.
func (v *view) isReplaced(m *model.Machine) bool {
	return !m.UpToDate() && v.ControlPlane.InPlace != model.InPlaceRequire && !v.changesInPlace(m)
}

// replacesAny reports whether a server that is not paused is replaced for a change.
func (v *view) replacesAny() bool { return slices.ContainsFunc(v.outdated(), v.isReplaced) }

// toChange returns the servers that are changed in place now. No healthy server
// restarts beside an unhealthy server that needs the change or a replacement.
func (v *view) toChange() []*model.Machine {
	if v.allowed.worksOn == model.ForRotation {
		return v.due()
	}
	if due := v.dueAfterChanges(); len(due) > 0 {
		return due
	}
	if v.ControlPlane.InPlace == model.InPlaceNever {
		return nil
	}
	unhealthyFirst := slices.ContainsFunc(v.staying, v.isRepairedByChange)
	return withoutStuckRenewals(slices.DeleteFunc(v.outdated(), func(m *model.Machine) bool {
		return !v.changesInPlace(m) || (unhealthyFirst && !v.isRepairedByChange(m))
	}))
}

// compareRestarts orders the servers that are changed in place. The leader is the last,
// so that the leadership moves once.
func (v *view) compareRestarts(a, b *model.Machine) int {
	rank := func(m *model.Machine) int {
		switch member, _ := v.MemberOf(m.Name); {
		case m.Restarting():
			return 0
		case v.isRepairedByChange(m):
			return v.cost(m) + 1
		case !member.Leader:
			return 5
		default:
			return 6
		}
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), a.Created.Compare(b.Created), cmp.Compare(a.Name, b.Name))
}

// RestartOrder returns the names of the Machines that are to be changed in place or to restart for a request, in order.
// The order can change with the leader and with the health of the servers.
func RestartOrder(s model.Observation) []string {
	v := newView(&s)
	var out []string
	for _, m := range slices.SortedFunc(slices.Values(v.outdated()), v.compareRestarts) {
		if v.changesInPlace(m) {
			out = append(out, m.Name)
		}
	}
	for _, m := range slices.SortedFunc(slices.Values(v.dueAfterChanges()), v.compareRestarts) {
		out = append(out, m.Name)
	}
	return out
}

// restartRank is how far the restart of a server is, 0 for none. A server that may go
// down at any moment has the highest rank.
func restartRank(m *model.Machine) int {
	switch {
	case !m.Restarting():
		return 0
	case m.Change.Step != model.StepSwitch:
		return 1
	case m.Change.State != model.ChangeRunning:
		return 2
	default:
		return 3
	}
}

// announced returns the server that restarts next, nil for none.
func (v *view) announced() *model.Machine {
	m := v.restarting
	if m == nil || m.Change.Step == model.StepSwitch || m.Paused {
		return nil
	}
	if m.Deleting && !v.isDue(m) {
		return nil
	}
	return m
}

// switching returns the server that may go down at any moment, and that all others wait for;
// nil for none. A failed server is down already. A deleted server leaves without a result once
// the restart is overdue, and keeps its record, so that no other server leaves before.
func (v *view) switching() *model.Machine {
	m := v.restarting
	if m == nil || !changeIs(m, model.StepSwitch, model.ChangeRunning) {
		return nil
	}
	_, failed := v.HasFailed(m)
	needsNoResult := m.Change.Overdue || v.stageOf(m) != beforeDrain || v.hasNoMember(m)
	leaves := m.Deleting && !m.Paused && needsNoResult
	if failed || leaves {
		return nil
	}
	return m
}

// isAlone reports whether a server is the whole control plane, which has no quorum to keep.
func (v *view) isAlone() bool { return len(v.machines) == 1 && len(v.Etcd.Members.Value) <= 1 }

// canEnd reports whether EndChange can be carried out.
func canEnd(m *model.Machine) bool {
	awaitsNode := m.Restarting() && !m.Deleting && !m.Node.Known
	return m.Change != nil && !m.Paused && !awaitsNode
}

func changeIs(m *model.Machine, step model.ChangeStep, state model.ChangeState) bool {
	return m.Change != nil && m.Change.Step == step && m.Change.State == state
}

// hostSays returns the message of a change, for the end of a sentence.
func hostSays(m *model.Machine) string {
	if m.Change.Message == "" {
		return ""
	}
	return ": " + m.Change.Causes()
}

// isRefused reports whether the pod of a task does not run, although the server could run it.
func isRefused(m *model.Machine) bool { return m.Change.Refusal != "" && m.KubeletReports().IsYes() }

// refusedWait is the wait for a task that isRefused. The server may work, so the advice is no repair and no deletion.
func (v *view) refusedWait(m *model.Machine) model.Wait {
	w := forOperator(v.changeWait(m, fmt.Sprintf("the task for Machine %s does not run: %s", m.Name, m.Change.Refusal),
		"correct what the message names: Drover creates the pod again by itself ("+model.Manual+"node-tasks.md#a-pod-that-does-not-run)"),
		model.CauseFailing, model.RemedyCorrectBlocker)
	w.Recheck = shortly
	return w
}

// changeWait is a wait for the current step of a change.
func (v *view) changeWait(m *model.Machine, message, unblock string) model.Wait {
	w := model.Wait{
		Cause:   model.CauseWork,
		Machine: m.Name, Message: message, Recheck: shortly,
		Blockers: []model.Blocker{{Kind: "Machine", Name: m.Name, Since: v.Now.Add(-m.Change.For), Unblock: unblock}},
	}
	if m.Paused {
		w.Blockers[0].Unblock = unpause
		return forOperator(w, model.CauseHold, model.RemedyResume)
	}
	return w
}

// forOperator returns the wait as one that only an operator ends. A hold stays a hold: no other remedy works before its end.
func forOperator(w model.Wait, cause model.WaitCause, remedies ...model.WaitRemedy) model.Wait {
	w.NeedsOperator = true
	w.Recheck = later
	if w.Cause == model.CauseHold {
		return w
	}
	return w.Because(cause, remedies...)
}

// CanceledRetry is how long Drover keeps a restart that never began, before the change is
// prepared again.
const CanceledRetry = 20 * time.Second

// SlowPrepare is how long a host may prepare a change before the wait needs an operator.
const SlowPrepare = 10 * time.Minute

func preparesTooLong(m *model.Machine) bool {
	return changeIs(m, model.StepPrepare, model.ChangeRunning) && m.Change.For >= SlowPrepare
}

// replacesNone returns a wait if the mode, or a change that a host has reverted, forbids
// every replacement for a change.
func (v *view) replacesNone() (model.Wait, bool) {
	if m := v.reverted(); m != nil {
		return v.revertedWait(m), true
	}
	if v.ControlPlane.InPlace != model.InPlaceRequire {
		return model.Wait{}, false
	}
	return forOperator(model.Wait{
		Message:  "no server is replaced for a change: spec.rollout.inPlace.mode is Require",
		Blockers: []model.Blocker{v.controlPlaneBlocker("delete the Machine of the server that does not work, or set spec.rollout.inPlace.mode to Prefer")},
	}, model.CausePrerequisite, model.RemedyChangeSpec, model.RemedyDeleteMachine), true
}

// SlowCharts is how long RKE2's charts may take before the wait needs an operator.
const SlowCharts = 10 * time.Minute

// hasNotReturned is the wait for a late host that only an operator may replace.
func (v *view) hasNotReturned(m *model.Machine) model.Wait {
	t := m.Change.Purpose.Traits()
	advice, remedies := v.wayOut(m)
	if !m.Change.Overdue {
		advice, remedies = t.Repair, []model.WaitRemedy{model.RemedyRepairServer}
	}
	return forOperator(v.changeWait(m, fmt.Sprintf("the host of Machine %s has not returned from its %s, and no other host %s", m.Name, t.Name, t.Verb), advice),
		model.CauseOverdue, remedies...)
}

// wayOut says what ends the wait for a server that has not come back from its restart.
func (v *view) wayOut(m *model.Machine) (string, []model.WaitRemedy) {
	repair := m.Change.Purpose.Traits().Repair
	switch {
	case m.IsDue(model.ForRotation):
		return v.wayOutOfRotation(m)
	case !v.isSpare(m) && v.ControlPlane.Datastore != model.External:
		return repair + "; do not delete the Machine, because etcd needs its member; " + lastResort,
			[]model.WaitRemedy{model.RemedyRepairServer, model.RemedyRestore}
	case m.Change.Desired && !m.Change.Purpose.ComesAfterChanges():
		return repair + ", or delete the Machine; if the change is the cause, set the spec back first",
			[]model.WaitRemedy{model.RemedyRepairServer, model.RemedyChangeSpec, model.RemedyDeleteMachine}
	default:
		return repair + ", or delete the Machine: Drover replaces the server", []model.WaitRemedy{model.RemedyRepairServer, model.RemedyDeleteMachine}
	}
}
