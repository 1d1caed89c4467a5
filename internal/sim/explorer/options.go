package explorer

import (
	"errors"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// Options configure an exploration.
type Options struct {
	environment.Start
	environment.Assumptions
	// ReadFailures lets reads of etcd and of the workload cluster fail at any
	// time.
	ReadFailures bool
	// Decide is the planner, nil for plan.Decide.
	Decide Planner
	// Workers is the number of goroutines, 0 for GOMAXPROCS.
	Workers int
	// MaxStates is the maximum number of states, 0 for no limit.
	MaxStates int
	// Watch is called after each batch. The exploration ends when Watch returns
	// false. Nil for none.
	Watch func(Figures) bool
	// Now is the clock for Elapsed, nil for none.
	Now func() time.Time
}

// Figures are the size and the cost of an exploration.
type Figures struct {
	// States is the number of different states, Transitions the number of moves
	// between them, Depth the length of the longest shortest path.
	States, Transitions uint64
	Depth               int
	// Goals is the number of states that match the spec.
	Goals uint64
	// Views is the number of different Views.
	Views int
	// Elapsed is the duration. Bytes is the memory for states, transitions and
	// Verdicts.
	Elapsed time.Duration
	Bytes   uint64
	Workers int
	// Largest is the number of states that Bytes are for.
	Largest uint64
}

// Result is the result of an exploration.
type Result struct {
	Figures
	// Violation is the shortest story in which an invariant is broken, nil for
	// none.
	Violation *Story
}

// Add adds the figures of another exploration. Bytes are those of the
// exploration with the most states, because memory is released between
// explorations.
func (r *Result) Add(o *Result) {
	if o.States > r.Largest {
		r.Largest = o.States
		r.Bytes = o.Bytes
	}
	r.States += o.States
	r.Transitions += o.Transitions
	r.Goals += o.Goals
	r.Views += o.Views
	r.Elapsed += o.Elapsed
	r.Depth = max(r.Depth, o.Depth)
	r.Workers = o.Workers
	if r.Violation == nil {
		r.Violation = o.Violation
	}
}

// Errors of an incomplete exploration.
var (
	// ErrBudget is returned when a fault exceeds environment.MaxFaults.
	ErrBudget = errors.New("a fault may happen three times at most")
	// ErrTooMany is returned when the number of states exceeds
	// Options.MaxStates.
	ErrTooMany = errors.New("more states than the limit allows")
	// ErrEnded is returned when Options.Watch returns false.
	ErrEnded = errors.New("ended before everything was explored")
)

func (o Options) decider() Planner {
	if o.Decide == nil {
		return plan.Decide
	}
	return o.Decide
}

// room returns the maximum number of servers in a run: the replicas, the surge,
// one rescue, and unmatched members.
func (o Options) room() int {
	n := o.Servers + o.Surge + 1 + int(o.Budget[environment.ScaleUp])
	for _, f := range []environment.Fault{environment.HostFailure, environment.HostOutage, environment.KubeletFailure, environment.EtcdFailure, environment.InfrastructureLoss, environment.EarlyStart, environment.HookLoss, environment.MachinePause, environment.SurgeChange, environment.BadChange, environment.UserDelete, environment.Upgrade} {
		n += int(o.Budget[f])
	}
	return min(n, environment.MaxServers)
}

// Planner decides on an Observation. Tests use planners with mistakes.
type Planner func(model.Observation) model.Decision
