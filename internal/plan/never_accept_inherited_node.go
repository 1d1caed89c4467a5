package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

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

func (v *view) inheritedWait(m *model.Machine) model.Wait {
	unblock := "delete the Machine: Drover replaces the server; do not delete the Node, because RKE2 would stop the server"
	if member, _ := v.MemberOf(m.Name); member.Node != "" && member.Node != m.InheritedNode {
		unblock = "drain Node " + member.Node + ", where the server runs, then " + unblock
	}
	return model.Wait{
		Cause: model.CauseUnhealthy, Remedies: []model.WaitRemedy{model.RemedyDeleteMachine},
		Message: m.InheritanceProblem(), Recheck: later, NeedsOperator: true,
		Blockers: []model.Blocker{machineBlocker(m, unblock)},
	}
}

// holdForInheritedNode holds a leaving server if enough servers remain only with one that has inherited its Node. Once its Machine
// is deleted, that server counts like every deleted one: its replacement may need the host.
func (v *view) holdForInheritedNode(m *model.Machine, works func(*model.Machine) bool, want int) (model.Decision, bool) {
	hasInherited := func(other *model.Machine) bool { return other.InheritedNode != "" && !other.Deleting }
	i := slices.IndexFunc(v.staying, hasInherited)
	if i < 0 || v.remainingAfter(m, works) < want {
		return pass()
	}
	if v.remainingAfter(m, func(other *model.Machine) bool { return works(other) && !hasInherited(other) }) >= want {
		return pass()
	}
	w := v.inheritedWait(v.staying[i])
	w.Machine = m.Name
	w.Message = fmt.Sprintf("Machine %s can't leave: %s", m.Name, w.Message)
	return wait(w)
}

// joinerWait is the wait of a Machine that is held for a joining server.
func (v *view) joinerWait(joiner *model.Machine, held string) model.Wait {
	if joiner.InheritedNode == "" {
		return v.joiningWait(joiner, held)
	}
	w := v.inheritedWait(joiner)
	w.Machine = held
	return w
}

// takenByWorkers returns a wait for each worker that has the Node of a removed server. Such a wait holds no server.
func (v *view) takenByWorkers() []model.Wait {
	var out []model.Wait
	for _, n := range v.PreviousNodes {
		if n.Worker == "" {
			continue
		}
		out = append(out, model.Wait{
			Rule: NeverAcceptInheritedNode, Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
			Message:  fmt.Sprintf("worker Machine %s has inherited Node %s from a removed server with the same name or provider ID", n.Worker, n.Name),
			Blockers: []model.Blocker{{Kind: "Machine", Name: n.Worker, Unblock: "delete the worker Machine: Cluster API then deletes the Node"}},
			Recheck:  later, NeedsOperator: true,
		})
	}
	return out
}
