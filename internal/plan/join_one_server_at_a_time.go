package plan

import (
	"cmp"
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// JoinOneServerAtATime is the name of the rule below.
const JoinOneServerAtATime = "join_one_server_at_a_time"

// joinOneServerAtATime waits for a server that is joining. An outdated or
// surplus Machine that has not joined is deleted, because the change of the spec may correct the
// cause.
var joinOneServerAtATime = Rule{
	Name:     JoinOneServerAtATime,
	Activity: Adding,
	Runbook:  model.RunbookNoJoin,
	Why:      "etcd accepts one learner at a time, and each join shows that the next one can work.",
	Next:     "once the member of the server votes, the next server is created, or the server that it replaces leaves",
	Options:  []Option{checkJoiner, setSpecBack, useNoSurge},
	decide: func(v *view) (model.Decision, bool) {
		if len(v.staying) == 0 {
			return pass()
		}
		if v.membersAreUnknown() {
			return wait(v.unknownMembers("", "nothing is changed"))
		}
		m, ok := v.joining()
		if !ok {
			return pass()
		}
		if v.needNotJoin(m) {
			return v.deleteJoiner(m)
		}
		waits := []model.Wait{v.joiningWait(m, "")}
		if !m.UpToDate() && (v.ControlPlane.InPlace != model.InPlaceRequire || waits[0].NeedsOperator) {
			waits = append(waits, v.replacementHeld()...)
		}
		return wait(waits...)
	},
}

// joining returns the first staying Machine that is not yet a full server.
func (v *view) joining() (*model.Machine, bool) {
	for _, m := range v.staying {
		if !v.joined(m) && !v.HasLeft(m) {
			return m, true
		}
	}
	return nil, false
}

// joiningWait says what a joining Machine waits for. A step of the join that takes
// too long needs an operator.
func (v *view) joiningWait(m *model.Machine, held string) model.Wait {
	member, listed := v.MemberOf(m.Name)
	late := m.UnhealthyFor >= model.SlowJoin || (listed && m.UnhealthyFor >= model.FailureAfter)
	w := model.Wait{
		Cause: model.CauseJoin, Remedies: []model.WaitRemedy{model.RemedyRepairServer, model.RemedyChangeSpec},
		Machine: held, NeedsOperator: late,
		Recheck: later, // watches report the static pods and the Node of the Machine, but not the etcd member
	}
	what, unblock := "its Node to register", v.joinAdvice(m, late)
	switch {
	case m.HostGone():
		what = "nothing any more: its infrastructure machine no longer exists"
		w.Recheck = 0
	case !m.InfrastructureReady:
		what = "its infrastructure to be provisioned"
		w.Recheck = 0
		w.NeedsOperator = v.joinTimeLeft(m) <= 0
		w.Remedies = []model.WaitRemedy{model.RemedyCheckInfrastructure, model.RemedyChangeSpec}
		unblock = "wait for the infrastructure provider, or check the Machine's condition InfrastructureReady; " +
			"if a change of the spec is the cause, set the spec back"
	case listed && !member.Started():
		what = "its etcd member to start"
		w.Recheck = shortly
	case listed && member.Learner:
		what = "its etcd member to be promoted to a voter"
		w.Recheck = shortly
	case listed && member.Node != "":
		what = "Node " + member.Node + " to get the provider ID of the Machine, from the kubelet or the cloud-controller-manager"
	case listed && late:
		what += ": the etcd member votes, and kube-apiserver or the kubelet does not work"
	case listed: // every server votes before its Node registers
	case m.JoinUnanswered:
		what = "a server to answer its join request: RKE2 runs on the host, but etcd has no member of the Machine. " +
			"A load balancer may send the request back to the joining server (" + model.Manual + "operate/server-does-not-join.md)"
	case v.Cluster.Registration.Known && !v.Cluster.Registration.Value:
		what += "; " + v.Cluster.RegistrationAddress + " refuses connections from Drover, and new servers register there"
	case late:
		what += ": rke2-server has not started or has not reached the cluster"
	}
	what += hostReport(m)
	if o, found := v.problemOf(m); found {
		// No watch reports the texts of an infrastructure machine.
		what = o.what
		unblock = o.unblock
		w.Recheck = cmp.Or(w.Recheck, later)
		w = o.applyTo(w)
	}
	if listed && member.Voter() {
		unblock += "; do not stop the host, because the quorum may need its member"
	}
	w.Message = fmt.Sprintf("Machine %s is joining and waits for %s", m.Name, what)
	w.Blockers = []model.Blocker{machineBlocker(m, unblock)}
	return w
}

// joinAdvice says what ends the wait for a server whose host runs.
func (v *view) joinAdvice(m *model.Machine, late bool) string {
	switch member, listed := v.MemberOf(m.Name); {
	case late && v.isOnlyVoter(m):
		return "repair the server, or correct the spec and delete the Machine: a new server then takes over the data"
	case late:
		return "check the logs on the host; if a change of the spec is the cause, set the spec back, otherwise delete the Machine"
	case listed && member.Voter():
		return "wait until the Machine has a Node"
	default:
		return "wait until the Machine's etcd member is a voter"
	}
}
