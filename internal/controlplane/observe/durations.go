package observe

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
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
	if len(evidence(&observed)) == 0 && !observed.Watched {
		return 0
	}
	return evidenceInterval
}

// evidence returns the durations of the current states that can prove a failure.
func evidence(observed *model.Observation) map[string]*time.Duration {
	facts := map[string]*time.Duration{}
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if observed.Unreachable(m) {
			// If the kubelet reported in the meantime, ReadySince differs and the
			// duration starts again.
			facts[fmt.Sprintf("unreachable %s %d", m.UID, m.Node.Value.ReadySince.Unix())] = &m.UnreachableFor
		}
		member, listed := observed.MemberOf(m.Name)
		memberIsInDoubt := listed && !member.Healthy() // IsUnhealthy leaves out a member that is unreachable
		if observed.IsUnhealthy(m) || memberIsInDoubt {
			// A host that is back after a reboot begins with zero.
			facts[fmt.Sprintf("unhealthy %s %s %s %t", m.UID, member.Label(), m.NodeName, m.NodeName != "" && observed.Unreachable(m))] = &m.UnhealthyFor
		}
	}
	for i := range observed.Etcd.Members.Value {
		if m := &observed.Etcd.Members.Value[i]; m.Machine == "" {
			facts[fmt.Sprintf("unmatched %x", m.ID)] = &m.UnmatchedFor
		}
	}
	return facts
}

// durations sets how long states have lasted, measured with Drover's own clock.
// Timestamps from other machines are never compared with that clock.
func (o *Observer) durations(s *scope.Scope, observed *model.Observation, healthy *healthyPeriod) {
	ages, facts := map[string]*time.Duration{}, evidence(observed)
	if healthy != nil {
		facts["healthy "+healthy.restarts+" "+healthy.servers] = &observed.HealthyFor
	}
	if len(observed.FailingChecks) > 0 {
		facts["checks fail"] = &observed.FailingFor
	}
	for i := range observed.Machines {
		m := &observed.Machines[i]
		ages["Machine "+m.UID] = &m.SeenFor
		if m.Node.Value.Excluded {
			facts["excluded "+m.UID] = &m.Node.Value.ExcludedFor
		}
		if m.Node.Value.RemovalRequested {
			facts["removal requested "+m.UID] = &m.Node.Value.RemovalRequestedFor
		}
	}
	if r := observed.Restore; r != nil && r.OnHost && !observed.WorkloadObserved() {
		facts["restore without API "+r.Name] = &r.WithoutAPIFor
	}
	if outage := observed.Cluster.EndpointOutage; outage != nil {
		facts["endpoint down"] = &outage.For
	}
	if vip := observed.Cluster.VirtualIP; vip != nil {
		ages["virtual IP "+vip.Term] = &vip.HeldFor
	}
	if chart := observed.PendingChart; chart != nil {
		ages["pending chart"] = &chart.For
	}
	attemptAge(s, observed, ages)
	complete := changeAges(s, observed, ages)
	o.memory.measure(string(s.Cluster.UID), observed.Now, ages, facts)
	complete()
	o.progress.follow(string(s.Cluster.UID), observed)
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if limit := observed.ControlPlane.Remediation.UnreachableLimit; m.Unhealthy == nil && limit > 0 && m.UnreachableFor >= limit {
			m.Unhealthy = &model.RemediationRequest{
				Since: observed.Now.Add(-m.UnreachableFor), ByDrover: true,
				Why: fmt.Sprintf("neither its Node nor its etcd member has responded for %s (spec.remediation.unreachableSeconds)", limit),
			}
		}
	}
}
