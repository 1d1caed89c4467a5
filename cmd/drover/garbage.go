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
	// A manager that needs no more than idlePercent returns its free memory to Linux.
	idlePercent = 10
	// busyGarbage is the number of bytes that a small heap may have instead of mostPercent.
	busyGarbage = 64e6
	// startGarbage applies instead while the caches fill. Their objects stay, and so would the gaps between them.
	startGarbage, startTime = 16e6, time.Minute
)

// garbagePercent returns GOGC for a heap whose live objects need some bytes, and a rate of
// allocations in bytes per second.
func garbagePercent(live, rate float64, age time.Duration) int {
	limit := busyGarbage
	if age < startTime {
		limit = startGarbage
	}
	live = max(live, 4e6) // Go multiplies its minimum heap by GOGC too
	garbage := min(rate*collectionInterval.Seconds(), max(limit, live*mostPercent/100))
	return max(leastPercent, int(100*garbage/live))
}

// paceCollections sets GOGC after each collection. Go collects at least every two minutes, so an idle manager returns to
// leastPercent.
func paceCollections() {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	began, last, allocated := time.Now(), time.Now(), uint64(0)
	wasIdle := false
	afterEachCollection(func() {
		metrics.Read(samples)
		now, total := time.Now(), samples[1].Value.Uint64()
		rate := float64(total-allocated) / now.Sub(last).Seconds()
		percent := garbagePercent(float64(samples[0].Value.Uint64()), rate, now.Sub(began))
		debug.SetGCPercent(percent)
		isIdle := percent <= idlePercent
		if isIdle && !wasIdle {
			debug.FreeOSMemory() // Go would keep a tenth more than it needs
		}
		wasIdle = isIdle
		last = now
		allocated = total
	})
}

// afterEachCollection calls a function after each garbage collection, never concurrently.
func afterEachCollection(do func()) {
	// The allocator can combine small objects without pointers, which delays their cleanup.
	runtime.AddCleanup(new(*int), func(do func()) {
		do()
		afterEachCollection(do)
	}, do)
}
