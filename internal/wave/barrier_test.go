package wave

import (
	"slices"
	"strings"
	"testing"
	"time"
)

const soak = time.Hour

var barrier = Barrier{Soak: soak}

// fleet has a clock, and one cluster in each wave.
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
		f.members = append(f.members, Member{Name: string(rune('a' + i)), Wave: int64(i), Current: true, Ready: true, Record: NewRecord(settings, 1, time.Time{})})
		f.see(i, settings, Sample{Complete: true})
	}
	return f
}

// see lets the barrier follow each observation, as the queue does.
func (f *fleet) see(i int, spec Settings, s Sample) {
	f.now = f.now.Add(time.Millisecond)
	s.At = f.now
	f.members[i].See(spec, s, soak)
	f.judge()
}

// give changes the spec, and begins no rollout.
func (f *fleet) give(i int, spec Settings) {
	running := Differences(f.running[i], spec)
	f.see(i, spec, Sample{Running: running, Waits: len(running) > 0, Complete: len(running) == 0})
}

// complete rolls a spec out, and lets the soak time pass.
func (f *fleet) complete(i int, spec Settings) {
	f.running[i] = spec
	f.look(i, Healthy, 0)
	f.now = f.now.Add(soak)
	f.look(i, Healthy, soak)
}

func (f *fleet) look(i int, h Health, healthyFor time.Duration) {
	f.see(i, f.running[i], Sample{Complete: true, Watched: true, Health: h, HealthyFor: healthyFor})
}

// lookAfter observes the canary after a time. A Healthy canary has just become so.
func (f *fleet) lookAfter(d time.Duration, h Health) {
	f.now = f.now.Add(d)
	f.look(canary, h, 0)
}

func (f *fleet) judge() []Result {
	all := barrier.Judge(f.members, f.now)
	for i, s := range all {
		f.members[i].Record.Wait, f.members[i].IsLater, f.members[i].IsLast = s.Wait, !s.IsFirst, s.IsLast
	}
	return all
}

// expect checks the Hold of the last member, and what the canary asks an operator for.
func (f *fleet) expect(hold, stops Reason) Result {
	f.Helper()
	all := f.judge()
	last := all[len(all)-1]
	if last.Hold.Reason != hold || all[canary].Stops.Reason != stops {
		f.Fatalf("want reasons %d and %d, got %+v and %+v", hold, stops, last.Hold, all[canary].Stops)
	}
	return last
}

func (f *fleet) remove(i int) {
	f.members, f.running = slices.Delete(f.members, i, i+1), slices.Delete(f.running, i, i+1)
}

func files(value string) Settings { return Settings{"files": value} }

// soaked returns a fleet whose canary has soaked the pending change of production.
func soaked(t *testing.T) *fleet {
	f := newFleet(t, files("old"), files("old"))
	f.give(production, files("new"))
	f.give(canary, files("new"))
	f.complete(canary, files("new"))
	f.expect(Open, Open)
	return f
}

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

	f.now = f.now.Add(2 * time.Minute)
	f.members[production].Ready = false
	f.expect(LastLook, Open)
	expectWatched(false)
	f.members[production].Ready = true
	expectWatched(true)
	for _, h := range []Health{Unreachable, Progressing, Unhealthy} {
		f.look(canary, h, 0)
		f.expect(Unconfirmed, Open)
	}
	f.look(canary, Healthy, 0)
	f.expect(Open, Open)
}

