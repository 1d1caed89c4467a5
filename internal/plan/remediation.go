package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// retry returns the number of a replacement in a row of replacements that have
// all failed. The second result is set while the row may not go on: the
// limits are the user's.
func (v *view) retry(m *model.Machine) (int, *model.Wait) {
	policy, last := v.ControlPlane.Remediation, m.RemediationFor
	if last == nil {
		return 0, nil
	}
	if v.Now.Sub(last.At) > max(policy.MinHealthyPeriod, policy.RetryPeriod) {
		return 0, nil // the replacement has lived long enough: this is another failure
	}
	w := &model.Wait{Cause: model.CauseWork, Machine: m.Name, Blockers: []model.Blocker{machineBlocker(m, "")}}
	if policy.MaxRetry != nil && last.Retry >= *policy.MaxRetry {
		w.Message = fmt.Sprintf("%s: the Machine replaces %s, and %d replacements in a row are the limit", notReplaced(m), last.Machine, *policy.MaxRetry)
		w.Blockers[0].Unblock = "repair the server or delete its Machine; raise spec.remediation.maxRetry for more attempts"
		w.Recheck = later
		w.NeedsOperator = true
		return 0, new(w.Because(model.CauseFailed, model.RemedyRepairServer, model.RemedyDeleteMachine, model.RemedyChangeSpec))
	}
	if left := policy.RetryPeriod - v.Now.Sub(last.At); left > 0 {
		w.Message = fmt.Sprintf("%s yet: the Machine replaces %s since %s, and the retry period is %s", notReplaced(m), last.Machine, last.At.UTC().Format(time.TimeOnly+" UTC"), policy.RetryPeriod)
		w.Blockers[0].Unblock = "no action is needed"
		w.Recheck = left
		return 0, w
	}
	return last.Retry + 1, nil
}

// notRemediated are the waits of the unhealthy Machines that are not replaced now.
// They do not block other actions.
func (v *view) notRemediated() []model.Wait {
	var out []model.Wait
	for _, m := range v.unhealthy() {
		if w, held := v.remediationHeld(m); held {
			w.Rule = ReplaceUnhealthyServer
			out = append(out, w)
		}
	}
	return out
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
	if (m.MayBeDownForRestart() || restartsAlone) && !m.HostGone().IsYes() {
		return v.changeWait(m, notReplaced(m)+": the server restarts for a change", "wait until the restart has ended or is overdue"), true
	}
	if _, w := v.retry(m); w != nil {
		return *w, true
	}
	if m.MemberForgotten && !m.HostGone().IsYes() {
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
	if member.Responds().IsNo() {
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
	if w, unread := v.unreadNodesWait(notReplaced(m)); unread {
		w.Machine = m.Name
		return w, true
	}
	_, failed := v.HasFailed(m)
	if failed && slices.ContainsFunc(v.machines, func(other *model.Machine) bool { return other != m && other.NodeReady().IsYes() }) {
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
	if !m.Node.Known || v.IsHealthy(m).IsNo() {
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
