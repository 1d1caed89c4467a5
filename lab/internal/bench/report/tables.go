package report

import (
	"fmt"
	"math"

	"github.com/drover-project/drover/lab/internal/bench"
)

// Comparison contains the results of both programs for the same work. KCP is empty if
// only Drover was measured.
type Comparison struct{ Drover, KCP bench.Result }

// Comparisons returns all measured sizes, the smallest first.
func (d Data) Comparisons() []Comparison {
	var out []Comparison
	for _, drover := range d.Results {
		if drover.Program != "drover" {
			continue
		}
		c := Comparison{Drover: drover}
		for _, r := range d.Results {
			if r.Program == "kcp" && r.Clusters == drover.Clusters && r.Workers == drover.Workers && r.Latency == drover.Latency {
				c.KCP = r
			}
		}
		out = append(out, c)
	}
	return out
}

// Largest returns the result of Drover with the most clusters, without measurements that
// ended before the rest.
func (d Data) Largest() bench.Result {
	var largest bench.Result
	for _, r := range d.Results {
		if r.Program == "drover" && r.Clusters > largest.Clusters && memory(r) > 0 {
			largest = r
		}
	}
	return largest
}

// Row is a row of the table that compares both programs.
type Row struct {
	Name        string
	Drover, KCP float64
}

// Ratio returns Drover's value divided by that of KubeadmControlPlane.
func (r Row) Ratio() string {
	if r.KCP == 0 {
		return ""
	}
	return number(r.Drover / r.KCP)
}

// Complete reports whether all measured programs completed a phase.
func (c Comparison) Complete(phase bench.Phase) bool {
	_, drover := c.Drover.Phases[phase]
	_, kcp := c.KCP.Phases[phase]
	return drover && (kcp || c.KCP.Program == "")
}

// Rows returns the table of one comparison, with the complete phases.
func (c Comparison) Rows() []Row {
	var rows []Row
	for _, s := range sections(float64(c.Drover.Clusters)) {
		if !c.Complete(s.phase) {
			continue
		}
		title := "**" + s.title + ":** "
		for _, f := range s.figures {
			rows = append(rows, Row{title + f.name, f.value(c.Drover.Phases[s.phase]), f.value(c.KCP.Phases[s.phase])})
			title = ""
		}
	}
	return append(rows, Row{"**Whole run:** maximum memory (MB)", c.Drover.Peak / 1e6, c.KCP.Peak / 1e6})
}

// Flags returns the flags that repeat the measurement.
func (c Comparison) Flags() string {
	o := c.Drover.Options
	flags := fmt.Sprint("--clusters=", o.Clusters)
	add := func(needed bool, name string, value any) {
		if needed {
			flags += fmt.Sprintf(" --%s=%v", name, value)
		}
	}
	var last bench.Phase
	for _, phase := range bench.Phases {
		if c.Complete(phase) {
			last = phase
		}
	}
	add(o.Workers > 0, "workers", o.Workers)
	add(o.Latency > 0, "latency", o.Latency)
	add(c.Complete(bench.Upgrade), "upgrades", o.Upgrades)
	add(c.Complete(bench.Upgrade), "boot", o.Boot)
	add(last != bench.After, "until", last)
	add(c.KCP.Program == "", "compare", o.Program)
	return flags
}

// Size is a recommendation for a number of clusters.
type Size struct {
	Clusters int
	// Memory is the recommended limit in MiB, CPU the recommended request in
	// thousandths of a processor.
	Memory, CPU float64
}

// extrapolation is the maximum ratio between a recommended size and the largest
// measured one.
const extrapolation = 4

// Sizes calculates recommendations from the largest result: the maximum memory and
// a quarter more, and twice the CPU time at rest.
func (d Data) Sizes() []Size {
	largest := d.Largest()
	idle, rest, n := largest.Phases[bench.Idle], largest.Phases[bench.Rest], float64(largest.Clusters)
	var sizes []Size
	for _, clusters := range []int{10, 20, 50, 100, 200, 500, 1000, 2000} {
		if clusters > extrapolation*largest.Clusters {
			break
		}
		memory := idle.Memory + float64(clusters)*(largest.Peak-idle.Memory)/n
		cpu := idle.CPUPerMinute() + float64(clusters)*max(0, rest.CPUPerMinute()-idle.CPUPerMinute())/n
		sizes = append(sizes, Size{clusters, up(memory*1.25/(1<<20), 64), up(cpu/60*2*1000, 50)})
	}
	return sizes
}

func up(v, step float64) float64 { return math.Ceil(v/step) * step }
