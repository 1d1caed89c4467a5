package plan

import (
	"fmt"
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// RequireHealthyControlPlane is the name of the rule that waits for unhealthy
// servers.
const RequireHealthyControlPlane = "require_healthy_control_plane"

// requireHealthyControlPlane begins nothing new while a server that stays is
// unhealthy: its member, its static pods or its Node. A missing server is created
// whenever etcd accepts a join.
var requireHealthyControlPlane = Rule{
	Name:     RequireHealthyControlPlane,
	Activity: Repairing,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "Each change lowers the failure tolerance for a while, so all servers must be healthy first.",
	Next:     "the change goes on once the server is healthy or replaced",
	Options: []Option{
		{text: "if the problem persists, repair the server", deletion: ", or delete its Machine: Drover replaces the server, a single server only with a second host"},
		replaceUnreachable,
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.createsMissing() {
			return pass()
		}
		changes := !v.nothingToChange() || v.allowed.worksOn == forRotation
		for _, m := range v.staying {
			if !changes && !v.HasLeft(m) {
				continue
			}
			if w, unhealthy := v.unhealthyWait(m); unhealthy && !v.isRepairedByChange(m) {
				return wait(w)
			}
		}
		return pass()
	},
}

// createsMissing reports whether a server is missing and can join.
func (v *view) createsMissing() bool {
	return len(v.staying) < v.ControlPlane.Replicas && v.acceptsJoin()
}

// acceptsJoin reports whether the datastore accepts another server. Without access to
// etcd, the static pods stand for the members.
func (v *view) acceptsJoin() bool {
	if v.ControlPlane.Datastore == model.Inaccessible {
		return !slices.ContainsFunc(v.staying, func(m *model.Machine) bool {
			etcd, observed := m.Components["etcd"]
			return observed && !etcd.Value
		})
	}
	return quorum.Join(v.Etcd.Members.Value).OK
}

func (v *view) nothingToChange() bool {
	return len(v.staying) == v.ControlPlane.Replicas && !v.hasRolloutWork()
}

// unhealthyWait says what is wrong with a server. The second result is false if the server is healthy.
func (v *view) unhealthyWait(m *model.Machine) (model.Wait, bool) {
	switch v.ProblemOf(m) {
	case model.NoProblem:
		return model.Wait{}, false
	case model.HasInheritedNode:
		return v.inheritedWait(m), true
	case model.HasLeftEtcd:
		return leftWait(m), true
	case model.MemberNotHealthy:
		member, _ := v.MemberOf(m.Name)
		trouble, _ := member.UnhealthyReason()
		return v.waitForServer(m, "etcd member %s of Machine %s is not healthy: the member %s", member.Label(), m.Name, trouble), true
	case model.ComponentNotHealthy:
		if reason, unread := v.UnreadHealth(m); unread {
			return v.waitForServer(m, "the health of Machine %s is unknown: %s", m.Name, reason), true
		}
		names := slices.Sorted(maps.Keys(m.Components))
		name := names[slices.IndexFunc(names, func(name string) bool { return !m.Components[name].Known || !m.Components[name].Value })]
		return v.waitForServer(m, "%s of Machine %s is not healthy: %s", name, m.Name, m.Components[name].Reason), true
	default:
		return v.waitForServer(m, "Node %s of Machine %s is not Ready", m.NodeName, m.Name), true
	}
}

func leftWait(m *model.Machine) model.Wait {
	cause := "its etcd member was removed"
	if !m.Node.Value.Exists {
		cause = "its Node " + m.NodeName + " was deleted, and RKE2 has removed the etcd member"
	}
	return model.Wait{
		Cause: model.CauseUnhealthy, Remedies: []model.WaitRemedy{model.RemedyDeleteMachine},
		Message: fmt.Sprintf("Machine %s has left the cluster: %s", m.Name, cause), Recheck: later, NeedsOperator: true,
		Blockers: []model.Blocker{machineBlocker(m, "delete the Machine: Drover replaces the server")},
	}
}

// waitForServer waits for a server to become healthy. Without evidence of a failure,
// the server may only be starting, so the advice is not to delete the Machine.
func (v *view) waitForServer(m *model.Machine, format string, args ...any) model.Wait {
	failed := problemLasts(m)
	unblock := "wait until the server is healthy, or repair the server"
	switch {
	case failed:
		unblock = v.repairAdvice()
	case v.changeMayRepair(m):
		unblock = fmt.Sprintf("wait: the server gets the change in place if the problem lasts for %s", model.FailureAfter)
	case m.Superseded:
		unblock = fmt.Sprintf("wait: the spec was set back, and Drover replaces the server if the problem lasts for %s", model.FailureAfter)
	}
	if failed && m.UpToDate() {
		unblock += "; if a change of the spec is the cause, set the spec back instead"
	}
	if failed && v.mustKeepVersion(m) {
		unblock += "; a repair does not bring version " + v.ControlPlane.Version + ", because the server could not return from that version (" + model.Manual + "reference/rollout-order.md)"
	}
	remedies := []model.WaitRemedy{model.RemedyRepairServer}
	if failed && !v.keepsOnlyMachine() {
		remedies = append(remedies, model.RemedyDeleteMachine)
	}
	return model.Wait{
		Cause: model.CauseUnhealthy, Remedies: remedies,
		Message: fmt.Sprintf(format, args...), Recheck: shortly, NeedsOperator: failed,
		Blockers: []model.Blocker{machineBlocker(m, unblock)},
	}
}

// changeMayRepair reports whether a server gets the pending change in place if its problem lasts.
func (v *view) changeMayRepair(m *model.Machine) bool {
	mayChange := v.allowsInPlace(m) && !v.mustKeepVersion(m)
	canTakeChange := mayChange && servesAPI(m) && v.IsUnhealthy(m)
	return canTakeChange && len(v.rolloutHeld()) == 0 && v.reverted() == nil
}
