package worker

import (
	"fmt"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

// afterSwitch decide every attempt in StepSwitch, and end none without the result of the host.
var afterSwitch = Rules{
	{
		Name: "repeat_failed_rotation",
		Why: "Only a restart that succeeds shows that other workers are safe. " +
			"The marks stay, or a MachineHealthCheck could replace one failed worker after the other.",
		when: func(f *Facts) bool { return f.Purpose == model.ForRotation && HasFailed(f.Attempt.State) },
		decide: func(f *Facts) Decision {
			// A Rival does not count: that update waits for the marks of this rotation. The new attempt gives way to the
			// update, and other workers then restart although only the recovery of this Node speaks for that.
			if f.Unfit == "" && min(f.Attempt.For, f.Rotation.FitFor) >= RecoveryTime {
				return Decision{Step: Repeat}
			}
			return wait(Host, fmt.Sprintf("the restart has failed: %s. If the Node is Ready for %.0f minutes, Drover tries again",
				strings.TrimSuffix(f.Attempt.Message, "."), RecoveryTime.Minutes()))
		},
	},
	{
		Name:   "end_reverted_change",
		Why:    "A host with its previous state can run pods again.",
		when:   func(f *Facts) bool { return f.at(model.StepSwitch, model.ChangeReverted) },
		decide: giveUp,
	},
	{
		Name: "retry_canceled_restart",
		Why:  "A host never runs a canceled task, so the restart needs a new attempt.",
		when: func(f *Facts) bool { return f.at(model.StepSwitch, model.ChangeCanceled) },
		decide: func(f *Facts) Decision {
			switch {
			case f.Purpose == model.ForRotation:
				return giveUp(f) // other workers go first
			case f.Attempt.For >= RetryTime || f.isUndesired():
				return Decision{Step: Drop}
			default:
				return wait(Host, "the restart has not begun, and is tried again: "+f.Attempt.Message)
			}
		},
	},
	{
		Name: "accept_proven_restart",
		Why:  "The next worker may restart when the host and the Node report success. A MachineDeployment that was set back waits for no Node.",
		when: func(f *Facts) bool {
			return f.at(model.StepSwitch, model.ChangeSucceeded) && (f.Unproven == "" || f.Update.Superseded)
		},
		decide: do(Accept),
	},
	{
		Name:   "forget_failed_host",
		Why:    "Setting the MachineDeployment back must end a failed update, but no later change may rely on the state of that host.",
		when:   func(f *Facts) bool { return f.at(model.StepSwitch, model.ChangeFailed) && f.Update.Superseded },
		decide: do(ForgetHost),
	},
	{
		Name: "drop_withdrawn_restart",
		Why:  "Until you withdraw the request or leave out the worker, a host that does not return stops all further reboots.",
		when: func(f *Facts) bool {
			isLost := f.at(model.StepSwitch, model.ChangeRunning) && f.Attempt.Overdue
			isRollout := f.Purpose != model.ForChange && f.Purpose != model.ForRotation
			return isRollout && isLost && f.Update.Superseded
		},
		decide: do(ForgetHost),
	},
	{
		Name: "allow_remediation",
		Why:  "A worker that does not come back from an update needs a replacement.",
		when: func(f *Facts) bool {
			overdue := f.Attempt.Step == model.StepSwitch && f.Attempt.Overdue
			lost := overdue || f.at(model.StepSwitch, model.ChangeFailed)
			return f.Purpose == model.ForChange && f.Marked && lost
		},
		decide: do(AllowRemediation),
	},
	{
		Name:   "wait_for_restarted_node",
		Why:    "After the success of the host, only the Node shows what is missing.",
		when:   func(f *Facts) bool { return f.at(model.StepSwitch, model.ChangeSucceeded) },
		decide: func(f *Facts) Decision { return wait(Node, f.Unproven) },
	},
	{
		Name: "check_failed_change_again",
		Why:  "A failed change needs a repair, and only the host can confirm the repair.",
		when: func(f *Facts) bool { return f.at(model.StepSwitch, model.ChangeFailed) },
		decide: func(f *Facts) Decision {
			return follow(f, Host, "the change has failed, and the host has not reverted the change: "+f.Attempt.Causes()+". Repair the worker, or delete the Machine")
		},
	},
	{
		Name:   "wait_for_restart",
		Why:    "A restart that has begun can't be canceled.",
		when:   func(f *Facts) bool { return f.Attempt.Step == model.StepSwitch },
		decide: progress("RKE2 restarts"),
	},
}

// HasFailed reports whether RKE2 was not healthy after its restart.
func HasFailed(state model.ChangeState) bool {
	return state == model.ChangeFailed || state == model.ChangeReverted
}

func giveUp(f *Facts) Decision { return Decision{Step: GiveUp, Message: f.Attempt.Message} }
