package explain

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// NoResponse replaces the error of a client until an outage needs an operator. Each change of a server can cause a short one.
const NoResponse = "the cluster does not respond at the moment"

// Message returns the message of a wait that the manager has reported with a verdict.
func Message(w model.Wait) string {
	if w.Cause == model.CauseUnreachable && !w.NeedsOperator {
		return NoResponse
	}
	return w.Message
}

// IsStarting reports whether the faults of a server are those of its start. The manager's verdict is nil if unknown.
func IsStarting(s model.Observation, m model.Machine, v *verdict.Verdict) bool {
	if v == nil || v.State != verdict.Progressing {
		return false
	}
	isNew := m.UpToDate() && !m.Deleting && s.Now.Sub(m.Created) < model.JoinTime
	return isNew && !lostNode(m) && slices.Contains(ordinary, v.Cause)
}

// TakesAdvice reports whether the advice for a wait applies: the wait needs an operator, or an operator may want to
// end a planned wait sooner.
func TakesAdvice(w model.Wait) bool { return w.NeedsOperator || verdict.IsPlanned(w.Cause) }

// takesAdvice is TakesAdvice for the whole control plane.
func (e Explanation) takesAdvice() bool {
	return e.State == Blocked || e.State == Paused || verdict.IsPlanned(e.cause())
}

// isUnhealthyOnPurpose reports whether a server joins, leaves or restarts.
func isUnhealthyOnPurpose(s model.Observation, m model.Machine, v *verdict.Verdict) bool {
	return m.IsInTransit() || IsStarting(s, m, v)
}

// expectedFaults returns the Machines and the UnhealthyComponents that a change makes unhealthy on purpose.
func expectedFaults(s model.Observation, v *verdict.Verdict) []string {
	var out []string
	for _, m := range s.Machines {
		if isUnhealthyOnPurpose(s, m, v) {
			out = append(append(out, m.Name), componentsOf(s, m)...)
		}
	}
	return out
}

// isShortOutage reports whether neither the plugin nor the manager gets an answer, and no operator is needed yet.
func (e Explanation) isShortOutage() bool {
	isPlanned := e.DownForRestore || e.DownForRestart
	managerAgrees := e.Verdict != nil && e.Verdict.Cause == model.CauseUnreachable
	getsNoAnswer := e.Limited != "" && len(e.Denied) == 0
	if !getsNoAnswer || isPlanned {
		return false
	}
	return e.State == InProgress && managerAgrees
}

// Quiet returns the Explanation without the faults that Drover causes on purpose.
func (e Explanation) Quiet() Explanation {
	if e.isOrdinary() {
		e.UnhealthyMembers = slices.DeleteFunc(slices.Clone(e.UnhealthyMembers), func(r Row) bool { return slices.Contains(e.expected, r.Machine) })
		e.UnhealthyComponents = slices.DeleteFunc(slices.Clone(e.UnhealthyComponents), func(text string) bool { return slices.Contains(e.expected, text) })
	}
	switch {
	case e.downOnPurpose:
		e.Limited = ""
		e.Health = nil
		e.Quorum = ""
	case e.isShortOutage():
		e.Limited = ""
		e.Health = nil
		e.Waits = nil
		e.Quorum = "unknown: " + NoResponse
		e.Next = "Drover continues when a server responds"
	case e.DownForRestore:
		e.Limited = ""
		e.Health = nil
		e.Quorum = "down as expected: etcd and the API server return with the restored server"
	case e.DownForRestart && len(e.Denied) > 0:
		e.Health = nil
	case e.DownForRestart:
		e.Limited = ""
		e.Health = nil
		e.UnhealthyMembers = nil
		e.UnhealthyComponents = nil
		e.Quorum = "down as expected: the API server returns when RKE2 has restarted"
	}
	return e
}
