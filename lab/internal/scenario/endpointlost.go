package scenario

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// endpointLost is how long the load balancer accepts all data without forwarding any.
const endpointLost = time.Minute

var endpointBlackhole = Scenario{
	Name: "endpoint-blackhole",
	Purpose: "The load balancer of the API forwards nothing for 60 seconds during an upgrade. Drover waits, and the upgrade " +
		"completes afterwards.",
	play: playEndpointBlackhole,
}

func playEndpointBlackhole(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "blackhole", Servers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	c.askForUpgrade(ctx)
	r.waitEvent(ctx, "the replacement to join", timeline.Event{Kind: timeline.MemberAdded, At: c.began})
	machines := must(c.servers(ctx))
	lost := time.Now()
	c.loseEndpoint(ctx, func() { require(await.Duration(ctx, endpointLost)) })
	for _, m := range machines {
		if m.Spec.Version == versionNew {
			continue // it is joining
		}
		c.checkStayedReady(ctx, &m, lost)
	}
	c.end(ctx, versionNew)
	made := timeline.ServersCreated(r.Log.Events())
	r.Check("control plane", "one replacement was made", made == 2, "%d servers were ever created", made)
}

// checkStayedReady records that a Node has been Ready without a break since before the endpoint was lost.
func (c *Cluster) checkStayedReady(ctx context.Context, m *clusterv1.Machine, lost time.Time) {
	node := &corev1.Node{}
	require(c.r.WaitFor(ctx, "the Node of "+m.Name+" to be read", func(ctx context.Context) (bool, string, error) {
		return true, "", c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node)
	}))
	ready := readyCondition(node)
	since := ready.LastTransitionTime.Time
	c.r.Check(m.Name, "its Node stayed Ready while the endpoint was lost", ready.Status == corev1.ConditionTrue && since.Before(lost),
		"Ready is %s since %s, the endpoint was lost at %s", ready.Status, since.Format(time.TimeOnly), lost.Format(time.TimeOnly))
}

// loseEndpoint blackholes the load balancer until meanwhile returns.
func (c *Cluster) loseEndpoint(ctx context.Context, meanwhile func()) {
	c.r.Note("the load balancer swallows everything")
	require(c.r.Lab.DisturbBalancer(ctx, c.Spec.key(), control.Blackhole), "blackhole the endpoint")
	meanwhile()
	require(c.r.Lab.DisturbBalancer(ctx, c.Spec.key(), control.Heal), "heal the endpoint")
	c.r.Note("the load balancer passes on again")
}
