package plan

import "github.com/drover-project/drover/internal/model"

// RespectPause is the name of the rule below.
const RespectPause = "respect_pause"

// respectPause carries out no action while the control plane is paused.
// Operators who repair etcd manually, and clusterctl move, depend on the pause.
var respectPause = Rule{
	Name:     RespectPause,
	Activity: Pausing,
	Runbook:  model.RunbookPause,
	Why:      "A Cluster is paused for manual work or for a move to another management cluster. Simultaneous changes of etcd or of the hooks can destroy the cluster.",
	Next:     "everything that the pause has interrupted continues",
	Options:  []Option{{text: "end the pause: set spec.paused of the Cluster to false, or remove the annotation cluster.x-k8s.io/paused"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		if !v.Cluster.Paused {
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CauseHold, Remedies: []model.WaitRemedy{model.RemedyResume},
			Message:       "the control plane is paused",
			Blockers:      []model.Blocker{v.clusterBlocker("end the pause: spec.paused of the Cluster, or the annotation cluster.x-k8s.io/paused of the control plane")},
			NeedsOperator: true,
		})
	},
}
