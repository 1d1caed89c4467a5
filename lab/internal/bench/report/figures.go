package report

import "github.com/drover-project/drover/lab/internal/bench"

// figure is one value of a result.
type figure struct {
	phase bench.Phase
	name  string
	value func(bench.Usage) float64
	// timed is true for durations, which depend on other work of the computer.
	timed bool
	// needsFullRest is true for a value to which the periodic checks add.
	needsFullRest bool
}

func seconds(u bench.Usage) float64    { return u.Seconds }
func cpu(u bench.Usage) float64        { return u.CPU }
func millicores(u bench.Usage) float64 { return u.CPUPerMinute() / 60 * 1000 }
func memory(u bench.Usage) float64     { return u.Anonymous / 1e6 }
func reads(u bench.Usage) float64      { return u.Reads }
func writes(u bench.Usage) float64     { return u.Writes }
func probes(u bench.Usage) float64     { return u.Probes }
func workload(u bench.Usage) float64   { return u.Workload }

// phaseNames contains the words of the page for the compared phases.
var phaseNames = map[bench.Phase]string{
	bench.Rest: "Idle", bench.Restart: "Restart of the managers", bench.Create: "Creation", bench.Upgrade: "Upgrade", bench.Delete: "Deletion",
}

// figures returns the compared figures for a number of clusters.
func figures(clusters int) []figure {
	hourly := func(value func(bench.Usage) float64) func(bench.Usage) float64 {
		return func(u bench.Usage) float64 { return value(u) / max(u.Seconds, 1) * 3600 / float64(clusters) }
	}
	all := []figure{
		{phase: bench.Rest, name: "memory (MB)", value: memory},
		{phase: bench.Rest, name: "memory, with binaries (MB)", value: bench.Usage.Megabytes},
		{phase: bench.Rest, name: "CPU (millicores)", value: millicores, needsFullRest: true},
		{phase: bench.Rest, name: "health probes, per cluster and hour", value: hourly(probes)},
		{phase: bench.Rest, name: "other requests to workload clusters, per cluster and hour", value: hourly(workload), needsFullRest: true},
		{phase: bench.Restart, name: "memory (MB)", value: memory},
		{phase: bench.Restart, name: "CPU time (s)", value: cpu},
	}
	for _, phase := range []bench.Phase{bench.Create, bench.Upgrade, bench.Delete} {
		all = append(all,
			figure{phase: phase, name: "CPU time (s)", value: cpu},
			figure{phase: phase, name: "reads of the management cluster", value: reads},
			figure{phase: phase, name: "writes to the management cluster", value: writes},
			figure{phase: phase, name: "requests to workload clusters, without probes", value: workload},
			figure{phase: phase, name: "duration (s)", value: seconds, timed: true})
	}
	return all
}
