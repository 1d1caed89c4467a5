package wave

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// restarts observes the canary after a time, in a moment in which its container is ready.
func (f *fleet) restarts(after time.Duration, count int) {
	f.now = f.now.Add(after)
	f.see(canary, f.running[canary], Sample{
		Complete: true, Watched: true, Health: Healthy, Restarts: map[string]int{"web": count}, LastRestart: "container web",
	})
}

func TestOnlyALastingProblemEndsASoakTime(t *testing.T) {
	f := soaked(t)
	for range 10 {
		f.lookAfter(15*time.Second, Unhealthy)
		f.lookAfter(100*time.Second, Unhealthy)
		f.expect(Open, Open)
		f.lookAfter(time.Second, Healthy)
	}
	f.lookAfter(15*time.Second, Progressing)
	f.lookAfter(time.Hour, Progressing)
	f.expect(Unconfirmed, Open)
	f.lookAfter(time.Second, Healthy)
	f.expect(Open, Open)

	f.lookAfter(15*time.Second, Unhealthy)
	f.lookAfter(2*time.Minute, Unhealthy)
	f.expect(Failing, Failing)
	f.lookAfter(time.Second, Healthy)
	f.expect(Soaking, Open)
	f.complete(canary, files("new"))
	f.expect(Open, Open)
}

func TestWhatInterruptsASoakTime(t *testing.T) {
	for name, c := range map[string]struct {
		at        time.Duration
		interrupt func(*fleet)
		ends      time.Duration
	}{
		"early noise":       {10 * time.Minute, func(f *fleet) { f.lookAfter(0, Unhealthy) }, soak},
		"late noise":        {50 * time.Minute, func(f *fleet) { f.lookAfter(0, Unhealthy) }, 80 * time.Minute},
		"a restart":         {10 * time.Minute, func(f *fleet) { f.restarts(0, 1) }, 70 * time.Minute},
		"a lasting problem": {10 * time.Minute, func(f *fleet) { f.lookAfter(0, Unhealthy); f.lookAfter(2*time.Minute, Unhealthy) }, 72 * time.Minute},
		"no watch":          {10 * time.Minute, func(f *fleet) { f.give(canary, files("new")) }, 70 * time.Minute},
	} {
		f := newFleet(t, files("new"), files("old"))
		f.give(production, files("new"))
		begin := f.now
		f.restarts(0, 0)
		f.now = begin.Add(c.at)
		c.interrupt(f)
		for since := f.now; f.judge()[production].Hold.Reason != Open && f.now.Sub(begin) < 3*soak; f.now = f.now.Add(10 * time.Second) {
			f.look(canary, Healthy, f.now.Sub(since))
		}
		if got := f.now.Sub(begin).Round(time.Minute); got != c.ends {
			t.Errorf("%s: the barrier opens after %s, want %s", name, got, c.ends)
		}
	}
}

func TestCrashLoopAfterTheSoakTime(t *testing.T) {
	f := soaked(t)
	f.restarts(5*24*time.Hour, 900)
	f.expect(Soaking, Open)
	f.restarts(5*time.Minute, 901)
	if text := f.expect(Failing, Failing).Hold.Text(barrier); !strings.HasSuffix(text, "container web") {
		t.Error(text)
	}
	f.restarts(calmAfter, 901)
	f.expect(Soaking, Open)
}

func TestSingleRestartsAreNoCrashLoop(t *testing.T) {
	f := soaked(t)
	for count := range 10 {
		f.restarts(time.Minute, 2*count)
		f.expect(Open, Open)
		f.restarts(calmAfter, 2*count)
	}
	f.restarts(5*24*time.Hour, 30)
	f.expect(Soaking, Open)
	f.restarts(calmAfter, 30)
	f.expect(Open, Open)
}

