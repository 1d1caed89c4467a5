package workers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/test/support/reach"
)

// Options describe one exploration. The worker begins healthy and up-to-date.
type Options struct {
	// Update and Rotation are what the user requests, each at any moment.
	Update, Rotation bool
	// Minor is true if the update needs a drain, and Skew if the update has to wait for the servers.
	Minor, Skew bool
	// Reboots makes the update a reboot that the control plane asks for.
	Reboots bool
	// Prefer selects the mode Prefer instead of Require.
	Prefer bool
	// NoMachine is true for a Node without a Machine.
	NoMachine bool
	// Faults is the highest number of faults on a path.
	Faults uint8
}

// Result is what an exploration has found.
type Result struct {
	States int
	// Violations contains a shortest path for each invariant that does not hold, one event on each line.
	Violations map[Invariant]string
}

// label describes a move.
type label struct{ who, what, rule string }

type move struct {
	to world
	label
}

// expansion collects the moves and the violations of one state.
type expansion struct {
	rules    worker.Rules
	from     world
	moves    []move
	violated []Invariant
	// scratch saves an allocation for each move.
	scratch world
}

func (x *expansion) expand(w world) {
	x.from = w
	x.moves = x.moves[:0]
	x.violated = x.violated[:0]
	x.inspect()
	for _, c := range causes {
		x.manage(c)
	}
	x.host()
	x.controllers()
	x.users()
}

func (x *expansion) expect(i Invariant, holds bool) {
	if !holds {
		x.violated = append(x.violated, i)
	}
}

func (x *expansion) add(w world, l label) {
	w.normalize()
	w.noteWrites()
	x.moves = append(x.moves, move{w, l})
}

// event adds a move that happens sooner or later.
func (x *expansion) event(possible bool, what string, change func(*world)) {
	x.try(possible, 0, what, change)
}

// fault adds a move that no path to the goal may rely on.
func (x *expansion) fault(possible bool, what string, change func(*world)) {
	x.try(possible && x.from.faults > 0, 1, what, change)
}

func (x *expansion) try(possible bool, faults uint8, what string, change func(*world)) {
	if !possible {
		return
	}
	x.scratch = x.from
	change(&x.scratch)
	if x.scratch != x.from {
		x.scratch.faults -= faults
		x.add(x.scratch, label{what: what})
	}
}

type vertex struct {
	world
	parent int32
	// sources are the states that reach this state in one move without a fault.
	sources []int32
}

// graph contains the states in the order of their distance from the start.
type graph []vertex

func (o Options) start() world {
	w := world{updateDue: o.Update, rotationDue: o.Rotation, minor: o.Minor, faults: o.Faults}
	w.objects = objects{reboots: o.Reboots, machine: machine{exists: !o.NoMachine}, node: node{exists: true, ready: true}, skew: o.Skew}
	if o.Prefer {
		w.mode = prefer
	}
	return w
}

// maxStates keeps an exploration below about 3 GiB.
const maxStates = 4_000_000

// Explore visits every reachable state. Explore fails if there are too many.
func Explore(rules worker.Rules, o Options) (Result, error) {
	g := graph{{world: o.start()}}
	index := map[world]int32{o.start(): 0}
	found := map[Invariant]string{}
	report := func(i Invariant, at int32) {
		if _, known := found[i]; !known && at >= 0 {
			found[i] = g.path(rules, at)
		}
	}
	x := &expansion{rules: rules}
	for at := int32(0); int(at) < len(g); at++ {
		if len(g) > maxStates {
			return Result{}, fmt.Errorf("the model has more than %d states: allow fewer faults", maxStates)
		}
		x.expand(g[at].world)
		for _, i := range x.violated {
			report(i, at)
		}
		for _, m := range x.moves {
			to, known := index[m.to]
			if !known {
				to = int32(len(g))
				index[m.to] = to
				g = append(g, vertex{world: m.to, parent: at})
			}
			if m.to.faults == x.from.faults {
				g[to].sources = append(g[to].sources, at)
			}
		}
	}
	if at := g.firstWithoutPath((*world).settled); at >= 0 {
		report(NoDeadEnd, at)
	} else {
		report(NoMarkLeft, g.firstWithoutPath(func(w *world) bool { return w.settled() && !w.hasMarks() }))
	}
	return Result{States: len(g), Violations: found}, nil
}

// firstWithoutPath returns the first state that can't reach a goal without a fault, -1 for none.
func (g graph) firstWithoutPath(isGoal func(*world) bool) int32 {
	return reach.FirstDeadEnd(len(g), func(i int32) bool { return isGoal(&g[i].world) }, func(i int32) []int32 { return g[i].sources })
}

func (g graph) path(rules worker.Rules, at int32) string {
	var lines []string
	for x := (&expansion{rules: rules}); at > 0; at = g[at].parent {
		x.expand(g[g[at].parent].world)
		m := x.moves[slices.IndexFunc(x.moves, func(m move) bool { return m.to == g[at].world })]
		lines = append(lines, strings.TrimSpace(m.who+" "+m.what+" "+m.rule))
	}
	slices.Reverse(lines)
	return strings.Join(lines, "\n")
}
