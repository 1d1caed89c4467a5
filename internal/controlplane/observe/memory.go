package observe

import (
	"maps"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// memory contains observations that no API stores. After a restart all durations
// start at zero, which only delays decisions.
type memory struct {
	mu *sync.Mutex
	// since has the states of the last observation, by cluster UID.
	since map[string]model.StateTimers
	// facts are the last results of expensive observations, by key.
	facts map[string]model.Fact[bool]
}

func newMemory() memory {
	return memory{mu: &sync.Mutex{}, since: map[string]model.StateTimers{}, facts: map[string]model.Fact[bool]{}}
}

// timers measures the states of one observation. A state that is not asked for has ended, and is forgotten.
type timers struct {
	now               time.Time
	previous, current model.StateTimers
}

// age returns the time since a state was first seen. It is for states that can't end and return unseen.
func (t timers) age(state string) time.Duration {
	if before, known := t.previous[state]; known {
		t.current[state] = before
	}
	return t.current.See(state, t.now)
}

// uninterrupted is like age, but begins again after a gap, in which the state may have ended.
func (t timers) uninterrupted(state string) time.Duration {
	if t.now.Sub(t.previous[state].Last) > maxGap {
		return t.current.See(state, t.now)
	}
	return t.age(state)
}

// timers continues the timers of a cluster. Call keep after the last measurement.
func (m memory) timers(cluster string, now time.Time) timers {
	m.mu.Lock()
	defer m.mu.Unlock()
	return timers{now: now, previous: m.since[cluster], current: model.StateTimers{}}
}

// keep stores the timers for the next observation of a cluster.
func (m memory) keep(cluster string, t timers) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.since[cluster] = t.current
	if len(t.current) == 0 {
		delete(m.since, cluster)
	}
}

// factLife is how long the result of an expensive observation remains valid.
const factLife = 30 * time.Second

// recent returns a remembered fact that is still valid.
func (m memory) recent(key string, now time.Time) (fact model.Fact[bool], recent bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	fact, known := m.facts[key]
	return fact, known && now.Sub(fact.At) < factLife
}

func (m memory) remember(key string, fact model.Fact[bool]) {
	m.mu.Lock()
	defer m.mu.Unlock()
	maps.DeleteFunc(m.facts, func(_ string, old model.Fact[bool]) bool { return fact.At.Sub(old.At) >= factLife })
	m.facts[key] = fact
}
