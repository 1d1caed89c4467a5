// Package transfer decides when work with a bucket may run, and shares the scratch space and the processes that read
// databases. No namespace waits for a place because of another namespace. See ADR 44.
package transfer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Class is a kind of work. Each Class has places of its own. If space is short, a later Class precedes an earlier one.
type Class int

// The classes. The first three copy no data.
const (
	// Listing lists the snapshots of a cluster.
	Listing Class = iota
	// Lookup looks for the file of a snapshot, or deletes the file.
	Lookup
	// Check is a short step of a restore or a dry run.
	Check
	// DryRun verifies the data of a dry run.
	DryRun
	// Snapshot takes a snapshot that a user has requested.
	Snapshot
	// RequiredSnapshot takes a snapshot that a rollout or a rotation waits for.
	RequiredSnapshot
	// Restore verifies the data of a restore.
	Restore
)

// limits are the limits of one Class.
type limits struct {
	// work is what the status calls several tickets.
	work string
	// cluster and namespace are the numbers of places. From shared places in use on, a namespace gets only one.
	cluster, namespace, shared int
	// copies is the number of copies of the data that are in the scratch space at the same time.
	copies int64
	// timeout counts from the start of the work.
	timeout time.Duration
}

var classes = map[Class]limits{
	Listing:          {"listings", 1, 6, 12, 0, 5 * time.Minute},
	Lookup:           {"requests to buckets", 2, 6, 12, 0, 5 * time.Minute},
	Check:            {"checks of restores", 2, 6, 12, 0, 5 * time.Minute},
	DryRun:           {"dry runs", 2, 3, 6, 2, 2 * time.Hour},
	Snapshot:         {"snapshots", 1, 3, 6, 1, time.Hour},
	RequiredSnapshot: {"snapshots before rollouts or rotations", 1, 6, 12, 1, time.Hour},
	Restore:          {"restores", 2, 12, 24, 2, 2 * time.Hour},
}

// errDisplaced ends work that has to give up its scratch space or its process.
var errDisplaced = errors.New("the transfer gives way to another one, and begins again later")

// Queue contains the work that runs or waits, in the order of arrival. The zero value is ready for use.
type Queue struct {
	// Dir is the directory for copies of data. If empty, the system's directory for temporary files is used.
	Dir string
	// Limit is the number of bytes that all copies may have together. Zero means DefaultLimit.
	Limit int64

	// volume replaces Volume in tests.
	volume func() (free, size int64)

	mu       sync.Mutex
	tickets  []*Ticket
	arrivals uint64
	// changed is closed when a ticket gives something back. Nil if nothing waits.
	changed chan struct{}
}

// Ticket is the position of one piece of work in a Queue.
type Ticket struct {
	queue   *Queue
	class   Class
	cluster types.NamespacedName
	wake    func()

	// waits is why the ticket has no place, empty if it has one.
	waits string
	// cancel ends the work, and is nil while none runs.
	cancel    context.CancelCauseFunc
	displaced bool
	// dir is the ticket's directory, empty for none.
	dir string
	// bytes are those in dir, and those about to be written. Only they count against other tickets.
	bytes int64
	// need is the most bytes that the work has used or expects. A bucket can state any size, so need delays only the
	// ticket itself.
	need int64
	// reads is true while the ticket has a process.
	reads bool
	// arrival is the position among the tickets that wait for a process, zero if the ticket does not wait.
	arrival uint64
}

// Add returns a Ticket for work on a Cluster. If the Ticket has to wait, wake is called when it gets a place. wake must
// not call the Queue. The caller has to remove the Ticket.
func (q *Queue) Add(class Class, cluster types.NamespacedName, wake func()) *Ticket {
	q.mu.Lock()
	defer q.mu.Unlock()
	t := &Ticket{queue: q, class: class, cluster: cluster, wake: wake}
	t.waits = q.placesInUse().obstacle(t)
	q.tickets = append(q.tickets, t)
	return t
}

// Class returns the Class of the work.
func (t *Ticket) Class() Class { return t.class }

// Waits returns why the work is queued, empty if it may run. The text names nothing of another namespace.
func (t *Ticket) Waits() string {
	t.queue.mu.Lock()
	defer t.queue.mu.Unlock()
	return t.waits
}

