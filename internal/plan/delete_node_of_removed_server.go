package plan

import "github.com/drover-project/drover/internal/model"

// DeleteNodeOfRemovedServer is the name of the rule below.
const DeleteNodeOfRemovedServer = "delete_node_of_removed_server"

// deleteNodeOfRemovedServer deletes a Node that has outlived its Machine, and waits until the Node is gone (ADR 37).
// The rule comes after the repairs, which a Node that stays must not hold. The rule also comes before every
// decision to create a server.
var deleteNodeOfRemovedServer = Rule{
	Name:           DeleteNodeOfRemovedServer,
	Activity:       Removing,
	Patience:       stepPatience,
	SubjectRunbook: model.RunbookNodeRemains,
	Why:            "Cluster API can give up the deletion of a Node. The next server on that host would inherit the Node, cordoned and outside of load balancers.",
	Next:           "the next server is created once the Node is gone",
	Options: []Option{
		{text: "if the host of the removed server still runs RKE2, stop RKE2 there"},
		{text: "check what keeps the Node: an admission policy, or a finalizer"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.Rotation.Active() {
			return pass() // a rotation waits for the Node only when it needs a new server
		}
		return v.clearPreviousNodes()
	},
}
