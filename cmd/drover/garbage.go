package main

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	// garbageCollection is the default of GOGC. A manager of many clusters needs little CPU
	// time but much memory, so garbage is collected earlier than by Go's default. This saves
	// a fifth of the memory, also after clusters were deleted.
	garbageCollection = 50
	// A busy manager with a small heap would then spend a fifth of its CPU time on collections.
	// The manager therefore collects only once in collectionInterval, up to busyGarbage bytes.
	collectionInterval = 30 * time.Second
	busyGarbage        = 40e6
	// startTime is the time in which the caches fill. Their objects stay, and would keep a
	// larger heap in use.
	startTime = 2 * time.Minute
)

// garbagePercent returns GOGC for a heap whose live objects need some bytes, and a rate of
// allocations in bytes per second.
func garbagePercent(live, rate float64) int {
	return max(garbageCollection, int(100*min(rate*collectionInterval.Seconds(), busyGarbage)/max(live, 1e6)))
}

// paceCollections sets GOGC now, and again after each collection. Go collects at least every
// two minutes, so an idle manager returns to garbageCollection.
func paceCollections() {
	debug.SetGCPercent(garbageCollection)
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"}}
	began, last, allocated := time.Now(), time.Now(), uint64(0)
	afterEachCollection(func() {
		metrics.Read(samples)
		now, total := time.Now(), samples[1].Value.Uint64()
		if now.Sub(began) > startTime {
			debug.SetGCPercent(garbagePercent(float64(samples[0].Value.Uint64()), float64(total-allocated)/now.Sub(last).Seconds()))
		}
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
