package transfer

import (
	"context"
	"slices"
	"time"
)

const (
	// processes is the number of processes that read databases at the same time. Each needs memory and a processor.
	processes = 2
	// patience is how long a restore waits for the process of a dry run or a snapshot.
	patience = 5 * time.Second
)

// Process waits until the work that has a context may start a process that reads a database. No namespace has more than
// one such process. A process reads only local files, so no bucket or link can prolong the wait.
func Process(ctx context.Context) (release func(), err error) {
	t := ticketOf(ctx)
	if t == nil {
		return func() {}, nil
	}
	q := t.queue
	patient, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	q.mu.Lock()
	defer q.mu.Unlock()
	q.arrivals++
	t.arrival = q.arrivals
	defer func() {
		t.arrival = 0
		q.advance()
	}()
	for ctx.Err() == nil {
		switch other := q.readerBefore(t); {
		case other == nil && q.isNextReader(t):
			t.reads = true
			return t.endProcess, nil
		case other == nil:
			q.await(ctx)
		case patient.Err() == nil:
			q.await(patient)
		case t.class == Restore && other.class < Restore:
			other.displace()
			q.await(ctx)
		default:
			q.await(ctx)
		}
	}
	return nil, context.Cause(ctx)
}

// isNextReader reports whether no other ticket that could have a process precedes a ticket.
func (q *Queue) isNextReader(t *Ticket) bool {
	return !slices.ContainsFunc(q.tickets, func(other *Ticket) bool {
		precedes := other.class > t.class || (other.class == t.class && other.arrival < t.arrival)
		return other.arrival > 0 && precedes && q.readerBefore(other) == nil
	})
}

func (t *Ticket) endProcess() {
	t.queue.mu.Lock()
	defer t.queue.mu.Unlock()
	t.reads = false
	t.queue.advance()
}

// readerBefore returns the ticket whose process a ticket waits for, nil for none.
func (q *Queue) readerBefore(t *Ticket) *Ticket {
	var readers []*Ticket
	for _, other := range q.tickets {
		if other.reads && other.cluster.Namespace == t.cluster.Namespace {
			return other
		}
		if other.reads {
			readers = append(readers, other)
		}
	}
	if len(readers) < processes {
		return nil
	}
	return slices.MinFunc(readers, func(a, b *Ticket) int { return int(a.class - b.class) })
}
