package forecast

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// ChecksUnread reports whether an observation has not read the health checks, because a server joins, restarts or leaves.
func ChecksUnread(s model.Observation) bool {
	return slices.ContainsFunc(s.Machines, model.Machine.IsInTransit)
}

// HealthGate returns the planner's wait for the health checks, also if a hold or a window comes first. The wait needs an
// operator if a check was read and fails, because a Forecast has no time in which the workload could recover.
func HealthGate(s model.Observation) (model.Wait, bool) {
	s.ControlPlane.RolloutHeld = ""
	s.ControlPlane.ClosedWindow = nil
	s.Cluster.PendingVersion = ""
	for _, w := range plan.DecideWith([]plan.Rule{plan.Of(plan.WaitForHealthChecks)}, s).Waits {
		if w.Rule == plan.WaitForHealthChecks {
			w.NeedsOperator = w.NeedsOperator || (!s.OnlyRolloutsFail() && !ChecksUnread(s))
			return w, true
		}
	}
	return model.Wait{}, false
}
