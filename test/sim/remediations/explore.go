package remediations

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/plan/remediation"
	"github.com/drover-project/drover/test/support/reach"
)

// Options describe one exploration. At the start, the Node has just failed, and the rollout waits for a window.
type Options struct {
	// Decide are the rules of Drover.
	Decide func(remediation.Facts) remediation.Decision
	// Edits is the highest number of edits on a path.
	Edits uint8
	// ReadsCache lets Drover decide on a cache that is behind, and NoPrecondition lets Drover delete a Machine that has
	// changed. The manager does neither.
	ReadsCache, NoPrecondition bool
}

// Result is what an exploration has found.
type Result struct {
	States int
	// Violations contains a shortest path for each invariant that does not hold, one event on each line.
	Violations map[Invariant]string
}

type vertex struct {
	world
	parent int32
	// event leads here from the parent.
	event string
	// sources are the states that reach this state in one move without an edit.
	sources []int32
}

type explorer struct {
	Options
	graph []vertex
	index map[world]int32
	found map[Invariant]string
	// next saves an allocation for each move.
	next world
}

// Explore visits every reachable state.
func Explore(o Options) Result {
	start := world{health: health{nodeFailed: true}, edits: o.Edits}
	x := &explorer{Options: o, graph: []vertex{{world: start}}, index: map[world]int32{start: 0}, found: map[Invariant]string{}}
	for at := int32(0); int(at) < len(x.graph); at++ {
		if !x.graph[at].machine.deleting {
			x.expand(at)
		}
	}
	isGoal := func(i int32) bool { return x.graph[i].machine.deleting || !x.graph[i].isDue() }
	if at := reach.FirstDeadEnd(len(x.graph), isGoal, func(i int32) []int32 { return x.graph[i].sources }); at >= 0 {
		x.found[FailedWorkerGoes] = x.path(at)
	}
	return Result{States: len(x.graph), Violations: x.found}
}

// isDue reports whether Drover may delete the worker as soon as the controllers have caught up.
func (w *world) isDue() bool {
	o := w.objects
	o.reported = w.health
	return len(violations(o)) == 0
}

func (x *explorer) expand(at int32) {
	x.move(at, "the MachineHealthCheck controller runs", func(w *world) { w.runHealthCheck(w.health) })
	x.move(at, "the MachineSet controller runs", func(w *world) { w.runMachineSet() })
	if x.ReadsCache {
		x.move(at, "Drover's cache catches up", func(w *world) { w.cache = w.objects })
	}
	x.move(at, "Drover decides to delete the Machine", x.decide)
	const deletes = "Drover requests the deletion"
	x.move(at, deletes, func(w *world) {
		for _, i := range x.request(w) {
			if _, known := x.found[i]; !known {
				x.found[i] = x.path(at) + "\n" + deletes
			}
		}
	})
	if x.graph[at].edits == 0 {
		return
	}
	for _, e := range edits {
		x.next = x.graph[at].world
		flag := e.flag(&x.next)
		*flag = !*flag
		x.next.edits--
		x.add(at, fmt.Sprintf("%s: %t", e.what, *flag))
	}
}

func (x *explorer) move(at int32, event string, change func(*world)) {
	x.next = x.graph[at].world
	change(&x.next)
	if x.next != x.graph[at].world {
		to := x.add(at, event)
		x.graph[to].sources = append(x.graph[to].sources, at)
	}
}

// add records x.next as a successor, and returns its number.
func (x *explorer) add(at int32, event string) int32 {
	if x.next.pass.decided && x.next.machine != x.graph[at].machine {
		x.next.pass.stale = true
	}
	to, known := x.index[x.next]
	if !known {
		to = int32(len(x.graph))
		x.index[x.next] = to
		x.graph = append(x.graph, vertex{world: x.next, parent: at, event: event})
	}
	return to
}

func (x *explorer) path(at int32) string {
	var lines []string
	for ; at > 0; at = x.graph[at].parent {
		lines = append(lines, x.graph[at].event)
	}
	slices.Reverse(lines)
	return strings.Join(lines, "\n")
}
