package explain

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// decision returns the decision to explain: the plugin's own, or the manager's.
func (in Input) decision() model.Decision {
	s, d, reported := in.Observation, in.Decision, in.Reported
	hasOperation := s.Restore != nil || s.Rotation != nil || s.Cluster.Deleting
	hasNewSpec := in.Forbidden && reported.Stale
	if hasOperation || hasNewSpec || len(changes(s)) > 0 {
		reported.Settled = false // such a status is older than the operation or change
	}
	if in.managerKnowsMore() {
		d = reportedDecision(reported, d)
	}
	if in.Forbidden {
		return in.withoutOwnOutage(d)
	}
	return d
}

// managerKnowsMore reports whether the manager's decision replaces the plugin's own. The manager may read what the
// operator can't, and only the manager knows how long a problem has lasted.
func (in Input) managerKnowsMore() bool {
	s, d := in.Observation, in.Decision
	if _, held := in.Reported.UnknownBlockingObject(s, d); held {
		return true
	}
	// The wait for a restart needs only the Machine, which is newer than the status.
	mayMissWait := in.Assumes && in.Reported.hasCurrentWaits()
	isLimited := (in.Limited != "" || mayMissWait) && d.Rule != plan.WaitForRestart
	if !s.ControlPlane.Initialized && !s.WorkloadObserved() && !in.Reported.Stale {
		return true
	}
	dependsOnDuration := repairsInPlace(s, d, in.Reported) || waitsForWorker(d, in.Reported) || leavesUnreachable(s, d, in.Reported)
	return isLimited || dependsOnDuration
}

// leavesUnreachable reports whether both decisions wait for a deleted server whose etcd member is unreachable. Only the
// manager knows whether that has lasted long enough for the server to go on.
func leavesUnreachable(s model.Observation, own model.Decision, r Reported) bool {
	if len(own.Waits) == 0 || len(r.Waits) == 0 || own.Waits[0].Cause != model.CauseUnreachable {
		return false
	}
	m, _ := s.MachineByName(own.Waits[0].Machine)
	_, unread := s.UnreadMember(&m)
	return m.Deleting && unread && r.Waits[0].Machine == m.Name
}

// reportedDecision returns the controller's decision as far as the status shows
// it. The controller may see what the operator can't read.
func reportedDecision(r Reported, own model.Decision) model.Decision {
	switch {
	case len(r.Waits) > 0:
		d := model.Decision{Rule: r.Waits[0].Rule}
		for _, w := range r.Waits {
			d.Waits = append(d.Waits, w.Wait)
		}
		return d
	case r.Settled:
		return model.Decision{Rule: plan.Settled}
	default:
		return own
	}
}

// afterPause returns the decision at the end of a pause, and d for a control plane that is not paused or not fully visible.
func afterPause(in Input, d model.Decision) model.Decision {
	if d.Rule != plan.RespectPause || in.Limited != "" {
		return d
	}
	in.Observation.Cluster.Paused = false
	return plan.Decide(in.Observation)
}

// same returns the controller's wait by the same rule for the same Machine, the zero value for none.
func (r Reported) same(w model.Wait) Wait {
	for _, o := range r.Waits {
		if o.Rule == w.Rule && o.Machine == w.Machine {
			return o
		}
	}
	return Wait{}
}
