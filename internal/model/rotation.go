package model

import (
	"fmt"
	"time"
)

// RotationSubject is what a rotation replaces.
type RotationSubject string

// The subjects.
const (
	Certificates   RotationSubject = "Certificates"
	EncryptionKeys RotationSubject = "EncryptionKeys"
	Token          RotationSubject = "Token"
)

// RotationStep is the step of a rotation. A round consists of RotationPrepare, RotationCall and RotationRestart.
type RotationStep string

// The steps, in order.
const (
	// RotationPending waits for a settled control plane, and restricts nothing.
	RotationPending RotationStep = "Pending"
	// RotationPrepare prepares the restart on all hosts.
	RotationPrepare RotationStep = "Prepare"
	// RotationCall changes the data that all servers share. A round without a Call lacks this step.
	RotationCall RotationStep = "Call"
	// RotationRestart restarts each server that existed at the begin of the step.
	RotationRestart RotationStep = "Restart"
	// RotationWorkers follows the last round, also if no worker needs a restart.
	RotationWorkers RotationStep = "Workers"
)

// Call is a request to RKE2's supervisor that changes the data which all servers share. Other servers read these data
// only when RKE2 starts.
type Call string

// The calls.
const (
	// NoCall is the call of a round that only restarts.
	NoCall Call = ""
	// AddKey adds a key for reading, UseKey makes that key the one for writing, and Reencrypt writes all Secrets again and
	// removes the previous key.
	AddKey    Call = "AddKey"
	UseKey    Call = "UseKey"
	Reencrypt Call = "Reencrypt"
	// ReplaceKey does all three at once, for the provider secretbox. Other servers can't read Secrets until they restart.
	// Until the call has ended, only the called server has the new key.
	ReplaceKey Call = "ReplaceKey"
	// ReplaceToken encrypts the shared data with the new token. Servers accept only the previous token until they restart.
	ReplaceToken Call = "ReplaceToken"
)

// CallState is how far the call of a round is.
type CallState string

// The states of a call.
const (
	// CallDue means that the call has had no effect, and that no server works on the call.
	CallDue CallState = "Due"
	// CallRunning means that a server works on the call.
	CallRunning CallState = "Running"
	// CallFailed means that the last attempt has failed, and that another attempt is safe.
	CallFailed CallState = "Failed"
	// CallDone means that the datastore has the new data.
	CallDone CallState = "Done"
	// CallUnknown means that the state can't be read, or that another attempt is not safe.
	CallUnknown CallState = "Unknown"
)

// Rotation is the replacement of certificates, encryption keys or the token on running nodes.
type Rotation struct {
	// Name is the name of the RKE2Rotation.
	Name string          `json:"name"`
	What RotationSubject `json:"what"`
	Step RotationStep    `json:"step"`
	// Calls contains the call of each round. In RotationPending, Calls is empty unless Possible is true.
	Calls []Call `json:"calls,omitzero"`
	// Round is the index of the current round in Calls.
	Round int `json:"round,omitzero"`
	// Started is true from the first RotationCall or RotationRestart on. The rotation can't be canceled any more.
	Started bool `json:"started,omitzero"`
	// Possible reports in RotationPending whether the cluster allows the rotation. Otherwise the Reason is the cause with
	// its solution.
	Possible Fact[bool] `json:"possible"`
	// Refusal is why the rotation can never work, empty for none. Refusal is empty from the first call or restart on.
	Refusal string `json:"refusal,omitzero"`
	// OutageAccepted is true when the user has confirmed a short outage.
	OutageAccepted bool `json:"outageAccepted,omitzero"`
	// FollowsWindows is true if the rotation restarts nodes only during the maintenance windows.
	FollowsWindows bool `json:"followsWindows,omitzero"`
	// Snapshot must be available before the start. Nil for none.
	Snapshot *RolloutSnapshot `json:"snapshot,omitzero"`
	// Attempt describes the call in RotationCall.
	Attempt CallAttempt `json:"attempt,omitzero"`
	// Workers describes the workers in RotationWorkers.
	Workers Fact[RotatingWorkers] `json:"workers,omitzero"`
}

