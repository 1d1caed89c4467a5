package environment

import "github.com/drover-project/drover/internal/model"

// Subject is what a rotation replaces.
type Subject uint8

// The subjects. The keys are those of the providers aescbc and secretbox.
const (
	NoSubject Subject = iota
	Certificates
	AESKeys
	SecretboxKeys
	Token
	NumSubjects
)

// subjects describe each Subject: its name, and the call of each round.
var subjects = [NumSubjects]struct {
	name  string
	what  model.RotationSubject
	calls []model.Call
}{
	Certificates:  {"certificates", model.Certificates, []model.Call{model.NoCall}},
	AESKeys:       {"aescbc", model.EncryptionKeys, []model.Call{model.AddKey, model.UseKey, model.Reencrypt}},
	SecretboxKeys: {"secretbox", model.EncryptionKeys, []model.Call{model.ReplaceKey}},
	Token:         {"token", model.Token, []model.Call{model.ReplaceToken}},
}

// String returns the name of the Subject, empty for NoSubject.
func (s Subject) String() string { return subjects[s].name }

// SubjectNamed returns the Subject with a name, NoSubject for none.
func SubjectNamed(name string) Subject {
	for s := range NumSubjects {
		if s.String() == name {
			return s
		}
	}
	return NoSubject
}

// RotationStep is the step of a rotation.
type RotationStep uint8

// The steps of model.RotationStep, and the time before the request.
const (
	StepPending RotationStep = iota
	StepPrepare
	StepCall
	StepRestart
	StepWorkers
	StepUnrequested
)

// Generation is a version of the certificates, the keys or the token.
type Generation uint8

// The generations. Only keys have the two in the middle, which read with both keys.
const (
	Previous Generation = iota
	// KeyAdded writes with the previous key, KeyUsed with the new one.
	KeyAdded
	KeyUsed
	Rotated
)

// CallProgress is how far the call of a round is.
type CallProgress uint8

// The stages of a call.
const (
	NotCalled CallProgress = iota
	CallRuns
	// CallWrites: only the called server has the new secretbox key, and encrypts Secrets with that key.
	CallWrites
	// CallHasFailed: Drover knows of no success, and RKE2 accepts the call again.
	CallHasFailed
	// CallIsBroken: the call has ended in CallWrites, or has changed only the aescbc key file of the called server.
	CallIsBroken
	CallIsDone
)

// WorkerState is the state of the worker that restarts now or next.
type WorkerState uint8

// The states of a worker.
const (
	WorkerWaits WorkerState = iota
	WorkerRestarts
	WorkerIsBroken
)

// Rotation is a rotation with its effect on the datastore. The zero value is no rotation. A Rotation is kept apart from
// the current Operation, because a rotation outlasts a restore that is canceled.
type Rotation struct {
	Subject Subject
	Step    RotationStep
	Round   uint8
	// Started is true when a deletion no longer cancels the rotation.
	Started bool
	// OutageAccepted is true when the user has confirmed an outage.
	OutageAccepted bool
	// Impossible is true if the cluster can never have the rotation.
	Impossible bool
	Snapshot   SnapshotState
	Call       CallProgress
	// Workers is the number of workers that have not restarted.
	Workers uint8
	Worker  WorkerState

	// Drover does not see the other fields.

	// Stored is the Generation in the datastore.
	Stored Generation
	// NewKeyInUse is true once a Secret may be encrypted with the new key.
	NewKeyInUse bool
}

// restartsForRotation reports whether a Record of the server leaves the spec of the Machine as it is.
func (s *Server) restartsForRotation() bool { return s.RestartDue && !s.Undesired }

func (r Rotation) active() bool { return r.Step != StepPending && r.Step != StepUnrequested }

// isUntouched reports whether no server was called or restarted.
func (r Rotation) isUntouched() bool {
	return r.Round == 0 && r.Step <= StepCall && r.Call == NotCalled
}

func (r Rotation) ofKeys() bool { return r.Subject == AESKeys || r.Subject == SecretboxKeys }

