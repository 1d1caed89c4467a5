package wave

import (
	"fmt"
	"testing"
	"time"
)

const soak = time.Hour

// fleet has a clock, and a canary before a production cluster.
type fleet struct {
	*testing.T
	now     time.Time
	members []Member
	running []Settings
}

const canary, production = 0, 1

func newFleet(t *testing.T, running ...Settings) *fleet {
	f := &fleet{T: t, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), running: running}
	for i, settings := range running {
		f.members = append(f.members, Member{Name: string(rune('a' + i)), Wave: int64(i), Current: true, Ready: true, Record: NewRecord(settings, 1)})
		f.see(i, settings, Sighting{Complete: true})
	}
	return f
}

func (f *fleet) see(i int, spec Settings, s Sighting) {
	m := &f.members[i]
	s.At = f.now
	m.See(spec, m.Record.Generation+int64(min(1, len(m.Record.differences(spec)))), s, soak)
}

// give changes the spec, and begins no rollout.
func (f *fleet) give(i int, spec Settings) {
	running := Settings{}
	for _, name := range NewRecord(f.running[i], 0).differences(spec) {
		running[name] = f.running[i][name]
	}
	f.see(i, spec, Sighting{Running: running, Waits: len(running) > 0, Complete: len(running) == 0})
}

// complete rolls a spec out, and lets the soak time pass.
func (f *fleet) complete(i int, spec Settings) {
	f.running[i] = spec
	f.look(i, Healthy, 0)
	f.now = f.now.Add(soak)
	f.look(i, Healthy, soak)
}

func (f *fleet) look(i int, h Health, healthyFor time.Duration) {
	f.see(i, f.running[i], Sighting{Complete: true, Watched: true, Health: h, HealthyFor: healthyFor})
}

func (f *fleet) judge() []Standing {
	return Barrier{Soak: soak, Checks: AllChecks()}.Judge(f.members, f.now)
}

// expect checks the Hold of the last member, and what the canary asks an operator for.
func (f *fleet) expect(hold, stops Reason) {
	f.Helper()
	all := f.judge()
	if got := all[len(all)-1].Hold; got.Reason != hold || all[canary].Stops.Reason != stops {
		f.Fatalf("want reasons %d and %d, got %q and %q", hold, stops, got.Text(soak), all[canary].Stops.Text(soak))
	}
}

func files(value string) Settings { return Settings{"files": value} }

func TestStepsOfAGoodChange(t *testing.T) {
	f := newFleet(t, files("old"), files("old"))
	expectWatched := func(want bool) {
		t.Helper()
		if got := f.judge()[canary].Watched; got != want {
			t.Fatalf("watched: %t", got)
		}
	}
	expectWatched(false)
	f.give(production, files("new"))
	f.members[canary].Current = false
	f.expect(NotObserved, Open)
	f.members[canary].Current = true
	f.give(canary, files("new"))
	f.expect(Incomplete, Open)
	expectWatched(false)

	f.running[canary] = files("new")
	f.look(canary, Healthy, 100*soak) // the health before the change does not count
	f.expect(Soaking, Open)
	expectWatched(true)
	f.now = f.now.Add(soak)
	f.look(canary, Healthy, 101*soak)
	f.expect(Open, Open)
	expectWatched(false)

	f.now = f.now.Add(freshFor + time.Second)
	f.members[production].Ready = false
	f.expect(LastLook, Open)
	expectWatched(false)
	f.members[production].Ready = true
	expectWatched(true)
	f.look(canary, Unreachable, 0)
	f.expect(Offline, Open)
	f.look(canary, Healthy, 0)
	f.expect(Open, Open)

	f.look(canary, Unhealthy, 0)
	f.expect(Failing, Open)
	f.now = f.now.Add(2 * time.Minute)
	f.expect(Failing, Failing)
	f.look(canary, Healthy, 0)
	f.expect(Soaking, Open)
}

func TestCrashLoopNeedsAnOperator(t *testing.T) {
	f := newFleet(t, files("new"), files("old"))
	f.give(production, files("new"))
	for range maxSetbacks {
		f.expect(Soaking, Open)
		f.look(canary, Healthy, time.Minute)
		f.look(canary, Healthy, 0)
	}
	f.expect(Unstable, Unstable)
	f.complete(canary, files("new"))
	f.expect(Open, Open)
}

