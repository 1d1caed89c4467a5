package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// KeepQuorumDuringRestart is the name of the rule below.
const KeepQuorumDuringRestart = "keep_quorum_during_restart"

// keepQuorumDuringRestart checks after the drain what was true when the server was chosen.
var keepQuorumDuringRestart = Rule{
	Name:     KeepQuorumDuringRestart,
	Activity: Restarting,
	Patience: stepPatience,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "A server may stop only if the others keep quorum. Only a control plane with one server, or a rotation with acceptOutage, accepts an outage.",
	Next:     "another voter leads and RKE2 restarts",
	Options:  []Option{{text: "repair the servers with unhealthy members", deletion: ", or delete their Machines"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		if m := v.announced(); m != nil {
			if w, unsafe := v.cannotRestart(m); unsafe {
				return wait(w)
			}
		}
		return pass()
	},
}

// cannotRestart returns a wait unless the other servers can do without m for a while.
func (v *view) cannotRestart(m *model.Machine) (model.Wait, bool) {
	what := fmt.Sprintf("Machine %s can't restart", m.Name)
	if v.membersAreUnknown() {
		return v.unknownMembers(m.Name, what), true
	}
	if other := v.removalOfAnother(nil); other != nil {
		return model.Wait{
			Cause:   model.CauseWork,
			Machine: m.Name, Message: fmt.Sprintf("%s while RKE2 removes the etcd member of Machine %s", what, other.Name),
			Blockers: []model.Blocker{v.removalBlocker(other)}, Recheck: soon,
		}, true
	}
	verdict := quorum.Verdict{OK: true}
	switch {
	case v.isAlone():
	case v.ControlPlane.HasMembers():
		member, _ := v.MemberOf(m.Name)
		verdict = quorum.AfterLoss(v.Etcd.Members.Value, member.ID)
	case v.ControlPlane.Datastore == model.Inaccessible:
		verdict = quorum.Verdict{Why: "Drover has no access to etcd, and another server exists"}
	default:
		verdict = quorum.Verdict{OK: v.anotherIsReady(m) || len(v.staying) == 1, Why: "no other server is healthy"}
	}
	if verdict.OK {
		return model.Wait{}, false
	}
	if v.allowed.worksOn == forRotation && v.onlyOutageHelps(m) {
		message := fmt.Sprintf("%s for rotation %s without a short outage: %s", what, v.Rotation.Name, verdict.Why)
		return forOperator(v.rotationWait(message, "repair the other servers, or "+acceptOutage), model.CauseConfirmation, model.RemedyRepairServer, model.RemedyAcceptOutage), !v.Rotation.OutageAccepted
	}
	for _, member := range v.Etcd.Members.Value {
		if member.Machine != m.Name && member.Voter() && !member.Healthy() {
			verdict.Members = append(verdict.Members, member)
		}
	}
	return v.quorumBlocked(m.Name, what, verdict), true
}