func TestDrainsOfWorkersAreNoFailure(t *testing.T) {
	f := newFleet(t, files("old"), files("old"))
	f.give(production, files("new"))
	f.running[canary] = files("new")
	for range 5 {
		f.lookAfter(30*time.Second, Healthy)
		f.now = f.now.Add(5 * time.Minute)
		f.look(canary, Healthy, 5*time.Minute)
		f.lookAfter(15*time.Second, Unhealthy)
		f.expect(Soaking, Open)
	}
	f.complete(canary, files("new"))
	f.expect(Open, Open)
}

// A pipeline creates a cluster without an order every 45 minutes, and deletes it after 50.
func TestNewClustersHoldNobodyBack(t *testing.T) {
	f := newFleet(t, files("old"), files("old"))
	f.members[canary].Wave, f.members[production].Wave = -1, 100
	f.give(production, files("new"))
	f.running[canary] = files("new")
	begin := f.now
	for minute := range 61 {
		f.now = begin.Add(time.Duration(minute) * time.Minute)
		if minute%45 == 0 {
			f.members = append(f.members, Member{Name: fmt.Sprint("ci-", minute), Record: NewRecord(files("new"), 1, f.now.Add(time.Second))})
		}
		f.members = slices.DeleteFunc(f.members, func(m Member) bool { return m.Wave == 0 && f.now.Sub(m.Record.Created) >= 50*time.Minute })
		f.look(canary, Healthy, f.now.Sub(begin))
	}
	if h := f.judge()[production].Hold; h.Reason != Open {
		t.Error(h.Text(barrier))
	}
}

func TestALongWaitNeedsAnOperator(t *testing.T) {
	for name, c := range map[string]struct {
		observe                func(*fleet)
		hold, stops            Reason
		productionNeedsSomeone bool
	}{
		"noise without end": {func(f *fleet) { f.look(canary, Healthy, 0) }, Soaking, Soaking, false},
		"restarts of the manager": {func(f *fleet) {
			f.members[canary].Watch = Watch{}
			f.look(canary, Healthy, 0)
		}, Soaking, Soaking, false},
		"a pause":  {func(f *fleet) { f.members[canary].SeePaused(files("new"), f.now) }, Paused, Open, true},
		"no slot":  {func(f *fleet) { f.see(canary, files("new"), Sample{}) }, Incomplete, Incomplete, true},
		"a window": {func(f *fleet) { f.see(canary, files("new"), Sample{Rests: true}) }, Resting, Open, false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, files("old"), files("old"))
			f.running[canary] = files("new")
			f.give(production, files("new"))
			for begin := f.now; f.now.Sub(begin) < barrier.Patience(); f.now = f.now.Add(soak / 2) {
				c.observe(f)
				if f.expect(c.hold, Open).NeedsOperator {
					t.Fatalf("needs an operator after %s", f.now.Sub(begin))
				}
			}
			if got := f.expect(c.hold, c.stops).NeedsOperator; got != c.productionNeedsSomeone {
				t.Errorf("production needs an operator: %t", got)
			}
		})
	}
}

func TestTheProgressOfOthersHidesNoLongWait(t *testing.T) {
	f := newFleet(t, files("new"), files("old"), files("old"))
	f.members[1].Wave = 0
	f.give(2, files("new"))
	for i := range barrier.Patience()/soak + 1 {
		f.look(canary, Healthy, 0)
		f.complete(1, Settings{"files": "old", "ntp": fmt.Sprint(i)})
	}
	f.expect(Soaking, Soaking)
}

// site is a cluster of a large fleet.
type site struct {
	ends, badUntil, healthySince time.Time
	isDone                       bool
}

// observe reconciles a site that has begun, and reports whether its rollout has just ended.
func (s *site) observe(m *Member, watched bool, now time.Time) (hasEnded bool) {
	seen := Sample{At: now, Complete: true, Watched: s.isDone, Health: Unhealthy}
	switch {
	case !s.isDone && !now.Before(s.ends):
		s.isDone, hasEnded, seen.Health = true, true, NotChecked
	case !watched:
		s.healthySince = time.Time{}
		return false
	case now.Before(s.badUntil):
		s.healthySince = time.Time{}
	default:
		if s.healthySince.IsZero() {
			s.healthySince = now
		}
		seen.Health, seen.HealthyFor = Healthy, now.Sub(s.healthySince)
	}
	m.See(files("new"), seen, soak)
	return hasEnded
}

