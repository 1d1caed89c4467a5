package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// ReplaceUnhealthyServer is the name of the rule that handles the requests of a
// MachineHealthCheck, and of the waits for such requests.
const ReplaceUnhealthyServer = "replace_unhealthy_server"

// replaceUnhealthyServer deletes a server that a MachineHealthCheck marked for
// replacement. A server with an unhealthy member is deleted even while other
// servers leave or join, because they may wait for exactly this. A server with a
// healthy member leaves like any other server: its replacement joins first, and
// one server leaves at a time.
var replaceUnhealthyServer = Rule{
	Name:     ReplaceUnhealthyServer,
	Activity: Repairing,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "An unhealthy server reduces the failure tolerance until the server is replaced, and its failed voter blocks every join.",
	Next:     "the Machine is deleted; if the etcd member is healthy, a replacement joins before the server leaves, otherwise after the member is removed",
	Options: []Option{
		{text: "repair the server: the MachineHealthCheck removes the mark when the server is healthy again"},
		{deletion: "delete the Machine: the limits of spec.remediation do not apply, but the Machine still leaves only if etcd keeps quorum"},
		{text: "check spec.remediation of the control plane and the MachineHealthCheck"},
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.unhealthy() {
			if _, held := v.remediationHeld(m); held {
				continue
			}
			retry, _ := v.retry(m)
			if v.isReplacedFirst(m) {
				return do(model.CreateMachine{Purpose: model.Remedy, FailureDomain: v.nextFailureDomain(), Replaces: m.Name, Retry: retry})
			}
			why := "its health check failed"
			if m.Unhealthy.Why != "" {
				why += ": " + m.Unhealthy.Why
			}
			return do(model.DeleteMachine{Machine: m.Name, Why: why, Remediate: true, Retry: retry})
		}
		return pass()
	},
}

// isReplacedFirst reports whether a marked server stays until its replacement has joined. Many load balancers drop a
// deleted Machine, and the control-plane endpoint would end with the only API server.
func (v *view) isReplacedFirst(m *model.Machine) bool {
	return v.isAlone() && m.Node.Known && !m.Restarting()
}

// replacesMarked reports whether a server is the only one beside a marked server.
func (v *view) replacesMarked(m *model.Machine) bool {
	isMarked := func(other *model.Machine) bool { return other != m && other.Unhealthy != nil }
	return len(v.staying) == 2 && m.Unhealthy == nil && slices.ContainsFunc(v.staying, isMarked)
}

// unhealthy are the staying Machines that are marked, in the order in which they
// are replaced: the one that the user chose, one that never became a server, one
// with an unhealthy member, one with unhealthy components, the oldest.
func (v *view) unhealthy() []*model.Machine {
	var out []*model.Machine
	for _, m := range v.staying {
		if m.Unhealthy != nil && !m.Paused {
			out = append(out, m)
		}
	}
	slices.SortStableFunc(out, func(a, b *model.Machine) int {
		return cmp.Or(
			cmp.Compare(v.remediationRank(a), v.remediationRank(b)),
			a.Created.Compare(b.Created),
			cmp.Compare(a.Name, b.Name),
		)
	})
	return out
}

func (v *view) remediationRank(m *model.Machine) int {
	member, listed := v.MemberOf(m.Name)
	switch {
	case m.Unhealthy.First:
		return 0
	case m.NodeName == "":
		return 1
	case v.Etcd.Members.Known && (!listed || !member.Healthy()):
		return 2
	case m.HasUnhealthyComponent():
		return 3
	default:
		return 4
	}
}

// remediationHeld says why an unhealthy server is not replaced now.
func (v *view) remediationHeld(m *model.Machine) (model.Wait, bool) {
	restartsAlone := v.isAlone() && m == v.announced() // no replacement may join before the restart
	if (m.MayBeDownForRestart() || restartsAlone) && !m.HostGone() {
		return v.changeWait(m, notReplaced(m)+": the server restarts for a change", "wait until the restart has ended or is overdue"), true
	}
	if _, w := v.retry(m); w != nil {
		return *w, true
	}
	if m.MemberForgotten && !m.HostGone() {
		return forgottenWait(m), true
	}
	if w, blocked := v.withoutReplacement(m); blocked {
		w.Machine = m.Name
		w.Message = notReplaced(m) + ": " + w.Message
		return w, true
	}
	switch {
	case !v.ControlPlane.Initialized:
		return model.Wait{}, false // the server holds no data yet
	case !v.ControlPlane.HasMembers():
		return v.heldWithoutMembers(m)
	case !v.Etcd.Members.Known:
		return v.unknownMembers(m.Name, notReplaced(m)), true
	}
	member, listed := v.MemberOf(m.Name)
	mayStillJoin := m.InfrastructureReady && v.mayJoin(m)
	switch {
	case !listed && !mayStillJoin && !v.mayBeUnmatched(m):
		return model.Wait{}, false // the server is no voter: nothing is lost with it
	case listed && v.memberHasFailed(m, member):
		if verdict := quorum.AfterRemoval(v.Etcd.Members.Value, member.ID); !verdict.OK {
			return v.quorumBlocked(m.Name, notReplaced(m), verdict), true
		}
		return model.Wait{}, false
	default:
		return v.waitBeforeLeaving(m)
	}
}

