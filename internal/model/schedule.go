package model

import "time"

// ClosedWindow means that the control plane has maintenance windows, and that none is open.
type ClosedWindow struct {
	// OpensAt is when the next window opens. OpensAt is after Observation.Now.
	OpensAt time.Time `json:"opensAt"`
	// Opening is OpensAt in the time zone of that window, as in "Saturday 2026-03-28 22:00 Europe/Berlin".
	Opening string `json:"opening"`
}

// Slot is the state of a control plane under the manager's limit of concurrent rollouts.
type Slot string

// The states.
const (
	// SlotNotNeeded means that there is no limit, or that the limit does not apply to the pending change.
	SlotNotNeeded Slot = ""
	// SlotQueued means that the rollout needs a slot, and that no slot is free for this control plane, or that
	// the rollout waits for an earlier wave.
	SlotQueued Slot = "queued"
	// SlotOffered means that the rollout needs a slot, and that the control plane may take one.
	SlotOffered Slot = "offered"
	// SlotTaken means that the control plane has a slot.
	SlotTaken Slot = "taken"
)

// Waves is the state of a control plane under a manager with waves or a limit. Waves only explains: a closed barrier
// is SlotQueued.
type Waves struct {
	// WaitsFor is the control plane of an earlier wave that the rollout waits for.
	WaitsFor WaveHold `json:"waitsFor,omitzero"`
	// Stops is why this control plane stops later waves until an operator acts.
	Stops WaveHold `json:"stops,omitzero"`
	// WithoutLimit is true if there are waves, and no limit of concurrent rollouts.
	WithoutLimit bool `json:"withoutLimit,omitzero"`
	// Fleet is the name of the fleet, empty if the manager has only one.
	Fleet string `json:"fleet,omitzero"`
	// Excluded is why the control plane is in no queue.
	Excluded Exclusion `json:"excluded,omitzero"`
}

// Exclusion describes the object that keeps a control plane out of the queue of its fleet. The zero value means none.
type Exclusion struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Message and Unblock are the texts of the wait.
	Message       string `json:"message"`
	Unblock       string `json:"unblock"`
	NeedsOperator bool   `json:"needsOperator,omitzero"`
}

// WaveHold describes a control plane that later waves wait for. The zero value means none.
type WaveHold struct {
	// ControlPlane is the namespace and the name.
	ControlPlane string `json:"controlPlane"`
	// Message and Unblock are the texts of the wait.
	Message string `json:"message"`
	Unblock string `json:"unblock"`
	// IsStopped is true if the wait does not end without an operator. NeedsOperator is true if, in addition, the other
	// control plane can't ask for one. Both are only for WaitsFor.
	IsStopped     bool `json:"isStopped,omitzero"`
	NeedsOperator bool `json:"needsOperator,omitzero"`
}

// CauseWave is a control plane that stops later waves, or that is stopped and has no canary that reports the stop.
const CauseWave WaitCause = "Wave"

// BlockerEarlierWave is the kind of the blocker in WaitsFor.
const BlockerEarlierWave = "control plane of an earlier wave"

// BlockerFlag is the kind of the blocker of a rollout that waits only for its turn.
const BlockerFlag = "flag"

// TakeSlot records on the control plane that its rollout has a rollout slot. The action is refused if the slot is no
// longer free.
type TakeSlot struct{}

// ReleaseSlot releases the rollout slot of the control plane.
type ReleaseSlot struct{}

// Describe implements Action.
func (TakeSlot) Describe() string { return "take a rollout slot" }

// Describe implements Action.
func (ReleaseSlot) Describe() string { return "release the rollout slot" }
