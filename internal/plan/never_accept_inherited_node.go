package plan

import "github.com/drover-project/drover/internal/model"

// NeverAcceptInheritedNode is the name of the rule below.
const NeverAcceptInheritedNode = "never_accept_inherited_node"

// neverAcceptInheritedNode begins nothing new while a server has the Node of a removed server. Drover can't replace the
// Node alone, because RKE2 would remove the member of the new server. A missing server is still created.
var neverAcceptInheritedNode = Rule{
	Name:           NeverAcceptInheritedNode,
	Activity:       Repairing,
	SubjectRunbook: model.RunbookNodeRemains,
	Why:            "An inherited Node keeps the cordon, the labels and the node password of the removed server. The new server only seems to be healthy.",
	Next:           "Drover replaces the server, and the Node is deleted with the Machine",
	Options:        []Option{{deletion: "delete the Machine that has inherited the Node; do not delete the Node, because RKE2 would remove the etcd member of the new server"}},
	decide: func(v *view) (model.Decision, bool) {
		var waits []model.Wait
		for _, m := range v.staying {
			if m.InheritedNode != "" {
				waits = append(waits, v.inheritedWait(m))
			}
		}
		if len(waits) == 0 {
			return pass()
		}
		if _, joins := v.joining(); !joins && v.createsMissing() {
			return pass()
		}
		return wait(waits...)
	},
}
