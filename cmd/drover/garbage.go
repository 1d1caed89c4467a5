package main

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// A manager of many clusters needs little CPU time but much memory at rest, and a busy manager with a small heap would
// spend a quarter of its CPU time on collections. The manager therefore collects once in collectionInterval, within limits.
const (
	collectionInterval = 30 * time.Second
	// leastPercent and mostPercent limit the garbage, as GOGC does.
	leastPercent, mostPercent = 5, 20
	// A manager that needs no more than idlePercent is idle.
	idlePercent = 10
	// idleGarbage and busyGarbage are the numbers of bytes that a small heap may have instead.
	idleGarbage, busyGarbage = 10e6, 64e6
	// startGarbage applies instead while the caches fill. Their objects stay, and so would the gaps between them.
	startGarbage, startTime = 16e6, time.Minute
)

// garbagePercent returns GOGC for a heap whose live objects need some bytes, and a rate of
// allocations in bytes per second.
func garbagePercent(live, rate float64, age time.Duration) (percent int, isIdle bool) {
	limit := busyGarbage
	if age < startTime {
		limit = startGarbage
	}
	live = max(live, 4e6) // Go multiplies its minimum heap by GOGC too
	needed := rate * collectionInterval.Seconds()
	least := max(idleGarbage, live*leastPercent/100)
	most := max(limit, live*mostPercent/100)
	garbage := max(least, min(needed, most))
	return int(100 * garbage / live), needed <= max(idleGarbage, live*idlePercent/100)
}

// averaged returns the rate of allocations in the last collectionInterval, from the previous rate and the bytes since
// then. The probes of all clusters come within seconds, and must not count as work.
func averaged(rate, bytes float64, elapsed time.Duration) float64 {
	before := max(0, collectionInterval-elapsed)
	return (rate*before.Seconds() + bytes) / (before + elapsed).Seconds()
}

// paceCollections sets GOGC after each collection, and returns the free memory to Linux when the work has ended.
// A busy manager collects after longestPause at the latest.
func paceCollections(longestPause time.Duration) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	began, last, allocated := time.Now(), time.Now(), uint64(0)
	rate, wasIdle := 0.0, false
	// Only a collection notices that the work has ended, and Go would wait two minutes for each.
	// The ticker repeats, because a collection that begins during the call below is followed by no call.
	overdue := time.NewTicker(longestPause)
	go func() {
		for range overdue.C {
			runtime.GC()
		}
	}()
	afterEachCollection(func() {
		metrics.Read(samples)
		now, total := time.Now(), samples[1].Value.Uint64()
		rate = averaged(rate, float64(total-allocated), now.Sub(last))
		percent, isIdle := garbagePercent(float64(samples[0].Value.Uint64()), rate, now.Sub(began))
		debug.SetGCPercent(percent)
		switch {
		case !isIdle:
			overdue.Reset(longestPause)
		case !wasIdle:
			overdue.Stop()
			debug.FreeOSMemory() // Go would keep a tenth more than it needs
		}
		wasIdle = isIdle
		last = now
		allocated = total
	})
}

// afterEachCollection calls a function after each garbage collection that begins between two calls.
func afterEachCollection(do func()) {
	// The allocator can combine small objects without pointers, which delays their cleanup.
	runtime.AddCleanup(new(*int), func(do func()) {
		do()
		afterEachCollection(do)
	}, do)
}
