package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// WaitForForeignHooks is the name of the rule below.
const WaitForForeignHooks = "wait_for_foreign_hooks"

// waitForForeignHooks lets the owners of all other hooks finish before the
// kubelet loses the API: a backup hook needs a working node.
var waitForForeignHooks = Rule{
	Name:     WaitForForeignHooks,
	Activity: Removing,
	Runbook:  model.RunbookForeignHook,
	Why:      "The owner of another hook may still need the node. Without the etcd member, the node can't reach the API.",
	Step:     Drain,
	Next:     "another voter leads and the member is removed",
	Options: []Option{
		{text: "ask the owner of the hook; the value of the annotation names the owner"},
		{text: "if the owner is permanently gone: kubectl annotate machine NAME pre-terminate.delete.hook.machine.cluster.x-k8s.io/HOOK-"},
	},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if v.stage != drained || len(m.ForeignPreTerminate) == 0 {
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CauseForeignHook, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
			Machine:       m.Name,
			Message:       fmt.Sprintf("Machine %s waits for foreign pre-terminate hooks: %s", m.Name, hookNames(m.ForeignPreTerminate)),
			Blockers:      []model.Blocker{machineBlocker(m, "wait until the owners of the hooks remove the annotations")},
			NeedsOperator: true,
		})
	},
}