// mayCall reports whether the call of this round is still to be made, or has failed without an effect.
func (r Rotation) mayCall() bool { return r.Call == NotCalled || r.Call == CallHasFailed }

// leftKeyFileAhead reports whether a broken call has changed only the aescbc key file of the called server.
func (r Rotation) leftKeyFileAhead() bool { return r.Subject == AESKeys && r.Call == CallIsBroken }

// before and after return the Generation in the datastore at the begin and at the end of the round. An
// observation has more rounds if RKE2 was in the middle of a rotation; the model does not follow their keys.
func (r Rotation) before() Generation { return Generation(min(r.Round, uint8(Rotated))) }

func (r Rotation) after() Generation {
	if r.Subject == AESKeys {
		return min(r.before()+1, Rotated)
	}
	return Rotated
}

// readsSecrets reports whether the API server of a host has every key that is in use.
func (w *World) readsSecrets(s Server) bool {
	r, g := w.Rotation, s.Generation
	lacksNewKey := g == Previous && r.NewKeyInUse
	lacksPreviousKey := g >= Rotated && r.Stored != Rotated
	return !r.ofKeys() || (!lacksNewKey && !lacksPreviousKey)
}

// opensDatastore reports whether RKE2 can start with the tokens on its host.
func (w *World) opensDatastore(s Server) bool {
	return w.Rotation.Subject != Token || w.Rotation.Stored == Previous || s.HasNewToken
}

// acceptsToken reports whether a running server accepts the token of a server that joins.
func (w *World) acceptsToken(joiner Server) bool {
	if w.Rotation.Subject != Token {
		return true
	}
	_, n := w.voters(func(s Server) bool { return s.runsEtcd() && s.Generation == Rotated == joiner.HasNewToken })
	return n > 0
}

// load lets RKE2 on a host read the datastore. Certificates change only by a task.
func (w *World) load(s *Server) {
	if w.Rotation.Subject != Certificates {
		s.Generation = w.Rotation.Stored
	}
}

// followRotation adds what a step means for the rotation. The step is not applied yet.
func (w *World) followRotation(k Kind, s *Server) {
	r := &w.Rotation
	switch {
	case !r.active():
	case k == BecomesLearner, k == NodeRegisters && w.External, k == NodeFound && w.External:
		s.Generation = r.Stored
	case k == ChangePrepared:
		if r.Subject == Token && s.restartsForRotation() {
			s.HasNewToken = true
		}
	case k == ServerStarts:
		s.Generation = r.Stored
	}
}

// endRotation removes the rotation. What the hosts have prepared for the rotation is no longer desired.
func (w *World) endRotation() {
	w.Rotation = Rotation{}
	for i := range w.Servers {
		s := &w.Servers[i]
		if s.RestartDue && s.Record != NoRecord {
			s.Undesired = true
		}
		s.RestartDue = false
		s.Called = false
		s.HasNewToken = false
		s.Generation = Previous
	}
}

// yieldToRestore ends a started rotation. Any other rotation begins anew after the restore.
func (w *World) yieldToRestore() {
	r := w.Rotation
	w.endRotation()
	if !r.Started {
		r.Snapshot = min(r.Snapshot, SnapshotMissing)
		if r.active() {
			r.Step = StepPending
		}
		w.Rotation = r
	}
}

// called returns the server that got the last call, the zero Server for none.
func (w *World) called() Server {
	for _, s := range &w.Servers {
		if s.Called {
			return s
		}
	}
	return Server{}
}

func (w *World) normalizeRotation() {
	r := &w.Rotation
	if r.Subject == NoSubject {
		return
	}
	if w.WholeDeleted {
		w.endRotation()
		return
	}
	if r.Started {
		r.Snapshot = NotRequired
	}
	for i := range w.Servers {
		s := &w.Servers[i]
		r.NewKeyInUse = r.NewKeyInUse || (r.ofKeys() && s.Generation >= KeyUsed)
		if s.Host >= Failed {
			s.HasNewToken = false
		}
		if r.Call == NotCalled || r.Call == CallIsDone {
			s.Called = false
		}
	}
}
