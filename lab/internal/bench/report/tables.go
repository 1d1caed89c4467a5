package report

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/bench"
)

// Run contains the results of one run of the benchmark. KCP is empty if only Drover was measured.
type Run struct{ Drover, KCP bench.Result }

// runs returns the runs that include Drover at rest, the smallest first.
func (d Data) runs() []Run {
	var runs []Run
	for _, drover := range d.Results {
		run := Run{Drover: drover}
		if drover.Program != "drover" || !run.Complete(bench.Rest) {
			continue
		}
		for _, r := range d.Results {
			// A result of the same size can remain from an earlier run.
			if r.Program == "kcp" && size(r, drover) == 0 && r.Commit == drover.Commit && r.Load == drover.Load {
				run.KCP = r
			}
		}
		runs = append(runs, run)
	}
	return runs
}

// compared returns the runs of both programs with simulated clusters.
func (d Data) compared() []Run {
	return slices.DeleteFunc(d.Growth(), func(run Run) bool { return run.KCP.Program == "" })
}

// Comparison returns the run of both programs with the most figures and then the most clusters, or nil.
func (d Data) Comparison() *Run {
	var best *Run
	for _, run := range d.compared() {
		if best == nil || len(run.rows()) >= len(best.rows()) {
			best = &run
		}
	}
	return best
}

// Idle returns the run of both programs with the most clusters, or nil. With few clusters, the figures at rest are mostly
// those of an empty manager.
func (d Data) Idle() *Run { return lastOf(d.compared()) }

// Growth returns the runs that differ only in the number of clusters.
func (d Data) Growth() []Run {
	return slices.DeleteFunc(d.runs(), func(run Run) bool { return !run.plain() })
}

// Largest returns the largest run with a phase, or nil.
func (d Data) Largest(phase bench.Phase) *Run {
	return lastOf(slices.DeleteFunc(d.Growth(), func(run Run) bool { return !run.Complete(phase) }))
}

// Published returns the runs from which the page has figures.
func (d Data) Published() []Run {
	return slices.DeleteFunc(d.runs(), func(run Run) bool { return !run.plain() && !run.Drover.Real })
}

func lastOf(runs []Run) *Run {
	if len(runs) == 0 {
		return nil
	}
	return &runs[len(runs)-1]
}

// plain reports whether the clusters are simulated, and have the usual workers and no latency.
func (r Run) plain() bool {
	return r.Drover.Workers == bench.Workers && r.Drover.Latency == 0 && !r.Drover.Real
}

// HasFullRest reports whether the run has rested long enough for the periodic checks.
func (r Run) HasFullRest() bool { return r.Drover.Rest == 0 || r.Drover.Rest >= bench.FullRest }

// Phase returns what Drover needs in a phase.
func (r Run) Phase(phase bench.Phase) bench.Usage { return r.Drover.Phases[phase] }

// Complete reports whether all measured programs completed a phase.
func (r Run) Complete(phase bench.Phase) bool {
	_, drover := r.Drover.Phases[phase]
	_, kcp := r.KCP.Phases[phase]
	return drover && (kcp || r.KCP.Program == "")
}

// Busy reports whether other work used the computer during the run.
func (r Run) Busy() bool { return r.Drover.Load > 1 }

// Rest returns what Drover needs at rest.
func (r Run) Rest() bench.Usage { return r.Drover.Phases[bench.Rest] }

// MemoryLimits returns the limits for the bootstrap provider and for the control-plane provider.
func (r Run) MemoryLimits() [2]int {
	return [2]int{memoryLimit(r.Drover.Peaks[0]), memoryLimit(r.Drover.Peaks[1])}
}

// memoryLimit returns a maximum of memory and a quarter more, in MiB, rounded up to a multiple of 64.
func memoryLimit(peak float64) int { return int(math.Ceil(peak*1.25/(64<<20))) * 64 }

// Row is one figure of both programs.
type Row struct {
	Phase, Name string
	Drover, KCP float64
	timed       bool
	atRest      bool
}

// Ratio returns the figure of Drover divided by the figure of KubeadmControlPlane, empty if there is no ratio.
func (r Row) Ratio() string {
	if r.KCP == 0 {
		return ""
	}
	return number(r.Drover / r.KCP)
}