// Remove gives up the position or the place. No work may be running.
func (t *Ticket) Remove() {
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	q.tickets = slices.DeleteFunc(q.tickets, func(other *Ticket) bool { return other == t })
	q.advance()
}

type ticketKey struct{}

// ticketOf returns the Ticket of the work that has a context, nil outside of a Queue.
func ticketOf(ctx context.Context) *Ticket {
	t, _ := ctx.Value(ticketKey{}).(*Ticket)
	return t
}

// HasPlace reports whether a context is that of work in a Queue.
func HasPlace(ctx context.Context) bool { return ticketOf(ctx) != nil }

// Run runs the work of a Ticket that has a place. If the work had to give way, its context was canceled, the result is
// true, and the Ticket is in the Queue for another attempt.
func (t *Ticket) Run(ctx context.Context, work func(context.Context)) (displaced bool) {
	ctx, stop := context.WithTimeout(context.WithValue(ctx, ticketKey{}, t), classes[t.class].timeout)
	defer stop()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	q := t.queue
	q.mu.Lock()
	t.cancel = cancel
	q.mu.Unlock()

	work(ctx)

	q.mu.Lock()
	defer q.mu.Unlock()
	displaced = t.displaced
	t.cancel, t.displaced = nil, false
	if displaced {
		t.waits = waitsForSpace
		q.advance()
	}
	return displaced
}

// displace ends the running work of a ticket.
func (t *Ticket) displace() {
	t.displaced = true
	t.cancel(errDisplaced)
}

// advance hands out what has become free. The caller has the lock.
func (q *Queue) advance() {
	if q.changed != nil {
		close(q.changed)
		q.changed = nil
	}
	used := q.placesInUse()
	for _, t := range q.tickets {
		if t.waits == "" {
			continue
		}
		t.waits = used.obstacle(t)
		if t.waits == "" && q.lacksSpace(t) {
			t.waits = waitsForSpace
		}
		if t.waits == "" {
			used.add(t)
			t.wake()
		}
	}
}

// await releases the lock until a ticket gives something back, or the context ends.
func (q *Queue) await(ctx context.Context) {
	if q.changed == nil {
		q.changed = make(chan struct{})
	}
	changed := q.changed
	q.mu.Unlock()
	defer q.mu.Lock()
	select {
	case <-changed:
	case <-ctx.Done():
	}
}

// holder is a cluster, a namespace (without a name) or the manager (without both) in one Class.
type holder struct {
	class           Class
	namespace, name string
}

// places counts the places in use.
type places map[holder]int

func (q *Queue) placesInUse() places {
	used := places{}
	for _, t := range q.tickets {
		if t.waits == "" {
			used.add(t)
		}
	}
	return used
}

func (p places) add(t *Ticket) {
	p[holder{t.class, t.cluster.Namespace, t.cluster.Name}]++
	p[holder{t.class, t.cluster.Namespace, ""}]++
	p[holder{t.class, "", ""}]++
}

// obstacle returns why a ticket gets no place, empty if it gets one.
func (p places) obstacle(t *Ticket) string {
	limit, own := classes[t.class], p[holder{t.class, t.cluster.Namespace, ""}]
	switch isBusy := p[holder{t.class, "", ""}] >= limit.shared; {
	case p[holder{t.class, t.cluster.Namespace, t.cluster.Name}] >= limit.cluster:
		return fmt.Sprintf("The request is queued behind other %s of this Cluster", limit.work)
	case own >= limit.namespace, own > 0 && isBusy:
		return fmt.Sprintf("The request is queued behind other %s in this namespace", limit.work)
	default:
		return ""
	}
}

// lingerTime is how long the end of canceled work may take.
const lingerTime = 10 * time.Second

// Linger returns a context that ends a few seconds after ctx, for the last steps of work that may have been canceled.
func Linger(ctx context.Context) (context.Context, context.CancelFunc) {
	lingering, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(lingerTime, cancel) })
	return lingering, func() { stop(); cancel() }
}

// Canceled reports whether the work with a context was ended, for another cause than its timeout. Its errors then say
// nothing about the data or the bucket.
func Canceled(ctx context.Context) bool { return errors.Is(ctx.Err(), context.Canceled) }
