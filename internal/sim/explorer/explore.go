// Package explorer visits every state that the model of internal/sim/environment can
// reach, and checks the invariants of docs/safety.md in each. The planner is the one of
// the product.
package explorer

import (
	"fmt"
	"math/bits"
	"runtime"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/sim/environment"
)

// batchStates is the number of states that a worker expands before the
// successors are added.
const batchStates = 1 << 14

// Explore visits every reachable state and checks all invariants. The error is
// ErrBudget, ErrTooMany or ErrEnded.
func Explore(o Options) (*Result, error) {
	for _, left := range o.Budget {
		if left > environment.MaxFaults {
			return nil, fmt.Errorf("%w: %d", ErrBudget, left)
		}
	}
	e := newExploration(o)
	for _, w := range o.Worlds() {
		e.root(w)
	}
	err := e.walk()
	if err == nil && e.found == nil {
		e.findDeadEnd()
	}
	e.measure()
	e.figures.Largest = e.figures.States
	res := &Result{Figures: e.figures}
	if e.found != nil {
		res.Violation = e.story(*e.found)
	}
	return res, err
}

type exploration struct {
	Options
	*environment.Codec
	keys
	// mostServers is the maximum number of servers in a World.
	mostServers int
	shardBits   int
	shards      []*shard
	workers     []*worker
	// begins are the first states of the next layer, by their depth.
	begins  [][]uint32
	figures Figures
	graph   graph
	found   *finding
	cache   *cache
	began   time.Time
	// skipped is the number of states that were not expanded, because a state
	// that was found later stands for them.
	skipped uint64
}

// finding is a broken invariant: in a state, or on one of its moves.
type finding struct {
	state  uint32
	move   int // -1: the state itself
	breach string
}

func newExploration(o Options) *exploration {
	o.Decide = o.decider()
	o.HooksGetLost = o.Budget[environment.HookLoss] > 0
	o.Sorted = true
	if o.Workers == 0 {
		o.Workers = runtime.GOMAXPROCS(0)
	}
	c := environment.NewCodec(environment.Room{Servers: o.room(), Rotation: o.Rotation.Subject != environment.NoSubject, Budget: o.Budget})
	e := &exploration{Options: o, cache: newCache(o.Decide, c), Codec: c, keys: worldKeys(c), mostServers: o.room(), shardBits: bits.Len(uint(2*o.Workers - 1))}
	for range 1 << e.shardBits {
		e.shards = append(e.shards, newShard(e.keys))
	}
	for range o.Workers {
		e.workers = append(e.workers, e.newWorker())
	}
	e.figures.Workers = o.Workers
	if o.Now != nil {
		e.began = o.Now()
	}
	return e
}

func (e *exploration) expander() *expander {
	return &expander{Assumptions: e.Assumptions, readFailures: e.ReadFailures, cache: e.cache}
}

// id and index convert between a state and its shard with the number in that
// shard.
func (e *exploration) id(shard int, n uint32) uint32 { return n<<e.shardBits | uint32(shard) }

func (e *exploration) index(id uint32) (*shard, uint32) {
	return e.shards[id&(1<<e.shardBits-1)], id >> e.shardBits
}

func (e *exploration) shardOf(h uint64) int { return int(h >> (64 - e.shardBits)) }

func (e *exploration) world(id uint32) environment.World {
	s, n := e.index(id)
	return e.Unpack(s.record(n))
}

func (e *exploration) root(w environment.World) {
	w.Normalize()
	e.workers[0].Reduce(&w)
	w.Sort()
	key := e.Pack(nil, &w)
	h := e.hash(key)
	at := e.shardOf(h)
	if n, fresh := e.shards[at].insert(h, key, origin{from: noOrigin}); fresh {
		e.beginLater(0, []uint32{e.id(at, n)})
	}
}

// walk explores layer by layer: first all states without a fault, then all
// states with one fault, and so on. A state with more of the Budget left covers
// the same state with less. Inside a layer, the search is breadth first: the
// first path to a state is a shortest path with the fewest faults.
func (e *exploration) walk() error {
	for range sum(&e.Budget) + 1 {
		begins := e.begins
		e.begins = nil
		if err := e.layer(begins); err != nil || e.found != nil {
			return err
		}
	}
	return nil
}

