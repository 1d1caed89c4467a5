package plan

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// Requeue times. A watch reports changes of the two API servers, but not changes
// of etcd's member list and health.
const (
	// soon is for changes of etcd's member list that are expected within moments.
	soon = 500 * time.Millisecond
	// shortly is for a member that is about to be promoted or to respond.
	shortly = 2 * time.Second
	// later is for states that only an operator or another controller can end, and
	// that no watch reports.
	later = 15 * time.Second
)

func machineBlocker(m *model.Machine, unblock string) model.Blocker {
	return model.Blocker{Kind: "Machine", Name: m.Name, Since: m.LastProgress(), Unblock: unblock}
}

func memberBlockers(members []model.Member, unblock string) []model.Blocker {
	out := make([]model.Blocker, 0, len(members))
	for _, m := range members {
		out = append(out, model.Blocker{Kind: model.BlockerMember, Name: m.Label(), Since: m.Answers.At, Unblock: unblock})
	}
	return out
}

// removalBlocker is a server whose member RKE2 removes.
func (v *view) removalBlocker(m *model.Machine) model.Blocker {
	return model.Blocker{Kind: "Node", Name: m.NodeName, Since: v.Now.Add(-m.Node.Value.RemovalRequestedFor), Unblock: "wait until RKE2 has removed that member"}
}

func (v *view) controlPlaneBlocker(unblock string) model.Blocker {
	return model.Blocker{Kind: "RKE2ControlPlane", Name: v.ControlPlane.Name, Unblock: unblock}
}

func (v *view) clusterBlocker(unblock string) model.Blocker {
	return model.Blocker{Kind: "Cluster", Name: v.Cluster.Name, Unblock: unblock}
}

// unknownMembers is the wait of every rule that needs etcd's member list while
// the list is unknown.
func (v *view) unknownMembers(machine, what string) model.Wait {
	reason := cmp.Or(v.Etcd.Members.Reason, "the list was not read yet")
	return v.withoutRoute(model.Wait{
		Cause: model.CauseUnreachable, Remedies: []model.WaitRemedy{model.RemedyReconnect, model.RemedyRepairServer},
		Machine: machine,
		Message: fmt.Sprintf("%s: etcd's member list is unknown (%s)", what, reason),
		Blockers: []model.Blocker{{
			Kind: "etcd", Name: v.Cluster.Name, Since: v.Etcd.Members.At,
			Unblock: "wait until a voter responds through the workload API",
		}},
		Recheck: 5 * time.Second,
	})
}

// quorumBlocked is the wait for a verdict that says no.
func (v *view) quorumBlocked(machine, what string, verdict quorum.Verdict) model.Wait {
	blockers := memberBlockers(verdict.Members, "wait until the member is healthy, or repair the member")
	remedies := []model.WaitRemedy{model.RemedyRepairServer}
	for i, member := range verdict.Members {
		switch m, _ := v.MachineByName(member.Machine); {
		case m.Deleting:
			blockers[i].Unblock = "repair the member; its Machine is already being deleted"
		case problemLasts(&m):
			blockers[i].Unblock = "repair the member, or delete its Machine"
			remedies = []model.WaitRemedy{model.RemedyRepairServer, model.RemedyDeleteMachine}
		}
	}
	if len(blockers) == 0 {
		blockers = []model.Blocker{v.controlPlaneBlocker("add a server")}
	}
	return model.Wait{
		Cause: model.CauseUnhealthy, Remedies: remedies,
		Machine: machine, Message: what + ": " + verdict.Why, Blockers: blockers, Recheck: shortly,
	}
}

// problemLasts reports whether there is evidence for the advice to delete a Machine. In a healthy rollout, too, a server
// starts, lags or misses a request.
func problemLasts(m *model.Machine) bool {
	return max(m.UnreachableFor, m.UnhealthyFor) >= model.FailureAfter
}

// detail is the Machine controller's own text about a deletion, for messages.
func detail(m *model.Machine) string {
	if m.Detail == "" {
		return ""
	}
	return ": " + m.Detail
}

func hookNames(hooks []model.Hook) string {
	names := make([]string, 0, len(hooks))
	for _, h := range hooks {
		if h.Owner == "" {
			names = append(names, h.Name)
			continue
		}
		names = append(names, h.Name+" of "+h.Owner)
	}
	return strings.Join(names, ", ")
}
