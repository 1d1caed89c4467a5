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
}

// frontier is a heap of paths, the most promising first.
type frontier []path

// Len implements heap.Interface.
func (f frontier) Len() int { return len(f) }

// Less implements heap.Interface.
func (f frontier) Less(i, j int) bool { return f[i].cost+3*f[i].away < f[j].cost+3*f[j].away }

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
// cost, and those that follow from them by invisible steps.
func (r *Replay) search(from []environment.World, next *environment.ObservedState) []environment.World {
	known := map[string]bool{}
	var open frontier
	var packed []uint64
	var key []byte
	add := func(w *environment.World, cost int) {
		packed = r.codec.Pack(packed[:0], w)
		key = key[:0]
		for _, word := range packed {
			key = binary.AppendUvarint(key, word)
		}
		if !known[string(key)] {
			known[string(key)] = true
			heap.Push(&open, path{world: slices.Clone(packed), cost: cost, away: next.Distance(w)})
		}
	}
	for _, w := range from {
		add(&w, 0)
	}
	var found []environment.World
	best := -1
	var steps []environment.Step
	for looked := 0; open.Len() > 0 && looked < searchLimit; looked++ {
		p := heap.Pop(&open).(path)
		if best >= 0 && p.cost+3*p.away > best+faultCost {
			break
		}
		world := r.codec.Unpack(p.world)
		if p.away == 0 {
			found = append(found, world)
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
			add(&after, cost)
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
