package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
)

// DefaultLimit is the default of Queue.Limit: two copies of the largest snapshot, and room for others.
const DefaultLimit int64 = 40 << 30

const waitsForSpace = "The request is queued until other transfers free scratch space of the manager"

// ErrNoSpace means that the data would not fit into the scratch space even without other transfers.
var ErrNoSpace = errors.New("the data do not fit into the manager's scratch space")

// MkdirTemp creates the directory for the files of the work that has a context. Work has one directory at a time.
func MkdirTemp(ctx context.Context, pattern string) (dir string, remove func(), err error) {
	t := cmp.Or(ticketOf(ctx), &Ticket{queue: &Queue{}})
	q := t.queue
	if dir, err = os.MkdirTemp(q.Dir, pattern); err != nil {
		return "", nil, fmt.Errorf("failed to create a directory for the snapshot in --scratch-dir: %w", err)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	t.dir = dir
	return dir, func() {
		_ = os.RemoveAll(dir)
		q.mu.Lock()
		defer q.mu.Unlock()
		t.dir, t.bytes = "", 0
		q.advance()
	}, nil
}

// Expect notes the stated size of the data before they are written. Expect takes no space. The errors are those of Grow.
func Expect(ctx context.Context, size int64) error {
	t := ticketOf(ctx)
	if t == nil {
		return nil
	}
	t.queue.mu.Lock()
	defer t.queue.mu.Unlock()
	t.need = max(t.need, size*classes[t.class].copies)
	return t.admit(ctx, t.queue.capacity())
}

// Grow takes space for more bytes in the directory of the work, if necessary from other work. The error is ErrNoSpace if
// the files can never fit. If they do not fit now, the work is canceled and queued.
func Grow(ctx context.Context, more int64) error {
	t := ticketOf(ctx)
	if t == nil {
		return nil
	}
	q := t.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	wanted := bytesIn(t.dir) + more
	t.need = max(t.need, wanted)
	for {
		capacity := q.capacity()
		if err := t.admit(ctx, capacity); err != nil {
			return err
		}
		t.bytes = wanted
		if q.makeRoom(t, capacity) {
			return nil
		}
		q.await(ctx)
	}
}

// admit returns an error unless the work can get all the space that it needs.
func (t *Ticket) admit(ctx context.Context, capacity int64) error {
	q := t.queue
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case t.need > q.limit():
		return fmt.Errorf("%w: they need at least %d MiB, and --scratch-limit allows %d MiB", ErrNoSpace, mebibytes(t.need), q.limit()>>20)
	case t.need > capacity:
		return fmt.Errorf("%w: they need at least %d MiB, and the volume of --scratch-dir can spare %d MiB; free space there, or mount a larger volume",
			ErrNoSpace, mebibytes(t.need), capacity>>20)
	case t.need+q.keptFrom(t) > capacity:
		t.displace()
		return errDisplaced
	default:
		return nil
	}
}

func mebibytes(bytes int64) int64 { return (bytes + 1<<20 - 1) >> 20 }

// lacksSpace reports whether a ticket has to wait for other tickets. Work that can never fit runs, to get its error.
func (q *Queue) lacksSpace(t *Ticket) bool {
	if t.need == 0 {
		return false
	}
	capacity := q.capacity()
	return t.need <= capacity && t.need+q.keptFrom(t) > capacity
}

// holders returns the tickets that have space.
func (q *Queue) holders() []*Ticket {
	var out []*Ticket
	for _, t := range q.tickets {
		if t.bytes > 0 {
			out = append(out, t)
		}
	}
	return out
}

// keptFrom returns the bytes of other tickets that a ticket can't get.
func (q *Queue) keptFrom(t *Ticket) (bytes int64) {
	for _, other := range q.holders() {
		if other != t && !other.displaced && !q.givesWay(other, t) {
			bytes += other.bytes
		}
	}
	return bytes
}

// makeRoom displaces as few tickets as necessary, and reports whether all files fit already.
func (q *Queue) makeRoom(t *Ticket, capacity int64) bool {
	var used, leaving int64
	var candidates []*Ticket
	for _, other := range q.holders() {
		used += other.bytes
		if other.displaced {
			leaving += other.bytes
		} else if other != t && q.givesWay(other, t) {
			candidates = append(candidates, other)
		}
	}
	slices.SortFunc(candidates, func(a, b *Ticket) int { return cmp.Or(cmp.Compare(a.class, b.class), cmp.Compare(b.bytes, a.bytes)) })
	for _, other := range candidates {
		if used-leaving > capacity {
			other.displace()
			leaving += other.bytes
		}
	}
	return used <= capacity
}

// givesWay reports whether a holder gives its space to another ticket. Two tickets never give way to each other.
func (q *Queue) givesWay(holder, to *Ticket) bool {
	if holder.cluster.Namespace == to.cluster.Namespace {
		return holder.class < to.class
	}
	if exceeds := q.exceedsShare(holder, holder.bytes); exceeds != q.exceedsShare(to, to.need) {
		return exceeds
	}
	if holder.class != to.class {
		return holder.class < to.class
	}
	return holder.bytes > to.need
}

// exceedsShare reports whether a ticket with a number of bytes gives its namespace more than half of the space. The
// foremost ticket of a namespace never does.
func (q *Queue) exceedsShare(t *Ticket, bytes int64) bool {
	var ahead int64
	isEarlier := true
	for _, other := range q.tickets {
		isEarlier = isEarlier && other != t
		precedes := other.class > t.class || (other.class == t.class && isEarlier)
		if precedes && other.cluster.Namespace == t.cluster.Namespace {
			ahead += other.bytes
		}
	}
	return ahead > 0 && ahead+bytes > q.capacity()/2
}

func (q *Queue) limit() int64 { return cmp.Or(q.Limit, DefaultLimit) }

// evictionThresholds are the percentages of free space below which kubelets evict pods: the defaults for images and for
// the node, and that of RKE2 and k3s.
var evictionThresholds = []int64{15, 10, 5}

// usualNeed is about the size of a large image, which a kubelet must cope with anyway. Nodes often stay just above the
// first threshold, because kubelets delete unused images only there.
const usualNeed int64 = 4 << 30

// capacity returns the bytes that all tickets may have together. Beyond the usual need, they never take the volume below
// a threshold. If the volume is below one without them, its kubelet does not use that threshold.
func (q *Queue) capacity() int64 {
	free, size := Volume(cmp.Or(q.Dir, os.TempDir()))
	if q.volume != nil {
		free, size = q.volume()
	}
	if size == 0 {
		return q.limit()
	}
	for _, t := range q.holders() {
		free += bytesIn(t.dir)
	}
	for _, percent := range evictionThresholds {
		if reserve := size / 100 * percent; free > reserve {
			return min(q.limit(), max(free-reserve, min(usualNeed, free/10)))
		}
	}
	return min(q.limit(), free)
}

// bytesIn returns the size of the files in a directory.
func bytesIn(dir string) (bytes int64) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}
