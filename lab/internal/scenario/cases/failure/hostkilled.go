package failure

import (
	"context"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// HostKilledRemoved is the scenario host-killed-removed.
var HostKilledRemoved = harness.Scenario{
	Name: "host-killed-removed",
	Purpose: "A host loses power after the drain and the removal of its etcd member, before the infrastructure provider " +
		"deletes the host.",
	Short: true,
	Play:  playHostKilledRemoved,
}

func playHostKilledRemoved(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "removed", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 120}, harness.BriefSeconds)
	victim := c.Follower(ctx)
	host := harness.Object(harness.LabMachineKind, victim.Spec.InfrastructureRef.Name, nil)
	// A cloud that takes its time.
	c.Annotate(ctx, host, clusterv1.PausedAnnotation, "scenario")
	c.DeleteMachine(ctx, victim)
	r.WaitEvent(ctx, "the member of "+victim.Name+" to go", timeline.Event{Kind: timeline.MemberGone, Node: victim.Status.NodeRef.Name})
	r.Note("the host of %s loses its power", victim.Name)
	c.Disturb(ctx, victim, control.Kill)
	harness.Require(r.WaitFor(ctx, "core to have the infrastructure destroyed", func(ctx context.Context) (bool, string, error) {
		err := r.Management.Get(ctx, client.ObjectKeyFromObject(host), host)
		return err == nil && host.GetDeletionTimestamp() != nil, "not yet", err
	}))
	c.Annotate(ctx, host, clusterv1.PausedAnnotation, nil)
	c.End(ctx, harness.VersionOld)
}
