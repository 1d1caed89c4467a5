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
	// since is when a state was observed, by cluster UID and state. A state that ends is
	// removed.
	since map[string]model.StateTimers
	// facts are the last results of expensive observations, by key.
	facts map[string]model.Fact[bool]
}

func newMemory() memory {
	return memory{mu: &sync.Mutex{}, since: map[string]model.StateTimers{}, facts: map[string]model.Fact[bool]{}}
}

// measure receives all current states of a cluster and sets how long each state
// has lasted. All other states are forgotten. After a gap, the ages continue. The
// observed states begin again, because they may have been interrupted.
func (m memory) measure(cluster string, now time.Time, ages, observed map[string]*time.Duration) {
	m.mu.Lock()
	defer m.mu.Unlock()
	seen := m.since[cluster]
	if seen == nil {
		seen = model.StateTimers{}
	}
	maps.DeleteFunc(seen, func(state string, before model.StateTimer) bool {
		uninterrupted := observed[state] != nil && now.Sub(before.Last) <= maxGap
		return ages[state] == nil && !uninterrupted
	})
	for _, states := range []map[string]*time.Duration{ages, observed} {
		for state, duration := range states {
			*duration = seen.See(state, now)
		}
	}
	m.since[cluster] = seen
	if len(seen) == 0 {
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
