package model

import "slices"

// WorkerRestarts describes the workers that restart without a change of their spec.
type WorkerRestarts struct {
	// Reboots are due for spec.rollout.rebootAfter, and Renewals for certificatesExpiryDays.
	Reboots  WorkerQueue `json:"reboots,omitzero"`
	Renewals WorkerQueue `json:"renewals,omitzero"`
	// Current is the restart that has begun, zero for none.
	Current WorkerWait `json:"current,omitzero"`
}

// WorkerQueue contains the workers that are due for one cause.
type WorkerQueue struct {
	// Left is their number, with the one that restarts.
	Left int `json:"left,omitzero"`
	// Next is the Machine of a worker that can begin. Next is empty while a restart is Current.
	Next string `json:"next,omitzero"`
	// Blocked is a worker that can't begin, if none can.
	Blocked WorkerWait `json:"blocked,omitzero"`
}

// WorkerWait is what the restart of a worker waits for.
type WorkerWait struct {
	Machine string    `json:"machine,omitzero"`
	Cause   WaitCause `json:"cause,omitzero"`
	// Message is for messages only.
	Message string `json:"message,omitzero"`
}

// IsBusy reports whether the restart of a worker has begun.
func (w WorkerRestarts) IsBusy() bool { return w.Current.Machine != "" }

// AfterChanges returns the queue that a rollout works off after its servers.
func (w *WorkerRestarts) AfterChanges() *WorkerQueue { return &w.Reboots }

// HasRestartAfterChanges reports whether a server or a worker is due for a restart that ComesAfterChanges.
func (s *Observation) HasRestartAfterChanges() bool {
	return s.WorkerRestarts.AfterChanges().Left > 0 || slices.ContainsFunc(s.Machines, Machine.IsDueAfterChanges)
}

// PrepareWorker begins the reboot of a worker, or its restart for new certificates. The rules of package plan/worker
// choose the further steps.
type PrepareWorker struct {
	Machine string         `json:"machine"`
	Purpose RestartPurpose `json:"begins,omitzero"`
}

// Describe implements Action.
func (a PrepareWorker) Describe() string {
	return "begin " + a.Purpose.Traits().Subject + " of the worker " + a.Machine
}
