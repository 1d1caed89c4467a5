package waves

import (
	"maps"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/wave"
	"github.com/drover-project/drover/test/need"
)

var (
	two   = []int64{0, 1}
	all   = func(v Value) Commit { return Commit{v, 0, 2} }
	first = func(v Value) Commit { return Commit{v, 0, 0} }
)

var runs = map[string]Options{
	"revert and fix":      {Waves: two, Commits: []Commit{all(Bad), all(Old), all(Good)}, Faults: 1},
	"fix":                 {Waves: two, Commits: []Commit{all(Bad), all(Good)}, Faults: 1},
	"fix of the canary":   {Waves: two, Commits: []Commit{all(Bad), first(Good)}, Faults: 1},
	"own texts":           {Waves: two, Kind: Own, Commits: []Commit{all(Bad), all(Good)}, Faults: 1},
	"version":             {Waves: two, Kind: Version, Commits: []Commit{all(Bad), all(Good)}, Faults: 1},
	"only the later wave": {Waves: two, Commits: []Commit{{Good, 1, 1}}, Faults: 1},
	"promotion":           {Waves: two, Commits: []Commit{first(Good), {Good, 1, 1}}, Faults: 1},
	"good, then bad":      {Waves: two, Commits: []Commit{all(Good), all(Bad)}, Faults: 1},
	"good and back":       {Waves: two, Commits: []Commit{all(Good), all(Old), all(Good)}, Faults: 1},

	"own texts, good, then bad":  {Waves: two, Kind: Own, Commits: []Commit{all(Good), all(Bad)}},
	"own texts, good and back":   {Waves: two, Kind: Own, Commits: []Commit{all(Good), all(Old), all(Good)}},
	"own texts, retries":         {Waves: two, Kind: Own, Commits: []Commit{all(Bad), all(Good)}, Retries: true},
	"old value is bad":           {Waves: two, HadBad: 2, Commits: []Commit{all(Bad), all(Good)}, Faults: 1},
	"own old value is bad":       {Waves: two, HadBad: 2, Kind: Own, Commits: []Commit{all(Bad), all(Good)}},
	"only the canary had it":     {Waves: two, HadBad: 1, Kind: Own, Commits: []Commit{all(Bad), all(Good)}},
	"correction of the canary":   {Waves: two, Commits: []Commit{all(Bad), first(Corrected)}, Faults: 1},
	"correction, then promotion": {Waves: two, Kind: Own, Commits: []Commit{all(Bad), first(Corrected), {Corrected, 1, 1}}},
	"good, back, then bad":       {Waves: two, Commits: []Commit{all(Good), all(Old), all(Bad)}},
	"revert, then a later wave":  {Waves: two, Commits: []Commit{all(Bad), all(Old), {Good, 1, 1}}},
}

func violations(t *testing.T, m Manager, o Options) map[Invariant]string {
	result, err := Explore(m, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("waves: %v, faults: %d, states: %d", o.Waves, o.Faults, result.States)
	return result.Violations
}

func holds(t *testing.T, name string, o Options) {
	t.Run(name, func(t *testing.T) {
		for invariant, path := range violations(t, Manager{Checks: wave.AllChecks()}, o) {
			t.Errorf("violated: %s:\n%s", invariant, path)
		}
	})
}

func TestTwoWaves(t *testing.T) {
	for name, o := range runs {
		holds(t, name, o)
	}
}

func TestLargerFleets(t *testing.T) {
	need.Time(t)
	o := runs["fix"]
	o.Faults = 2
	holds(t, "two faults", o)
	o.Faults, o.Waves = 1, []int64{0, 1, 2}
	holds(t, "three waves", o)
	o.Faults, o.Waves = 0, []int64{0, 0, 1}
	holds(t, "two canaries", o)
}

// The checks overlap, because each names its own cause. A row leaves out all checks that cover one case.
func TestMutationsAreCaught(t *testing.T) {
	for name, c := range map[string]struct {
		run      string
		without  []wave.Reason
		forgets  bool
		violates Invariant
	}{
		"a rollback opens":            {run: "own texts", without: []wave.Reason{wave.RolledBack}, violates: BadChangeStops},
		"a fix of the canary opens":   {run: "fix of the canary", without: []wave.Reason{wave.Withdrawn}, violates: BadChangeStops},
		"a correction is left out":    {run: "correction of the canary", without: []wave.Reason{wave.Corrected}, violates: BadChangeStops},
		"a rollback is not seen":      {run: "fix", without: []wave.Reason{wave.Gap}, violates: BadChangeStops},
		"the record is not stored":    {run: "fix", forgets: true, violates: BadChangeStops},
		"a late version is missed":    {run: "version", without: []wave.Reason{wave.OlderVersion}, violates: BadChangeStops},
		"a late commit is missed":     {run: "good, then bad", without: []wave.Reason{wave.MayArrive}, violates: BadChangeStops},
		"there is no soak time":       {run: "good and back", without: []wave.Reason{wave.Soaking}, violates: EarlierWavesFirst},
		"an old proof is enough":      {run: "promotion", without: []wave.Reason{wave.LastLook}, violates: TroubleStops},
		"an offline canary is passed": {run: "promotion", without: []wave.Reason{wave.Offline, wave.LastLook}, violates: TroubleStops},
	} {
		t.Run(name, func(t *testing.T) {
			checks := slices.DeleteFunc(wave.AllChecks(), func(check wave.Check) bool { return slices.Contains(c.without, check.Reason) })
			found := violations(t, Manager{Checks: checks, ForgetsRecords: c.forgets}, runs[c.run])
			if _, violated := found[c.violates]; !violated {
				t.Errorf("want a violation of %q, got %q", c.violates, found)
			}
		})
	}
}

// A version for a later wave alone waits for an operator, so this run shows that the search for dead ends works.
func TestDeadEndIsFound(t *testing.T) {
	o := runs["only the later wave"]
	o.Kind = Version
	if found := violations(t, Manager{Checks: wave.AllChecks()}, o); len(found) != 1 || !slices.Contains(slices.Collect(maps.Keys(found)), NoDeadEnd) {
		t.Errorf("got %q", found)
	}
}
