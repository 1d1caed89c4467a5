package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// unreadAPI returns why the pod of the API server could not be read, although the kubelet reports.
func unreadAPI(m *model.Machine) (reason string, unread bool) {
	return m.Components["kube-apiserver"].Reason, m.Node.Known && m.ServesAPI().IsUnread()
}

// unreadWait returns the wait of a leaving server for another server whose health could not be read, or else for an
// unhealthy one whose API server could not be read.
func (v *view) unreadWait(m *model.Machine) (model.Wait, bool) {
	if w, unread := v.waitForUnread(m, "the health", v.UnreadHealth); unread {
		return w, true
	}
	return v.waitForUnread(m, "the state of the API server", unreadAPI)
}

// waitForUnread returns the wait of a leaving server for the first other server of which a subject could not be read.
func (v *view) waitForUnread(m *model.Machine, subject string, unreadOf func(*model.Machine) (string, bool)) (model.Wait, bool) {
	for _, other := range slices.Concat(v.staying, v.leaving) {
		if reason, unread := unreadOf(other); unread && other != m {
			return model.Wait{
				Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect, model.RemedyRepairServer},
				Machine:  m.Name,
				Message:  fmt.Sprintf("Machine %s can't leave: %s of Machine %s is unknown (%s)", m.Name, subject, other.Name, reason),
				Blockers: []model.Blocker{machineBlocker(other, "wait until Drover can read the health of the server, or repair the server")},
				Recheck:  shortly,
			}, true
		}
	}
	return model.Wait{}, false
}

// unreadMemberWait is the wait of a leaving server that needs a replacement if its own member still votes.
func unreadMemberWait(m *model.Machine, reason string) model.Wait {
	unblock := fmt.Sprintf("wait: if the member stays unreachable for %s, the server leaves before its replacement joins", model.FailureAfter)
	return model.Wait{
		Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect},
		Machine:  m.Name,
		Message:  fmt.Sprintf("Machine %s can't leave yet: its etcd member is unreachable, and may still vote (%s)", m.Name, reason),
		Blockers: []model.Blocker{machineBlocker(m, unblock)},
		Recheck:  shortly,
	}
}

// unreadLeaverWait is the wait of a leaving server that needs a healthy replacement only if the server is healthy itself.
func unreadLeaverWait(m *model.Machine, reason string) model.Wait {
	return model.Wait{
		Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect, model.RemedyRepairServer},
		Machine:  m.Name,
		Message:  fmt.Sprintf("Machine %s can't leave yet: its health is unknown, and no other server is healthy (%s)", m.Name, reason),
		Blockers: []model.Blocker{machineBlocker(m, "wait until Drover can read the health of the server, or repair the other servers")},
		Recheck:  shortly,
	}
}

// unreadNodesWait returns a wait while the Nodes of a control plane without members have been unread for only a moment.
// In an outage that lasts, or if no Machine stays, a new server may bring the API back. what is the step that waits.
func (v *view) unreadNodesWait(what string) (model.Wait, bool) {
	if !v.ControlPlane.Initialized || v.outageLasts() || len(v.staying) == 0 {
		return model.Wait{}, false
	}
	for _, m := range v.machines {
		if m.NodeIsUnread() && !m.HostGone().IsYes() && m.UnreadFor < model.FailureAfter {
			return model.Wait{
				Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect},
				Message:  fmt.Sprintf("%s yet: the Node of Machine %s could not be read (%s)", what, m.Name, m.Node.Reason),
				Blockers: []model.Blocker{machineBlocker(m, fmt.Sprintf("wait until the workload API responds, or has been unreachable for %s", model.FailureAfter))},
				Recheck:  later,
			}, true
		}
	}
	return model.Wait{}, false
}
