package worker

import (
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Facts are what the next step of one worker depends on. Each text is a reason for a message, and is empty if the fact
// does not hold. No rule reads the words.
type Facts struct {
	// Purpose is ForChange for an update that Cluster API has requested. A rotation keeps the attempt in its own record,
	// because a Node may have no Machine. Each other purpose belongs to a rollout of the control plane.
	Purpose model.RestartPurpose
	// Attempt is the recorded restart, with an empty Step for none. A rotation differs in two steps: StepPrepare has no
	// State until the task is started, and in StepAnnounce the host may already restart.
	Attempt model.Change
	// Followed is true if the previous step of this pass was Follow, so the State of the attempt is current.
	Followed bool
	// Marked is true if the Machine has the marks of this purpose, which keep MachineHealthChecks away.
	Marked bool

	// Frozen is why the Machine must not be written.
	Frozen string
	// Rival is why the host belongs to another purpose.
	Rival string
	// Unfit is why the host must not restart now.
	Unfit string
	// Unproven is what the Node lacks after the restart.
	Unproven string

	// Update is empty for a rotation, and Rotation for the other purposes. For a rollout, the control plane stands for the
	// MachineDeployment, and the mode is Require.
	Update   UpdateFacts
	Rotation RotationFacts
}

// UpdateFacts compare a host with its Machine and its MachineDeployment.
type UpdateFacts struct {
	Mode model.InPlaceMode
	// Paused is why no step may begin.
	Paused string
	// ClosedWindow names the next maintenance window while the worker has to wait for one.
	ClosedWindow string
	// HasSpec is true if the host has the spec of the Machine.
	HasSpec bool
	// Superseded is true if the MachineDeployment no longer asks for the spec of the Machine.
	Superseded bool
	// Problem is why the host needs a replacement.
	Problem string
}

// RotationFacts describe a Node during a rotation.
type RotationFacts struct {
	// Stale is true if the record comes from a cache that is behind.
	Stale bool
	// Needless is true if the Node is gone, is left out, or has restarted for this rotation.
	Needless bool
	// HasMachine is false for a Node that has joined by hand, and for the Nodes of some MachinePools.
	HasMachine bool
	// FitFor is the time since Drover last saw the worker unfit after a failed restart.
	FitFor time.Duration
}

func (f *Facts) at(step model.ChangeStep, state model.ChangeState) bool {
	return f.Attempt.Step == step && f.Attempt.State == state
}

// isUndesired reports whether an update no longer asks for the recorded change.
func (f *Facts) isUndesired() bool {
	u := f.Update
	needless := !f.Attempt.Desired || u.HasSpec || u.Superseded
	forbidden := u.Problem != "" || u.Mode == model.InPlaceNever
	return f.Purpose != model.ForRotation && (needless || forbidden)
}

// mayPrepare reports whether the next step of an update is its preparation, which does not affect the worker.
func (f *Facts) mayPrepare() bool {
	inPlace := f.Update.Mode != model.InPlaceNever && f.Update.Problem == ""
	unprepared := f.Attempt.Step == "" || (f.Attempt.Step == model.StepPrepare && f.Attempt.State != model.ChangeSucceeded)
	return inPlace && unprepared
}
