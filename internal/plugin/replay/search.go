package replay

import (
	"container/heap"
	"encoding/binary"
	"slices"

	"github.com/drover-project/drover/internal/sim/environment"
)

// searchLimit is the maximum number of Worlds in one search.
const searchLimit = 50_000

// path is a World on the way to an ObservedState. Faults cost more than other
// steps, so that the search assumes a fault only if there is no other
// explanation.
type path struct {
	// world is packed, because a search may hold a million paths.
	world []uint64
	cost  int
	away  int
	// start is the index of the World with which the path has begun.
	start int
}

// rank estimates the cost of the whole way. The estimate is often too high, so it only orders the search.
func (p path) rank() int { return p.cost + 3*p.away }

// frontier is a heap of paths, the most promising first.
type frontier []path

// Len implements heap.Interface.
func (f frontier) Len() int { return len(f) }

// Less implements heap.Interface.
func (f frontier) Less(i, j int) bool { return f[i].rank() < f[j].rank() }

// Swap implements heap.Interface.
func (f frontier) Swap(i, j int) { f[i], f[j] = f[j], f[i] }

// Push implements heap.Interface.
func (f *frontier) Push(x any) { *f = append(*f, x.(path)) }

// Pop implements heap.Interface.
func (f *frontier) Pop() any {
	old := *f
	p := old[len(old)-1]
	*f = old[:len(old)-1]
	return p
}

const faultCost = 4

// search returns the Worlds that fit the ObservedState: those with the lowest
// cost, and those that follow from them by invisible steps. The Worlds in from may differ in what no observation has
// shown yet, so the search does not end with the way of the first one.
func (r *Replay) search(from []environment.World, next *environment.ObservedState) []environment.World {
	known := map[string]bool{}
	var open frontier
	var packed []uint64
	var key []byte
	add := func(w *environment.World, cost, start int) {
		packed = r.codec.Pack(packed[:0], w)
		key = key[:0]
		for _, word := range packed {
			key = binary.AppendUvarint(key, word)
		}
		if !known[string(key)] {
			known[string(key)] = true
			heap.Push(&open, path{world: slices.Clone(packed), cost: cost, away: next.Distance(w), start: start})
		}
	}
	for i, w := range from {
		add(&w, 0, i)
	}
	// reach is the rank up to which a start without a result is searched: each gets the chance that the first one had.
	reach := 0
	for _, start := range open {
		reach = max(reach, start.rank()+faultCost)
	}
	var found []environment.World
	best, hasResult := -1, make([]bool, len(from))
	var steps []environment.Step
	for looked := 0; open.Len() > 0 && looked < searchLimit; {
		p := heap.Pop(&open).(path)
		least := p.cost + min(p.away, 1)
		if hasResult[p.start] {
			least = p.rank()
		}
		if best < 0 {
			reach = max(reach, p.rank())
		} else if least > best+faultCost || p.rank() > max(reach, best+faultCost) {
			continue
		}
		looked++
		world := r.codec.Unpack(p.world)
		if p.away == 0 {
			found = append(found, world)
			hasResult[p.start] = true
			if best < 0 {
				best = p.cost
			}
		}
		steps = r.Steps(steps[:0], &world)
		for _, st := range steps {
			after := world
			after.Apply(st)
			cost := p.cost + 1
			if !st.Progress() && st.Kind != environment.HostRecovers { // the freeze was the fault
				cost += faultCost
			}
			add(&after, cost, p.start)
		}
	}
	return found
}

// searchMixed is search for an ObservedState whose sources were read at different
// moments.
func (r *Replay) searchMixed(from []environment.World, next *environment.ObservedState) []environment.World {
	for _, first := range []environment.Sources{environment.Management | environment.Workload, environment.Management | environment.EtcdItself} {
		earlier, later := next.Split(first)
		if found := r.search(r.search(from, earlier), later); len(found) > 0 {
			return found
		}
	}
	return nil
}
