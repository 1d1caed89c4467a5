package observe

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// durations sets how long states have lasted, measured with Drover's own clock.
// Timestamps from other machines are never compared with that clock.
func (o *Observer) durations(s *scope.Scope, snap *model.Snapshot) {
	facts := map[string]*time.Duration{}
	for i := range snap.Machines {
		m := &snap.Machines[i]
		facts["Machine "+m.UID] = &m.SeenFor
		if snap.Unreachable(m) {
			// If the kubelet reported in the meantime, ReadySince differs and the
			// duration starts again.
			facts[fmt.Sprintf("unreachable %s %d", m.UID, m.Node.Value.ReadySince.Unix())] = &m.UnreachableFor
		}
		if member, _ := snap.MemberOf(m.Name); snap.IsUnhealthy(m) {
			facts[fmt.Sprintf("unhealthy %s %s %s", m.UID, member.Label(), m.NodeName)] = &m.UnhealthyFor
		}
		if m.Node.Value.Excluded {
			facts["excluded "+m.UID] = &m.Node.Value.ExcludedFor
		}
		if m.Node.Value.RemovalRequested {
			facts["removal requested "+m.UID] = &m.Node.Value.RemovalRequestedFor
		}
	}
	for i := range snap.Etcd.Members.Value {
		if m := &snap.Etcd.Members.Value[i]; m.Machine == "" {
			facts[fmt.Sprintf("unmatched %x", m.ID)] = &m.UnmatchedFor
		}
	}
	o.memory.measure(string(s.Cluster.UID), snap.Now, facts)
	for i := range snap.Machines {
		m := &snap.Machines[i]
		if limit := snap.ControlPlane.Remediation.UnreachableLimit; m.Unhealthy == nil && limit > 0 && m.UnreachableFor >= limit {
			m.Unhealthy = &model.RemediationRequest{
				Since: snap.Now.Add(-m.UnreachableFor), ByDrover: true,
				Why: fmt.Sprintf("neither its Node nor its etcd member has responded for %s (spec.remediation.unreachableSeconds)", limit),
			}
		}
	}
}
