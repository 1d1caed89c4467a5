package nodes

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/plan/node"
	"github.com/drover-project/drover/test/support/reach"
)

// move is something that can happen. An edit need not happen.
type move[W any] struct {
	text   string
	isEdit bool
	when   bool
	do     func(*W)
}

// model is a kind of world with Drover in it.
type model[W comparable] struct {
	starts []W
	// next is what Drover would do now, and carryOut returns the invariant that the step violates.
	next     func(*W) node.Step
	carryOut func(*W, node.Step) Invariant
	// moves lists all but the steps of Drover.
	moves func(w *W, next node.Step) []move[W]
	// harm returns the invariant that others would violate now, and how.
	harm func(*W) (Invariant, string)
	// settles is violated if no state that isSettled can be reached.
	isSettled func(*W) bool
	settles   Invariant
}

type state[W any] struct {
	world W
	// edits is the number of faults and user actions that may still happen.
	edits uint8
}

type vertex[W any] struct {
	state[W]
	parent int32
	// event leads here from the parent.
	event string
	// sources are the states that reach this state in one move without an edit.
	sources []int32
}

type explorer[W comparable] struct {
	model[W]
	graph []vertex[W]
	index map[state[W]]int32
	found map[Invariant]string
}

func (m model[W]) explore(edits uint8) (states int, violations map[Invariant]string) {
	x := &explorer[W]{model: m, index: map[state[W]]int32{}, found: map[Invariant]string{}}
	for _, w := range m.starts {
		x.add(-1, state[W]{w, edits}, "the start")
	}
	for at := int32(0); int(at) < len(x.graph); at++ {
		x.expand(at)
	}
	isGoal := func(i int32) bool { return m.isSettled(&x.graph[i].world) }
	if at := reach.FirstDeadEnd(len(x.graph), isGoal, func(i int32) []int32 { return x.graph[i].sources }); at >= 0 {
		x.report(m.settles, at, "nothing settles the worker")
	}
	return len(x.graph), x.found
}

func (x *explorer[W]) expand(at int32) {
	from := x.graph[at].state
	if violated, event := x.harm(&from.world); violated != withoutAnyProblems {
		x.report(violated, at, event)
		return
	}
	step := x.next(&from.world)
	after, event := from, "Drover takes the step "+string(step)
	if violated := x.carryOut(&after.world, step); violated != withoutAnyProblems {
		x.report(violated, at, event)
	} else {
		x.link(at, after, event)
	}
	for _, m := range x.moves(&from.world, step) {
		if !m.when || (m.isEdit && from.edits == 0) {
			continue
		}
		after := from
		m.do(&after.world)
		if m.isEdit {
			after.edits--
			x.add(at, after, m.text)
		} else {
			x.link(at, after, m.text)
		}
	}
}

func (x *explorer[W]) link(from int32, s state[W], event string) {
	to := x.add(from, s, event)
	x.graph[to].sources = append(x.graph[to].sources, from)
}

func (x *explorer[W]) add(parent int32, s state[W], event string) int32 {
	if _, isKnown := x.index[s]; !isKnown {
		x.index[s] = int32(len(x.graph))
		x.graph = append(x.graph, vertex[W]{state: s, parent: parent, event: event})
	}
	return x.index[s]
}

func (x *explorer[W]) report(violated Invariant, at int32, last string) {
	if _, isKnown := x.found[violated]; isKnown {
		return
	}
	path := []string{last}
	for ; at >= 0; at = x.graph[at].parent {
		path = append(path, x.graph[at].event)
	}
	slices.Reverse(path)
	x.found[violated] = strings.Join(path, "\n")
}
