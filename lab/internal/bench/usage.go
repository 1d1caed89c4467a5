package bench

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/metrics"
)

// Usage is what a program needed during a phase, or a sum for several processes.
type Usage struct {
	// Seconds is the duration of the phase.
	Seconds float64 `json:"seconds"`
	// HookWait contains the 50th and 99th percentile of the time from the end of a
	// drain to the release of the pre-terminate hook, in seconds.
	HookWait [2]float64 `json:"hookWait,omitzero"`
	// CPU is the time of processors, in seconds.
	CPU float64 `json:"cpu"`
	// Reads and Writes are requests to the management cluster.
	Reads  float64 `json:"reads"`
	Writes float64 `json:"writes"`
	// Probes are the health probes of workload clusters, Workload all other requests to
	// workload clusters.
	Probes   float64 `json:"probes"`
	Workload float64 `json:"workload"`
	// WorkloadByKind contains the parts of Workload, as in "list nodes".
	WorkloadByKind map[string]int `json:"workloadByKind,omitempty"`
	// Memory (resident, in bytes), Goroutines and Files are values at the end.
	Memory     float64 `json:"memory"`
	Goroutines float64 `json:"goroutines"`
	Files      float64 `json:"files"`
	// Anonymous is Memory without the pages of program files, which Linux can remove from
	// memory at any time. Heap is the size of the objects in use after a garbage collection.
	Anonymous float64 `json:"anonymous"`
	Heap      float64 `json:"heap"`
}

// since subtracts the totals of an earlier usage.
func (u Usage) since(before Usage) Usage {
	u.CPU -= before.CPU
	u.Reads -= before.Reads
	u.Writes -= before.Writes
	u.Probes -= before.Probes
	u.Workload -= before.Workload
	kinds := map[string]int{}
	for kind, total := range u.WorkloadByKind {
		if n := total - before.WorkloadByKind[kind]; n > 0 {
			kinds[kind] = n
		}
	}
	u.WorkloadByKind = kinds
	return u
}

// Megabytes returns the memory.
func (u Usage) Megabytes() float64 { return u.Memory / 1e6 }

// CPUPerMinute returns the time of processors in seconds for one minute.
func (u Usage) CPUPerMinute() float64 { return u.CPU / max(u.Seconds, 1) * 60 }

// String returns the usage in one line.
func (u Usage) String() string {
	return fmt.Sprintf("%.0f s, %.2f CPU s, %.0f MB (anonymous %.0f, heap %.0f), %.0f goroutines, %.0f files, management API %.0f reads %.0f writes, workload APIs %.0f probes %.0f requests %v, hooks %.2f s",
		u.Seconds, u.CPU, u.Megabytes(), u.Anonymous/1e6, u.Heap/1e6, u.Goroutines, u.Files, u.Reads, u.Writes, u.Probes, u.Workload, u.WorkloadByKind, u.HookWait)
}

// scrape reads the metrics of all processes. connected is the number of connected
// workload clusters, busy the number of queued and running reconciles.
func (r *run) scrape(ctx context.Context) (u Usage, connected int, busy float64, err error) {
	for _, port := range metricsPorts {
		m, err := metrics.Read(ctx, nil, fmt.Sprintf("%s:%d", address, port), time.Minute)
		if err != nil {
			return u, 0, 0, err
		}
		u.add(m)
		busy += m.Sum("workqueue_depth") + m.Sum("controller_runtime_active_workers")
		// Not every process connects to workload clusters.
		connected = max(connected, int(m.Sum("capi_cluster_cache_connection_up")))
	}
	probes, others := r.fleet.Requests()
	u.Probes = float64(probes)
	u.WorkloadByKind = others
	for _, n := range others {
		u.Workload += float64(n)
	}
	for _, p := range r.provided {
		u.Anonymous += memoryOf(p, "RssAnon:")
	}
	return u, connected, busy, nil
}

// add adds the metrics of one process.
func (u *Usage) add(m metrics.Families) {
	u.CPU += m.Sum("process_cpu_seconds_total")
	u.Memory += m.Sum("process_resident_memory_bytes")
	u.Files += m.Sum("process_open_fds")
	u.Goroutines += m.Sum("go_goroutines")
	u.Heap += m.Sum("go_gc_heap_live_bytes")
	reads, writes := m.Requests(netip.AddrPortFrom(address, management.Port).String())
	u.Reads += reads
	u.Writes += writes
}
