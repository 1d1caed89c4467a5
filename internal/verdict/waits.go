package verdict

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

const (
	// UsualPatience is for rules without a Patience, so that no step stays in progress forever.
	UsualPatience = time.Hour
	// RestartPatience is above the limit of a restart, which the user may set to two hours. The planner reports that
	// limit, unless the manager restarts again and again.
	RestartPatience = 4 * time.Hour
)

// ofWaits returns at least one concern for each wait.
func (j *judge) ofWaits(waits []model.Wait) []concern {
	var out []concern
	for i := range waits {
		w := &waits[i]
		c := concern{subject: string(w.Cause), cause: w.Cause, wait: w, proven: w.NeedsOperator, neverStalls: j.onlyDelaysRequest(w)}
		if w.Rule == plan.UpgradeWorkersAfterServers {
			out = append(out, j.forGroup(c)...)
			continue
		}
		switch w.Cause {
		case model.CauseUnhealthy:
			for _, b := range w.Blockers {
				out = append(out, j.forServer(c, b))
			}
			continue
		case model.CauseJoin:
			c = j.forJoin(c)
		case model.CauseDrain, model.CauseHostDeletion:
			c.subject = fmt.Sprintf("%s/%s/%s", w.Cause, w.Rule, firstBlocker(w).Name)
			c.patience = plan.Of(w.Rule).Patience
			c.left = j.left(w)
		case model.CauseWork, model.CauseOverdue, model.CauseFailing, model.CauseFailed:
			c.subject = taskOf(w)
			c.patience = j.patienceForWork(w)
		case model.CauseHealth:
			out = append(out, j.forHealth(c)...)
			continue
		case model.CauseUnreachable:
			c = j.forContact(c)
		case model.CausePrerequisite:
			c.proven = true
		default: // the planner's word counts
		}
		out = append(out, c)
	}
	return out
}

// patienceForWork returns the limit of a task, zero if the rule has none and does not decide.
func (j *judge) patienceForWork(w *model.Wait) time.Duration {
	switch rule := plan.Of(w.Rule); {
	case rule.AwaitsRestart:
		return RestartPatience
	case rule.Patience != 0:
		return rule.Patience
	case w.Rule != j.Decision.Rule, j.Decision.Action != nil:
		return 0
	case w.Rule == plan.RestartWorkersOneAtATime && j.workerRestarts():
		return RestartPatience
	default:
		return UsualPatience
	}
}

func (j *judge) workerRestarts() bool { return j.s.Rotation != nil && j.s.Rotation.Workers.Value.Busy }

func firstBlocker(w *model.Wait) model.Blocker {
	if len(w.Blockers) == 0 {
		return model.Blocker{}
	}
	return w.Blockers[0]
}

// taskOf returns a subject that is the same while a step runs, fails and runs again.
func taskOf(w *model.Wait) string {
	rule := w.Rule
	if rule == plan.WaitForOverdueRestart { // a new manager does not know yet that the restart is overdue
		rule = plan.WaitForRestart
	}
	return rule + "/" + firstBlocker(w).Name
}

// onlyDelaysRequest reports whether a wait is about an operation that has not started, and leaves the servers as the
// spec wants them. Such an operation has conditions of its own.
func (j *judge) onlyDelaysRequest(w *model.Wait) bool {
	if r := j.s.Restore; r != nil {
		return !r.Started && j.s.MatchesSpec() && j.Unready == ""
	}
	r := j.s.Rotation
	rotationIsPending := r != nil && !r.Started
	return rotationIsPending && w.Rule == plan.StartRotationWhenSettled && w.Cause != model.CauseUnhealthy
}

// forJoin times each step of a join.
func (j *judge) forJoin(c concern) concern {
	m, _ := j.s.MachineByName(firstBlocker(c.wait).Name)
	member, listed := j.s.MemberOf(m.Name)
	c.subject += "/" + m.Name
	if m.BootstrapFailed() { // this timer ends with the failure, also if the next attempt has passed no step yet
		c.subject += "/BootstrapFailed"
	}
	c.patience = model.JoinTime
	for _, done := range []bool{m.InfrastructureReady, listed, listed && member.Voter(), m.NodeName != ""} {
		if !done {
			c.left.Steps++
		}
	}
	// Without an API server, the planner has no evidence against a first server.
	if !j.s.WorkloadObserved() && m.SeenFor >= model.JoinTime {
		c.proven = true
	}
	// Only a host that has given no sign yet may just boot slowly.
	if listed || m.NodeName != "" || m.HostGone().IsYes() {
		c.cause = model.CauseOverdue
	}
	return c
}

// phases are the steps of a deletion, in order.
var phases = []model.Phase{
	model.PhaseDraining, model.PhaseWaitingForVolumes, model.PhaseWaitingForPreTerm,
	model.PhaseDeletingInfra, model.PhaseDeletingBootstrap, model.PhaseDeletingNode, model.PhaseDeletionCompleted,
}

// left returns the work that the blockers of a drain or a deletion have left.
func (j *judge) left(w *model.Wait) Left {
	if firstBlocker(w).Kind == "Cluster" {
		return Left{Steps: j.s.Cluster.Workers}
	}
	var out Left
	objects := 0
	for _, b := range w.Blockers {
		m, _ := j.s.MachineByName(b.Name)
		out.Steps += len(phases) - slices.Index(phases, m.Phase)
		if m.Remaining != nil {
			objects += *m.Remaining
			out.Objects = &objects
		}
	}
	return out
}
