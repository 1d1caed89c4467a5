package report

import (
	"cmp"
	"slices"
	"strings"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// Limits of the status schema.
const (
	maxMembers    = 32
	maxMemberText = 512
)

// etcdStatus returns the membership of etcd. What is unknown is left out, after the same grace as for conditions.
func (r reporter) etcdStatus() *controlplanev1.EtcdStatus {
	switch last := r.ControlPlane.Status.Etcd; {
	case r.Observation.ControlPlane.Datastore == model.External, !r.initialized():
		return nil
	case !r.Observation.ControlPlane.HasMembers():
		return &controlplanev1.EtcdStatus{}
	case r.keepsLastConditions() && last != nil:
		return last.DeepCopy()
	}
	out := &controlplanev1.EtcdStatus{}
	if q := quorum.StateOf(r.Observation); q.Confirmed || q.Lost {
		out.FailureTolerance = new(int32(q.Tolerance))
	}
	if !r.Observation.Etcd.Members.Known {
		return out
	}
	for _, m := range r.Observation.Etcd.Members.Value {
		out.Members = append(out.Members, memberStatus(m))
	}
	slices.SortStableFunc(out.Members, func(a, b controlplanev1.EtcdMemberStatus) int { return cmp.Compare(a.Name, b.Name) })
	out.Members = out.Members[:min(len(out.Members), maxMembers)]
	return out
}

func memberStatus(m model.Member) controlplanev1.EtcdMemberStatus {
	role := controlplanev1.EtcdVoter
	if m.Learner {
		role = controlplanev1.EtcdLearner
	} else if m.Leader {
		role = controlplanev1.EtcdLeader
	}
	// The text of an error can differ in each attempt. The condition EtcdClusterHealthy contains the text.
	m.Answers.Reason = ""
	m.Alarms = slices.Sorted(slices.Values(m.Alarms))
	problem, _ := m.UnhealthyReason()
	return controlplanev1.EtcdMemberStatus{
		Name: shorten.To(maxMemberText, model.Stable(m.Label())), Machine: m.Machine, Role: role,
		Problem: shorten.To(maxMemberText, model.Stable(strings.TrimSuffix(problem, ": "))),
	}
}
