package explain

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// UnknownBlockingObject returns the manager's wait that holds an operation or a rollback, unless the own decision has such a wait.
// Only the manager sends dry runs, opens the bucket, and knows its own cluster.
func (r Reported) UnknownBlockingObject(s model.Observation, own model.Decision) (model.Wait, bool) {
	holds := func(w model.Wait) bool { return plan.HoldsOperation(s, w) || w.Rule == plan.NeverRollBackOwnCluster }
	i := slices.IndexFunc(r.Waits, func(w Wait) bool { return holds(w.Wait) })
	if i < 0 || slices.ContainsFunc(own.Waits, holds) {
		return model.Wait{}, false
	}
	return r.Waits[i].Wait, true
}
