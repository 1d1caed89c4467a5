package restart

import (
	"maps"
	"sync"
	"time"
)

// ages measures how long states have lasted, by Drover's own clock. After a restart of Drover all ages begin with
// zero, which only delays decisions.
type ages struct {
	mu   sync.Mutex
	seen map[string]span
}

// span is the first and the last time that a state was seen.
type span struct{ first, last time.Time }

// keepAges is how long a state is remembered that is no longer seen.
const keepAges = time.Hour

func (a *ages) of(state string, now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	s, known := a.seen[state]
	if !known {
		if a.seen == nil {
			a.seen = map[string]span{}
		}
		maps.DeleteFunc(a.seen, func(_ string, old span) bool { return now.Sub(old.last) > keepAges })
		s.first = now
	}
	a.seen[state] = span{s.first, now}
	return now.Sub(s.first)
}

func (a *ages) forget(state string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.seen, state)
}

// Lasted returns how long this Changer has seen the step of the record in its state, counted from the first call.
func (c *Changer) Lasted(r Record) time.Duration {
	return c.ages.of(r.ID+" "+string(r.Step)+" "+string(r.State), c.now())
}

func (c *Changer) now() time.Time {
	if c.Now == nil {
		return time.Now()
	}
	return c.Now()
}