func (r Run) rows() []Row {
	var rows []Row
	for _, f := range figures(r.Drover.Clusters) {
		if r.Complete(f.phase) && (!f.needsFullRest || r.HasFullRest()) {
			rows = append(rows, Row{
				Phase: phaseNames[f.phase], Name: f.name, Drover: f.value(r.Drover.Phases[f.phase]), KCP: f.value(r.KCP.Phases[f.phase]),
				timed: f.timed, atRest: f.phase == bench.Rest || f.phase == bench.Restart,
			})
		}
	}
	return rows
}

// IdleTable returns the rows of the comparison in which no cluster changes.
func (r Run) IdleTable() []Row {
	return slices.DeleteFunc(r.rows(), func(row Row) bool { return !row.atRest })
}

// Table returns the other rows of the comparison. A busy run has no durations.
func (r Run) Table() []Row {
	return slices.DeleteFunc(r.rows(), func(row Row) bool { return row.atRest || (row.timed && r.Busy()) })
}

// loss is the ratio from which a figure of Drover is named as a loss.
const loss = 1.1

// Losses returns a line for each phase in which Drover needs more than KubeadmControlPlane, with the ratios.
func (d Data) Losses() []string {
	var lines []string
	phase := ""
	work := slices.DeleteFunc(d.Comparison().rows(), func(row Row) bool { return row.atRest })
	for _, row := range append(d.Idle().IdleTable(), work...) {
		if row.KCP == 0 || row.Drover < loss*row.KCP {
			continue
		}
		name, _, _ := strings.Cut(row.Name, " (")
		name, _, _ = strings.Cut(name, ",")
		text := number(row.Drover/row.KCP) + " times the " + name
		if row.Phase == phase {
			lines[len(lines)-1] += ", " + text
			continue
		}
		phase, lines = row.Phase, append(lines, "**"+row.Phase+":** "+text)
	}
	return lines
}

// Replacement returns the requests to the workload cluster for one replaced server by kind, Drover's most frequent first.
// Kinds that are rare for both programs are left out.
func (r Run) Replacement() []Row {
	drover, kcp := r.Drover.Phases[bench.Upgrade].WorkloadByKind, r.KCP.Phases[bench.Upgrade].WorkloadByKind
	kinds := slices.Concat(slices.Collect(maps.Keys(drover)), slices.Collect(maps.Keys(kcp)))
	slices.SortFunc(kinds, func(a, b string) int { return cmp.Or(drover[b]-drover[a], kcp[b]-kcp[a], strings.Compare(a, b)) })
	replaced := float64(r.Drover.Upgrades * bench.Servers)
	var rows []Row
	for _, kind := range slices.Compact(kinds) {
		row := Row{Name: kind, Drover: float64(drover[kind]) / replaced, KCP: float64(kcp[kind]) / replaced}
		if max(row.Drover, row.KCP) >= rare {
			rows = append(rows, row)
		}
	}
	return rows
}

// rare is the number of requests for each replaced server below which a kind is not shown.
const rare = 0.5

// ProbeRatio returns the probes of KubeadmControlPlane at rest, divided by those of Drover.
func (r Run) ProbeRatio() float64 {
	return r.KCP.Phases[bench.Rest].Probes / max(r.Rest().Probes, 1)
}

// Flags returns the flags that repeat the run.
func (r Run) Flags() string {
	o := r.Drover.Options
	flags := fmt.Sprint("--clusters=", o.Clusters)
	add := func(needed bool, name string, value any) {
		if needed {
			flags += fmt.Sprintf(" --%s=%v", name, value)
		}
	}
	var last bench.Phase
	for _, phase := range bench.Phases {
		if r.Complete(phase) {
			last = phase
		}
	}
	add(o.Workers != bench.Workers, "workers", o.Workers)
	add(o.Created > 0, "created", o.Created)
	add(o.Real, "real", true)
	add(o.Unreachable > 0, "unreachable", o.Unreachable)
	add(o.Latency > 0, "latency", o.Latency)
	add(r.Complete(bench.Upgrade), "upgrades", o.Upgrades)
	add(r.Complete(bench.Upgrade), "boot", o.Boot)
	add(o.Rest != 0 && o.Rest != bench.FullRest, "rest", o.Rest)
	add(o.Brief, "brief", true)
	add(last != bench.After && (!o.Brief || last != bench.Delete), "until", last)
	add(r.KCP.Program == "", "compare", o.Program)
	return flags
}
