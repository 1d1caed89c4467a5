package bench

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
)

const (
	// FullRest is a duration of the phase Rest in which the providers check each cluster.
	FullRest = 11 * time.Minute
	// quiet is the duration of phases without changes, except for Rest.
	quiet = time.Minute
	// settle is the time until most of the previous work has ended.
	settle = 30 * time.Second
	// release is the time until Go has returned the memory of deleted clusters: garbage is
	// collected every two minutes at least.
	release = 4 * time.Minute
)

// pauses are the times before phases that do not include the rest of the previous work.
var pauses = map[Phase]time.Duration{Restart: settle, Rest: settle, After: release}

// Phase is one part of a measurement.
type Phase string

// The phases, in order.
const (
	// Idle is a quiet minute before the first cluster is created.
	Idle Phase = "idle"
	// Create creates all clusters.
	Create Phase = "create"
	// Restart is the time from the start of the program until it is connected to all
	// clusters and has no work left.
	Restart Phase = "restart"
	// Rest is the time Options.Rest with all clusters and without changes. Rest comes
	// after Restart, because a program completes the series of its last events up to 12
	// minutes later (client-go: tools/events).
	Rest Phase = "rest"
	// Upgrade upgrades some clusters simultaneously.
	Upgrade Phase = "upgrade"
	// Unreachable is a quiet minute while 30 % of the clusters are unreachable.
	Unreachable Phase = "unreachable"
	// UpgradeRest upgrades as many other clusters meanwhile.
	UpgradeRest Phase = "upgradeRest"
	// Reconnect is the time from the end of the outage until the program is connected to all
	// clusters and no reconcile is due.
	Reconnect Phase = "reconnect"
	// Delete deletes all clusters.
	Delete Phase = "delete"
	// After is a quiet minute without clusters.
	After Phase = "after"
)

// Result is a complete measurement.
type Result struct {
	Options
	Phases map[Phase]Usage `json:"phases"`
	// Commit is the commit of the repository with which the result was stored.
	Commit string `json:"commit,omitempty"`
	// Note describes unusual circumstances of a run, for readers of the stored result. Add the text by hand.
	Note string `json:"note,omitempty"`
	// Load is the load directly before or after the measurement, which is more than 1 if other
	// programs use the computer.
	Load float64 `json:"load"`
	// Peak is the maximum memory of the program, in bytes.
	Peak float64 `json:"peak"`
}

// Phases contains all phases, in order.
var Phases = []Phase{Idle, Create, Restart, Rest, Upgrade, Unreachable, UpgradeRest, Reconnect, Delete, After}

// work returns the work of each phase. A phase without work is skipped.
func (r *run) work() map[Phase]func(context.Context) error {
	o, unreachable := r.options, r.options.unreachable()
	work := map[Phase]func(context.Context) error{
		Create: r.create, Restart: r.restart, Delete: r.delete,
		Rest:    func(ctx context.Context) error { return await.Duration(ctx, o.Rest) },
		Upgrade: func(ctx context.Context) error { return r.upgrade(ctx, unreachable, o.Upgrades) },
	}
	if o.Brief {
		return work
	}
	work[Idle], work[After] = r.rest, r.rest
	if unreachable > 0 {
		work[Unreachable] = func(ctx context.Context) error { r.reach(unreachable, false); return r.rest(ctx) }
		work[UpgradeRest] = func(ctx context.Context) error { return r.upgrade(ctx, unreachable+o.Upgrades, o.Upgrades) }
		work[Reconnect] = func(ctx context.Context) error { r.reach(unreachable, true); return r.awaitIdle(ctx) }
	}
	return work
}

// unreachable returns the number of clusters that become unreachable.
func (o Options) unreachable() int { return o.Clusters * 3 / 10 }

// Measure runs the phases with one program. The process must be in a network
// namespace of its own. progress is called after each phase. If a phase fails, the result
// contains the phases before.
func Measure(ctx context.Context, o Options, progress func(Phase, Usage)) (*Result, error) {
	last := slices.Index(Phases, o.Until)
	if last < 0 {
		return nil, fmt.Errorf("phase %q is unknown: use one of %v", o.Until, Phases)
	}
	o.Upgrades = max(1, min(o.Upgrades, (o.Clusters-o.unreachable())/2))
	r, err := start(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := r.startProgram(ctx); err != nil {
		return nil, err
	}
	result, work := &Result{Options: o, Phases: map[Phase]Usage{}}, r.work()
	for _, phase := range Phases[:last+1] {
		if work[phase] == nil {
			continue
		}
		usage, err := r.measure(ctx, phase, work[phase])
		if err != nil {
			return result, fmt.Errorf("%s, %d clusters, phase %s: %w", r.program.Name, o.Clusters, phase, err)
		}
		progress(phase, usage)
		result.Phases[phase] = usage
		result.Peak = max(result.Peak, memoryOf(r.provided, "VmHWM:"))
	}
	return result, nil
}

func (r *run) measure(ctx context.Context, phase Phase, do func(context.Context) error) (Usage, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err := await.Duration(ctx, pauses[phase]); err != nil {
		return Usage{}, err
	}
	leave, err := enter(ctx, Dir, phase)
	if err != nil {
		return Usage{}, err
	}
	defer leave()
	before, _, _, err := r.scrape(ctx)
	if err != nil {
		return Usage{}, err
	}
	if phase == Restart {
		r.stopProgram()
		before = Usage{Probes: before.Probes, Workload: before.Workload, WorkloadByKind: before.WorkloadByKind} // the other totals begin again
	}
	began := time.Now()
	if err := do(ctx); err != nil {
		return Usage{}, err
	}
	after, _, _, err := r.scrape(ctx)
	after.Seconds, after.HookWait = time.Since(began).Seconds(), r.hooks.take()
	return after.since(before), err
}

func (r *run) rest(ctx context.Context) error { return await.Duration(ctx, quiet) }
