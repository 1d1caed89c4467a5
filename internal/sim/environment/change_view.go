package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

var (
	modes = [...]model.InPlaceMode{Never: model.InPlaceNever, Prefer: model.InPlacePrefer, Require: model.InPlaceRequire}
	// records are the step and the state of each Record.
	records = [...]model.Change{
		Preparing:       {Step: model.StepPrepare, State: model.ChangeRunning},
		Prepared:        {Step: model.StepPrepare, State: model.ChangeSucceeded},
		PrepareBlocked:  {Step: model.StepPrepare, State: model.ChangeBlocked},
		Announced:       {Step: model.StepAnnounce, State: model.ChangeSucceeded},
		Evicting:        {Step: model.StepDrain, State: model.ChangeRunning},
		Evicted:         {Step: model.StepDrain, State: model.ChangeSucceeded},
		Switching:       {Step: model.StepSwitch, State: model.ChangeRunning},
		SwitchSucceeded: {Step: model.StepSwitch, State: model.ChangeSucceeded},
		SwitchCanceled:  {Step: model.StepSwitch, State: model.ChangeCanceled},
		SwitchReverted:  {Step: model.StepSwitch, State: model.ChangeReverted},
		SwitchFailed:    {Step: model.StepSwitch, State: model.ChangeFailed},
		Ended:           {Step: model.StepEnded, State: model.ChangeReverted},
	}
	replacementReason = []string{"spec.preRKE2Commands needs a replacement"}
)

// ModeOf returns the Mode of a control plane.
func ModeOf(m model.InPlaceMode) Mode { return Mode(max(0, slices.Index(modes[:], m))) }

// change adds the change in place to a Machine. A retry is always due at once, because the planner only waits until then.
func (v *View) change(s *Server, m *model.Machine) {
	if s.NeedsReplacement && v.InPlace != Never {
		m.ReplacementReasons = replacementReason
	}
	if s.RestartDue {
		m.Due = append(m.Due, model.ForRotation)
	}
	if s.RebootDue {
		m.Due = append(m.Due, model.ForReboot)
	}
	s.addRenewal(m)
	record := s.Record
	if record == NoRecord {
		return
	}
	c := records[record]
	c.Desired = !s.Undesired && !s.NeedsReplacement
	c.NeedsDrain = v.MinorChange
	c.RestoresOnFailure = s.RestoresOnFailure
	c.Reversible = s.RestoresOnFailure && !v.MinorChange
	switch {
	case s.OnlyRenews:
		c.Purpose = model.ForRenewal
		c.Desired = !s.Undesired
		c.NeedsDrain = false
		c.AfterRevert = s.AfterRevert
	case s.isRequested():
		c.Purpose = s.Purpose
		c.Desired = !s.Undesired && (s.Purpose == model.ForRestore || s.RebootDue)
		c.NeedsDrain = s.Purpose == model.ForReboot
	case s.restartsForRotation():
		c.Purpose = model.ForRotation
		c.Desired = true
		c.NeedsDrain = false
	}
	c.Overdue = s.Overdue && record.switched()
	c.SkipsRemediation = s.skipsRemediation()
	awaitsRetry := record == PrepareBlocked || record == SwitchCanceled
	repeatsRestart := record == Ended && s.RestartDue
	if s.Overdue || awaitsRetry || repeatsRestart {
		c.For = longAgo
	}
	m.Change = &c
}

// addChange adds what the Observation shows of a change in place.
func (o *ObservedState) addChange(out *Server, m *model.Machine) {
	out.NeedsReplacement = len(m.ReplacementReasons) > 0
	out.RestartDue = m.IsDue(model.ForRotation)
	out.RebootDue = m.IsDue(model.ForReboot)
	c := m.Change
	if c == nil {
		return
	}
	for record, known := range records {
		// A step with one record may have any state.
		if known.Step == c.Step && (known.State == c.State || out.Record == NoRecord) {
			out.Record = ChangeState(record)
		}
	}
	out.Purpose = recorded(c.Purpose)
	// A renewal that is all that makes the server Outdated counts as its change.
	out.OnlyRenews = c.Purpose == model.ForRenewal && len(m.Outdated) > 1
	out.RenewalDue = out.OnlyRenews
	out.AfterRevert = c.AfterRevert
	out.RestoresOnFailure = c.RestoresOnFailure && !out.isRequested()
	out.Undesired = !c.Desired
	out.Overdue = c.Overdue
	out.RemediationAllowed = m.Restarting() && !c.SkipsRemediation
	o.View.MinorChange = o.View.MinorChange || (c.NeedsDrain && c.Purpose != model.ForReboot)
}

// assumeTask sets the earliest Task that fits the Record.
func (s *Server) assumeTask() {
	if s.Record == Switching {
		s.Task = TaskPending
	} else if s.Record.switched() {
		s.Task = Task(slices.Index(results[:], s.Record))
	}
}

// recordWords describe a Record, taskWords a Task.
var (
	recordWords = [...]string{
		Preparing: "prepares a change", Prepared: "change prepared", PrepareBlocked: "change blocked", Announced: "restarts next",
		Evicting: "is drained for its restart", Evicted: "drained for its restart", Switching: "restart without a result", SwitchSucceeded: "restart succeeded",
		SwitchCanceled: "restart canceled", SwitchReverted: "restart reverted", SwitchFailed: "restart failed", Ended: "change reverted",
	}
	taskWords = [...]string{
		TaskPending: "task pending", TaskStopped: "down for the change", TaskChecking: "host checks the health", TaskReverting: "down for the revert",
		TaskSucceeded: "host has succeeded", TaskReverted: "host has reverted", TaskFailed: "host has given up",
	}
)
