package probe

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/drover-project/drover/lab/internal/metrics"
)

// etcdMetricsPort is the port of etcd's metrics (serverConfig.etcd.exposeMetrics).
const etcdMetricsPort = "2381"

// Activity contains counters of a manager since its start.
type Activity struct {
	// Reconciles is the number of reconciles.
	Reconciles int
	// Reads and Writes are the numbers of requests to one API server, including the requests of caches.
	Reads, Writes int
	// Active is the number of running reconciles.
	Active int
}

// Since returns the difference to an earlier Activity.
func (a Activity) Since(before Activity) Activity {
	return Activity{
		Reconciles: a.Reconciles - before.Reconciles, Reads: a.Reads - before.Reads, Writes: a.Writes - before.Writes,
	}
}

// ReadActivity reads the counters of the manager at an address (IP:PORT). Only requests to the API server at host
// (NAME:PORT as in the manager's kubeconfig) count.
func ReadActivity(ctx context.Context, dial DialFunc, address, host string) (Activity, error) {
	m, err := metrics.Read(ctx, dial, address, metrics.Timeout)
	return activity(m, host), err
}

func activity(m metrics.Families, host string) Activity {
	reads, writes := m.Requests(host)
	return Activity{
		Reconciles: int(m.Sum("controller_runtime_reconcile_total")), Active: int(m.Sum("controller_runtime_active_workers")),
		Reads: int(reads), Writes: int(writes),
	}
}

// Syncs contains the number and duration of synchronizations of a member's write-ahead log since the start of etcd.
type Syncs struct {
	Count int
	Total time.Duration
}

// Since returns the average duration and the number of synchronizations since an earlier read.
func (s Syncs) Since(before Syncs) (average time.Duration, count int) {
	count = s.Count - before.Count
	if count <= 0 {
		return 0, 0
	}
	return (s.Total - before.Total) / time.Duration(count), count
}

// ReadSyncs reads the counters of the member at an IP address. The member must expose its metrics.
func ReadSyncs(ctx context.Context, dial DialFunc, ip string) (Syncs, error) {
	m, err := metrics.Read(ctx, dial, net.JoinHostPort(ip, etcdMetricsPort), metrics.Timeout)
	if err != nil {
		return Syncs{}, err
	}
	return syncs(m)
}

func syncs(m metrics.Families) (Syncs, error) {
	const name = "etcd_disk_wal_fsync_duration_seconds"
	series := m[name].GetMetric()
	if len(series) != 1 {
		return Syncs{}, fmt.Errorf("the member has %d series of %s, not 1", len(series), name)
	}
	h := series[0].GetHistogram()
	return Syncs{Count: int(h.GetSampleCount()), Total: time.Duration(h.GetSampleSum() * float64(time.Second))}, nil
}
