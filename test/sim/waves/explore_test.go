package waves

import (
	"flag"
	"maps"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

var (
	two   = []int64{0, 1}
	all   = func(v Value) Commit { return Commit{Value: v, Last: 2} }
	add   = func(v Value) Commit { return Commit{Value: v, Last: 2, Adds: true} }
	first = func(v Value) Commit { return Commit{Value: v} }
	later = func(v Value) Commit { return Commit{Value: v, First: 1, Last: 2} }
)

const usual = Restarts | Troubles | Noise

// Without Operator, a run also shows that its commits need nobody.
var runs = map[string]Options{
	"noise":                      {Waves: two, Commits: []Commit{all(Good)}, Faults: Noise, MaxFaults: 4},
	"good":                       {Waves: two, Kind: Own, Commits: []Commit{all(Good)}, Faults: usual, MaxFaults: 1},
	"fix":                        {Waves: two, Commits: []Commit{all(Bad), all(Good)}, Faults: Restarts, MaxFaults: 1},
	"fix of the canary":          {Waves: two, Commits: []Commit{all(Bad), first(Good)}},
	"own texts, one fix":         {Waves: two, Kind: Own, Commits: []Commit{all(Bad), first(Good)}},
	"an item is added":           {Waves: two, Commits: []Commit{all(Bad), add(Good)}, Operator: true},
	"own texts, an item":         {Waves: two, Kind: Own, Commits: []Commit{all(Bad), add(Good)}, Operator: true},
	"own texts, a fix":           {Waves: two, Kind: Own, Commits: []Commit{all(Bad), all(Good)}, Operator: true},
	"a fix, then an item":        {Waves: two, Commits: []Commit{all(Bad), first(Good), add(Good)}},
	"the canary vanishes":        {Waves: two, Commits: []Commit{all(Bad), add(Good)}, Faults: Vanishing, MaxFaults: 1, Operator: true},
	"a good canary vanishes":     {Waves: two, Commits: []Commit{all(Good)}, Faults: Vanishing | Restarts, MaxFaults: 2, Operator: true},
	"the canary changes fleets":  {Waves: two, Commits: []Commit{all(Bad), add(Good)}, Faults: Regrouping, MaxFaults: 1, Operator: true},
	"shards, a fix":              {Waves: two, Shards: true, Commits: []Commit{all(Bad), all(Good)}},
	"shards, an outage":          {Waves: two, Shards: true, Commits: []Commit{all(Bad)}, Faults: Outages, MaxFaults: 1},
	"shards, a promotion":        {Waves: two, Shards: true, Commits: []Commit{first(Good), later(Good)}, Faults: Outages | Troubles, MaxFaults: 2},
	"version":                    {Waves: two, Kind: Version, Commits: []Commit{all(Bad), all(Good)}},
	"only the later wave":        {Waves: two, Commits: []Commit{later(Good)}, Faults: usual, MaxFaults: 1},
	"promotion":                  {Waves: two, Commits: []Commit{first(Good), later(Good)}, Faults: usual, MaxFaults: 1},
	"good, then bad":             {Waves: two, Commits: []Commit{all(Good), all(Bad)}},
	"correction of the canary":   {Waves: two, Commits: []Commit{all(Bad), first(Bad | Fix)}},
	"correction, then promotion": {Waves: two, Commits: []Commit{all(Bad), first(Bad | Fix), later(Bad | Fix)}},
}

var longRuns = map[string]Options{
	"revert and fix":            {Waves: two, Commits: []Commit{all(Bad), all(Old), all(Good)}},
	"good and back":             {Waves: two, Commits: []Commit{all(Good), all(Old), all(Good)}},
	"own texts, good, then bad": {Waves: two, Kind: Own, Commits: []Commit{all(Good), all(Bad)}, Operator: true},
	"retries":                   {Waves: two, Kind: Own, Commits: []Commit{all(Bad)}, Retries: true},
	"troubles":                  {Waves: two, Commits: []Commit{all(Bad), all(Good)}, Faults: Troubles | Noise, MaxFaults: 1},
	"three waves":               {Waves: []int64{0, 1, 2}, Commits: []Commit{all(Bad)}, Faults: Vanishing | Restarts, MaxFaults: 1},
	"two canaries":              {Waves: []int64{0, 0, 1}, Commits: []Commit{all(Bad)}, Faults: Vanishing, MaxFaults: 1},
}

func violations(t *testing.T, m Manager, o Options) map[Invariant]string {
	result, err := Explore(m, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("states: %d", result.States)
	return result.Violations
}

func hold(t *testing.T, runs map[string]Options) {
	for name, o := range runs {
		t.Run(name, func(t *testing.T) {
			for invariant, path := range violations(t, Manager{}, o) {
				t.Errorf("violated: %s:\n%s", invariant, path)
			}
		})
	}
}

var long = flag.Bool("long", false, "Add the runs that take minutes, as `make explore` does.")

func TestWaves(t *testing.T) {
	hold(t, runs)
	if *long {
		hold(t, longRuns)
	}
}

func inFields(change func(*wave.Field)) Manager {
	return Manager{Distorts: func(m *wave.Member) {
		m.Record.Fields = maps.Clone(m.Record.Fields)
		for name, f := range m.Record.Fields {
			change(&f)
			m.Record.Fields[name] = f
		}
	}}
}

func TestMutationsAreCaught(t *testing.T) {
	distorting := func(change func(*wave.Member)) Manager { return Manager{Distorts: change} }
	for name, c := range map[string]struct {
		run      string
		mistake  Manager
		violates Invariant
	}{
		"a rollback opens":          {"own texts, an item", inFields(func(f *wave.Field) { f.RejectedFrom = time.Time{} }), BadChangeStops},
		"a fix of the canary opens": {"own texts, one fix", inFields(func(f *wave.Field) { f.RejectedFrom = time.Time{} }), BadChangeStops},
		"a rollback is not seen":    {"fix", distorting(func(m *wave.Member) { m.Record.GapAt = time.Time{} }), BadChangeStops},
		"a stop is not stored":      {"the canary vanishes", distorting(func(m *wave.Member) { m.Record.Wait.Stops = nil }), BadChangeStops},
		"a wait is not stored":      {"the canary vanishes", distorting(func(m *wave.Member) { m.Record.Wait.Awaits = nil }), BadChangeStops},
		"the record is not stored":  {"fix", Manager{ForgetsRecords: true}, BadChangeStops},
		"a late version is missed":  {"version", Manager{Ignores: wave.OlderVersion}, BadChangeStops},
		"a late commit is missed":   {"good, then bad", Manager{Ignores: wave.MayArrive}, BadChangeStops},
		"there is no soak time":     {"good", Manager{Ignores: wave.Soaking}, EarlierWavesFirst},
		"an old proof is enough":    {"promotion", Manager{Ignores: wave.LastLook}, TroubleStops},
		"an old report is enough":   {"shards, a promotion", Manager{TrustsOldReports: true}, TroubleStops},
		"noise is a failure":        {"noise", distorting(func(m *wave.Member) { m.Watch.Loops = m.Watch.Last.Health == wave.Unhealthy }), NoiseIsNoFailure},
	} {
		t.Run(name, func(t *testing.T) {
			if found := violations(t, c.mistake, runs[c.run]); found[c.violates] == "" {
				t.Errorf("want a violation of %q, got %q", c.violates, found)
			}
		})
	}
}

// With its own texts, a cluster can't show that its correction is the one of the canary.
func TestDeadEndIsFound(t *testing.T) {
	o := runs["own texts, a fix"]
	o.Operator = false
	found := violations(t, Manager{}, o)
	if _, isDeadEnd := found[NoDeadEnd]; len(found) != 1 || !isDeadEnd {
		t.Errorf("got %q", found)
	}
}
