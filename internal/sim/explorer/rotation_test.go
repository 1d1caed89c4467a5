package explorer

import (
	"fmt"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

var everySubject = []environment.Subject{environment.Certificates, environment.AESKeys, environment.SecretboxKeys, environment.Token}

func impossible(o Options) Options {
	o.Rotation.Impossible = true
	return o
}

func mustHoldInRotation(t *testing.T, o Options) {
	t.Helper()
	t.Run(fmt.Sprintf("%s, %d servers, fault %d", o.Rotation.Subject, o.Servers, slices.Index(o.Budget[:], 1)), func(t *testing.T) {
		if o.Servers > 1 && o.Budget[environment.TaskFailure] == 0 {
			need.Time(t)
		}
		mustHold(t, o)
	})
}

// TestAnyFaultInRotation leaves most faults of three servers, and five servers, to `make explore`.
func TestAnyFaultInRotation(t *testing.T) {
	for _, subject := range everySubject {
		for _, o := range slices.Concat(RotationFaults(subject, 1), RotationFaults(subject, 2)) {
			mustHoldInRotation(t, o)
		}
		for _, f := range []environment.Fault{environment.HostFailure, environment.UserDelete, environment.TaskFailure} {
			mustHoldInRotation(t, Rotation(subject, 3, f))
		}
	}
	for _, f := range []environment.Fault{environment.HostOutage, environment.ComponentFailure, environment.ScaleDown} {
		mustHoldInRotation(t, Rotation(environment.Token, 3, f))
	}
}

func TestOtherControlPlanesInRotation(t *testing.T) {
	for name, vary := range map[string]func(*Options){
		"confirmed from the start": func(o *Options) { o.Rotation.OutageAccepted = true },
		"no snapshot":              func(o *Options) { o.Rotation.Snapshot = environment.NotRequired },
		"five servers":             func(o *Options) { o.Servers = 5 },
		"an external datastore":    func(o *Options) { o.External = true },
		"inaccessible etcd":        func(o *Options) { o.Inaccessible = true },
		"a rollout":                func(o *Options) { o.Servers, o.AtRest = 1, false },
		"a rollout in place":       func(o *Options) { o.AtRest, o.InPlace = false, environment.Prefer },
		"windows and a limit":      func(o *Options) { *o = withSchedule(*o); o.Servers, o.AtRest = 1, false },
	} {
		t.Run(name, func(t *testing.T) {
			o := Rotation(environment.Token, 3, environment.RestoreCancel)
			vary(&o)
			mustHold(t, o)
		})
	}
}

// TestRestoreIsCanceledDuringRotation explores a rotation that a restore has hidden for a while.
func TestRestoreIsCanceledDuringRotation(t *testing.T) {
	need.Time(t)
	for _, subject := range everySubject {
		mustHoldInRotation(t, Rotation(subject, 1, environment.RestoreRequest, environment.RestoreCancel))
	}
}

// misled returns the planner for an observation with a rotation that is changed by f.
func misled(f func(*model.Observation, *model.Rotation)) Planner {
	return func(s model.Observation) model.Decision {
		if s.Rotation != nil {
			r := *s.Rotation
			s.Rotation, s.Machines = &r, slices.Clone(s.Machines)
			f(&s, &r)
		}
		return plan.Decide(s)
	}
}

// inRotationStep returns the planner with the action of f in one step of a rotation, unless that action is nil.
func inRotationStep(step model.RotationStep, f func(model.Observation, *model.Rotation) model.Action) Planner {
	return instead(func(s model.Observation) model.Action {
		if s.Rotation == nil || s.Rotation.Step != step {
			return nil
		}
		return f(s, s.Rotation)
	})
}

// withoutLeader hides from the planner that the leader has to restart in a round.
func withoutLeader(round int) Planner {
	return misled(func(s *model.Observation, r *model.Rotation) {
		for i := range s.Machines {
			if member, _ := s.MemberOf(s.Machines[i].Name); member.Leader && r.Round == round && r.Step == model.RotationRestart {
				s.Machines[i].Due = nil
			}
		}
	})
}

func TestMistakesInRotationAreFound(t *testing.T) {
	for _, m := range []mutation{
		{
			name: "a server joins before a server has the new token", run: Rotation(environment.Token, 1, environment.ScaleUp), breach: "I32: a server joins during",
			decide: inRotationStep(model.RotationRestart, func(s model.Observation, _ *model.Rotation) model.Action {
				if len(s.Machines) < s.ControlPlane.Replicas && s.Etcd.Members.Known {
					return model.CreateMachine{Purpose: model.ScaleUp}
				}
				return nil
			}),
		},
		{
			name: "the token changes beside a server that joins", run: Rotation(environment.Token, 1, environment.ScaleUp), breach: "I3",
			decide: inRotationStep(model.RotationPrepare, func(s model.Observation, r *model.Rotation) model.Action {
				if len(s.Machines) == 2 && r.Snapshot != nil && r.Snapshot.Available.Value {
					return model.AdvanceRotation{Step: model.RotationCall}
				}
				return nil
			}),
		},
		{
			name: "all keys change in one round", run: Rotation(environment.AESKeys, 3), breach: "I3",
			decide: inRotationStep(model.RotationRestart, func(_ model.Observation, r *model.Rotation) model.Action {
				if r.Round == 0 {
					return model.AdvanceRotation{Step: model.RotationPrepare, Round: 1}
				}
				return nil
			}),
		},
		{
			name: "a healthy server counts as one that has loaded the keys", run: Rotation(environment.AESKeys, 3, environment.TaskFailure), breach: "I33",
			decide: misled(func(s *model.Observation, _ *model.Rotation) {
				for i := range s.Machines {
					if m := &s.Machines[i]; m.Change != nil && m.Change.Step == model.StepEnded {
						m.Due, m.Change = nil, nil
					}
				}
			}),
		},
		{
			name: "the server with the only new key is deleted", run: Rotation(environment.SecretboxKeys, 3), breach: "I33: the only server",
			decide: inRotationStep(model.RotationCall, func(s model.Observation, r *model.Rotation) model.Action {
				if r.Attempt.State == model.CallRunning && s.Etcd.Members.Known {
					return model.DeleteMachine{Machine: r.Attempt.Machine}
				}
				return nil
			}),
		},
		{
			name: "a running call is made again", run: Rotation(environment.SecretboxKeys, 1), breach: "I34: a call",
			decide: misled(func(_ *model.Observation, r *model.Rotation) {
				if r.Attempt.State == model.CallRunning {
					r.Attempt.State = model.CallDue
				}
			}),
		},
		{
			name: "a failed call counts as done", run: Rotation(environment.Token, 1, environment.TaskFailure), breach: "I34: servers restart",
			decide: misled(func(_ *model.Observation, r *model.Rotation) {
				if r.Attempt.State == model.CallFailed {
					r.Attempt.State = model.CallDone
				}
			}),
		},
		{
			name: "a half-done call holds its deleted Machine", run: Rotation(environment.AESKeys, 1, environment.TaskFailure), breach: "I3:",
			decide: misled(func(s *model.Observation, r *model.Rotation) {
				if r.Attempt.State == model.CallUnknown && s.Machines[0].Deleting {
					r.Attempt.State, r.Attempt.For = model.CallRunning, 0
				}
			}),
		},
		{
			name: "only a pending rotation is refused", run: Rotation(environment.SecretboxKeys, 2, environment.TaskFailure), breach: "I3",
			decide: misled(func(_ *model.Observation, r *model.Rotation) {
				if r.Active() {
					r.Refusal = ""
				}
			}),
		},
		{name: "a server keeps the previous token", run: Rotation(environment.Token, 3), breach: "I34", decide: withoutLeader(0)},
		{
			name: "the confirmation is assumed", run: Rotation(environment.SecretboxKeys, 3), breach: "I36",
			decide: misled(func(_ *model.Observation, r *model.Rotation) { r.OutageAccepted = true }),
		},
		{
			name: "one of two servers restarts without a confirmation", run: Rotation(environment.Certificates, 2), breach: "I26",
			decide: misled(func(_ *model.Observation, r *model.Rotation) { r.OutageAccepted = true }),
		},
		{
			name: "all workers restart at once", run: Rotation(environment.Certificates, 1), breach: "I36",
			decide: misled(func(_ *model.Observation, r *model.Rotation) { r.Workers.Value.Busy = false }),
		},
		{
			name: "no wait names a way out", run: Rotation(environment.SecretboxKeys, 1, environment.TaskFailure), breach: "I3:",
			decide: func(s model.Observation) model.Decision {
				d := plan.Decide(s)
				for i := range d.Waits {
					d.Waits[i].NeedsOperator = false
				}
				return d
			},
		},
	} {
		t.Run(m.name, m.mustBeFound)
	}
}
