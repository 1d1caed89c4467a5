package plan

import "github.com/drover-project/drover/internal/model"

// RecordNodeBeforeDrain is the name of the rule below.
const RecordNodeBeforeDrain = "record_node_before_drain"

// recordNodeBeforeDrain comes before the waits of leaving servers, and serves each of them. Drover may reach the member
// only through the recorded Node, and an unreachable member blocks every replacement.
var recordNodeBeforeDrain = Rule{
	Name:     RecordNodeBeforeDrain,
	Activity: Removing,
	Runbook:  model.RunbookActionFails,
	Why:      "The Machine controller finds a Node by its provider ID. Without that ID, a Node is drained only if the status of the Machine names it.",
	Next:     "the server leaves from the first step",
	Options:  []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.leaving {
			if m.NodeRefMissing && v.stageOf(m) < drained {
				return do(model.SetNodeRef{Machine: m.Name, Node: m.NodeName})
			}
		}
		return pass()
	},
}
