package forecast

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
)

var aescbc = []model.Call{model.AddKey, model.UseKey, model.Reencrypt}

func requested(s model.Observation, what model.RotationSubject, calls ...model.Call) model.Observation {
	s.Rotation = &model.Rotation{
		Name: "audit", What: what, Step: model.RotationPending, Calls: calls, Possible: model.Known(true, s.Now),
		Snapshot: &model.RolloutSnapshot{Name: "audit-1", Available: model.Known(false, s.Now)},
	}
	return s
}

// running returns a rotation of three prepared servers in a step.
func running(what model.RotationSubject, step model.RotationStep, round int, calls ...model.Call) model.Observation {
	s := requested(fleet(3, 1, false), what, calls...)
	r := s.Rotation
	r.Step, r.Round, r.Started, r.Snapshot = step, round, true, nil
	for i := range s.Machines {
		m := &s.Machines[i]
		if step != model.RotationWorkers {
			m.Due, m.Change = []model.RestartPurpose{model.ForRotation}, &model.Change{Step: model.StepPrepare, State: model.ChangeSucceeded, Version: m.Version, Desired: true}
		}
	}
	return s
}

func with(s model.Observation, change func(*model.Observation)) model.Observation {
	change(&s)
	return s
}

func TestForecastOfRotations(t *testing.T) {
	const complete, restart = "complete rotation audit", "apply the change and restart RKE2"
	workers := func(w model.RotatingWorkers) model.Observation {
		return with(running(model.Certificates, model.RotationWorkers, 0, model.NoCall), func(s *model.Observation) { s.Rotation.Workers = model.Known(w, s.Now) })
	}
	calling := func(a model.CallAttempt) model.Observation {
		return with(running(model.EncryptionKeys, model.RotationCall, 2, aescbc...), func(s *model.Observation) { s.Rotation.Attempt = a })
	}
	for name, c := range map[string]struct {
		s model.Observation
		// events are parts of steps, in order. wait is a part of the wait at the end.
		events            []string
		restarts, inPlace int
		wait              string
		confirmation      bool
	}{
		"certificates": {s: requested(fleet(3, 1, false), model.Certificates, model.NoCall), restarts: 3, events: []string{"audit-1", restart, "each worker", complete}},
		"aescbc":       {s: requested(fleet(5, 1, false), model.EncryptionKeys, aescbc...), restarts: 15, events: []string{"add a new", restart, "encrypt with", restart, "all Secrets", complete}},
		"secretbox":    {s: requested(fleet(3, 1, false), model.EncryptionKeys, model.ReplaceKey), restarts: 3, confirmation: true, events: []string{"accepts", "replace the encryption key", complete}},
		"one server":   {s: requested(fleet(1, 1, false), model.Token, model.ReplaceToken), restarts: 1, events: []string{"replace the token", restart, "adopted", complete}},
		"two servers":  {s: requested(fleet(2, 1, false), model.Token, model.ReplaceToken), restarts: 2, confirmation: true, events: []string{"accepts", complete}},
		"a database": {
			s: with(requested(fleet(2, 1, false), model.Token, model.ReplaceToken), func(s *model.Observation) {
				s.ControlPlane.Datastore, s.Etcd.Members = model.External, model.Fact[[]model.Member]{}
			}),
			restarts: 2, events: []string{complete},
		},
		"a replacement waits": {s: requested(fleet(3, 1, true), model.Token, model.ReplaceToken), restarts: 3, events: []string{complete, "create a Machine"}},
		"a change in place waits": {
			s:        with(requested(fleet(3, 1, true), model.Token, model.ReplaceToken), func(s *model.Observation) { s.ControlPlane.InPlace = model.InPlacePrefer }),
			restarts: 3, inPlace: 3, events: []string{complete, restart},
		},
		"refused": {s: with(requested(fleet(3, 1, false), model.EncryptionKeys), func(s *model.Observation) { s.Rotation.Refusal = "no key" }), events: []string{"refuse rotation audit: no key"}},
		"not possible": {
			s:    with(requested(fleet(3, 1, false), model.Token), func(s *model.Observation) { s.Rotation.Possible = model.Unknown[bool]("no route", s.Now) }),
			wait: "rotation audit has not started: no route",
		},
		"the second round": {s: running(model.EncryptionKeys, model.RotationRestart, 1, aescbc...), restarts: 6, events: []string{"round 3", complete}},
		"a running call":   {s: calling(model.CallAttempt{State: model.CallRunning, Machine: "m1"}), restarts: 3, events: []string{"changed the datastore", complete}},
		"a broken call":    {s: calling(model.CallAttempt{State: model.CallUnknown, Machine: "m1", Message: "other keys"}), wait: "other keys"},
		"many workers":     {s: workers(model.RotatingWorkers{Left: 900, Node: "w", Busy: true}), events: []string{"healthy again", "remaining worker (899)", complete}},
		"a broken worker":  {s: workers(model.RotatingWorkers{Left: 2, Node: "w-7", Problem: "cordoned"}), wait: "worker w-7: cordoned"},
	} {
		t.Run(name, func(t *testing.T) {
			f := foresee(t, c.s)
			rest := f.Events
			for _, text := range c.events {
				i := slices.IndexFunc(rest, func(e Event) bool { return strings.Contains(e.Text, text) })
				if i < 0 {
					t.Fatalf("%q is missing or too early in %+v, waits %+v", text, f.Events, f.Waits)
				}
				rest = rest[i+1:]
			}
			if f.Totals.RotationRestarts != c.restarts || f.Totals.ChangedInPlace != c.inPlace || (f.Confirmation != nil) != c.confirmation {
				t.Errorf("totals %+v, confirmation %+v", f.Totals, f.Confirmation)
			}
			if f.Settled != (c.wait == "") || (c.wait != "" && !strings.Contains(f.Waits[0].Message, c.wait)) {
				t.Errorf("settled %v, waits %+v", f.Settled, f.Waits)
			}
			if c.s.Machines[0].UpToDate() && len(f.Servers) > 0 {
				t.Errorf("servers %+v", f.Servers)
			}
		})
	}
}

func TestNoForecastOfFurtherRounds(t *testing.T) {
	if _, err := Make(running(model.EncryptionKeys, model.RotationRestart, 4, append([]model.Call{model.NoCall, model.Reencrypt}, aescbc...)...)); !errors.Is(err, ErrUnusualRotation) {
		t.Error(err)
	}
}
