package controlplane

import (
	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Metrics about the workers of each control plane.
var (
	workersGauge = describe("drover_workers",
		"Number of workers that are desired, and that Cluster API counts as available. Not exposed without workers.", "state")
	laggingGroupsGauge = describe("drover_worker_groups_lagging",
		"Number of groups of workers that keep an older version than the servers. Not exposed without workers.")
	upgradingWorkersGauge = describe("drover_workers_upgrading",
		"1 while the servers have the version, and groups of workers get it. Not exposed without workers.")
	workerCertificatesGauge = describe("drover_worker_certificates_expiry_timestamp_seconds",
		"Unix time at which the first certificate of a worker expires. The label names its Machine. Not exposed while no "+
			"time is known.", "machine")
	unknownWorkersGauge = describe("drover_worker_certificates_unknown",
		"Number of workers for which the expiry of the certificates is unknown. Not exposed without workers.")
)

// showWorkers updates the gauges of workers, also for a paused control plane. workers is nil for none.
func (i *instruments) showWorkers(key client.ObjectKey, workers *controlplanev1.WorkerCertificatesStatus) {
	i.gauges.update(key, func(shown *state) { shown.workers = workers })
}

func (s state) collectCertificates(set func(d *prometheus.Desc, value float64, labels ...string)) {
	first := s.certificatesExpire
	if w := s.workers; w != nil {
		set(unknownWorkersGauge, float64(w.Unknown))
		if at := w.ExpireAt.Time; !at.IsZero() {
			set(workerCertificatesGauge, float64(at.Unix()), w.Machine)
			if first.IsZero() || at.Before(first) {
				first = at
			}
		}
	}
	if !first.IsZero() {
		set(certificatesGauge, float64(first.Unix()))
	}
}

// workerCounts are the values of the gauges about the availability and the versions of workers.
type workerCounts struct {
	desired, available, lagging int
	areUpgraded                 bool
}

func workerCountsOf(s model.Observation, d model.Decision) workerCounts {
	return workerCounts{
		desired: s.Workers.Desired, available: s.Workers.Available, lagging: len(s.LaggingGroups()), areUpgraded: d.Rule == plan.UpgradeWorkersAfterServers,
	}
}

func (c workerCounts) collect(set func(d *prometheus.Desc, value float64, labels ...string)) {
	if c != (workerCounts{}) {
		set(workersGauge, float64(c.desired), "desired")
		set(workersGauge, float64(c.available), "available")
		set(laggingGroupsGauge, float64(c.lagging))
		set(upgradingWorkersGauge, number(c.areUpgraded))
	}
}
