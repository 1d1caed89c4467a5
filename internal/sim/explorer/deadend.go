package explorer

import "slices"

// graph holds the successors of each state by moves that are progress, in the
// order in which the states were expanded.
type graph struct {
	parts []part
	n     int
}

// part is what one worker found in one batch.
type part struct {
	states  []uint32
	degrees []uint16
	reached []bool
	edges   []uint32
}

func (g *graph) add(w *worker) {
	g.parts = append(g.parts, part{
		states:  append([]uint32(nil), w.expanded...),
		degrees: append([]uint16(nil), w.degrees...),
		reached: append([]bool(nil), w.reached...),
		edges:   append([]uint32(nil), w.edges...),
	})
	g.n += len(w.expanded)
}

func (g *graph) bytes() uint64 {
	var n uint64
	for _, p := range g.parts {
		n += uint64(len(p.states))*(4+2+1) + uint64(len(p.edges))*4
	}
	return n
}

// findDeadEnd looks for the first state from which no sequence of progress
// leads to the goal. The search begins at the goals and follows the moves
// backwards. States are numbered in the order of a breadth first search. From
// the last state to the first, the end of a move therefore nearly always comes
// before its beginning.
func (e *exploration) findDeadEnd() {
	good := newMarks(e)
	for changed := true; changed; {
		changed = false
		for i := len(e.graph.parts) - 1; i >= 0; i-- {
			if e.graph.parts[i].spread(good) {
				changed = true
			}
		}
	}
	for _, p := range e.graph.parts {
		for _, id := range p.states {
			if !good.has(id) && e.canBeHelped(id) {
				e.found = &finding{state: id, move: -1, breach: "I3: from here the goal can't be reached any more"}
				return
			}
		}
	}
}

func (e *exploration) canBeHelped(id uint32) bool {
	w := e.world(id)
	return e.workers[0].CanRecover(&w)
}

// spread marks the states from which a marked state can be reached, and reports
// whether there were any.
func (p *part) spread(good marks) bool {
	changed := false
	end := len(p.edges)
	for i := len(p.states) - 1; i >= 0; i-- {
		from := end - int(p.degrees[i])
		id := p.states[i]
		if !good.has(id) && (p.reached[i] || good.any(p.edges[from:end])) {
			good.set(id)
			changed = true
		}
		end = from
	}
	return changed
}

// marks is a set of states.
type marks struct {
	shards    [][]uint64
	shardBits int
}

func newMarks(e *exploration) marks {
	m := marks{shardBits: e.shardBits}
	for _, s := range e.shards {
		m.shards = append(m.shards, make([]uint64, s.n/64+1))
	}
	return m
}

func (m marks) at(id uint32) (word *uint64, bit uint64) {
	n := id >> m.shardBits
	return &m.shards[id&(1<<m.shardBits-1)][n/64], 1 << (n % 64)
}

func (m marks) has(id uint32) bool {
	word, bit := m.at(id)
	return *word&bit != 0
}

func (m marks) set(id uint32) {
	word, bit := m.at(id)
	*word |= bit
}

func (m marks) any(ids []uint32) bool { return slices.ContainsFunc(ids, m.has) }