// playFleet returns the duration of a good change in waves of 5, 95 and 200 clusters, with 10 slots and rollouts of 15 to
// 25 minutes. Each cluster lacks one checked pod for 30 seconds, at a rate per hour.
func playFleet(t *testing.T, rate float64, seed uint64) time.Duration {
	const tick, slots = 15 * time.Second, 10
	noise, durations := rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))
	begin := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	sites, members, results := make([]site, 300), make([]Member, 300), make([]Result, 300)
	for i := range members {
		members[i] = Member{Name: strconv.Itoa(i), Wave: int64(min(i/5, 1) + min(i/100, 1)), Current: true, Record: NewRecord(files("old"), 1, time.Time{})}
		members[i].See(files("new"), Sample{At: begin, Running: files("old"), Waits: true}, soak)
	}
	now, next := begin, 0
	for done := 0; done < len(sites) && now.Sub(begin) < 48*time.Hour; now = now.Add(tick) {
		for i := range next {
			if noise.Float64() < rate*tick.Hours() {
				sites[i].badUntil = now.Add(30 * time.Second)
			}
			if sites[i].observe(&members[i], results[i].Watched, now) {
				done++
			}
		}
		if next == len(sites) {
			continue
		}
		// The clusters of one wave are alike, so the head of the queue stands for all.
		head := &members[next]
		head.Ready = next-done < slots
		copy(results, barrier.Judge(members[:next+1], now))
		head.Record.Wait = results[next].Wait
		if i := slices.IndexFunc(results, func(s Result) bool { return s.Stops.Reason != Open || s.NeedsOperator }); i >= 0 {
			t.Fatalf("an operator is needed: %+v", results[i])
		}
		for isOpen := results[next].Hold.Reason == Open; isOpen && next-done < slots && next < len(sites) && members[next].Wave == head.Wave; next++ {
			sites[next].ends = now.Add(15*time.Minute + time.Duration(durations.IntN(600))*time.Second)
			members[next].See(files("new"), Sample{At: now, Running: files("old"), HasBegun: true}, soak)
		}
	}
	return now.Sub(begin)
}

// The durations are those of the model's clock.
func TestNoiseCostsLittle(t *testing.T) {
	for seed := range uint64(3) {
		quiet, noisy := playFleet(t, 0, seed), playFleet(t, 0.5, seed)
		t.Logf("quiet %s, noisy %s", quiet, noisy)
		if quiet > 14*time.Hour || noisy.Hours() > 1.3*quiet.Hours() {
			t.Errorf("seed %d: %s with noise, and %s without", seed, noisy, quiet)
		}
	}
}

// BenchmarkJudge reports the time for each cluster, which is the same for both sizes if Judge is linear.
func BenchmarkJudge(b *testing.B) {
	release := func(patch int) Settings {
		return Settings{Version: fmt.Sprintf("v1.35.%d+rke2r1", patch), "files": "same"}
	}
	for _, state := range []string{"waiting", "stopped"} {
		for _, n := range []int{300, 3000} {
			b.Run(fmt.Sprint(state, "/", n), func(b *testing.B) {
				now, members := time.Now(), make([]Member, n)
				for i := range members {
					m := &members[i]
					*m = Member{Name: strconv.Itoa(i), Wave: int64(3 * i / n), Current: true, Record: NewRecord(release(1), 1, time.Time{})}
					m.See(release(2), Sample{At: now, Running: Settings{Version: release(1)[Version]}, Waits: true}, soak)
					if state == "stopped" && m.Wave == 0 {
						m.See(release(1), Sample{At: now.Add(time.Minute), Complete: true}, soak)
					}
				}
				for b.Loop() {
					barrier.Judge(members, now.Add(2*soak))
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*n), "ns/cluster")
			})
		}
	}
}