//nolint:dupword // each word is an item of a list
func TestWhatAHistoryAllows(t *testing.T) {
	const notRun = "!"
	for name, c := range map[string]struct {
		// The clusters begin with the first value, and get each further one with one commit. A value with notRun stays pending.
		canary, production string
		want               Reason
	}{
		"only the later wave":              {"a", "a !b", Open},
		"promotion":                        {"a b c", "a a !b", Open},
		"two commits":                      {"a !b c", "a !b !c", Open},
		"two commits with own values":      {"a !b c", "x !y !z", Stopped},
		"rollback before the begin":        {"a !b a", "a !b", Stopped},
		"rollback after success":           {"a b a", "a !b", Stopped},
		"rollback to no value":             {"- !b -", "- !b", Stopped},
		"rollback of two attempts":         {"a !b !c a", "x !y", Stopped},
		"rollback, then a promotion":       {"a !b a a", "x x x !y", Stopped},
		"an item joins the bad one":        {"a !b a c", "a !b !b !b+c", Stopped},
		"the same without a rollback":      {"a !b c", "a !b !b+c", Stopped},
		"the same in a lagging cluster":    {"a !b a c c", "a a a a !b+c", Stopped},
		"the item replaces the bad one":    {"a !b a c", "a !b !b !c", Open},
		"fix of the canary alone":          {"a !b c", "a !b", Stopped},
		"retry that works":                 {"a !b a b", "a !b", Open},
		"retry with own values":            {"a !b a b", "x !y", Stopped},
		"revert, then a fix":               {"a !b a c", "x !y x !z", Open},
		"revert of production first":       {"a !b !b a c", "x !y x x !z", Open},
		"revert, then the value again":     {"a !b a", "x !y x !y", Stopped},
		"revert, then a later wave":        {"a !b a", "a !b a !c", Open},
		"revert, then a rollback":          {"a !b a !c a", "a !b a !z", Stopped},
		"all set one field back":           {"a b a", "a b !a", Open},
		"a step back, rolled back":         {"a b !a b", "a b !a", Stopped},
		"the same with own values":         {"a b !a b", "x y !x", Stopped},
		"two steps back":                   {"a b c !a !b c", "x y z !x !y", Stopped},
		"rollback, then more of it":        {"a !b a", "a !b !c", Stopped},
		"the value of the rollback":        {"a b a", "x !a", Open},
		"a completed change stops no more": {"a !b a c d", "a !b !b c !z", Open},
	} {
		t.Run(name, func(t *testing.T) {
			values := [][]string{strings.Fields(c.canary), strings.Fields(c.production)}
			settings := func(value string) Settings { return files(strings.Trim(value, notRun+"-")) }
			f := newFleet(t, settings(values[canary][0]), settings(values[production][0]))
			for commit := 1; commit < max(len(values[canary]), len(values[production])); commit++ {
				for i := range values {
					if commit < len(values[i]) && strings.HasPrefix(values[i][commit], notRun) {
						f.give(i, settings(values[i][commit]))
					} else if commit < len(values[i]) {
						f.give(i, settings(values[i][commit]))
						f.complete(i, settings(values[i][commit]))
					}
				}
			}
			f.complete(canary, f.running[canary])
			if f.expect(c.want, c.want).NeedsOperator {
				t.Error("production asks, although the canary can")
			}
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
	f.expect(Stopped, Stopped)
}

func TestLaterWavesNeedTheCorrection(t *testing.T) {
	withFix := Settings{"files": "bad", "args": "fix"}
	unhealthy := func(f *fleet) { f.running[canary] = files("bad"); f.look(canary, Unhealthy, 0) }
	for name, c := range map[string]struct {
		problem func(*fleet)
		next    Settings
		want    Reason
	}{
		"a rollback":               {func(f *fleet) { f.give(canary, files("old")) }, withFix, Stopped},
		"a failed check":           {unhealthy, withFix, Stopped},
		"a failed rollout":         {func(f *fleet) { f.see(canary, files("bad"), Sample{NeedsOperator: true}) }, withFix, Stopped},
		"a rollout that has begun": {func(f *fleet) { f.see(canary, files("bad"), Sample{HasBegun: true}) }, withFix, Stopped},
		"a restarted container": {func(f *fleet) {
			f.running[canary] = files("bad")
			f.restarts(0, 0)
			f.restarts(time.Minute, 1)
		}, withFix, Stopped},
		"a failure after the soak time": {func(f *fleet) {
			f.complete(canary, files("bad"))
			f.lookAfter(0, Unhealthy)
			f.lookAfter(2*time.Minute, Unhealthy)
		}, withFix, Stopped},
		"a soak time that has begun": {func(f *fleet) { f.running[canary] = files("bad"); f.look(canary, Healthy, 0) }, withFix, Stopped},
		"no rollout yet":             {func(*fleet) {}, withFix, Open},
		"a problem that ended":       {func(f *fleet) { unhealthy(f); f.complete(canary, files("bad")) }, withFix, Open},
		"a restart of all servers":   {unhealthy, Settings{"files": "bad", Restart: "now"}, Open},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, files("old"), files("old"))
			f.give(production, files("bad"))
			f.give(canary, files("bad"))
			c.problem(f)
			f.give(canary, c.next)
			f.complete(canary, c.next)
			if h := f.expect(c.want, c.want).Hold; c.want == Stopped && h.Detail != "args" {
				t.Errorf("the text lacks the correction: %s", h.Text(barrier))
			}

			f.give(production, withFix)
			f.complete(canary, c.next)
			f.expect(Open, Open)
		})
	}
}

