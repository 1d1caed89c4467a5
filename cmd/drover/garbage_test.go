package main

import (
	"os"
	"os/exec"
	"runtime"
	"runtime/metrics"
	"sync/atomic"
	"testing"
	"time"
)

func TestGarbagePercent(t *testing.T) {
	for name, c := range map[string]struct {
		live, rate float64
		age        time.Duration
		want       int
		isIdle     bool
	}{
		"at rest":                {400e6, 0.1e6, time.Hour, 5, true},
		"a small heap at rest":   {20e6, 0.1e6, time.Hour, 50, true},
		"many probes":            {400e6, 1e6, time.Hour, 7, true},
		"a few rollouts":         {20e6, 1e6, time.Hour, 150, false},
		"many rollouts":          {20e6, 50e6, time.Hour, 320, false},
		"the caches fill":        {20e6, 50e6, time.Second, 80, false},
		"the heap is large":      {900e6, 50e6, time.Hour, 20, false},
		"nothing is in the heap": {0, 50e6, time.Hour, 1600, false},
	} {
		if got, isIdle := garbagePercent(c.live, c.rate, c.age); got != c.want || isIdle != c.isIdle {
			t.Errorf("%s: %d and %t, want %d and %t", name, got, isIdle, c.want, c.isIdle)
		}
	}
}

func TestTheRateIsAveraged(t *testing.T) {
	for name, c := range map[string]struct {
		rate, bytes float64
		elapsed     time.Duration
		want        float64
	}{
		"a round of probes":  {0, 6e6, 3 * time.Second, 0.2e6},
		"steady work":        {5e6, 50e6, 10 * time.Second, 5e6},
		"the work has ended": {50e6, 6e6, time.Minute, 0.1e6},
	} {
		if got := averaged(c.rate, c.bytes, c.elapsed); got != c.want {
			t.Errorf("%s: %g, want %g", name, got, c.want)
		}
	}
}

// Without further calls, the value for a busy manager would stay for ever.
func TestEachCollectionIsFollowed(t *testing.T) {
	var calls atomic.Int32
	afterEachCollection(func() { calls.Add(1) })
	for collections := 0; calls.Load() < 3; collections++ {
		if collections == 1000 {
			t.Fatalf("%d calls after %d collections", calls.Load(), collections)
		}
		runtime.GC()
	}
}

// runsAlone repeats a test in a process of its own, and reports whether this is that process. The pacing never ends.
func runsAlone(t *testing.T) bool {
	const alone = "DROVER_TEST_PACES_COLLECTIONS"
	if os.Getenv(alone) != "" {
		return true
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), alone+"=1")
	if output, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	return false
}

// A manager that has stopped allocating would otherwise keep the memory of its work for minutes.
func TestCollectionsGoOnAfterTheWork(t *testing.T) {
	if !runsAlone(t) {
		return
	}
	runtime.KeepAlive(make([]byte, 100e6))
	paceCollections(time.Millisecond)
	forced := []metrics.Sample{{Name: "/gc/cycles/forced:gc-cycles"}}
	for range 6000 {
		metrics.Read(forced)
		if forced[0].Value.Uint64() >= 3 {
			return
		}
		time.Sleep(10 * time.Millisecond)
	}
	t.Errorf("%d collections, want at least 3", forced[0].Value.Uint64())
}

// Returning memory needs a collection, after which the manager is still idle. That must not begin a loop.
func TestAnIdleManagerReturnsItsFreeMemoryOnce(t *testing.T) {
	if !runsAlone(t) {
		return
	}
	paceCollections(collectionInterval)
	forced := []metrics.Sample{{Name: "/gc/cycles/forced:gc-cycles"}}
	var own, returns uint64
	collect := func() {
		runtime.GC()
		own++
		time.Sleep(250 * time.Millisecond)
		metrics.Read(forced)
		returns = max(forced[0].Value.Uint64(), own) - own
	}
	for returns == 0 && own < 500 { // the start of the program counts as work for a while
		collect()
	}
	for range 5 {
		collect()
	}
	if returns != 1 {
		t.Errorf("memory is returned %d times, want once", returns)
	}
}
