package report

import "github.com/drover-project/drover/lab/internal/bench"

// figure is one value of a phase.
type figure struct {
	name  string
	value func(bench.Usage) float64
}

var (
	duration   = figure{"duration (s)", func(u bench.Usage) float64 { return u.Seconds }}
	cpu        = figure{"CPU time (s)", func(u bench.Usage) float64 { return u.CPU }}
	cpuRate    = figure{"CPU time per minute (s)", bench.Usage.CPUPerMinute}
	resident   = figure{"memory (MB)", bench.Usage.Megabytes}
	anonymous  = figure{"memory without program files (MB)", func(u bench.Usage) float64 { return u.Anonymous / 1e6 }}
	heap       = figure{"live heap (MB)", func(u bench.Usage) float64 { return u.Heap / 1e6 }}
	goroutines = figure{"goroutines", func(u bench.Usage) float64 { return u.Goroutines }}
	openFiles  = figure{"open files and connections", func(u bench.Usage) float64 { return u.Files }}
	reads      = figure{"reads of the management cluster", func(u bench.Usage) float64 { return u.Reads }}
	writes     = figure{"writes to the management cluster", func(u bench.Usage) float64 { return u.Writes }}
	probes     = figure{"health probes", func(u bench.Usage) float64 { return u.Probes }}
	requests   = figure{"other requests to workload clusters", func(u bench.Usage) float64 { return u.Workload }}
	hookMedian = figure{"hook released after the drain, median (s)", func(u bench.Usage) float64 { return u.HookWait[0] }}
	hookTail   = figure{"hook released after the drain, 99th percentile (s)", func(u bench.Usage) float64 { return u.HookWait[1] }}
)

// section contains the rows of a table for one phase.
type section struct {
	phase   bench.Phase
	title   string
	figures []figure
}

// sections returns the layout of the table for a number of clusters.
func sections(clusters float64) []section {
	hourly := func(f figure) figure {
		return figure{f.name + ", per cluster and hour", func(u bench.Usage) float64 { return f.value(u) / max(u.Seconds, 1) * 3600 / clusters }}
	}
	size := []figure{resident, anonymous, heap, goroutines, openFiles}
	return []section{
		{bench.Rest, "At rest", []figure{cpuRate, resident, anonymous, heap, goroutines, openFiles, hourly(reads), hourly(writes), hourly(probes), hourly(requests)}},
		{bench.Create, "Create all clusters", []figure{duration, cpu, writes}},
		{bench.Restart, "Restart, until no work is left", []figure{duration, cpu, resident}},
		{bench.Upgrade, "Upgrade", []figure{duration, cpu, reads, writes, resident, hookMedian, hookTail}},
		{bench.Unreachable, "30 % of the clusters are unreachable for a minute", []figure{cpu, reads}},
		{bench.UpgradeRest, "Upgrade of other clusters meanwhile", []figure{duration, hookMedian, hookTail}},
		{bench.Reconnect, "End of the outage, until all clusters are connected", []figure{duration, cpu}},
		{bench.Delete, "Delete all clusters", []figure{duration, cpu}},
		{bench.After, "After the deletion", size},
		{bench.Idle, "Before the first cluster", size},
	}
}
