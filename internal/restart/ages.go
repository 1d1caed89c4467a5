package restart

import (
	"maps"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// ages are the durations of the states of all changes.
type ages struct {
	mu   sync.Mutex
	seen model.StateTimers
}

// keepAges is how long a state is remembered that is no longer seen.
const keepAges = time.Hour

func (a *ages) of(state string, now time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.seen == nil {
		a.seen = model.StateTimers{}
	}
	if _, known := a.seen[state]; !known {
		maps.DeleteFunc(a.seen, func(_ string, old model.StateTimer) bool { return now.Sub(old.Last) > keepAges })
	}
	return a.seen.See(state, now)
}

// every reports whether work is due: at the first call, and then once in each interval.
func (a *ages) every(work string, interval time.Duration, now time.Time) bool {
	a.mu.Lock()
	_, isRepeated := a.seen[work]
	a.mu.Unlock()
	if isRepeated && a.of(work, now) < interval {
		return false
	}
	a.forget(work)
	a.of(work, now)
	return true
}

func (a *ages) forget(state string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.seen, state)
}

// Lasted returns how long this Changer has seen the step of the record in its state, counted from the first call.
func (c *Changer) Lasted(r ChangeRecord) time.Duration {
	return c.ages.of(r.ID+" "+string(r.Step)+" "+string(r.State), c.now())
}

func (c *Changer) now() time.Time {
	if c.Now == nil {
		return time.Now()
	}
	return c.Now()
}
