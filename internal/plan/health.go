package plan

import (
	"fmt"
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// isSteady reports whether exactly the desired servers exist and are known to be healthy, and no server
// joins, leaves or restarts.
func (v *view) isSteady() bool {
	if len(v.machines) != v.ControlPlane.Replicas || v.restarting != nil || v.reverted() != nil {
		return false
	}
	return !slices.ContainsFunc(v.machines, func(m *model.Machine) bool {
		return isToLeave(m) || !v.joined(m) || !v.IsHealthy(m).IsYes()
	})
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
	canTakeChange := mayChange && m.ServesAPI().IsYes() && v.IsUnhealthy(m)
	return canTakeChange && len(v.rolloutHeld()) == 0 && v.reverted() == nil
}

// failingChecks describes the first check that fails, or else the first one that waits for a rollout of its workload.
func (v *view) failingChecks() string {
	failing := slices.DeleteFunc(slices.Clone(v.FailingChecks), func(c model.FailingCheck) bool { return c.Progressing })
	if len(failing) == 0 {
		return fmt.Sprintf("health check %s does not pass yet: %s", v.FailingChecks[0].Name, v.FailingChecks[0].Problem)
	}
	text := fmt.Sprintf("health check %s fails: %s", failing[0].Name, failing[0].Problem)
	if n := len(failing); n > 1 {
		text += fmt.Sprintf(" (%d checks fail)", n)
	}
	return text
}

// Unhealthy returns why the desired servers and the health checks are not known to be healthy, empty if they are.
func Unhealthy(s model.Observation) string {
	v := newView(&s)
	for _, m := range v.staying {
		if w, unhealthy := v.unhealthyWait(m); unhealthy {
			return w.Message
		}
	}
	switch {
	case v.reverted() != nil:
		return v.revertedWait(v.reverted()).Message
	case !v.isSteady():
		return "a server joins, leaves or restarts"
	case len(v.FailingChecks) > 0:
		return v.failingChecks()
	default:
		return ""
	}
}
