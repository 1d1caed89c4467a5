package endpoint

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// endpointLost is how long the load balancer accepts all data without forwarding any.
const endpointLost = time.Minute

// Blackhole is the scenario endpoint-blackhole.
var Blackhole = harness.Scenario{
	Name: "endpoint-blackhole",
	Purpose: "The load balancer of the API forwards nothing for 60 seconds during an upgrade. Drover waits, and the upgrade " +
		"completes afterwards.",
	Play: playEndpointBlackhole,
}

func playEndpointBlackhole(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "blackhole", Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	c.AskForUpgrade(ctx)
	r.WaitEvent(ctx, "the replacement to join", timeline.Event{Kind: timeline.MemberAdded, At: c.Began})
	machines := harness.Must(c.Servers(ctx))
	lost := time.Now()
	c.LoseEndpoint(ctx, func() { harness.Require(await.Duration(ctx, endpointLost)) })
	for _, m := range machines {
		if m.Spec.Version == harness.VersionNew {
			continue // it is joining
		}
		checkStayedReady(ctx, c, &m, lost)
	}
	c.End(ctx, harness.VersionNew)
	made := timeline.ServersCreated(r.Log.Events())
	r.Check("control plane", "one replacement was made", made == 2, "%d servers were ever created", made)
}

// checkStayedReady records that a Node has been Ready without a break since before the endpoint was lost.
func checkStayedReady(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine, lost time.Time) {
	node := &corev1.Node{}
	harness.Require(c.Run.WaitFor(ctx, "the Node of "+m.Name+" to be read", func(ctx context.Context) (bool, string, error) {
		return true, "", c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node)
	}))
	ready := harness.ReadyCondition(node)
	since := ready.LastTransitionTime.Time
	c.Run.Check(m.Name, "its Node stayed Ready while the endpoint was lost", ready.Status == corev1.ConditionTrue && since.Before(lost),
		"Ready is %s since %s, the endpoint was lost at %s", ready.Status, since.Format(time.TimeOnly), lost.Format(time.TimeOnly))
}
