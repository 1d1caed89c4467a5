package controlplane

// This file keeps the metrics of earlier releases. docs/compatibility.md lists them.

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

var mayFailGauge = describe("drover_etcd_members_may_fail",
	"Deprecated: use drover_etcd_failure_tolerance. Healthy voters minus the voters that quorum needs. Unreachable "+
		"voters and voters with an alarm count as failed, so the value can be negative while etcd has quorum.")

// mayFail returns the value of mayFailGauge, nil for no series. Unlike the failure tolerance,
// the value counts unreachable voters as failed: alerts on the gauge have no other way to
// notice a quorum that is probably lost.
func mayFail(s model.Observation) *float64 {
	q := quorum.StateOf(s)
	if !s.Etcd.Members.Known {
		if !q.Lost {
			return nil
		}
		return new(float64(q.Tolerance))
	}
	members := s.Etcd.Members.Value
	return new(float64(len(quorum.HealthyVoters(members)) - quorum.Size(len(quorum.Voters(members)))))
}

// previousReasonLabel stands beside the label reason of drover_member_removals_total. Both
// labels are on the same series, so no sum changes.
const previousReasonLabel = "ground"

// previousReason returns the value of previousReasonLabel for a value of the label reason.
func previousReason(reason string) string {
	if reason == removalReasons[model.HostFailed] {
		return "host_dead"
	}
	return reason
}
