package snapshot

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

var (
	newestGauge = gauge("drover_snapshot_newest_timestamp_seconds", "Unix time of the newest snapshot of a cluster in its bucket. Not exposed while none is known.")
	recentGauge = gauge("drover_snapshot_recent",
		"1 while the condition SnapshotRecent is true, 0 if a snapshot is overdue or the bucket can't be listed. "+
			"Exposed only with a bucket and scheduled snapshots.")
)

// Collectors returns the metrics of this package, which are registered already.
func Collectors() []prometheus.Collector { return []prometheus.Collector{newestGauge, recentGauge} }

func gauge(name, help string) *prometheus.GaugeVec {
	g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, []string{"namespace", "name"})
	metrics.Registry.MustRegister(g)
	return g
}

func show(cp client.ObjectKey, found recency) {
	if found.newest == nil || found.newest.OnHost {
		newestGauge.DeleteLabelValues(cp.Namespace, cp.Name)
	} else {
		newestGauge.WithLabelValues(cp.Namespace, cp.Name).Set(float64(found.newest.TakenAt.Unix()))
	}
	switch found.condition.Status {
	case "":
		recentGauge.DeleteLabelValues(cp.Namespace, cp.Name)
	case metav1.ConditionTrue:
		recentGauge.WithLabelValues(cp.Namespace, cp.Name).Set(1)
	default:
		recentGauge.WithLabelValues(cp.Namespace, cp.Name).Set(0)
	}
}

func forget(_ context.Context, cp client.ObjectKey) error {
	show(cp, recency{})
	return nil
}
