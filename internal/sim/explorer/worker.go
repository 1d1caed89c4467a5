package explorer

import (
	"github.com/drover-project/drover/internal/sim/environment"
)

// worker expands states and holds the successors until they are added to the
// shards.
type worker struct {
	*expander
	buckets []bucket
	// expanded are the states, degrees the number of their moves that are
	// progress, edges the successors by these moves.
	expanded    []uint32
	degrees     []uint16
	reached     []bool
	edges       []uint32
	transitions uint64
	goals       uint64
	skipped     uint64
	found       *finding
}

// bucket holds the successors for one shard.
type bucket struct {
	keys    []uint64
	entries []entry
}

type entry struct {
	hash   uint64
	origin origin
	// edge is the index in the worker's edges, -1 for none.
	edge int32
	// fault is true when the move costs a fault of the Budget.
	fault bool
}

func (e *exploration) newWorker() *worker {
	return &worker{expander: e.expander(), buckets: make([]bucket, 1<<e.shardBits)}
}

func (w *worker) reset() {
	for i := range w.buckets {
		w.buckets[i].keys = w.buckets[i].keys[:0]
		w.buckets[i].entries = w.buckets[i].entries[:0]
	}
	w.expanded = w.expanded[:0]
	w.degrees = w.degrees[:0]
	w.reached = w.reached[:0]
	w.edges = w.edges[:0]
	w.transitions = 0
	w.goals = 0
	w.skipped = 0
}

func (w *worker) expandAll(e *exploration, ids []uint32) {
	w.reset()
	for _, id := range ids {
		if w.found != nil {
			return
		}
		if w.skipCovered(e, id) {
			continue
		}
		world := e.world(id)
		res := w.expand(&world)
		if res.breach != "" {
			w.found = &finding{state: id, move: -1, breach: res.breach}
			return
		}
		if res.reached {
			w.goals++
		}
		before := len(w.edges)
		w.sort(e, id)
		w.expanded = append(w.expanded, id)
		w.reached = append(w.reached, res.reached)
		w.degrees = append(w.degrees, uint16(len(w.edges)-before))
	}
}

// skipCovered does not expand a state that another state covers. A move to that
// other state stands for it in the graph.
func (w *worker) skipCovered(e *exploration, id uint32) bool {
	s, n := e.index(id)
	other, found := s.better(n)
	if !found {
		return false
	}
	w.skipped++
	w.expanded = append(w.expanded, id)
	w.reached = append(w.reached, false)
	w.degrees = append(w.degrees, 1)
	w.edges = append(w.edges, e.id(int(id&(1<<e.shardBits-1)), other))
	return true
}

// sort adds the successors to the buckets of their shards. No state follows a
// lost World: no invariant holds there. Only a restore can follow.
func (w *worker) sort(e *exploration, id uint32) {
	for i := range w.out {
		s := &w.out[i]
		w.transitions++
		if s.breach != "" {
			w.found = &finding{state: id, move: i, breach: s.breach}
			return
		}
		if s.world.Lost() && s.world.FaultsLeft[environment.RestoreRequest] == 0 {
			continue
		}
		w.Reduce(&s.world)
		s.world.Sort()
		if e.mostServers < environment.MaxServers && s.world.Servers[e.mostServers].Exists() {
			w.found = &finding{state: id, move: i, breach: "I9: more servers than the faults of this exploration explain"}
			return
		}
		en := entry{origin: origin{from: id, move: uint32(i)}, edge: -1, fault: s.move.fault()}
		if s.progress {
			en.edge = int32(len(w.edges))
			w.edges = append(w.edges, 0)
		}
		w.put(e, &s.world, en)
	}
}

func (w *worker) put(e *exploration, world *environment.World, en entry) {
	w.key = e.Pack(w.key[:0], world)
	en.hash = e.hash(w.key)
	b := &w.buckets[e.shardOf(en.hash)]
	b.keys = append(b.keys, w.key...)
	b.entries = append(b.entries, en)
}
