package soak

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// targets name servers by their role, because the names of Machines differ from run to run.
var targets = []string{"oldest", "newest", "leader", "follower", "leaving"}

// choose returns the oldest Machine with a role, or else the newest Machine.
func (o *operator) choose(machines []clusterv1.Machine, target string) *clusterv1.Machine {
	if len(machines) == 0 {
		harness.Require(errors.New("the control plane has no Machine"))
	}
	slices.SortFunc(machines, func(a, b clusterv1.Machine) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, m := range machines {
		member, votes := o.voterOf(&m)
		roles := map[string]bool{"oldest": true, "leader": member.Leader, "follower": votes && !member.Leader, "leaving": !m.DeletionTimestamp.IsZero()}
		if roles[target] {
			return &m
		}
	}
	return &machines[len(machines)-1]
}

func (o *operator) voterOf(m *clusterv1.Machine) (probe.Member, bool) {
	members, _ := o.Members.Current()
	for _, member := range members {
		if !member.Learner && member.Node == cmp.Or(m.Status.NodeRef.Name, probe.Hostname(m), m.Name) {
			return member, true
		}
	}
	return probe.Member{}, false
}

// candidates returns the servers that may fail now. There are none unless etcd has enough voters, each voter answers,
// and no member is about to be removed (assumption 6 of docs/safety.md).
func (o *operator) candidates(ctx context.Context, voters int) []clusterv1.Machine {
	machines, err := o.Servers(ctx)
	if err != nil {
		return nil
	}
	var out []clusterv1.Machine
	for _, m := range machines {
		member, votes := o.voterOf(&m)
		if !votes {
			continue
		}
		drained := conditions.GetReason(&m, clusterv1.MachineDeletingCondition) == clusterv1.MachineDeletingWaitingForPreTerminateHookReason
		if drained || o.Hurt[m.Name] != nil || o.AskMember(ctx, member) != nil {
			return nil
		}
		voters--
		if m.Status.NodeRef.IsDefined() {
			out = append(out, m)
		}
	}
	if voters > 0 {
		return nil
	}
	return out
}

// inject causes a fault as soon as the cluster tolerates one. If the cluster comes to rest before, the step is skipped.
func (o *operator) inject(ctx context.Context, target, fault string, voters int, cause func(*clusterv1.Machine)) {
	var machines []clusterv1.Machine
	began := time.Now()
	o.poll(ctx, func(ctx context.Context) bool {
		machines = o.candidates(ctx, voters)
		return len(machines) > 0 || o.quiet(began) > lullTime
	})
	if len(machines) == 0 {
		o.skipped++
		o.Run.Note("the step is skipped: the cluster does not tolerate a failure")
		return
	}
	m := o.choose(machines, target)
	o.beginFault(m, fault)
	cause(m)
}

func (o *operator) beginFault(m *clusterv1.Machine, fault string) {
	o.Run.Note("%s: %s", m.Name, fault)
	o.Run.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: m.Name, Node: m.Status.NodeRef.Name, Object: fault})
}

// endFault ends the fault of a host, unless the host was deleted meanwhile.
func (o *operator) endFault(ctx context.Context, m *clusterv1.Machine, remedy control.Fault) {
	host := m.Spec.InfrastructureRef.Name
	o.retry(ctx, func(ctx context.Context) error {
		if hosts, err := o.Run.Lab.MachineNames(ctx); err != nil || !slices.Contains(hosts, host) {
			return err
		}
		return o.Run.Lab.Disturb(ctx, host, remedy)
	})
	o.Run.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: m.Name, Node: m.Status.NodeRef.Name})
}

func untilHealed(fault, remedy control.Fault) action {
	return func(o *operator, ctx context.Context, target string) {
		o.inject(ctx, target, string(fault), 3, func(m *clusterv1.Machine) {
			o.Disturb(ctx, m, fault)
			o.remedies[m] = remedy
		})
	}
}

func (o *operator) heal(ctx context.Context, _ string) {
	for m, remedy := range o.remedies {
		o.endFault(ctx, m, remedy)
	}
	clear(o.remedies)
}

// reboot is the only fault that may cost the quorum, because the host comes back at once.
func (o *operator) reboot(ctx context.Context, target string) {
	o.inject(ctx, target, "reboot", 1, func(m *clusterv1.Machine) {
		o.Disturb(ctx, m, control.Kill)
		o.endFault(ctx, m, control.Boot)
	})
}

func (o *operator) destroy(ctx context.Context, target string) {
	o.inject(ctx, target, "destroy", 3, func(m *clusterv1.Machine) { o.KillHost(ctx, m) })
}

func (o *operator) dropNode(ctx context.Context, target string) {
	o.inject(ctx, target, timeline.NodeDeleted, 3, func(m *clusterv1.Machine) {
		o.inWorkload(ctx, func(ctx context.Context, workload client.Client) { o.DeleteNode(ctx, workload, m) })
	})
}
