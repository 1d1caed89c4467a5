package verdict

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

const (
	// RetryPatience is how long an action or a restart may fail again and again.
	RetryPatience = 5 * time.Minute
	// ActionGrace is how long a failing action needs an operator before the control plane is stalled.
	ActionGrace = StallAfterRetries - RetryPatience
	// TooManyFailures is the number of new servers in a row whose failure is no accident.
	TooManyFailures = 2

	actionSubject = "Action"
)

// ofAction returns an action that fails, or that is refused.
func (j *judge) ofAction() []concern {
	message := j.Failure
	if message == "" && j.Refused && j.Decision.Action != nil {
		message = "Drover can't " + j.Decision.Action.Describe() + ", because a precondition no longer holds at each attempt"
	}
	if message == "" {
		return nil
	}
	c := newConcern(model.CauseFailing, j.Decision.Rule, message, model.RemedyCorrectBlocker)
	c.subject = actionSubject
	c.patience = RetryPatience
	c.grace = ActionGrace
	return []concern{c}
}

// ofRestarts returns the restarts that were canceled or reverted, and that begin again from their first step. Only a
// further failure lets the timer expire, because an attempt that works may take long.
func (j *judge) ofRestarts() []concern {
	var out []concern
	for _, m := range j.s.Machines {
		isDue := m.IsDue(model.ForRotation) || !m.UpToDate()
		if !isDue || m.Deleting || j.isIdle() {
			continue
		}
		c := newConcern(model.CauseFailing, plan.WaitForRestartedServer, "the restart of Machine "+m.Name+" has failed, and Drover tries again", model.RemedyRepairServer)
		c.subject = "Restart/" + m.Name
		if m.IsDue(model.ForRotation) && j.s.Rotation.Active() {
			c.subject += fmt.Sprintf("/%s/%d", j.s.Rotation.Name, j.s.Rotation.Round)
		}
		if restartIsRepeated(m) {
			c.patience = RetryPatience
		}
		if _, failedBefore := timerOf(j.Last.Timers, c.subject); failedBefore || c.patience > 0 {
			out = append(out, c)
		}
	}
	return out
}

func restartIsRepeated(m model.Machine) bool {
	if m.Change == nil {
		return false
	}
	return m.Change.State == model.ChangeCanceled || (m.IsDue(model.ForRotation) && m.Change.Step == model.StepEnded)
}

// NewServer follows the attempts to add a server. The retry count of a remediation can't do that: the count goes on
// after a correction of the spec, and misses hosts that a provider deletes.
type NewServer struct {
	// Machine is the current attempt, empty between two attempts.
	Machine string
	// Failures is the number of new servers in a row that were marked as unhealthy or deleted.
	Failures int
}

func (j *judge) followNewServer() NewServer {
	n := j.Last.NewServer
	next := slices.IndexFunc(j.s.Machines, func(m model.Machine) bool { return m.NodeName == "" && !isGivenUp(m) })
	switch m, exists := j.s.MachineByName(n.Machine); {
	case j.s.IsDeleted():
		return NewServer{}
	case n.Machine == "":
		if j.isIdle() {
			n.Failures = 0
		}
	case exists && m.Deleting && j.works(m): // the choice of a user
		n = NewServer{}
	case !exists, isGivenUp(m):
		n = NewServer{Failures: n.Failures + 1}
	case j.works(m) && (next >= 0 || !j.isOnProbation(m)):
		n = NewServer{}
	}
	if n.Machine == "" && next >= 0 {
		n.Machine = j.s.Machines[next].Name
	}
	return n
}

func isGivenUp(m model.Machine) bool { return m.Deleting || m.Unhealthy != nil }

func (j *judge) works(m model.Machine) bool {
	return m.NodeName != "" && m.Unhealthy == nil && !j.s.IsUnhealthy(&m)
}

// isOnProbation reports whether the failure of a replacement would continue a row of remediations.
func (j *judge) isOnProbation(m model.Machine) bool {
	return m.RemediationFor != nil && j.now.Sub(m.RemediationFor.At) < j.s.ControlPlane.Remediation.MinHealthyPeriod
}

func (j *judge) ofNewServers(n NewServer) []concern {
	if m, _ := j.s.MachineByName(n.Machine); n.Failures < TooManyFailures || j.works(m) || m.MayBeDownForRestart() {
		return nil
	}
	message := fmt.Sprintf("%d new servers in a row have failed: check the conditions of the next Machine and the logs on its host; if a change of the spec is the cause, set the spec back", n.Failures)
	c := newConcern(model.CauseFailing, plan.ReplaceUnhealthyServer, message, model.RemedyChangeSpec, model.RemedyCheckInfrastructure)
	c.subject = "NewServers"
	c.proven = true
	c.grace = StallAfter
	return []concern{c}
}
