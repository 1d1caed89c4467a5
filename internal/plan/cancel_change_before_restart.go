package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// CancelChangeBeforeRestart is the name of the rule below.
const CancelChangeBeforeRestart = "cancel_change_before_restart"

// cancelChangeBeforeRestart drops a change that has had no effect on its host, if the
// change is no longer desired or something else comes first. The rules that begin a
// change come after the rule for each of these causes, so the change does not begin
// again while the cause lasts.
var cancelChangeBeforeRestart = Rule{
	Name:     CancelChangeBeforeRestart,
	Activity: Restarting,
	Runbook:  model.RunbookInPlaceFails,
	Why:      "A server that waits for its restart gets no clients and no remediation. Holds, closed windows, leaving servers and repairs can take long.",
	Next:     "the server gets clients and pods again; a change that is still desired is prepared again later",
	Options:  []Option{noAction},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.machines {
			if canEnd(m) && v.isCanceled(m) {
				return do(model.EndChange{Machine: m.Name, Outcome: model.Dropped})
			}
		}
		return pass()
	},
}

func (v *view) isCanceled(m *model.Machine) bool {
	c := m.Change
	followsSpec := traitsOf(m).FollowsSpec
	leaves := m.Deleting && !v.restartsWhileDeleted(m)
	modeForbids := followsSpec && v.ControlPlane.InPlace == model.InPlaceNever
	switch {
	case c.Step == model.StepSwitch && c.State != model.ChangeCanceled:
		return false
	case leaves, !c.Desired, modeForbids, c.Purpose.ComesAfterChanges() && !slices.Contains(v.dueAfterChanges(), m):
		return true
	case c.Step == model.StepEnded:
		return false
	case c.Step == model.StepPrepare:
		return followsSpec && !v.allowsInPlace(m)
	case c.State == model.ChangeCanceled && c.For >= CanceledRetry, c.Step != model.StepSwitch && v.missesWindow(m):
		return true
	default:
		return m != v.restarting || !slices.Contains(v.toChange(), m) || v.restartGivesWay(m)
	}
}

// restartGivesWay reports whether something else comes before a restart. A short problem,
// such as an election, only delays the restart.
func (v *view) restartGivesWay(restarts *model.Machine) bool {
	if !v.allowed.asks(ordinary) {
		return false
	}
	held := traitsOf(restarts).FollowsSchedule && len(v.rolloutHeld()) > 0
	if v.serversComeOrGo() || held || v.reverted() != nil {
		return true
	}
	if _, lower := v.downgrade(); lower || len(v.unaccounted(v.runningServers())) > 0 {
		return true
	}
	if v.operationStep() == noOperation && !hasRenewal(restarts) && v.isRenewalUrgent() {
		return true
	}
	return slices.ContainsFunc(v.staying, func(m *model.Machine) bool {
		lasts := (m.Node.Known && v.IsNotReady(m).IsYes()) || m.UnhealthyFor >= model.FailureAfter
		return lasts && !v.IsHealthy(m).IsYes() && !v.isRepairedByChange(m)
	})
}