func (e *exploration) layer(begins [][]uint32) error {
	var frontier []uint32
	for depth := 0; depth < len(begins) || len(frontier) > 0; depth++ {
		if depth < len(begins) {
			frontier = append(frontier, begins[depth]...)
		}
		var next, later []uint32
		for rest := frontier; len(rest) > 0; {
			batch := rest[:min(len(rest), batchStates*len(e.workers))]
			rest = rest[len(batch):]
			n, l := e.batch(batch)
			next = append(next, n...)
			later = append(later, l...)
			if err := e.report(); err != nil || e.found != nil {
				return err
			}
		}
		e.beginLater(depth+1, later)
		frontier = next
		e.figures.Depth = max(e.figures.Depth, depth+1)
	}
	return nil
}

// beginLater stores states for the next layer.
func (e *exploration) beginLater(depth int, ids []uint32) {
	for len(e.begins) <= depth {
		e.begins = append(e.begins, nil)
	}
	e.begins[depth] = append(e.begins[depth], ids...)
}

// report calls Watch and checks the limits.
func (e *exploration) report() error {
	e.figures.States = e.states()
	if e.Watch != nil {
		e.measure()
		if !e.Watch(e.figures) {
			return ErrEnded
		}
	}
	if e.MaxStates > 0 && e.figures.States > uint64(e.MaxStates) {
		return fmt.Errorf("%w: %d", ErrTooMany, e.MaxStates)
	}
	return nil
}

func (e *exploration) states() uint64 {
	var n uint64
	for _, s := range e.shards {
		n += uint64(s.n)
	}
	return n - e.skipped
}

func (e *exploration) measure() {
	if e.Now != nil {
		e.figures.Elapsed = e.Now().Sub(e.began)
	}
	e.figures.Views, e.figures.Bytes = e.cache.size()
	e.figures.Bytes += e.graph.bytes()
	for _, s := range e.shards {
		e.figures.Bytes += s.bytes()
	}
}

// batch expands states on all workers, then adds the successors shard by shard.
// The order is the same in every run. The second result are states of the next
// layer.
func (e *exploration) batch(ids []uint32) (next, later []uint32) {
	var wg sync.WaitGroup
	part := (len(ids) + len(e.workers) - 1) / len(e.workers)
	for i, w := range e.workers {
		from, to := min(i*part, len(ids)), min((i+1)*part, len(ids))
		wg.Go(func() { w.expandAll(e, ids[from:to]) })
	}
	wg.Wait()
	added := make([]added, len(e.shards))
	for i := range e.shards {
		wg.Go(func() { added[i] = e.addAll(i) })
	}
	wg.Wait()
	for _, a := range added {
		next = append(next, a.next...)
		later = append(later, a.later...)
	}
	for _, w := range e.workers {
		e.graph.add(w)
		e.figures.Transitions += w.transitions
		e.figures.Goals += w.goals
		e.skipped += w.skipped
		if e.found == nil {
			e.found = w.found
		}
	}
	return next, later
}

// added are the new states of a shard: of this layer, and of the next.
type added struct{ next, later []uint32 }

func (e *exploration) addAll(at int) added {
	var out added
	words := e.Words()
	for _, w := range e.workers {
		b := &w.buckets[at]
		for i, entry := range b.entries {
			n, isNew := e.shards[at].insert(entry.hash, b.keys[i*words:(i+1)*words], entry.origin)
			id := e.id(at, n)
			switch {
			case isNew && entry.fault:
				out.later = append(out.later, id)
			case isNew:
				out.next = append(out.next, id)
			}
			if entry.edge >= 0 {
				w.edges[entry.edge] = id
			}
		}
	}
	return out
}

// sum returns the number of faults in a Budget.
func sum(b *environment.Budget) int {
	n := 0
	for _, left := range b {
		n += int(left)
	}
	return n
}
