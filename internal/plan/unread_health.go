package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// mayBeHealthy reports whether a server is healthy as far as it could be read. A step that needs a healthy server asks
// IsHealthy. A step that creates or deletes a Machine because a server is not healthy asks here.
func (v *view) mayBeHealthy(m *model.Machine) bool {
	_, unread := v.UnreadHealth(m)
	return unread || v.IsHealthy(m)
}

// unreadAPI returns why the pod of the API server could not be read, although the kubelet reports.
func unreadAPI(m *model.Machine) (reason string, unread bool) {
	pod, observed := m.Components["kube-apiserver"]
	return pod.Reason, observed && !pod.Known && kubeletReports(m)
}

// isKnownToServeAPI is servesAPI for a step that is right only if the API server works.
func isKnownToServeAPI(m *model.Machine) bool {
	_, unread := unreadAPI(m)
	return servesAPI(m) && !unread
}

// unreadWait returns the wait of a leaving server for another server whose health could not be read, or else for an
// unhealthy one whose API server could not be read.
func (v *view) unreadWait(m *model.Machine) (model.Wait, bool) {
	waitFor := func(subject string, unreadOf func(*model.Machine) (string, bool)) (model.Wait, bool) {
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
	if w, unread := waitFor("the health", v.UnreadHealth); unread {
		return w, true
	}
	return waitFor("the state of the API server", unreadAPI)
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
