package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// ResumeUndoneDeletion is the name of the rule below.
const ResumeUndoneDeletion = "resume_undone_deletion"

// resumeUndoneDeletion deletes the Machines again that were being deleted in another management cluster. The hooks are
// restored before, so the server leaves from the first step.
var resumeUndoneDeletion = Rule{
	Name:     ResumeUndoneDeletion,
	Activity: Removing,
	Runbook:  model.RunbookUnreachable,
	Why: "A move to another management cluster undoes deletions. A server that is drained, or has lost its etcd member, " +
		"would otherwise stay while another server leaves.",
	Next:     "the Machine is deleted again, and the server leaves from the first step",
	Options:  []Option{{text: "check that the management cluster reaches the API server of the workload cluster"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.staying {
			if !m.DeletionUndone || m.Paused {
				continue
			}
			// A move also loses the name of the Node, and a Machine without a Node is not drained.
			if m.NodeName == "" && !m.NodeAbsent && !m.HostGone().IsYes() {
				return wait(model.Wait{
					Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect},
					Message:  fmt.Sprintf("Machine %s was being deleted before a move, and is not deleted again until its Node is known", m.Name),
					Blockers: []model.Blocker{machineBlocker(m, "wait until the workload API responds")},
					Recheck:  shortly,
				})
			}
			return do(model.DeleteMachine{Machine: m.Name, Why: "the Machine was being deleted before a move to this management cluster"})
		}
		return pass()
	},
}
