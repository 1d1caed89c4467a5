package plan

import (
	"github.com/drover-project/drover/internal/model"
)

// NeverReinitializeCluster is the name of the rule below.
const NeverReinitializeCluster = "never_reinitialize_cluster"

// neverReinitializeCluster refuses to start a new, empty cluster under the name of
// a cluster that had data.
var neverReinitializeCluster = Rule{
	Name:           NeverReinitializeCluster,
	Activity:       Repairing,
	SubjectRunbook: model.RunbookQuorumLost,
	Why:            "A new first server would start with an empty etcd under the old name.",
	Next:           "nothing: the data was lost with the last server",
	Options:        []Option{{text: "create an RKE2Restore to restore an etcd snapshot (" + model.Manual + "operate/restore.md), or delete the Cluster"}},
	decide: func(v *view) (model.Decision, bool) {
		if !v.ControlPlane.Initialized || len(v.machines) > 0 || v.ControlPlane.Datastore == model.External {
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CauseFailed, Remedies: []model.WaitRemedy{model.RemedyRebuild},
			NeedsOperator: true,
			Message:       "all control-plane Machines and their etcd data are deleted",
			Blockers:      []model.Blocker{v.controlPlaneBlocker("create an RKE2Restore, or delete the Cluster")},
		})
	},
}