// withoutReplacement returns what would prevent the creation of a replacement.
// An unreachable server without a request of a MachineHealthCheck also stays
// while rollouts are held.
func (v *view) withoutReplacement(m *model.Machine) (model.Wait, bool) {
	if len(v.staying) > v.ControlPlane.Replicas {
		return model.Wait{}, false
	}
	if held := v.rolloutHeld(); m.Unhealthy.ByDrover && len(held) > 0 {
		return held[0], true
	}
	if !v.isReplacedFirst(m) {
		return v.cannotReplace()
	}
	// As the decision, this wait would keep the operation from its next step.
	if d := v.withinOperation(model.Decision{Action: model.CreateMachine{Purpose: model.Remedy}}); d.Action == nil {
		return d.Waits[0], true
	}
	return v.cannotCreate()
}

// memberHasFailed reports whether a marked server does not contribute to the
// cluster: its member reports a problem, its host has failed, or the server has
// joined others and never registered a Node.
func (v *view) memberHasFailed(m *model.Machine, member model.Member) bool {
	if member.Answers.Known && !member.Answers.Value {
		return true
	}
	_, failed := v.HasFailed(m)
	startsTheCluster := member.Healthy() && len(v.machines) == 1
	return failed || (m.NodeName == "" && !startsTheCluster)
}

// mayBeUnmatched reports whether an unmatched member may belong to a server with
// a Node.
func (v *view) mayBeUnmatched(m *model.Machine) bool {
	return m.NodeName != "" && slices.ContainsFunc(v.Etcd.Members.Value, func(member model.Member) bool { return member.Machine == "" })
}

// heldWithoutMembers is remediationHeld without members: the data survive all
// servers, but some server must answer.
func (v *view) heldWithoutMembers(m *model.Machine) (model.Wait, bool) {
	if v.neverJoined(m) {
		return model.Wait{}, false
	}
	_, failed := v.HasFailed(m)
	if failed && slices.ContainsFunc(v.machines, func(other *model.Machine) bool { return other != m && other.NodeReady() }) {
		return model.Wait{}, false // a server that is being deleted may wait for its replacement
	}
	mayBeOnlyServer := v.ControlPlane.Remediation.SingleServer && v.ControlPlane.Datastore == model.External
	if v.anotherIsReady(m) || mayBeOnlyServer {
		return v.waitBeforeLeaving(m)
	}
	return v.singleServerWait(m, "no other server works"), true
}

// waitBeforeLeaving holds a server that leaves like any other: one at a time, and the only
// server only if the operator allows that.
func (v *view) waitBeforeLeaving(m *model.Machine) (model.Wait, bool) {
	if v.leaver != nil && !v.leaverWaitsFor(m) {
		return model.Wait{
			Cause:    model.CauseWork,
			Machine:  m.Name,
			Message:  fmt.Sprintf("%s until Machine %s is gone: one server leaves at a time", notReplaced(m), v.leaver.Name),
			Blockers: []model.Blocker{machineBlocker(v.leaver, "wait until the Machine is deleted")},
		}, true
	}
	if joiner, ok := v.joining(); ok && joiner != m {
		w := v.joinerWait(joiner, m.Name)
		w.Message = notReplaced(m) + ": " + w.Message
		return w, true
	}
	if w, first := v.worseServer(m); first {
		w.Machine = m.Name
		w.Message = notReplaced(m) + ": " + w.Message
		return w, true
	}
	if v.ControlPlane.Replicas == 1 && !v.serversComeOrGo() && !v.ControlPlane.Remediation.SingleServer {
		return v.singleServerWait(m, "the server is the only one"), true
	}
	return model.Wait{}, false
}

// leaverWaitsFor reports whether the leaving server can't go on before m is replaced. Every leaving server waits for an
// overdue restart, and the last healthy server waits for an unhealthy one.
func (v *view) leaverWaitsFor(m *model.Machine) bool {
	if m == v.switching() {
		return true
	}
	return v.IsUnhealthy(m) && v.isLastHealthy(v.leaver) && !v.anotherLeavesUnhealthy(v.leaver)
}

// worseServer returns the wait for another server that stays and is unhealthy while
// m, although marked, is not.
func (v *view) worseServer(m *model.Machine) (model.Wait, bool) {
	// If no Node can be read, the cause may be the API server of m.
	if !m.Node.Known || !v.mayBeHealthy(m) {
		return model.Wait{}, false
	}
	for _, other := range v.staying {
		if w, unhealthy := v.unhealthyWait(other); unhealthy && other != m {
			return w, true
		}
	}
	return model.Wait{}, false
}

// forgottenWait is the wait after a reset of etcd by hand. The administrator lets the
// servers join again, which takes longer than a health check allows.
func forgottenWait(m *model.Machine) model.Wait {
	return model.Wait{
		Cause: model.CauseFailed, Remedies: []model.WaitRemedy{model.RemedyRepairServer, model.RemedyDeleteMachine},
		Machine:       m.Name,
		Message:       notReplaced(m) + ": etcd was reset, or the etcd member of the server was removed by hand",
		Blockers:      []model.Blocker{machineBlocker(m, "let the server join again ("+model.Manual+"operate/quorum-lost.md), or delete the Machine")},
		NeedsOperator: true,
		Recheck:       later,
	}
}

func notReplaced(m *model.Machine) string {
	return fmt.Sprintf("unhealthy Machine %s is not replaced", m.Name)
}

func (v *view) singleServerWait(m *model.Machine, why string) model.Wait {
	return model.Wait{
		Cause: model.CauseConfirmation, Remedies: []model.WaitRemedy{model.RemedyRepairServer, model.RemedyDeleteMachine, model.RemedyCorrectBlocker},
		Machine: m.Name,
		Message: notReplaced(m) + ": " + why,
		Blockers: []model.Blocker{v.controlPlaneBlocker("repair the server, delete its Machine, or allow the replacement with the annotation " +
			"rke2.controlplane.cluster.x-k8s.io/remediate-single-server: \"true\"")},
		NeedsOperator: true,
		Recheck:       later,
	}
}
