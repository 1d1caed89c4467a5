package environment

import (
	"cmp"
	"slices"
)

// rotate carries out an action that only rotations have. rotationBreach checks the action.
func (w *World) rotate(c Choice, on int) outcome {
	switch r := &w.Rotation; c.Verb {
	case AdvanceRotation:
		w.advance(c.Step, c.Round)
	case CallSupervisor:
		w.call(on)
	case RestartWorker:
		r.Worker = WorkerRestarts
	case TakeSnapshot:
		r.Snapshot = max(r.Snapshot, SnapshotRequested)
	default:
		w.endRotation()
	}
	return outcome{done: true}
}

func (w *World) advance(step RotationStep, round uint8) {
	r := &w.Rotation
	begins := step == StepPrepare && (r.Step == StepPending || round != r.Round)
	r.Step = step
	r.Round = round
	r.Started = r.Started || step > StepPrepare
	if step == StepRestart {
		r.Stored = r.after()
		r.Call = NotCalled // certificates have no call, and a replay does not follow calls
	}
	if step == StepCall && r.leftKeyFileAhead() && w.called().Machine == NoMachine {
		r.Call = CallHasFailed // the key file has left with its server
	}
	for i := range w.Servers {
		switch s := &w.Servers[i]; {
		case begins && s.Machine != NoMachine:
			if s.Record != NoRecord {
				s.Undesired = true
			}
			s.RestartDue = true
		case step == StepWorkers:
			s.RestartDue = false
		}
	}
}

// call sends the request. RKE2 refuses to change keys while the Node of a server that is down shows other keys.
// The Node of a running server shows its key file, which is no proof of what its API server has loaded.
func (w *World) call(on int) {
	r := &w.Rotation
	r.Call = CallRuns
	for i := range w.Servers {
		s := &w.Servers[i]
		s.Called = false
		isDown := s.Node != NoNode && s.Machine != NoMachine && !s.runsEtcd()
		if r.ofKeys() && isDown && s.Generation != w.Servers[on].Generation {
			r.Call = CallHasFailed
		}
	}
	w.Servers[on].Called = true
}

// joinRotation marks a new server. Its bootstrap data have the new token from the step Restart on.
func (w *World) joinRotation(s *Server) {
	r := w.Rotation
	if r.Step == StepPrepare || r.Step == StepCall {
		s.RestartDue = true
	}
	if r.Subject == Token && (r.Step == StepRestart || r.Step == StepWorkers) {
		s.HasNewToken = true
	}
}

// The breaches that more than one check finds.
const (
	criticalJoin    = "I32: a server joins during a critical step of a rotation"
	earlyChange     = "I35: a rotation changes something before its start"
	impossibleStart = "I35: a rotation begins that can't work"
	noConfirmation  = "I36: a rotation causes an outage without the confirmation of the user"
)

// rotationBreach checks a choice in the World before the choice is carried out.
func (w *World) rotationBreach(c Choice, on int) string {
	r := w.Rotation
	if r.Subject == NoSubject || w.Operation.active() {
		return ""
	}
	switch all, staying := w.machines(); c.Verb {
	case Create:
		noneIsMissing := all == staying && staying >= int(w.Replicas)
		if r.active() && noneIsMissing && !w.onlyServerIsMarked() {
			return "I35: a server is replaced for a change during a rotation"
		}
		if r.Step == StepCall || slices.ContainsFunc(w.Servers[:], w.lagsBehind) {
			return criticalJoin
		}
	case Delete, ReleasePreDrain, RequestRemoval, RemoveMember, ReleasePreTerminate:
		if r.ofKeys() && w.Servers[on].Generation > r.Stored {
			return "I33: the only server with the new key is removed"
		}
	case PrepareChange:
		if r.active() && !w.Servers[on].RestartDue {
			return "I35: a change in place begins during a rotation"
		}
	case AdvanceRotation:
		return w.advanceBreach(c.Step, c.Round)
	case CallSupervisor:
		return w.callBreach()
	case RestartWorker:
		return w.workerBreach()
	case RefuseRotation:
		if !r.Impossible || !r.isUntouched() {
			return "I35: a rotation is refused without a cause"
		}
	case CompleteRotation:
		if r.Workers > 0 || slices.ContainsFunc(w.Servers[:], isNotRotated) {
			return "I34: a rotation completes while a node has the previous certificates, key or token"
		}
	default:
	}
	return ""
}