func TestWhatAHistoryAllows(t *testing.T) {
	const notRun = "!"
	for name, c := range map[string]struct {
		// The clusters begin with the first value. A value with notRun stays pending.
		canary, production []string
		want               Reason
	}{
		"only the later wave":       {[]string{"a"}, []string{"a", "!b"}, Open},
		"promotion":                 {[]string{"a", "b", "c"}, []string{"a", "!b"}, Open},
		"rollback before the begin": {[]string{"a", "!b", "a"}, []string{"a", "!b"}, Withdrawn},
		"rollback after success":    {[]string{"a", "b", "a"}, []string{"a", "!b"}, Withdrawn},
		"rollback to no value":      {[]string{"", "!b", ""}, []string{"", "!b"}, Withdrawn},
		"rollback of two attempts":  {[]string{"a", "!b", "!c", "a"}, []string{"x", "!y"}, RolledBack},
		"fix of the canary alone":   {[]string{"a", "!b", "c"}, []string{"a", "!b"}, Withdrawn},
		"retry that works":          {[]string{"a", "!b", "a", "b"}, []string{"a", "!b"}, Open},
		"revert, then a fix":        {[]string{"a", "!b", "a", "c"}, []string{"x", "!y", "x", "!z"}, Open},
		"all set one field back":    {[]string{"a", "b", "a"}, []string{"x", "y", "!x"}, Open},
		"a step back, rolled back":  {[]string{"a", "b", "!a", "b"}, []string{"a", "b", "!a"}, Withdrawn},
		"the same with own values":  {[]string{"a", "b", "!a", "b"}, []string{"x", "y", "!x"}, RolledBack},
		"the same in a new cluster": {[]string{"a", "b", "!a", "b"}, []string{"y", "!x"}, RolledBack},
		"two steps back":            {[]string{"a", "b", "c", "!a", "!b", "c"}, []string{"x", "y", "z", "!x", "!y"}, RolledBack},
		"rollback to a new value":   {[]string{"a", "!b", "!c", "b"}, []string{"x", "!y", "!z"}, RolledBack},
		"retry with own values":     {[]string{"a", "!b", "a", "b"}, []string{"x", "!y"}, Open},
		"revert, then a later wave": {[]string{"a", "!b", "a"}, []string{"a", "!b", "a", "!c"}, Open},
		"rollback, then more of it": {[]string{"a", "!b", "a"}, []string{"a", "!b", "!c"}, RolledBack},
		"revert, then a rollback":   {[]string{"a", "!b", "a", "!c", "a"}, []string{"a", "!b", "a", "!z"}, RolledBack},
		"the value of the rollback": {[]string{"a", "b", "a"}, []string{"x", "!a"}, Open},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, files(c.canary[0]), files(c.production[0]))
			for i, values := range [][]string{c.canary, c.production} {
				for _, value := range values[1:] {
					if value != "" && value[:1] == notRun {
						f.give(i, files(value[1:]))
					} else {
						f.complete(i, files(value))
					}
				}
			}
			f.complete(canary, f.running[canary])
			f.expect(c.want, c.want)
			f.members[canary].Passed = true
			f.expect(Open, Open)
		})
	}
}

func TestRollbackConcernsOnlyItsField(t *testing.T) {
	f := newFleet(t, Settings{}, Settings{})
	f.give(canary, files("bad"))
	f.give(canary, Settings{})
	f.give(production, Settings{"ntp": "new"})
	f.complete(canary, Settings{})
	f.expect(Open, Open)

	f.give(production, Settings{"ntp": "new", "files": "bad"})
	f.complete(canary, Settings{"ntp": "new"})
	f.expect(Withdrawn, Withdrawn)
}

func TestLaterWavesNeedTheCorrection(t *testing.T) {
	withFix := Settings{"files": "bad", "args": "fix"}
	unhealthy := func(f *fleet) { f.running[canary] = files("bad"); f.look(canary, Unhealthy, 0) }
	for name, c := range map[string]struct {
		problem func(*fleet)
		next    Settings
		want    Reason
	}{
		"a rollback":               {func(f *fleet) { f.give(canary, files("old")) }, withFix, Corrected},
		"a failed check":           {unhealthy, withFix, Corrected},
		"a failed rollout":         {func(f *fleet) { f.see(canary, files("bad"), Sighting{NeedsOperator: true}) }, withFix, Corrected},
		"a rollout that has begun": {func(f *fleet) { f.see(canary, files("bad"), Sighting{HasBegun: true}) }, withFix, Corrected},
		"a restarted container": {func(f *fleet) {
			f.running[canary] = files("bad")
			f.look(canary, Healthy, time.Minute)
			f.look(canary, Healthy, 0)
		}, withFix, Corrected},
		"no problem":               {func(*fleet) {}, withFix, Open},
		"a problem that ended":     {func(f *fleet) { unhealthy(f); f.complete(canary, files("bad")) }, withFix, Open},
		"a restart of all servers": {unhealthy, Settings{"files": "bad", Restart: "now"}, Open},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, files("old"), files("old"))
			f.give(production, files("bad"))
			f.give(canary, files("bad"))
			c.problem(f)
			f.give(canary, c.next)
			f.complete(canary, c.next)
			f.expect(c.want, c.want)

			f.give(production, withFix)
			f.complete(canary, Settings{"files": "bad", "args": c.next["args"], "ntp": "only here"})
			f.expect(Open, Open)
		})
	}
}

