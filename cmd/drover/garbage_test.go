package main

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

func TestGarbagePercent(t *testing.T) {
	for name, c := range map[string]struct {
		live, rate float64
		age        time.Duration
		want       int
	}{
		"at rest":                {200e6, 0.1e6, time.Hour, 5},
		"a few rollouts":         {20e6, 1e6, time.Hour, 150},
		"many rollouts":          {20e6, 50e6, time.Hour, 320},
		"the caches fill":        {20e6, 50e6, time.Second, 80},
		"the heap is large":      {900e6, 50e6, time.Hour, 20},
		"nothing is in the heap": {0, 50e6, time.Hour, 1600},
	} {
		if got := garbagePercent(c.live, c.rate, c.age); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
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
