package forecast

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func TestForecastOfTheStartOfARestore(t *testing.T) {
	const loss, other, start = "a user accepts the loss", "a user accepts the data of the other cluster", "start restore back"
	for name, tc := range map[string]struct {
		change func(*model.Observation)
		// events are the beginnings of the first steps, wait is a part of the wait at the end.
		events []string
		wait   string
	}{
		"another cluster": {change: func(s *model.Observation) { s.Restore.OtherCluster = "0f9a" }, events: []string{other, loss, start}},
		"not verified yet": {
			change: func(s *model.Observation) { s.Restore.Copy.Known, s.Cluster.BootstrapData.Known = false, false },
			events: []string{"the data to restore are verified", loss, start},
		},
		"a stuck restore is superseded": {change: func(s *model.Observation) { s.Restore.Supersedes = "stuck" }, events: []string{loss, start}},
		"a member with quorum":          {change: func(s *model.Observation) { s.Restore.NewestMember = true }, events: []string{"refuse restore back"}},
		"a refusal supersedes nothing": {
			change: func(s *model.Observation) { s.Restore.NewestMember, s.Restore.Supersedes = true, "stuck" },
			events: []string{"refuse restore back"}, wait: "restore stuck is not superseded",
		},
		"no confirmation is given for a blocked restore": {change: func(s *model.Observation) { s.ControlPlane.ForeignMachines = []string{"stranger"} }, wait: "stranger"},
	} {
		t.Run(name, func(t *testing.T) {
			s := fleet(3, 1, false)
			s.Restore = &model.Restore{Name: "back", Source: "snapshot nightly", TakenAt: s.Now.Add(-time.Hour), Copy: model.Known(true, s.Now)}
			tc.change(&s)
			f := foresee(t, s)
			first := f.Events
			if slices.Contains(tc.events, start) {
				first = first[:min(len(first), len(tc.events))]
			}
			if !slices.EqualFunc(first, tc.events, func(e Event, text string) bool { return strings.HasPrefix(e.Text, text) }) {
				t.Errorf("events: %+v", f.Events)
			}
			if f.Settled != (tc.wait == "") || (tc.wait != "" && !strings.Contains(f.Waits[0].Message, tc.wait)) {
				t.Errorf("settled %v, waits %+v", f.Settled, f.Waits)
			}
		})
	}
}

func TestRestoreOnTheHostRestartsOnce(t *testing.T) {
	for name, c := range map[string]*model.Change{
		"not begun": nil,
		"prepared":  {Step: model.StepPrepare, State: model.ChangeSucceeded, Desired: true, Purpose: model.ForRestore},
		"running":   {Step: model.StepSwitch, State: model.ChangeRunning, Desired: true, Purpose: model.ForRestore},
		"restored":  {Step: model.StepSwitch, State: model.ChangeSucceeded, Desired: true, Purpose: model.ForRestore},
	} {
		s := fleet(1, 1, false)
		s.ControlPlane.InPlace = model.InPlacePrefer
		s.Machines[0].Change = c
		s.Restore = &model.Restore{Name: "back", OnHost: true, Started: c != nil, TakenAt: s.Now.Add(-time.Hour), Copy: model.Known(true, s.Now)}
		f := foresee(t, s)
		restarts := slices.DeleteFunc(slices.Clone(f.Events), func(e Event) bool { return !strings.HasPrefix(e.Text, "end the change") })
		if !f.Settled || len(restarts) != 1 || len(f.Servers) > 0 || f.Totals != (Totals{}) {
			t.Errorf("%s: %+v", name, f)
		}
	}
}
