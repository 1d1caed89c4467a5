package plan

import "github.com/drover-project/drover/internal/model"

// DeletePreviousNodes is the name of the rule below.
const DeletePreviousNodes = "delete_former_nodes"

// deletePreviousNodes deletes the Nodes of previous servers, and then completes the
// restore.
var deletePreviousNodes = Rule{
	Name:           DeletePreviousNodes,
	Activity:       Restoring,
	SubjectRunbook: model.RunbookRestoreStuck,
	Why:            "The restored data contain the Nodes of the previous servers. RKE2 rejects a new server with the name of such a Node, and pods seem to run there.",
	Next:           "the other servers join one after the other",
	NextAlone:      "the restore ends",
	Options:        []Option{{text: "check the API server of the restored server"}, {text: supersede}},
	priority:       operating,
	decide: func(v *view) (model.Decision, bool) {
		r, m := v.Restore, v.restoredServer()
		if r == nil || m == nil {
			return pass()
		}
		if !m.Node.Known || v.membersAreUnknown() {
			w := v.unknownMembers(m.Name, "the restore is not complete")
			w.Blockers[0].Unblock += "; " + supersede
			w.Remedies = append(w.Remedies, model.RemedyRestore)
			return wait(w)
		}
		if len(r.PreviousNodes) > 0 {
			return do(model.DeletePreviousNodes{})
		}
		return do(model.CompleteRestore{Restore: r.Name})
	},
}