func TestStopOutlastsItsCanary(t *testing.T) {
	for name, c := range map[string]struct {
		before func(*fleet)
		want   Reason
	}{
		"a rollback": {func(f *fleet) { f.give(canary, files("old")) }, Stopped},
		"a failure":  {func(f *fleet) { f.see(canary, files("new"), Sample{NeedsOperator: true}) }, Stopped},
		"a failure after the soak time": {func(f *fleet) {
			f.complete(canary, files("new"))
			f.lookAfter(0, Unhealthy)
			f.lookAfter(2*time.Minute, Unhealthy)
		}, Stopped},
		"a rollout":   {func(*fleet) {}, Alone},
		"a soak time": {func(f *fleet) { f.complete(canary, files("new")) }, Open},
		"a recovery": {func(f *fleet) {
			f.see(canary, files("new"), Sample{NeedsOperator: true})
			f.complete(canary, files("new"))
		}, Open},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, files("old"), files("old"))
			f.give(production, files("new"))
			f.give(canary, files("new"))
			c.before(f)
			f.remove(canary)
			f.now = f.now.AddDate(0, 1, 0)
			if got := f.expect(c.want, Open); got.NeedsOperator != (c.want != Open) {
				t.Errorf("needs an operator: %t", got.NeedsOperator)
			}
			f.members[0].PassesStops = true
			f.expect(Open, Open)
		})
	}
}

func TestAnotherCanaryMustSoakAfterTheStop(t *testing.T) {
	f := newFleet(t, files("old"), files("old"), files("old"))
	f.members[1].Wave = 0
	for i := range f.members {
		f.give(i, files("bad"))
	}
	f.give(canary, files("old"))
	f.complete(1, files("bad"))
	f.complete(canary, files("old"))
	f.expect(Stopped, Stopped)
	f.remove(canary)
	f.expect(Stopped, Open)

	f.give(production, files("good"))
	f.give(canary, files("good"))
	f.expect(Incomplete, Open)
	f.complete(canary, files("good"))
	f.expect(Open, Open)
}

func TestAStoppedClusterIsNoCanary(t *testing.T) {
	f := newFleet(t, files("old"), files("old"), files("old"))
	for i := range f.members {
		f.give(i, files("bad"))
	}
	f.give(canary, files("old"))
	f.give(1, files("bad and more"))
	f.give(2, files("bad and more"))
	f.complete(canary, files("more"))
	if h := f.expect(Stopped, Stopped).Hold; h.Blocker != "a" {
		t.Error(h.Text(barrier))
	}
}

func TestOnePassCoversTheWavesThatHaveNotBegun(t *testing.T) {
	f := newFleet(t, files("a"), files("b"), files("c"))
	for _, commit := range []string{"first", "second"} {
		for i, m := range f.members {
			f.give(i, files(m.Name+commit))
		}
	}
	f.complete(canary, files("asecond"))
	f.expect(Stopped, Stopped)
	f.members[canary].Passed = true
	f.complete(1, files("bsecond"))
	f.expect(Open, Open)
}

