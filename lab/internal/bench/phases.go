package bench

import (
	"cmp"
	"context"
	"errors"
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
	// Create creates the clusters.
	Create Phase = "create"
	// Copy adds copies of these clusters, if Options.Created asks for that.
	Copy Phase = "copy"
	// Restart is the time from the start of the program until it is connected to all
	// clusters and has no work left.
	Restart Phase = "restart"
	// Rest is the time Options.Rest with all clusters and without changes. Rest comes
	// after Restart, because a program completes the series of its last events up to 12
	// minutes later (client-go: tools/events).
	Rest Phase = "rest"
	// Upgrade upgrades some clusters simultaneously.
	Upgrade Phase = "upgrade"
	// Unreachable is the time from the start of an outage until all its control planes show the outage.
	Unreachable Phase = "unreachable"
	// UpgradeRest upgrades as many other clusters meanwhile.
	UpgradeRest Phase = "upgradeRest"
	// Reconnect is the time from the end of the outage until no control plane shows the outage.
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
	// Computer is the host of the measurement.
	Computer Computer `json:"computer"`
	// Peaks are the maximum memory of the bootstrap provider and of the control-plane provider, in bytes.
	Peaks [2]float64 `json:"peaks"`
}

// Phases contains all phases, in order.
var Phases = []Phase{Idle, Create, Copy, Restart, Rest, Upgrade, Unreachable, UpgradeRest, Reconnect, Delete, After}

// work returns the work of each phase. A phase without work is skipped.
func (r *run) work() map[Phase]func(context.Context) error {
	o, unreachable := r.options, r.options.Unreachable
	work := map[Phase]func(context.Context) error{
		Create: r.create, Restart: r.restart, Delete: r.delete,
		Rest:    func(ctx context.Context) error { return await.Duration(ctx, o.Rest) },
		Upgrade: func(ctx context.Context) error { return r.upgrade(ctx, unreachable, o.Upgrades) },
	}
	if o.created() < o.Clusters {
		work[Copy] = r.copy
	}
	if !o.Brief {
		work[Idle], work[After] = r.rest, r.rest
	}
	if unreachable > 0 {
		work[Unreachable] = func(ctx context.Context) error { return r.reach(ctx, false) }
		work[UpgradeRest] = func(ctx context.Context) error { return r.upgrade(ctx, unreachable+o.Upgrades, o.Upgrades) }
		work[Reconnect] = func(ctx context.Context) error { return r.reach(ctx, true) }
	}
	return work
}

// created returns the number of clusters that the program creates.
func (o Options) created() int { return min(cmp.Or(o.Created, o.Clusters), o.Clusters) }

// Validate returns an error if the options contradict each other.
func (o Options) Validate() error {
	switch last := slices.Index(Phases, o.Until); {
	case last < 0:
		return fmt.Errorf("phase %q is unknown: use one of %v", o.Until, Phases)
	case o.Clusters < 1 || min(o.Workers, o.Created, o.Unreachable) < 0:
		return errors.New("--clusters must be at least 1, and no number may be negative")
	case o.Unreachable > 0 && o.Unreachable > o.Clusters-2:
		return errors.New("--unreachable must leave two clusters for the upgrades before and during the outage")
	case o.Real && (last > slices.Index(Phases, Rest) || o.created() < o.Clusters):
		return errors.New("--real needs --until=rest, and clusters that are no copies")
	default:
		return nil
	}
}

// Measure runs the phases with one program. The process must be in a network
// namespace of its own. progress is called after each phase. If a phase fails, the result
// contains the phases before.
func Measure(ctx context.Context, o Options, progress func(Phase, Usage)) (*Result, error) {
	o.Upgrades = max(1, min(o.Upgrades, (o.Clusters-o.Unreachable)/2))
	r, err := start(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := r.startProgram(ctx); err != nil {
		return nil, err
	}
	result, work := &Result{Options: o, Computer: Here(), Phases: map[Phase]Usage{}}, r.work()
	for _, phase := range Phases[:slices.Index(Phases, o.Until)+1] {
		if work[phase] == nil {
			continue
		}
		usage, err := r.measure(ctx, phase, work[phase])
		if err != nil {
			return result, fmt.Errorf("%s, %d clusters, phase %s: %w", r.program.Name, o.Clusters, phase, err)
		}
		progress(phase, usage)
		result.Phases[phase] = usage
		for i, p := range r.provided {
			result.Peaks[i] = max(result.Peaks[i], memoryOf(p, "VmHWM:"))
		}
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
	if phase == Copy || phase == Restart {
		r.stopProgram()
		before = Usage{Probes: before.Probes, Workload: before.Workload, WorkloadByKind: before.WorkloadByKind} // the other totals begin again
	}
	if r.options.Profile {
		r.profileCPU(ctx, phase)
	}
	began := time.Now()
	if err := do(ctx); err != nil {
		return Usage{}, err
	}
	after, _, _, err := r.scrape(ctx)
	if err != nil {
		return Usage{}, err
	}
	after.Seconds, after.HookWait = time.Since(began).Seconds(), r.hooks.take()
	if err := r.saveHeaps(ctx, phase); err != nil {
		return Usage{}, err
	}
	collected, _, _, err := r.scrape(ctx)
	after.Heap = collected.Heap
	return after.since(before), err
}

func (r *run) rest(ctx context.Context) error { return await.Duration(ctx, quiet) }
