package nodes

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/plan/node"
	"github.com/drover-project/drover/test/support/reach"
)

type vertex struct {
	world
	parent int32
	// event leads here from the parent.
	event string
	// sources are the states that reach this state in one move without an edit.
	sources []int32
}

type explorer struct {
	rules node.Rules
	graph []vertex
	index map[world]int32
	found map[Invariant]string
}

// starts are a worker with its Node, a free host, and the Nodes of previous workers.
var starts = []world{
	{worker: worker{state: joined}, node: nodeObject{owner: node.Own}},
	{},
	{node: nodeObject{owner: node.Removed, hasPods: true}},
	{node: nodeObject{owner: node.Removed, cordoned: true}},
	{node: nodeObject{owner: node.Leaving, cordoned: true}},
}

// Explore visits every state that a number of edits can reach. The result has a path for each violated invariant.
func Explore(rules node.Rules, edits uint8) (states int, violations map[Invariant]string) {
	x := &explorer{rules: rules, index: map[world]int32{}, found: map[Invariant]string{}}
	for _, w := range starts {
		w.edits = edits
		x.add(-1, w, "the start")
	}
	for at := int32(0); int(at) < len(x.graph); at++ {
		x.expand(at)
	}
	isGoal := func(i int32) bool { return x.graph[i].isSettled() }
	if at := reach.FirstDeadEnd(len(x.graph), isGoal, func(i int32) []int32 { return x.graph[i].sources }); at >= 0 {
		x.report(WorkerGetsItsNode, at, "nothing settles the worker")
	}
	return len(x.graph), x.found
}

func (x *explorer) expand(at int32) {
	from := x.graph[at].world
	if from.isRemediated() {
		x.report(WorkerStays, at, "the MachineHealthCheck runs")
		return
	}
	step := x.rules.Next(from.facts())
	after, event := from, "Drover takes the step "+string(step)
	if violated := after.carryOut(step); violated != withoutAnyProblems {
		x.report(violated, at, event)
	} else {
		x.link(at, after, event)
	}
	for _, m := range from.moves(step) {
		if !m.when || (m.isEdit && from.edits == 0) {
			continue
		}
		after := from
		m.do(&after)
		if m.isEdit {
			after.edits--
			x.add(at, after, m.text)
		} else {
			x.link(at, after, m.text)
		}
	}
}

func (x *explorer) link(from int32, w world, event string) {
	to := x.add(from, w, event)
	x.graph[to].sources = append(x.graph[to].sources, from)
}

func (x *explorer) add(parent int32, w world, event string) int32 {
	if _, isKnown := x.index[w]; !isKnown {
		x.index[w] = int32(len(x.graph))
		x.graph = append(x.graph, vertex{world: w, parent: parent, event: event})
	}
	return x.index[w]
}

func (x *explorer) report(violated Invariant, at int32, last string) {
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