func TestRollbackOfTheFirstValue(t *testing.T) {
	f := newFleet(t, files("bad"), files("old"))
	f.give(production, files("bad"))
	f.lookAfter(0, Unhealthy)
	f.lookAfter(2*time.Minute, Unhealthy)
	f.complete(canary, files("old"))
	f.expect(Stopped, Stopped)
}

func TestAProblemThatNobodyWatchesIsForgotten(t *testing.T) {
	f := newFleet(t, files("a"), files("x"))
	for _, h := range []Health{Unhealthy, Unhealthy, NotChecked, NotChecked} {
		f.now = f.now.Add(soak)
		f.see(canary, files("b"), Sample{Complete: true, Health: h})
	}
	f.give(production, files("y"))
	f.complete(canary, files("c"))
	f.expect(Open, Open)
}

func TestANewCanaryWithTheSameName(t *testing.T) {
	for _, hasFailed := range []bool{false, true} {
		for value, want := range map[string]Reason{"new": Open, "other": Alone} {
			f := newFleet(t, files("old"), files("old"))
			f.give(production, files("new"))
			f.see(canary, files("new"), Sample{NeedsOperator: hasFailed})
			f.now = f.now.Add(soak)
			f.members[canary] = Member{Name: "a", Current: true, Record: NewRecord(files(value), 1, f.now)}
			f.running[canary] = files(value)
			f.look(canary, Healthy, 0)
			if want == Open {
				f.expect(Soaking, Open)
			} else if hasFailed {
				want = Stopped
			}
			f.complete(canary, files(value))
			f.expect(want, Open)
			f.members[production].PassesStops = true
			f.expect(Open, Open)
		}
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
	for isStep, want := range map[bool]Reason{true: Open, false: Stopped} {
		f := newFleet(t, release("34"), release("34"))
		f.give(production, release("35"))
		f.see(canary, release("35"), Sample{HasBegun: true, IsStep: isStep})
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
				t.Errorf("the commit may still arrive, but: %s", stops.Text(barrier))
			}
			f.complete(canary, f.running[canary])
			f.expect(want, want)
		})
	}
}

func TestAVersionSoaksOnlyWithTheWorkers(t *testing.T) {
	old, next := Settings{Version: "v1.35.1+rke2r1"}, Settings{Version: "v1.35.2+rke2r1"}
	f := newFleet(t, old, old)
	f.give(production, next)
	f.give(canary, next)
	for range 2 {
		f.now = f.now.Add(soak)
		f.see(canary, next, Sample{Complete: true, Watched: true, Health: Healthy, HealthyFor: 10 * soak, WorkersLag: "a group lags"})
		f.expect(Incomplete, Open)
	}
	f.complete(canary, next)
	f.expect(Open, Open)
}

func TestHoldNamesTheCause(t *testing.T) {
	f := newFleet(t, files("new"), files("old"), files("old"))
	f.give(1, files("new"))
	f.give(2, files("new"))
	expect := func(want string) {
		t.Helper()
		if got := f.judge()[2].Hold.Text(barrier); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	expect("control plane a of wave 0 has not been observed healthy for 1h0m0s yet")
	f.see(1, files("new"), Sample{NeedsOperator: true, Detail: "the drain is stuck"})
	expect("control plane b of wave 1 has a problem: the drain is stuck")
	f.members[1].SeePaused(files("new"), f.now)
	expect("control plane b of wave 1 is paused")
	f.remove(1)
	if got, want := f.judge()[1].Hold.Text(barrier), "control plane b, which is in no earlier wave now, has failed while the change of files was waiting"; got != want {
		t.Errorf("got %q, want %q", got, want)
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

func TestAGapStopsOnlyTheChangesOfItsTime(t *testing.T) {
	for after, want := range map[time.Duration]Reason{0: Stopped, soak: Open} {
		f := newFleet(t, files("old"), files("old"))
		f.members[canary].Record.GapAt, f.now = f.now, f.now.Add(after)
		f.give(production, files("new"))
		f.complete(canary, files("old"))
		f.expect(want, want)
	}
}
