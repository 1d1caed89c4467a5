package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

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
	case m.HostGone().IsYes():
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
	w.Message = fmt.Sprintf("Machine %s is joining and waits for %s%s", m.Name, what, startProblems(m))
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

// joinerWait is the wait of a Machine that is held for a joining server.
func (v *view) joinerWait(joiner *model.Machine, held string) model.Wait {
	if joiner.InheritedNode == "" {
		return v.joiningWait(joiner, held)
	}
	w := v.inheritedWait(joiner)
	w.Machine = held
	return w
}

// neverBecameAServer reports whether the cluster has never answered and the
// Machine has no Node: then there is no member list to ask for and nothing to
// lose.
func (v *view) neverBecameAServer(m *model.Machine) bool {
	return !v.ControlPlane.Initialized && m.NodeName == ""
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

// canBlockJoin reports whether a placeholder keeps the server out. An unmatched member
// may show that the server has joined already.
func (v *view) canBlockJoin(m *model.Machine) bool {
	members := v.Etcd.Members.Value
	isUnmatched := func(member model.Member) bool { return member.Machine == "" && !v.IsUnmanaged(member) }
	return m.SeenFor >= model.FailureAfter && quorum.Join(members).OK && !slices.ContainsFunc(members, isUnmatched)
}

// mayJoin reports whether the Machine's host may be about to join: the server has
// never been seen in the cluster, and not too much time has passed. The host may
// run before its infrastructure provider reports the host.
func (v *view) mayJoin(m *model.Machine) bool {
	_, listed := v.MemberOf(m.Name)
	neverSeen := !listed && m.NodeName == ""
	return neverSeen && !m.HostGone().IsYes() && v.joinTimeLeft(m) > 0
}

// neverJoined reports whether a server has no Node and is too late to get one.
func (v *view) neverJoined(m *model.Machine) bool {
	return m.NodeName == "" && m.InfrastructureReady && v.joinTimeLeft(m) <= 0
}

// joinTimeLeft is how long the Machine's host may still take to join.
func (v *view) joinTimeLeft(m *model.Machine) time.Duration { return model.JoinTime - m.SeenFor }
