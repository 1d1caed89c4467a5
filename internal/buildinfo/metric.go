package buildinfo

import "github.com/prometheus/client_golang/prometheus"

// Collector returns the metric that identifies this build.
func Collector() prometheus.Collector {
	build := Get()
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name:        "drover_build_info",
		Help:        "Always 1. The labels identify the build of the manager.",
		ConstLabels: prometheus.Labels{"version": build.Version, "commit": build.Commit, "go_version": build.GoVersion},
	}, func() float64 { return 1 })
}
