package environment

// rotationSteps appends the steps of the supervisor, of workers and of users. A replay needs only the deletion of the
// rotation: it compares only the recorded progress, which the other steps do not change.
func (r Assumptions) rotationSteps(out []Step, w *World) []Step {
	o := w.Rotation
	switch {
	case o.Subject == NoSubject:
		return out
	case o.Step == StepUnrequested:
		return add(out, UserRotates, -1)
	case (r.Observed || w.FaultsLeft.allows(RotationCancel)) && !o.Started:
		out = add(out, UserDeletesRotation, -1) // later, the record has all that the planner reads
	}
	if r.Observed {
		return out
	}
	if o.Snapshot == SnapshotRequested && w.Quorum() {
		out = add(out, RotationSnapshotTaken, -1)
	}
	out = workerSteps(callSteps(out, w), w)
	for i, s := range &w.Servers {
		rebootLoadsSecret := o.Started && o.Subject != Certificates && s.Joined
		if s.Host == Unresponsive && rebootLoadsSecret {
			out = add(out, HostReboots, int8(i))
		}
		awaitsRestart := o.Step == StepRestart && s.RestartDue
		if awaitsRestart && s.healthyVoter() && s.KubeletFailed {
			out = add(out, UserRestartsServer, int8(i))
		}
		if o.leftKeyFileAhead() && s.Called && s.Machine == Staying {
			out = add(out, UserDeletesCalled, int8(i))
		}
	}
	awaitsFirstCall := o.Subject == SecretboxKeys && o.active() && o.isUntouched()
	if awaitsFirstCall && w.Replicas > 1 && w.FaultsLeft.allows(RotationProblem) {
		out = add(out, RotationTurnsImpossible, -1)
	}
	if !o.OutageAccepted {
		out = add(out, UserAcceptsOutage, -1)
	}
	mayRestore := !w.Operation.active() && !w.External
	if mayRestore && w.newKeyMayBeLost() {
		out = add(out, UserRestoresKeys, -1)
	}
	return out
}

// newKeyMayBeLost reports whether only the called server may have the new secretbox key, and its call is broken or the
// server is unhealthy.
func (w *World) newKeyMayBeLost() bool {
	r := w.Rotation
	callIsOpen := r.Step == StepCall && r.Call != NotCalled && r.Call != CallIsDone
	if r.Subject != SecretboxKeys || !callIsOpen {
		return false
	}
	return r.Call == CallIsBroken || !w.kubeletHealthy(w.called())
}

// callSteps are the steps of the supervisor that works on a call (pkg/server/handlers of k3s). The encryption of
// all Secrets outlasts the request and a partition. Every other call ends with its request.
func callSteps(out []Step, w *World) []Step {
	o, s := w.Rotation, w.called()
	if o.Call != CallRuns && o.Call != CallWrites {
		return out
	}
	encrypts := o.Call == CallWrites || (o.Subject == AESKeys && o.after() == Rotated)
	works := s.healthyVoter() && w.Quorum()
	switch {
	case works && o.Subject == SecretboxKeys && o.Call == CallRuns:
		out = add(out, CallBegins, -1)
	case works:
		out = add(out, CallEnds, -1)
	case encrypts && s.Host > Up && s.Listed(), encrypts && s.healthyVoter():
		return out // the Node shows the call as running
	case encrypts, o.Subject == SecretboxKeys:
		return add(out, CallBreaksOff, -1)
	default:
		return add(add(out, CallBreaksOff, -1), CallEndsUnseen, -1)
	}
	if w.FaultsLeft.allows(CallFailure) {
		out = add(out, CallFails, -1)
		if o.Subject == AESKeys {
			out = add(out, CallStopsHalfway, -1)
		}
		if o.Subject == Token {
			out = add(out, AnswerLost, -1) // the Node shows the result of every other call
		}
	}
	return out
}

func workerSteps(out []Step, w *World) []Step {
	switch w.Rotation.Worker {
	case WorkerRestarts:
		if w.apiResponds() {
			out = add(out, WorkerReturns, -1)
		}
		if w.FaultsLeft.allows(WorkerFailure) {
			out = add(out, WorkerFails, -1)
		}
	case WorkerIsBroken:
		out = add(out, UserRepairsWorker, -1)
	default:
	}
	return out
}

// applyRotation carries out a step of rotationSteps.
func (w *World) applyRotation(st Step) {
	switch r := &w.Rotation; st.Kind {
	case UserRotates:
		r.Step = StepPending
	case UserAcceptsOutage:
		r.OutageAccepted = true
	case UserDeletesRotation:
		w.endRotation()
	case RotationSnapshotTaken:
		r.Snapshot = SnapshotAvailable
	case CallBegins:
		r.Call = CallWrites
		w.setCalled(KeyUsed)
	case CallEnds, CallEndsUnseen, AnswerLost:
		r.Stored = r.after()
		r.Call = CallIsDone
		if r.ofKeys() {
			w.setCalled(r.Stored)
		} else if st.Kind != CallEnds {
			r.Call = CallHasFailed
		}
	case CallBreaksOff, CallFails:
		r.breakOff()
	case CallStopsHalfway:
		r.Call = CallIsBroken
	case UserDeletesCalled:
		w.Servers[st.Server].Machine = Deleting
	case RotationTurnsImpossible:
		r.Impossible = true
	case HostReboots:
		w.reboot(&w.Servers[st.Server])
	case UserRestartsServer:
		w.restartByHand(&w.Servers[st.Server])
	case WorkerReturns, UserRepairsWorker:
		r.Workers--
		r.Worker = WorkerWaits
	case WorkerFails:
		r.Worker = WorkerIsBroken
	case UserRestoresKeys:
		w.applyOperation(UserRestores)
	default:
		panic(noEffect(st.Kind))
	}
}

// setCalled changes the key file of the called server, which its API server reads again. The token in memory stays.
func (w *World) setCalled(g Generation) {
	for i := range w.Servers {
		if s := &w.Servers[i]; s.Called {
			s.Generation = g
		}
	}
}

func (r *Rotation) breakOff() {
	switch r.Call {
	case CallRuns:
		r.Call = CallHasFailed
	case CallWrites:
		r.Call = CallIsBroken
	default:
	}
}

// restartByHand also starts the kubelet.
func (w *World) restartByHand(s *Server) {
	w.load(s)
	s.KubeletFailed = false
}

// reboot starts a host again. RKE2 does not start with a key file that is newer than the datastore.
func (w *World) reboot(s *Server) {
	s.Host = Up
	if s.Called {
		w.Rotation.breakOff()
	}
	if w.Rotation.ofKeys() && s.Generation > w.Rotation.Stored {
		s.PodsStopped = true
		return
	}
	w.load(s)
}
