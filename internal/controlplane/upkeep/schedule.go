package upkeep

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// schedule contains the time of the next run for each object, by UID. After a
// restart, every object is due. The zero value is ready to use.
type schedule struct {
	mu   sync.Mutex
	next map[types.UID]time.Time
}

// forgetAfter is how long entries of unused objects are kept.
const forgetAfter = 48 * time.Hour

func (l *schedule) due(uid types.UID, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !now.Before(l.next[uid])
}

// known reports whether the schedule contains an object.
func (l *schedule) known(uid types.UID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, known := l.next[uid]
	return known
}

// set stores the next run of an object, and removes entries of deleted objects.
func (l *schedule) set(uid types.UID, now, next time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.next == nil {
		l.next = map[types.UID]time.Time{}
	}
	maps.DeleteFunc(l.next, func(_ types.UID, at time.Time) bool { return now.Sub(at) > forgetAfter })
	l.next[uid] = next
}
