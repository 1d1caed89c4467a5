package extension

import (
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

// retryTime is the time until a change that was canceled is tried again.
const retryTime = 2 * time.Minute

// facts are what the next step of a worker's update depends on.
type facts struct {
	// mode is empty if the annotation is invalid.
	mode controlplanev1.InPlaceMode
	// change has an empty step if the Machine has no change. lasted is the age of the change's state.
	change restart.Record
	lasted time.Duration
	// leadsToSpec is true if the change leads to the spec of the Machine, and hasSpec if the host has that spec.
	leadsToSpec, hasSpec bool
	// superseded is true if the MachineDeployment no longer asks for the spec of the Machine.
	superseded       bool
	skipsRemediation bool
	// obstacle is why the host needs a replacement.
	obstacle string
	// paused is why no step may begin, and unfit why the host must not restart now.
	paused, unfit string
	// unproven is what the Node lacks after the restart.
	unproven string
}

type action int

const (
	wait action = iota
	// follow asks the host or the drain for the state of the running step.
	follow
	// checkAgain lets the host repeat its check of a failed change, and waits while the change stays failed.
	checkAgain
	prepare
	announce
	drain
	switchHost
	allowRemediation
	endApplied
	endReverted
	// endUnknown ends a change after which the state of the host is not proven.
	endUnknown
	endDropped
	// complete ends the update, also without the spec: Cluster API moves no Machine whose update has not ended.
	complete
	// deleteMachine replaces a Machine that Cluster API has moved on an answer that no longer holds.
	deleteMachine
)

// next returns the next action of an update. The text is the cause of a wait or a deletion.
func next(f facts) (action, string) {
	c := f.change
	switch {
	case c.Step == model.StepSwitch:
		return afterRestart(f)
	case c.Step != "" && !f.wantsChange(), c.Step == "" && f.skipsRemediation:
		return endDropped, ""
	case f.hasSpec || f.superseded:
		return complete, ""
	case c.Step == model.StepEnded:
		return wait, "the host has reverted the change: " + c.Message + ". Correct the MachineDeployment or set it back, or delete the Machine"
	case f.paused != "":
		return hold(c, f.paused)
	case f.mode == controlplanev1.InPlaceNever:
		return deleteMachine, "the mode is Never"
	case f.obstacle != "" && f.mode == controlplanev1.InPlacePrefer:
		return deleteMachine, f.obstacle
	case f.obstacle != "":
		return wait, "the mode is Require, and " + f.obstacle + ". Delete the Machine, or change the MachineDeployment"
	case f.unfit != "":
		return hold(c, f.unfit)
	default:
		return beforeRestart(f)
	}
}

func (f facts) wantsChange() bool {
	return f.leadsToSpec && !f.hasSpec && !f.superseded && f.obstacle == "" && f.mode != controlplanev1.InPlaceNever
}

// hold waits without a cordon, and without keeping MachineHealthChecks away.
func hold(c restart.Record, why string) (action, string) {
	if c.Step == model.StepAnnounce || c.Step == model.StepDrain {
		return endDropped, ""
	}
	return wait, why
}

func beforeRestart(f facts) (action, string) {
	switch c := f.change; {
	case c.Step == "" || c.State == model.ChangeBlocked && f.lasted >= model.RetryAfter(c.Retries):
		return prepare, ""
	case c.State == model.ChangeBlocked:
		return wait, "the change can't be prepared, and is tried again: " + c.Message
	case c.State == model.ChangeRunning:
		return follow, ""
	case c.Step == model.StepPrepare:
		return announce, ""
	case c.Step == model.StepAnnounce && c.NeedsDrain:
		return drain, ""
	default:
		return switchHost, ""
	}
}

// afterRestart never drops a change without the result of the host.
func afterRestart(f facts) (action, string) {
	switch c := f.change; {
	case c.State == model.ChangeReverted:
		return endReverted, ""
	case c.State == model.ChangeCanceled && (f.lasted >= retryTime || !f.wantsChange()):
		return endDropped, ""
	case c.State == model.ChangeCanceled:
		return wait, "the restart has not begun, and is tried again: " + c.Message
	case c.State == model.ChangeSucceeded && (f.unproven == "" || f.superseded):
		return endApplied, ""
	case c.State == model.ChangeFailed && f.superseded:
		return endUnknown, ""
	case f.skipsRemediation && (c.State == model.ChangeFailed || f.lasted > c.OverdueAfter()):
		return allowRemediation, ""
	case c.State == model.ChangeRunning:
		return follow, ""
	case c.State == model.ChangeSucceeded:
		return wait, f.unproven
	default:
		return checkAgain, "the change has failed, and the host has not reverted the change: " + c.Message + ". Repair the worker, or delete the Machine"
	}
}

// progress describes a running step.
func progress(c restart.Record) string {
	text := map[model.ChangeStep]string{
		model.StepPrepare: "the host prepares the change", model.StepDrain: "the Node is drained", model.StepSwitch: "RKE2 restarts",
	}[c.Step]
	if c.Message != "" {
		text += ": " + c.Message
	}
	return text
}