func TestWhichValueIsTheCorrection(t *testing.T) {
	with := func(value, args string) Settings { return Settings{"files": value, "args": args} }
	f := newFleet(t, files("old"), files("old"))
	f.complete(canary, with("old", "first"))
	f.give(production, with("bad", "first"))
	f.running[canary] = with("bad", "first")
	f.look(canary, Unhealthy, 0)
	f.complete(canary, with("bad", "fix of the canary"))
	f.expect(Corrected, Corrected)

	f.give(production, with("bad", "fix of production"))
	f.complete(canary, f.running[canary])
	f.expect(Open, Open)

	f.complete(production, with("bad", "fix of production"))
	f.give(production, with("only here", "fix of production"))
	f.complete(canary, f.running[canary])
	f.expect(Open, Open)
}

func TestRollbackOfTheFirstValue(t *testing.T) {
	f := newFleet(t, files("bad"), files("old"))
	f.give(production, files("bad"))
	f.look(canary, Unhealthy, 0)
	f.complete(canary, files("old"))
	f.expect(Withdrawn, Withdrawn)
}

func TestRollbackAfterManyAttempts(t *testing.T) {
	f := newFleet(t, files("a"), files("x"))
	for i := range 2 * maxKnown {
		f.give(production, files(fmt.Sprint("y", i)))
		f.give(canary, files(fmt.Sprint("b", i)))
		f.complete(canary, files("a"))
		f.expect(RolledBack, RolledBack)
	}
}

func TestRemovedRequestIsNoRollback(t *testing.T) {
	f := newFleet(t, Settings{}, Settings{})
	f.complete(canary, Settings{Restart: "January"})
	f.give(production, Settings{Restart: "June"})
	f.complete(canary, Settings{})
	f.expect(Open, Open)
}

func TestStepsOfATopologyAreNotWithdrawn(t *testing.T) {
	release := func(minor string) Settings {
		return Settings{Version: "v1." + minor + ".1+rke2r1", "machineTemplate": minor}
	}
	for isStep, want := range map[bool]Reason{true: Open, false: Withdrawn} {
		f := newFleet(t, release("34"), release("34"))
		f.give(production, release("35"))
		f.see(canary, release("35"), Sighting{HasBegun: true, IsStep: isStep})
		f.complete(canary, release("36"))
		f.expect(want, want)
	}
}

func TestVersionMustReachTheCanary(t *testing.T) {
	for has, want := range map[string]Reason{
		"v1.34.9+rke2r1": Open, "v1.35.1+rke2r1": OlderVersion, "v1.35.2+rke2r1": OlderVersion, "v1.35.2+rke2r2": Open, "v1.36.0+rke2r1": Open,
	} {
		t.Run(has, func(t *testing.T) {
			f := newFleet(t, Settings{Version: has}, Settings{Version: "v1.35.1+rke2r1"})
			f.give(production, Settings{Version: "v1.35.2+rke2r2"})
			if stops := f.judge()[canary].Stops; stops.Reason != Open {
				t.Errorf("the commit may still arrive, but: %s", stops.Text(soak))
			}
			f.complete(canary, f.running[canary])
			f.expect(want, want)
		})
	}
}

func TestHoldNamesTheCause(t *testing.T) {
	f := newFleet(t, files("new"), files("old"), files("old"))
	f.give(1, files("new"))
	f.give(2, files("new"))
	expect := func(want string) {
		t.Helper()
		if got := f.judge()[2].Hold.Text(soak); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect("control plane a of wave 0 has not been observed healthy for 1h0m0s yet")
	f.see(1, files("new"), Sighting{NeedsOperator: true, Detail: "the drain is stuck"})
	expect("control plane b of wave 1 has a problem: the drain is stuck")
	f.members[1].SeePaused(files("new"), 2)
	expect("control plane b of wave 1 is paused")
}

func TestRecordStaysSmall(t *testing.T) {
	r := NewRecord(files("0"), 1)
	for i := range int64(100) {
		r = r.withSpec(files(string(rune('a'+i))), i+2)
	}
	if n := len(r.Fields["files"].Known); n != maxKnown || r.Revision != 101 {
		t.Errorf("%d values in revision %d", n, r.Revision)
	}
}

func TestAnOldPassDoesNotCoverTheNextCommit(t *testing.T) {
	f := newFleet(t, files("1"), files("1"))
	f.members[canary].Passed = true
	f.give(production, files("2"))
	f.expect(MayArrive, Open)
	f.now = f.now.Add(soak)
	f.expect(Open, Open)
}
