package record

import (
	"slices"
	"strconv"

	"github.com/drover-project/drover/internal/model"
)

// Rotation is the progress of a rotation, as stored in its Record. A Rotation contains no secrets.
type Rotation struct {
	// ID is random, so that a canceled rotation and its successor of the same name share no marks.
	ID   string                `json:"id"`
	What model.RotationSubject `json:"what"`
	// Calls contains the call of each round, and Round is the index of the current round.
	Calls []model.Call       `json:"calls"`
	Round int                `json:"round,omitzero"`
	Step  model.RotationStep `json:"step"`
	// Servers are the Machines that have to restart in the step Restart.
	Servers []string `json:"servers,omitzero"`
	// Repeated are the Servers that restart a second time in this round, because they came back with previous encryption keys.
	Repeated []string `json:"repeated,omitzero"`
	// FromToken and ToToken are the hashes of the kept tokens before and after a rotation of the token.
	FromToken string `json:"fromToken,omitzero"`
	ToToken   string `json:"toToken,omitzero"`
	// Keys is RKE2's stage and hash of the encryption keys before the first call.
	Keys string `json:"keys,omitzero"`
	// AfterRestore is the restore that had started last when the record was created, empty for none.
	AfterRestore string `json:"afterRestore,omitzero"`
	// Snapshot is the name of the RKE2Snapshot from before the start, empty for none.
	Snapshot string `json:"snapshot,omitzero"`
	// OutageAccepted keeps the user's confirmation from the start on, because the object may be deleted.
	OutageAccepted bool `json:"outageAccepted,omitzero"`
	// Attempt is the last attempt of the current round's call.
	Attempt Attempt `json:"attempt,omitzero"`
	// Worker is the restart of a worker that has begun.
	Worker WorkerRestart `json:"worker,omitzero"`
	// LeftOut describes the Nodes that have not restarted at the end, empty for none.
	LeftOut string `json:"leftOut,omitzero"`
}

// Attempt is an attempt of a call.
type Attempt struct {
	Machine string `json:"machine,omitzero"`
	// Number counts the attempts of a round.
	Number int `json:"number,omitzero"`
	// Answered is true if the supervisor has accepted the call, and Failure is why the call has failed.
	Answered bool   `json:"answered,omitzero"`
	Failure  string `json:"failure,omitzero"`
}

// WorkerRestart is the restart of one worker.
type WorkerRestart struct {
	Node string `json:"node,omitzero"`
	// Task is the ID of the tasks on the host.
	Task    string            `json:"task,omitzero"`
	Step    model.ChangeStep  `json:"step,omitzero"`
	State   model.ChangeState `json:"state,omitzero"`
	Message string            `json:"message,omitzero"`
	// Refusal is why the pod of the task does not run, empty for no known cause.
	Refusal string `json:"refusal,omitzero"`
}

// Rotating returns the progress of a rotation that has left the step Pending and has not ended, nil for none. o may be nil.
func (o *Operation) Rotating() *Rotation {
	if o == nil || o.Record == nil || !o.Record.InProgress() {
		return nil
	}
	return o.Record.Rotation
}

// Call returns the call of the current round.
func (r *Rotation) Call() model.Call {
	if r.Round < len(r.Calls) {
		return r.Calls[r.Round]
	}
	return model.NoCall
}

// Mark returns the value of controlplanev1.RotatedAnnotation for a node that has restarted in the current round.
func (r *Rotation) Mark() string { return r.ID + "-" + strconv.Itoa(r.Round+1) }

// IsDue reports whether a server has to restart in the current round. mark is the Machine's RotatedAnnotation. r may be nil.
func (r *Rotation) IsDue(machine, mark string) bool {
	if r == nil || r.Step == model.RotationWorkers || mark == r.Mark() {
		return false
	}
	return r.Step != model.RotationRestart || slices.Contains(r.Servers, machine)
}
