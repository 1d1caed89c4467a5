package report

import (
	"slices"

	"github.com/drover-project/drover/lab/internal/bench"
)

// Estimate is what a number of clusters needs, if each further cluster needs as much as those between two runs.
type Estimate struct {
	Clusters int
	// From are the runs, the smaller one first.
	From                               [2]Run
	Memory, Millicores, RestartSeconds float64
	MemoryLimits                       [2]int
}

// Estimate continues the line through the two largest runs. The result is nil without such runs.
func (d Data) Estimate(clusters int) *Estimate {
	runs := d.Growth()
	if len(runs) < 2 {
		return nil
	}
	small, large := runs[len(runs)-2], runs[len(runs)-1]
	further := float64(clusters-large.Drover.Clusters) / float64(large.Drover.Clusters-small.Drover.Clusters)
	at := func(value func(Run) float64) float64 { return value(large) + further*(value(large)-value(small)) }
	e := &Estimate{
		Clusters: clusters, From: [2]Run{small, large},
		Memory:         at(func(r Run) float64 { return memory(r.Rest()) }),
		Millicores:     at(func(r Run) float64 { return millicores(r.Rest()) }),
		RestartSeconds: at(func(r Run) float64 { return r.Phase(bench.Restart).Seconds }),
	}
	for i := range e.MemoryLimits {
		e.MemoryLimits[i] = memoryLimit(at(func(r Run) float64 { return r.Drover.Peaks[i] }))
	}
	return e
}

// Check compares the heap for each simulated cluster with that for a real API server, in KB.
type Check struct {
	Program         string
	Clusters        int
	Simulated, Real float64
}

// Difference returns how much more a real API server needs, in percent.
func (c Check) Difference() float64 { return 100 * (c.Real/c.Simulated - 1) }

// Checks returns a Check for each program, or nothing if a run is missing. The heap of an empty manager is unknown, so
// Simulated is the growth up to the largest run. Real adds the difference between two runs of the same size.
func (d Data) Checks() []Check {
	runs, simulated := d.runs(), d.compared()
	i := slices.IndexFunc(runs, func(r Run) bool { return r.Drover.Real && r.KCP.Program != "" })
	if i < 0 {
		return nil
	}
	withServers := runs[i]
	j := slices.IndexFunc(simulated, func(r Run) bool { return r.Drover.Clusters == withServers.Drover.Clusters })
	if j < 0 || j == len(simulated)-1 {
		return nil
	}
	same, largest := simulated[j], simulated[len(simulated)-1]
	check := func(program string, withServers, same, largest bench.Result) Check {
		heap := func(r bench.Result) float64 { return r.Phases[bench.Rest].Heap / 1e3 }
		each := (heap(largest) - heap(same)) / float64(largest.Clusters-same.Clusters)
		return Check{Program: program, Clusters: same.Clusters, Simulated: each, Real: each + (heap(withServers)-heap(same))/float64(same.Clusters)}
	}
	return []Check{
		check("Drover", withServers.Drover, same.Drover, largest.Drover),
		check("KubeadmControlPlane", withServers.KCP, same.KCP, largest.KCP),
	}
}
