package observe

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// evidenceInterval is the time between two observations while evidence accumulates.
	evidenceInterval = 15 * time.Second
	// maxGap is the longest time between two observations through which a state counts as
	// uninterrupted. The gap is shorter than model.FailureAfter, so that two observations
	// never prove a failure.
	maxGap = evidenceInterval + workload.LongestObservation + 5*time.Second
)

// Recheck returns the time until the next observation that lets the evidence of a failure
// or of watched health accumulate, zero if there is no such evidence.
func Recheck(observed model.Observation) time.Duration {
	if !hasEvidence(&observed) && !observed.Watched {
		return 0
	}
	return evidenceInterval
}

// hasEvidence reports whether a current state can prove a failure if it lasts.
func hasEvidence(observed *model.Observation) bool {
	mayFail := func(m model.Machine) bool { return observed.Unreachable(&m).IsYes() || isInDoubt(observed, &m) }
	isUnmatched := func(m model.Member) bool { return m.Machine == "" }
	return slices.ContainsFunc(observed.Machines, mayFail) || slices.ContainsFunc(observed.Etcd.Members.Value, isUnmatched) || len(observed.UnmatchedNodes) > 0
}

// isInDoubt reports whether a server is unhealthy, or its member is unreachable, which IsUnhealthy leaves out. The first
// route to a member is its mirror pod, so an unreachable member proves nothing while the cluster refuses such pods.
func isInDoubt(observed *model.Observation, m *model.Machine) bool {
	member, listed := observed.MemberOf(m.Name)
	return observed.IsUnhealthy(m) || (listed && !member.Healthy() && m.MirrorRefusal == "")
}

// durations sets how long states have lasted, measured with Drover's own clock.
// Timestamps from other machines are never compared with that clock.
func (o *Observer) durations(s *scope.Scope, observed *model.Observation, healthy *healthyPeriod) {
	t := o.memory.timers(string(s.Cluster.UID), observed.Now)
	if healthy != nil {
		observed.HealthyFor = t.uninterrupted("healthy " + healthy.restarts + " " + healthy.servers)
	}
	if len(observed.FailingChecks) > 0 {
		observed.FailingFor = t.uninterrupted("checks fail")
	}
	for i := range observed.Machines {
		t.measureServer(s, observed, &observed.Machines[i])
	}
	for i := range observed.Etcd.Members.Value {
		t.measureMember(observed, &observed.Etcd.Members.Value[i])
	}
	for i, node := range observed.UnmatchedNodes {
		observed.UnmatchedNodes[i].For = t.uninterrupted("unmatched Node " + node.Name)
	}
	if r := observed.Restore; r != nil && r.OnHost && !observed.WorkloadObserved() {
		r.WithoutAPIFor = t.uninterrupted("restore without API " + r.Name)
	}
	if r := s.Operation.Rotating(); r != nil && r.Step == model.RotationCall {
		attempt := &observed.Rotation.Attempt
		attempt.For = t.age(fmt.Sprintf("attempt %s %d %s", r.Mark(), r.Attempt.Number, attempt.State))
	}
	if outage := observed.Cluster.EndpointOutage; outage != nil {
		outage.For = t.uninterrupted("endpoint down")
	}
	if vip := observed.Cluster.VirtualIP; vip != nil {
		vip.HeldFor = t.age("virtual IP " + vip.Term)
	}
	if chart := observed.PendingChart; chart != nil {
		chart.For = t.age(fmt.Sprint("pending chart ", chart.PodsLeft))
	}
	o.memory.keep(string(s.Cluster.UID), t)
	o.progress.follow(string(s.Cluster.UID), observed)
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if limit := observed.ControlPlane.Remediation.UnreachableLimit; m.Unhealthy == nil && limit > 0 && m.UnreachableFor >= limit {
			m.Unhealthy = &model.RemediationRequest{
				Since: observed.Now.Add(-m.UnreachableFor), ByDrover: true,
				Why: m.Silence(limit) + " (spec.remediation.unreachableSeconds)",
			}
		}
	}
}

// measureMember sets the durations of an etcd member. For the mirror pods, see isInDoubt.
func (t timers) measureMember(observed *model.Observation, m *model.Member) {
	if m.Machine == "" {
		m.UnmatchedFor = t.uninterrupted(fmt.Sprintf("unmatched %x", m.ID))
	}
	if !m.Responds().IsUnread() {
		return
	}
	if server, _ := observed.MachineByName(m.Machine); server.MirrorRefusal == "" {
		m.SilentFor = t.uninterrupted(fmt.Sprintf("silent %x %t", m.ID, server.KubeletReports().IsYes()))
	}
}

// measureServer sets the durations of a Machine, its Node and its change in place.
func (t timers) measureServer(s *scope.Scope, observed *model.Observation, m *model.Machine) {
	m.SeenFor = t.age("Machine " + m.UID)
	if observed.Unreachable(m).IsYes() {
		// If the kubelet reported in the meantime, ReadySince differs and the duration starts again.
		m.UnreachableFor = t.uninterrupted(fmt.Sprintf("unreachable %s %d", m.UID, m.Node.Value.ReadySince.Unix()))
	}
	if isInDoubt(observed, m) {
		// A host that is back after a reboot begins with zero.
		member, _ := observed.MemberOf(m.Name)
		m.UnhealthyFor = t.uninterrupted(fmt.Sprintf("unhealthy %s %s %s %t", m.UID, member.Label(), m.NodeName, m.NodeName != "" && observed.Unreachable(m).IsYes()))
	}
	if m.NodeIsUnread() && !observed.ControlPlane.HasMembers() { // with members, Drover waits for their list
		m.UnreadFor = t.age("unread " + m.UID)
	}
	if m.Node.Value.Excluded {
		m.Node.Value.ExcludedFor = t.uninterrupted("excluded " + m.UID)
	}
	if m.Node.Value.RemovalRequested {
		m.Node.Value.RemovalRequestedFor = t.uninterrupted("removal requested " + m.UID)
	}
	if c := m.Change; c != nil {
		r, _ := restart.RecordOf(s.Machines[m.Name])
		step := t.age(fmt.Sprintf("change %s %s", r.ID, r.Step))
		c.For = t.age(fmt.Sprintf("change %s %s %s", r.ID, r.Step, r.State))
		c.Late = r.Step == model.StepSwitch && step > r.LateAfter()
		c.Overdue = r.Step == model.StepSwitch && step > r.OverdueAfter()
	}
}
