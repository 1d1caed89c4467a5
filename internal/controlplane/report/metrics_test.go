package report

import (
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func TestHealthOf(t *testing.T) {
	in := healthy(5)
	if got := HealthOf(in.Observation); got != (MemberHealth{Known: true, Healthy: 5, FailureTolerance: 2}) {
		t.Errorf("%+v", got)
	}
	silent(&in, 1)
	in.Observation.Etcd.Members.Value[2].Answers = model.Unknown[bool]("no answer", now)
	in.Observation.Etcd.Members.Value = append(in.Observation.Etcd.Members.Value, model.Member{ID: 9, Learner: true, Name: "new", Answers: model.Known(true, now)})
	if got := HealthOf(in.Observation); got != (MemberHealth{Known: true, Healthy: 3, Unhealthy: 1, Unreachable: 1, Joining: 1}) {
		t.Errorf("%+v", got)
	}
	silent(&in, 0)
	if got := HealthOf(in.Observation); got.FailureTolerance != 0 {
		t.Errorf("the unreachable voter may work: %+v", got)
	}
	silent(&in, 2)
	if got := HealthOf(in.Observation); got.FailureTolerance != -1 {
		t.Errorf("%+v", got)
	}
	silence(&in)
	if got := HealthOf(in.Observation); got != (MemberHealth{}) {
		t.Errorf("%+v", got)
	}
}

// look returns an Observation with one Machine in a phase, or without a Machine.
func look(at time.Duration, phase model.Phase, since time.Duration) model.Observation {
	s := model.Observation{Now: now.Add(at)}
	if phase != model.PhaseNone {
		s.Machines = []model.Machine{{UID: "u", Deleting: true, Phase: phase, PhaseSince: now.Add(since)}, {UID: "stays"}}
	}
	return s
}

// The duration of each phase comes from Cluster API if recorded there, and otherwise from the first observation.
func TestTimeInEachPhase(t *testing.T) {
	var stays map[string]PhaseStart
	var got []PhaseDuration
	for _, s := range []model.Observation{
		look(0, "NotDeleting", -time.Hour), // core has not begun
		look(1*time.Second, model.PhaseWaitingForPreDrain, 0),
		look(9*time.Second, model.PhaseDraining, 7*time.Second),
		look(30*time.Second, model.PhaseDraining, 7*time.Second),
		look(70*time.Second, model.PhaseWaitingForPreTerm, 67*time.Second),
		// Cluster API records no start of this phase, only the start of the deletion.
		look(80*time.Second, model.PhaseDeletingInfra, -5*time.Second),
		look(90*time.Second, model.PhaseDeletingInfra, -5*time.Second),
		look(100*time.Second, model.PhaseNone, 0),
		look(110*time.Second, model.PhaseNone, 0),
	} {
		next := PhaseStarts(stays, s)
		got = append(got, PhaseDurations(stays, next, s.Now)...)
		stays = next
	}
	want := []PhaseDuration{
		{model.PhaseWaitingForPreDrain, 7 * time.Second}, {model.PhaseDraining, time.Minute}, {model.PhaseWaitingForPreTerm, 13 * time.Second},
		{model.PhaseDeletingInfra, 20 * time.Second},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
