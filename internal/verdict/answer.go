package verdict

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Topic is what matters most about a control plane: one of the values below, or else its activity.
type Topic string

// The topics that are no activity.
const (
	Paused       Topic = "Paused"
	Stale        Topic = "Stale"
	Unavailable  Topic = "Unavailable"
	Unreachable  Topic = "Unreachable"
	Unhealthy    Topic = "Unhealthy"
	Unknown      Topic = "Unknown"
	Blocked      Topic = "Blocked"
	Held         Topic = "Held"
	Queued       Topic = "Queued"
	WindowClosed Topic = "WindowClosed"
	Postponed    Topic = "Postponed"
	AtRisk       Topic = "AtRisk"
	Ready        Topic = "Ready"
)

// PlannedTopics are the rules whose wait is a Topic of its own.
var PlannedTopics = map[string]Topic{plan.WaitForMaintenanceWindow: WindowClosed, plan.WaitForRolloutSlot: Queued, plan.HoldRollout: Postponed}

// Facts are a Verdict, and what no manager can put into a Verdict.
type Facts struct {
	Verdict
	// Waits are the waits of the manager.
	Waits    []model.Wait
	IsPaused bool
	// Unreported is set if the Verdict is not about the control plane as it is now. IsLate is true if a running manager
	// would have reported by now.
	Unreported Topic
	IsLate     bool
	// Outage is Unavailable or Unreachable, and Fault is Unhealthy or Unknown, if the conditions say so. Both only name a
	// problem: the Verdict decides whether the problem needs an operator.
	Outage, Fault Topic
	// WarningRunbook is set if a warning needs an operator.
	WarningRunbook string
}

// Answer says what a control plane does, and whether an operator is needed. Views and exit codes only show an Answer.
type Answer struct {
	State State
	Topic Topic
	// Runbook is empty unless the State is NeedsOperator.
	Runbook string
}

// Answer returns the Answer.
func (f Facts) Answer() Answer {
	a := Answer{State: Progressing, Topic: f.topic()}
	switch {
	case f.IsPaused:
		a.Runbook = model.RunbookPause
	case a.Topic == f.Unreported && f.IsLate:
		a.Runbook = model.RunbookIndex
	case a.Topic == f.Unreported:
	case f.State == Waiting, a.Topic == Ready:
		a.State = f.State
	default:
		a.Runbook = f.Runbook()
	}
	a.Runbook = cmp.Or(a.Runbook, f.WarningRunbook)
	if a.Runbook != "" {
		a.State = NeedsOperator
	}
	return a
}

// topic returns the first Topic that applies.
func (f Facts) topic() Topic {
	var rule string
	if len(f.Waits) > 0 {
		rule = f.Waits[0].Rule
	}
	restartsOnPurpose := f.State == Progressing && f.Cause == model.CauseWork && plan.Of(rule).Activity == plan.Restarting
	// The conditions count only the servers that have a Machine.
	missesMachines := f.Outage == Unavailable && (rule == plan.CompareBackupWithCluster || rule == plan.AccountForEveryServer)
	switch {
	case f.IsPaused:
		return Paused
	case f.Unreported != "" && (f.Unreported != Stale || f.IsLate):
		return f.Unreported
	case f.Activity == Deleting, f.Activity == Restoring: // both stop all servers
		return f.Activity
	case f.Outage != "" && !restartsOnPurpose && !missesMachines:
		return f.Outage
	case f.Unreported != "":
		return Stale
	case f.State == Settled && f.WarningRunbook != "":
		return AtRisk
	case f.State == Settled:
		return Ready
	case f.State == NeedsOperator:
		return f.problem()
	case f.Activity == Idle && f.Cause == model.CauseUnreachable:
		return Unreachable
	case PlannedTopics[rule] != "":
		return cmp.Or(f.Fault, PlannedTopics[rule])
	case f.Activity == PreparingRotation, f.Activity == Idle && rule == "":
		return cmp.Or(f.Fault, f.Activity)
	default: // a server that joins or leaves is not healthy, so the Fault does not count
		return f.Activity
	}
}

func (f Facts) problem() Topic {
	waitsForCause := slices.ContainsFunc(f.Waits, func(w model.Wait) bool { return w.Cause == f.Cause })
	switch {
	case f.Cause == model.CauseHold:
		return Held
	case f.Cause == model.CauseUnhealthy && len(f.Waits) == 0:
		return cmp.Or(f.Fault, Unhealthy)
	case f.Cause == model.CauseUnhealthy && !waitsForCause, f.Cause == model.CauseWorkersUnavailable:
		return Unhealthy
	default:
		return Blocked
	}
}
