package worker

import "github.com/drover-project/drover/internal/model"

// always are the rules that apply in every step.
var always = Rules{
	{
		Name:   "require_current_record",
		Why:    "An earlier record shows no restart, and its steps would remove the tasks and marks of a host that restarts.",
		when:   func(f *Facts) bool { return f.Rotation.Stale },
		decide: func(*Facts) Decision { return wait(Progress, "the record of the rotation has changed meanwhile") },
	},
	{
		Name:   "drop_needless_restart",
		Why:    "A Node that is gone or left out may never report a result, and the rotation would never end.",
		when:   func(f *Facts) bool { return f.Rotation.Needless && f.Attempt.Step != "" },
		decide: do(Drop),
	},
	{
		Name: "respect_frozen_machine",
		Why:  "A paused Machine may be moving to another management cluster, and a deleted Machine belongs to the Machine controller.",
		when: func(f *Facts) bool { return f.Frozen != "" },
		decide: func(f *Facts) Decision {
			if f.Purpose == model.ForRotation && f.Attempt.Step == model.StepPrepare {
				return Decision{Step: Drop} // other workers go first, and the marks stay until the pause ends
			}
			return wait(Pause, f.Frozen)
		},
	},
	{
		Name:   "remove_marks_without_record",
		Why:    "Marks that outlive their record would keep MachineHealthChecks and changes in place away permanently.",
		when:   func(f *Facts) bool { return f.Marked && f.Attempt.Step == "" },
		decide: do(Drop),
	},
}

// gates are the reasons not to restart. A gate sees no attempt in StepSwitch.
var gates = Rules{
	{
		Name:   "drop_undesired_change",
		Why:    "A change that the spec no longer asks for must leave no cordon and no mark.",
		when:   func(f *Facts) bool { return f.Attempt.Step != "" && f.isUndesired() },
		decide: do(Drop),
	},
	{
		Name:   "complete_update",
		Why:    "Cluster API moves no Machine whose update has not ended, also if the MachineDeployment is set back.",
		when:   func(f *Facts) bool { return f.Purpose == model.ForChange && (f.Update.HasSpec || f.Update.Superseded) },
		decide: do(Complete),
	},
	{
		Name: "never_repeat_reverted_change",
		Why:  "The same change would fail again, so only the user can continue.",
		when: func(f *Facts) bool { return f.Attempt.Step == model.StepEnded },
		decide: func(f *Facts) Decision {
			return wait(Spec, "the host has reverted the change: "+f.Attempt.Message+". Correct the MachineDeployment or set it back, or delete the Machine")
		},
	},
	{
		Name:   "respect_paused_rollout",
		Why:    "A paused rollout begins no restart and deletes no Machine.",
		when:   func(f *Facts) bool { return f.Update.Paused != "" },
		decide: func(f *Facts) Decision { return hold(f, Pause, f.Update.Paused) },
	},
	{
		Name:   "wait_for_maintenance_window",
		Why:    "A drain and a restart interrupt the workloads. A download does not, and would use up the window.",
		when:   func(f *Facts) bool { return f.Update.ClosedWindow != "" && !f.mayPrepare() },
		decide: func(f *Facts) Decision { return hold(f, Window, f.Update.ClosedWindow) },
	},
	{
		Name:   "replace_in_mode_never",
		Why:    "Cluster API remembers for 24 hours that a change in place is possible, also if the mode changes.",
		when:   func(f *Facts) bool { return f.Purpose == model.ForChange && f.Update.Mode == model.InPlaceNever },
		decide: func(*Facts) Decision { return Decision{Step: Replace, Message: "the mode is Never"} },
	},
	{
		Name: "require_change_in_place",
		Why:  "The mode Require promises that no change of the spec deletes a Machine.",
		when: func(f *Facts) bool { return f.Update.Problem != "" && f.Update.Mode != model.InPlacePrefer },
		decide: func(f *Facts) Decision {
			return wait(Spec, "the mode is Require, and "+f.Update.Problem+". Delete the Machine, or change the MachineDeployment")
		},
	},
	{
		Name:   "replace_for_obstacle",
		Why:    "Cluster API asks once for a MachineSet, but one host of the set may need a replacement.",
		when:   func(f *Facts) bool { return f.Update.Problem != "" },
		decide: func(f *Facts) Decision { return Decision{Step: Replace, Message: f.Update.Problem} },
	},
	{
		Name:   "one_cause_at_a_time",
		Why:    "A host keeps one prepared change, and each cause removes all tasks of the Node.",
		when:   func(f *Facts) bool { return f.Rival != "" },
		decide: func(f *Facts) Decision { return hold(f, Rival, f.Rival) },
	},
	{
		Name:   "require_fit_worker",
		Why:    "The restart of an unhealthy worker proves nothing, and a kubelet must not be newer than the servers.",
		when:   func(f *Facts) bool { return f.Unfit != "" },
		decide: func(f *Facts) Decision { return hold(f, Node, f.Unfit) },
	},
	{
		Name: "require_marks",
		Why:  "A rotation removes its marks before its record. After a crash between both writes, a restart would be unprotected.",
		when: func(f *Facts) bool {
			return f.Rotation.HasMachine && !f.Marked && f.Attempt.Step == model.StepAnnounce
		},
		decide: do(AskHost),
	},
}

// hold waits without a cordon, and without keeping MachineHealthChecks away.
func hold(f *Facts, blocker Blocker, why string) Decision {
	switch step := f.Attempt.Step; {
	case f.Purpose == model.ForRotation && step == model.StepAnnounce:
		return Decision{Step: AskHost} // the restart itself may be the reason
	case f.Purpose != model.ForChange && step == model.StepPrepare, step == model.StepAnnounce, step == model.StepDrain:
		return Decision{Step: Drop}
	default:
		return wait(blocker, why)
	}
}
