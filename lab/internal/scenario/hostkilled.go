package scenario

import (
	"context"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// killHost stops a machine permanently, and skips the checks that this server can't pass.
func (c *Cluster) killHost(ctx context.Context, m *clusterv1.Machine) {
	c.r.Note("the host of %s loses its power", m.Name)
	c.disturb(ctx, m, control.Kill)
	c.hurt[m.Name] = append(c.hurt[m.Name], deadHost...)
}

var hostKilledRemoved = Scenario{
	Name: "host-killed-removed",
	Purpose: "A host loses power after the drain and the removal of its etcd member, before the infrastructure provider " +
		"deletes the host.",
	Short: true,
	play:  playHostKilledRemoved,
}

func playHostKilledRemoved(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "removed", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 120}, briefSeconds)
	victim := c.follower(ctx)
	host := object(labMachineKind, victim.Spec.InfrastructureRef.Name, nil)
	// A cloud that takes its time.
	c.annotate(ctx, host, clusterv1.PausedAnnotation, "scenario")
	c.deleteMachine(ctx, victim)
	r.waitEvent(ctx, "the member of "+victim.Name+" to go", timeline.Event{Kind: timeline.MemberGone, Node: victim.Status.NodeRef.Name})
	r.Note("the host of %s loses its power", victim.Name)
	c.disturb(ctx, victim, control.Kill)
	require(r.WaitFor(ctx, "core to have the infrastructure destroyed", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Get(ctx, client.ObjectKeyFromObject(host), host)
		return err == nil && host.GetDeletionTimestamp() != nil, "not yet", err
	}))
	c.annotate(ctx, host, clusterv1.PausedAnnotation, nil)
	c.end(ctx, versionOld)
}