// CallAttempt is the last attempt of a call.
type CallAttempt struct {
	State CallState `json:"state"`
	// Machine is the server that was called last in this round, empty for none.
	Machine string `json:"machine,omitzero"`
	// Message is the cause of CallFailed and CallUnknown. Message is for messages only.
	Message string `json:"message,omitzero"`
	// HalfDone is true if the call has ended halfway, and the deletion of the Machine lets the rotation go on.
	HalfDone bool `json:"halfDone,omitzero"`
	// For is how long Drover has seen this attempt in this state, by Drover's own clock.
	For time.Duration `json:"forNanoseconds,omitzero"`
}

// RotatingWorkers describes the workers that have not restarted for a rotation.
type RotatingWorkers struct {
	// Left is their number.
	Left int `json:"left,omitzero"`
	// Node is the worker that restarts now or next, empty if no worker is left.
	Node string `json:"node,omitzero"`
	// Busy is true from the begin of the worker's restart until the worker is healthy again, or gone.
	Busy bool `json:"busy,omitzero"`
	// Problem is why the restart can't begin or does not end, with the solution. Empty for none.
	Problem string `json:"problem,omitzero"`
	// Cause is the kind of a Problem that is no failure of the restart: CauseWork, CauseHold or CausePrerequisite.
	Cause WaitCause `json:"cause,omitzero"`
}

// Call returns the call of the current round.
func (r *Rotation) Call() Call {
	if r.Round < len(r.Calls) {
		return r.Calls[r.Round]
	}
	return NoCall
}

// Active reports whether there is a rotation that has left RotationPending. r may be nil.
func (r *Rotation) Active() bool { return r != nil && r.Step != RotationPending }

// AdvanceRotation records the next step of a rotation. RotationPrepare from RotationPending creates the record with the
// Calls of the observation. RotationRestart notes the servers that have to restart.
type AdvanceRotation struct {
	Rotation string       `json:"rotation"`
	Step     RotationStep `json:"step"`
	Round    int          `json:"round,omitzero"`
}

// CallSupervisor makes the call of the current round on a server. The attempt is recorded before the request.
type CallSupervisor struct {
	Machine string `json:"machine"`
	Call    Call   `json:"call"`
}

// RestartWorker begins the restart of a worker. The further steps of the restart need no decision.
type RestartWorker struct {
	Node string `json:"node"`
}

// RefuseRotation ends a rotation that has neither called nor restarted a server.
type RefuseRotation struct {
	Rotation string `json:"rotation"`
	Why      string `json:"why"`
}

// CompleteRotation records that all nodes have restarted.
type CompleteRotation struct {
	Rotation string `json:"rotation"`
}

// Describe implements Action.
func (a AdvanceRotation) Describe() string {
	if a.Step == RotationWorkers {
		return "continue rotation " + a.Rotation + " with the workers"
	}
	return fmt.Sprintf("begin the step %s in round %d of rotation %s", a.Step, a.Round+1, a.Rotation)
}

// Task returns what the call asks RKE2 to do, as an infinitive without "to".
func (c Call) Task() string {
	return map[Call]string{
		AddKey: "add a new encryption key", UseKey: "encrypt with the new key", Reencrypt: "encrypt all Secrets again and remove the previous key",
		ReplaceKey: "replace the encryption key and encrypt all Secrets again", ReplaceToken: "replace the token",
	}[c]
}

// Describe implements Action.
func (a CallSupervisor) Describe() string {
	return "ask RKE2 on Machine " + a.Machine + " to " + a.Call.Task()
}

// Describe implements Action.
func (a RestartWorker) Describe() string { return "restart RKE2 on the worker " + a.Node }

// Describe implements Action.
func (a RefuseRotation) Describe() string { return "refuse rotation " + a.Rotation + ": " + a.Why }

// Describe implements Action.
func (a CompleteRotation) Describe() string { return "complete rotation " + a.Rotation }
