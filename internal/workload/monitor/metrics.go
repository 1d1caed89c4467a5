package monitor

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

// The names and labels are those of Cluster API's managers, so that one dashboard shows all.
var (
	connectionUp = promauto.With(metrics.Registry).NewGaugeVec(prometheus.GaugeOpts{
		Name: "capi_cluster_cache_connection_up", Help: "1 if the manager has a connection to the workload cluster.",
	}, []string{"cluster_name", "cluster_namespace"})
	lastProbe = promauto.With(metrics.Registry).NewGaugeVec(prometheus.GaugeOpts{
		Name: "capi_cluster_cache_healthcheck", Help: "1 if the last probe of the workload cluster has succeeded.",
	}, []string{"cluster_name", "cluster_namespace"})
	allProbes = promauto.With(metrics.Registry).NewCounterVec(prometheus.CounterOpts{
		Name: "capi_cluster_cache_healthchecks_total", Help: "Number of probes of the workload cluster, by result.",
	}, []string{"cluster_name", "cluster_namespace", "status"})
)

// The values of the label status.
const (
	succeeded = "success"
	failed    = "error"
)

func showConnection(cluster client.ObjectKey, isUp bool) {
	value := 0.0
	if isUp {
		value = 1
	}
	connectionUp.WithLabelValues(cluster.Name, cluster.Namespace).Set(value)
}

func showProbe(cluster client.ObjectKey, err error) {
	value, status := 1.0, succeeded
	if err != nil {
		value, status = 0, failed
	}
	lastProbe.WithLabelValues(cluster.Name, cluster.Namespace).Set(value)
	allProbes.WithLabelValues(cluster.Name, cluster.Namespace, status).Inc()
}

func forgetMetrics(cluster client.ObjectKey) {
	connectionUp.DeleteLabelValues(cluster.Name, cluster.Namespace)
	lastProbe.DeleteLabelValues(cluster.Name, cluster.Namespace)
	for _, status := range []string{succeeded, failed} {
		allProbes.DeleteLabelValues(cluster.Name, cluster.Namespace, status)
	}
}
