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

// Comparison returns the run of both programs with the most figures and then the most clusters, or nil.
func (d Data) Comparison() *Run {
	var best *Run
	for _, run := range d.runs() {
		if run.KCP.Program != "" && (best == nil || len(run.rows()) >= len(best.rows())) {
			best = &run
		}
	}
	return best
}

// Growth returns the runs that differ only in the number of clusters.
func (d Data) Growth() []Run {
	return slices.DeleteFunc(d.runs(), func(run Run) bool { return !run.plain() })
}

// MostWorkers returns the run with the most workers in a cluster, or nil.
func (d Data) MostWorkers() *Run {
	if runs := d.runs(); len(runs) > 0 && runs[len(runs)-1].Drover.Workers > 0 {
		return &runs[len(runs)-1]
	}
	return nil
}

// Published returns the runs from which the page has figures.
func (d Data) Published() []Run {
	return slices.DeleteFunc(d.runs(), func(run Run) bool {
		same := func(other *Run) bool { return other != nil && size(other.Drover, run.Drover) == 0 }
		return !run.plain() && !same(d.Comparison()) && !same(d.MostWorkers())
	})
}

// ShortRest reports whether a published run has rested too briefly for the periodic checks.
func (d Data) ShortRest() bool {
	return slices.ContainsFunc(d.Published(), func(run Run) bool { return run.Drover.Rest != 0 && run.Drover.Rest < bench.FullRest })
}

// plain reports whether the clusters have no workers and no latency.
func (r Run) plain() bool { return r.Drover.Workers == 0 && r.Drover.Latency == 0 }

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

// MemoryLimit returns Drover's maximum memory and a quarter more, in MiB, rounded up to a multiple of 64.
func (r Run) MemoryLimit() int { return int(math.Ceil(r.Drover.Peaks[1]*1.25/(64<<20))) * 64 }

// Row is one figure of both programs.
type Row struct {
	Phase, Name string
	Drover, KCP float64
	timed       bool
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
		if r.Complete(f.phase) {
			rows = append(rows, Row{phaseNames[f.phase], f.name, f.value(r.Drover.Phases[f.phase]), f.value(r.KCP.Phases[f.phase]), f.timed})
		}
	}
	return rows
}

// Table returns the rows of the comparison. A busy run has no durations.
func (r Run) Table() []Row {
	return slices.DeleteFunc(r.rows(), func(row Row) bool { return row.timed && r.Busy() })
}

// loss is the ratio from which a figure of Drover is named as a loss.
const loss = 1.1

// Losses returns a line for each phase in which Drover needs more than KubeadmControlPlane, with the ratios.
func (r Run) Losses() []string {
	var lines []string
	phase := ""
	for _, row := range r.rows() {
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
	add(o.Workers > 0, "workers", o.Workers)
	add(o.Latency > 0, "latency", o.Latency)
	add(r.Complete(bench.Upgrade), "upgrades", o.Upgrades)
	add(r.Complete(bench.Upgrade), "boot", o.Boot)
	add(o.Rest != 0 && o.Rest != bench.FullRest, "rest", o.Rest)
	add(o.Brief, "brief", true)
	add(last != bench.After && (!o.Brief || last != bench.Delete), "until", last)
	add(r.KCP.Program == "", "compare", o.Program)
	return flags
}
