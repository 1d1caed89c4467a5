package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// NeverRollBackOwnCluster is the name of the rule below.
const NeverRollBackOwnCluster = "never_roll_back_own_cluster"

// neverRollBackOwnCluster refuses what an RKE2Restore refuses too. The rule comes before the end of the preparation,
// the window and the slot, so that the operator learns of the problem at once.
var neverRollBackOwnCluster = Rule{
	Name:           NeverRollBackOwnCluster,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "A rollback of the management cluster would forget all Machines since its snapshot, and the record of the failed change itself.",
	Next:           "the change is prepared again without a rollback",
	Options:        []Option{{text: "remove spec.rollout.inPlace.restoreOnFailure, or move the Cluster to another management cluster"}},
	priority:       essential,
	decide: func(v *view) (model.Decision, bool) {
		if !v.Cluster.ManagesItself {
			return pass()
		}
		for _, m := range v.toChange() {
			if mayRollBack(m) && !m.Change.Reversible && !v.isBlocked(m) {
				return wait(forOperator(model.Wait{
					Machine: m.Name,
					Message: fmt.Sprintf("Machine %s does not restart: the cluster is its own management cluster, "+
						"and a rollback for restoreOnFailure would forget all newer Machines of all clusters", m.Name),
					Blockers: []model.Blocker{v.controlPlaneBlocker("remove spec.rollout.inPlace.restoreOnFailure, or move the Cluster to another management cluster")},
				}, model.CausePrerequisite, model.RemedyChangeSpec))
			}
		}
		return pass()
	},
}
