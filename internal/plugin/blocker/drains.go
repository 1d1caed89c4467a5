package blocker

import (
	"context"
	"time"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload/drainrule"
	"github.com/drover-project/drover/internal/workload/pdb"
)

// Drains returns the running drains that have a timeout.
func (f Finder) Drains(ctx context.Context, s *scope.Scope, observed model.Observation) []explain.Drain {
	var out []explain.Drain
	for _, m := range observed.Machines {
		machine := s.Machines[m.Name]
		if !isBeingDrained(m) || machine == nil {
			continue
		}
		_, ends := drainTimes(m, machine)
		if ends.IsZero() {
			continue
		}
		d := explain.Drain{
			Machine: m.Name, InPlace: !m.Deleting, TimeoutSeconds: ptr.Deref(machine.Spec.Deletion.NodeDrainTimeoutSeconds, 0), EndsAt: ends,
			AtStake: model.ProtectedPods{Unknown: true},
		}
		if f.Workload != nil {
			rules, _ := drainrule.For(ctx, f.Client, s.Cluster, machine) // without the permission, the default applies
			if names, err := pdb.Protected(ctx, f.Workload, rules, m.NodeName); err == nil {
				d.AtStake = model.Protect(names)
			}
		}
		out = append(out, d)
	}
	return out
}

// isBeingDrained reports whether the drain of a Node is running.
func isBeingDrained(m model.Machine) bool {
	if !Concerns(m) || m.NodeName == "" {
		return false
	}
	// Concerns is true for a Machine that stays only during the drain before a restart.
	return !m.Deleting || m.Phase == model.PhaseDraining
}

// drainTimes returns when a running drain began, and when its timeout ends. The Machine controller counts from the
// first eviction, and not from the deletion of the Machine. A time is zero if it is unknown, or if there is no timeout.
func drainTimes(m model.Machine, machine *clusterv1.Machine) (began, ends time.Time) {
	began = m.PhaseSince
	timeout := time.Duration(ptr.Deref(machine.Spec.Deletion.NodeDrainTimeoutSeconds, 0)) * time.Second
	if !began.IsZero() {
		ends = began.Add(timeout)
	}
	if !m.Deleting {
		r, _ := restart.RecordOf(machine)
		began, ends = r.Since.Time, r.DrainEndsAt.Time
	}
	if timeout <= 0 {
		return began, time.Time{}
	}
	return began, ends
}
