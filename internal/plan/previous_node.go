package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// beforeCreation returns the rule and the decision that come before the creation of a server, or else its arguments.
func (v *view) beforeCreation(rule string, d model.Decision) (string, model.Decision) {
	if _, creates := d.Action.(model.CreateMachine); creates && v.Restore == nil {
		if first, ok := v.clearPreviousNodes(); ok {
			return DeleteNodeOfRemovedServer, first
		}
	}
	return rule, d
}

// clearPreviousNodes deletes the Nodes of removed servers, or waits for them. It passes while a server may be about to take
// such a Node, because RKE2 stops a server whose Node is being deleted.
func (v *view) clearPreviousNodes() (model.Decision, bool) {
	if len(v.PreviousNodes) == 0 || slices.ContainsFunc(v.machines, mayTakeNode) {
		return pass()
	}
	if v.membersAreUnknown() {
		return wait(v.unknownMembers("", "Node "+v.PreviousNodes[0].Name+" of a removed server is not deleted"))
	}
	var waits []model.Wait
	for _, n := range v.PreviousNodes {
		hasMember := slices.ContainsFunc(v.Etcd.Members.Value, func(m model.Member) bool { return m.Node == n.Name })
		if hasMember || n.Worker != "" {
			continue // RKE2 would remove the member, which is up to remove_unmatched_member
		}
		w, mayDelete := v.previousNodeWait(n)
		if mayDelete {
			// The wait shows what depends on a deletion that keeps failing.
			return model.Decision{Action: model.DeleteNode{Node: n.Name}, Waits: []model.Wait{w}}, true
		}
		waits = append(waits, w)
	}
	return model.Decision{Waits: waits}, len(waits) > 0
}

// mayTakeNode reports whether the kubelet of a Machine may still register.
func mayTakeNode(m *model.Machine) bool { return m.NodeName == "" && !m.HostGone().IsYes() }

// previousNodeWait returns the wait for the end of a Node, and whether Drover may delete the Node now.
func (v *view) previousNodeWait(n model.PreviousNode) (w model.Wait, mayDelete bool) {
	w = model.Wait{Cause: model.CauseWork, Recheck: 5 * time.Second}
	var state, unblock string
	switch {
	case n.Deleting:
		state = "is being deleted"
		unblock = "wait until RKE2 has removed its finalizers; if the Node stays, remove them from metadata.finalizers"
	case n.Reports:
		state = "still has a kubelet that reports"
		unblock = "wait until the Node is Unknown; if the Node stays Ready, stop RKE2 on the host of the removed server"
	case v.ControlPlane.Datastore == model.Inaccessible:
		state = "may have an etcd member, which Drover can't see"
		unblock = "if the host no longer runs, delete the Node: RKE2 then removes the member"
		w = model.Wait{Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker}, NeedsOperator: true, Recheck: later}
	default:
		state = "still exists"
		mayDelete = true
		unblock = "wait until Drover has deleted the Node; if the deletion fails, correct what refuses it, such as an admission policy"
	}
	w.Message = fmt.Sprintf("Node %s of the deleted Machine %s %s; no server is created meanwhile, because a server on that host would inherit the Node", n.Name, n.Machine, state)
	w.Blockers = []model.Blocker{{Kind: "Node", Name: n.Name, Unblock: unblock}}
	return w, mayDelete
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