// mayRun reports whether RKE2 has started on a server, and may answer now or later.
func mayRun(s Server) bool { return s.Joined && s.Listed() && !s.PodsStopped }

func isNotRotated(s Server) bool { return mayRun(s) && s.Generation != Rotated }

// lagsBehind reports whether a working server would give a joining server a key or token that no longer works.
func (w *World) lagsBehind(s Server) bool {
	r := w.Rotation
	previousIsInvalid := (r.Subject == Token || r.Subject == SecretboxKeys) && r.Stored == Rotated
	if !previousIsInvalid || !isNotRotated(s) {
		return false
	}
	return w.nodeHealthy(s) && s.remains()
}

func (w *World) advanceBreach(step RotationStep, round uint8) string {
	r := w.Rotation
	starts := step > StepPrepare && !r.Started
	switch {
	case r.Impossible:
		return impossibleStart
	case starts && r.Snapshot.awaited():
		return "I35: a rotation starts before the snapshot is available"
	case starts && slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.Machine == Staying && s.Record != Prepared }):
		return "I35: a rotation starts before all hosts are prepared"
	case step == StepRestart && r.Subject != Certificates && r.Stored != r.after():
		return "I34: servers restart before the call has taken effect"
	case round != r.Round && (r.Step != StepRestart || round != r.Round+1):
		return "I34: a round is left out or repeated"
	default:
		return ""
	}
}

func (w *World) callBreach() string {
	r := w.Rotation
	all, _ := w.machines()
	switch {
	case r.Step != StepCall:
		return earlyChange
	case r.Impossible:
		return impossibleStart
	case r.ofKeys() && (r.Stored != r.before() || !r.mayCall()):
		return "I34: a call takes effect twice"
	case r.Subject == SecretboxKeys && all > 1 && !r.OutageAccepted:
		return noConfirmation
	default:
		return ""
	}
}

func (w *World) workerBreach() string {
	switch r := w.Rotation; {
	case !r.Started:
		return earlyChange
	case r.Worker != WorkerWaits || r.Workers == 0:
		return "I36: a worker restarts before the last one is healthy"
	case slices.ContainsFunc(w.Servers[:], isNotRotated):
		return "I34: a worker restarts before the servers"
	default:
		return ""
	}
}

// rotationGateBreach is gateBreach for a server that restarts for a rotation.
func (w *World) rotationGateBreach(s Server) string {
	switch {
	case w.Rotation.Step != StepRestart:
		return earlyChange
	case s.Undesired || s.Record.unprepared():
		return unprepared
	default:
		return ""
	}
}

// acceptsOutage reports whether a restart may interrupt the quorum.
func (w *World) acceptsOutage() bool { return w.Rotation.Started && w.Rotation.OutageAccepted }

// rotationStepBreach checks what RKE2 does with the keys and the token. Drover's earlier actions are the cause.
func (w *World) rotationStepBreach(st Step, after *World) string {
	r := after.Rotation
	if !r.active() || after.Operation.deletesServers() {
		return ""
	}
	s := w.Servers[max(st.Server, 0)]
	joins := st.Kind == BecomesLearner || (st.Kind == NodeRegisters && w.External)
	switch {
	case joins && r.Step == StepCall:
		return criticalJoin
	case joins && !w.opensDatastore(s):
		return "I32: a server joins with a token that does not open the datastore"
	case r.Subject == AESKeys && r.Stored == Rotated && slices.ContainsFunc(after.Servers[:], func(s Server) bool { return mayRun(s) && s.Generation < KeyUsed }):
		return "I33: a key is removed while a server writes with that key"
	default:
		return cmp.Or(after.secretsBreach(), after.rebootBreach())
	}
}

func (w *World) secretsBreach() string {
	if w.Rotation.Subject == AESKeys && slices.ContainsFunc(w.Servers[:], func(s Server) bool { return mayRun(s) && !w.readsSecrets(s) }) {
		return "I33: a server can't read Secrets"
	}
	return ""
}

func (w *World) rebootBreach() string {
	if slices.ContainsFunc(w.Servers[:], func(s Server) bool { return mayRun(s) && !w.opensDatastore(s) }) {
		return "I32: a server would not come back from a reboot, because its token does not open the datastore"
	}
	return ""
}
