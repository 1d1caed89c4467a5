package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// WaitForJoinBeforeRelease is the name of the rule below.
const WaitForJoinBeforeRelease = "wait_for_join_before_release"

// waitForJoinBeforeRelease holds a server that was deleted while joining, if the
// cluster could not lose the server again: between the release of the Machine and
// the end of its host, the server can become a voter. Once etcd lists the member,
// the server leaves like every other. A server that does not join soon is kept out by a
// placeholder (ADR 23).
var waitForJoinBeforeRelease = Rule{
	Name:     WaitForJoinBeforeRelease,
	Activity: Removing,
	Runbook:  model.RunbookSeveralDeleted,
	Why:      "A server that is released while joining can become a voter before the host is deleted, which costs the quorum.",
	Step:     MemberRemoval,
	Next:     "the Machine is released while a placeholder in etcd prevents a join; a server that joins before is removed like every other",
	Options: []Option{
		{text: "no action is needed while all etcd members are healthy"},
		{text: "do not stop the host, and do not delete the infrastructure machine of a host that runs: the server may become a voter at any moment"},
	},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if v.stage != drained || !v.ControlPlane.HasMembers() || !v.Etcd.Members.Known {
			return pass()
		}
		if !v.mayJoin(m) || v.Etcd.Placeholder != 0 {
			return pass()
		}
		w := model.Wait{Cause: model.CauseWork, Machine: m.Name, Recheck: min(v.joinTimeLeft(m), shortly)}
		if other := v.removalOfAnother(m); other != nil {
			w.Message = fmt.Sprintf("Machine %s was deleted while joining, and waits until RKE2 has removed the etcd member of Machine %s: the cluster must not lose both", m.Name, other.Name)
			w.Blockers = []model.Blocker{v.removalBlocker(other)}
			return wait(w)
		}
		if unstarted, ok := v.unstartedMember(); ok {
			w.Message = fmt.Sprintf("Machine %s was deleted while joining, and etcd lists a member that has not started and may belong to the Machine", m.Name)
			w.Blockers = memberBlockers([]model.Member{unstarted}, "wait until the member starts, or until RKE2 removes the member after 5 minutes")
			return wait(w)
		}
		verdict := quorum.AfterJoinAndLoss(v.Etcd.Members.Value)
		if verdict.OK {
			return pass()
		}
		if v.canBlockJoin(m) {
			return do(model.BlockJoins{Machine: m.Name})
		}
		w.Message = fmt.Sprintf("Machine %s was deleted while joining, and the cluster could not lose the server again (%s); "+
			"the Machine is released when Drover has blocked the join, after %s if etcd is healthy, and a member that joins before is removed first", m.Name, verdict.Why, model.FailureAfter)
		w.Blockers = []model.Blocker{machineBlocker(m, "wait until Drover has blocked the join")}
		return wait(w)
	},
}

// unstartedMember returns a member that no Machine is known for because the member
// has no name yet. A member gets its name within two seconds.
func (v *view) unstartedMember() (model.Member, bool) {
	i := slices.IndexFunc(v.Etcd.Members.Value, func(m model.Member) bool { return m.Machine == "" && !m.Started() })
	if i < 0 {
		return model.Member{}, false
	}
	return v.Etcd.Members.Value[i], true
}
