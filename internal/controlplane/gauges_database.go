package controlplane

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/drover-project/drover/internal/model"
)

// Metrics of etcd's database. The members have the same data, and one full member stops all writes, so a control plane
// has one series of each.
var (
	sizeGauge = describe("drover_etcd_database_size_bytes",
		"Size of the database file of the etcd member that is closest to its quota. Not exposed while no member responds.")
	inUseGauge = describe("drover_etcd_database_in_use_bytes", "Size of the same database without the free pages, which a defragmentation returns.")
	quotaGauge = describe("drover_etcd_database_quota_bytes",
		"Size at which the same member raises the alarm NOSPACE. Before etcd 3.6, the value comes from the spec. Not exposed without a quota.")
)

// database is the database of the member that is closest to its quota, zero if unknown.
type database model.Database

func fullestDatabase(s model.Observation) database {
	var out database
	for _, m := range s.Etcd.Members.Value {
		if db := database(m.Database); db.share() > out.share() || (db.share() == out.share() && db.SizeBytes > out.SizeBytes) {
			out = db
		}
	}
	return out
}

// share returns the part of the quota that the file fills, 0 without a quota.
func (d database) share() float64 {
	if d.QuotaBytes <= 0 {
		return 0
	}
	return float64(d.SizeBytes) / float64(d.QuotaBytes)
}

func (d database) collect(set func(d *prometheus.Desc, value float64, labels ...string)) {
	if d.SizeBytes == 0 {
		return
	}
	set(sizeGauge, float64(d.SizeBytes))
	set(inUseGauge, float64(d.InUseBytes))
	if d.QuotaBytes > 0 {
		set(quotaGauge, float64(d.QuotaBytes))
	}
}
