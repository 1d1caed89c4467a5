package waves

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/test/support/reach"
)

// maxStates keeps an exploration below about 1 GiB.
const maxStates = 2_000_000

// Result is what an exploration has found.
type Result struct {
	States int
	// Violations contains a shortest path for each invariant that does not hold, one event on each line.
	Violations map[Invariant]string
}

type vertex struct {
	// arrival is the move from parent. Its state is dropped after the expansion.
	arrival move
	parent  int32
	isGoal  bool
	// sources are the states that reach this state in one move without a fault.
	sources []int32
}

// graph contains the states in the order of their distance from the start.
type graph []vertex

// Explore visits every reachable state. A violation of a safety invariant ends the exploration. Explore fails if there
// are too many states.
func Explore(m Manager, o Options) (Result, error) {
	g := graph{{arrival: move{to: o.start()}}}
	index := map[string]int32{o.start().key(): 0}
	found := map[Invariant]string{}
	x := &expansion{Options: o, manager: m}
	for at := int32(0); int(at) < len(g); at++ {
		if len(g) > maxStates {
			return Result{}, fmt.Errorf("the model has more than %d states: allow fewer faults", maxStates)
		}
		x.expand(g[at].arrival.to)
		g[at].arrival.to, g[at].isGoal = world{}, x.isGoal()
		for _, i := range x.violated {
			found[i] = g.path(at)
		}
		if len(found) > 0 {
			return Result{States: len(g), Violations: found}, nil
		}
		for _, m := range x.moves {
			key := m.to.key()
			to, known := index[key]
			if !known {
				to = int32(len(g))
				index[key] = to
				g = append(g, vertex{arrival: m, parent: at})
			}
			if m.to.faults == x.from.faults {
				g[to].sources = append(g[to].sources, at)
			}
		}
	}
	if at := g.firstDeadEnd(); at >= 0 {
		found[NoDeadEnd] = g.path(at)
	}
	return Result{States: len(g), Violations: found}, nil
}

// isGoal reports whether all commits are made, and each cluster runs what Git asks for, unless that harms.
func (x *expansion) isGoal() bool {
	lags := func(c cluster) bool {
		lacksGoodChange := !c.git.harms() && c.runs != c.git
		return !c.isGone && (c.isDue || lacksGoodChange)
	}
	return int(x.from.commits) == len(x.Commits) && !x.from.any(lags)
}

// firstDeadEnd returns the first state that can't reach a goal without a fault, -1 for none.
func (g graph) firstDeadEnd() int32 {
	return reach.FirstDeadEnd(len(g), func(i int32) bool { return g[i].isGoal }, func(i int32) []int32 { return g[i].sources })
}

func (g graph) path(at int32) string {
	var lines []string
	for ; at > 0; at = g[at].parent {
		lines = append(lines, g[at].arrival.String())
	}
	slices.Reverse(lines)
	return strings.Join(lines, "\n")
}
