package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// DrainBeforeRestart is the name of the rule below.
const DrainBeforeRestart = "drain_before_restart"

// drainBeforeRestart drains the Node before its minor version changes or its host reboots. Pods keep running
// during every other restart.
var drainBeforeRestart = Rule{
	Name:      DrainBeforeRestart,
	Activity:  Restarting,
	Patience:  stepPatience,
	Runbook:   model.RunbookStuckDrain,
	Why:       "Kubernetes does not support a new minor version of the kubelet under running pods. A reboot would end the pods without regard to their PDBs.",
	Next:      "another voter leads and RKE2 restarts",
	NextAlone: "RKE2 restarts",
	Options: []Option{
		{text: "free the remaining pods: raise the PodDisruptionBudget or the number of replicas, remove a stuck finalizer, or delete the pod"},
		{text: "to cancel the drain, hold the rollout or set the spec back"},
	},
	decide: func(v *view) (model.Decision, bool) {
		switch m := v.announced(); {
		case m == nil, !m.Change.NeedsDrain:
			return pass()
		case m.Change.Step != model.StepDrain:
			return do(model.DrainNode{Machine: m.Name})
		case m.Change.State != model.ChangeSucceeded:
			w := v.changeWait(m, fmt.Sprintf("Machine %s is being drained before its restart%s", m.Name, hostSays(m)), "wait until the pods of the Node are evicted")
			return wait(w.Because(model.CauseDrain, model.RemedyUnblockDrain))
		default:
			return pass()
		}
	},
}
