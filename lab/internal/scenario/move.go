package scenario

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	// quietTime is how long no machine may be replaced after the move.
	quietTime = time.Minute
	// secondPlane is the name of the management cluster to which the cluster is moved.
	secondPlane = "second"
)

var moveCluster = Scenario{
	Name: "move",
	Purpose: "clusterctl moves a cluster to another management cluster while clients write. No machine is replaced, and an " +
		"upgrade follows.",
	// Two management clusters fill two cores.
	play: playMove,
}

func playMove(ctx context.Context, r *Run) {
	c := r.Create(ctx, Spec{Name: "moved", Servers: 3, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 300})
	c.runPods(ctx, stopSeconds)
	target := r.addManagement(ctx)
	// clusterctl must know both management clusters.
	for _, name := range []string{"", secondPlane} {
		require(clusterctl.Register(ctx, must(r.Lab.LocalManagementKubeconfig(ctx, name))))
	}
	c.startClients(ctx)
	require(r.WaitFor(ctx, "every condition to be known", c.settled))
	before := c.picture(ctx)
	c.moveTo(ctx, "the second management cluster", target, must(r.Lab.LocalManagementKubeconfig(ctx, secondPlane)))
	c.judgeMove(ctx, before)
	r.Figure(timeline.Took("longest gap of the writer during the move", c.clients.writer.Figures(time.Now()).Longest))
	c.safeUpgrade(ctx, "Moved to another management cluster, and upgraded there")
}

// addManagement starts the second management cluster.
func (r *Run) addManagement(ctx context.Context) client.WithWatch {
	r.Note("starting a second management cluster")
	config, err := r.Lab.AddManagement(ctx, secondPlane)
	require(err, "start management cluster", secondPlane)
	return must(client.NewWithWatch(config, client.Options{Scheme: scheme}))
}

// moveTo moves the cluster and continues in the other management cluster.
func (c *Cluster) moveTo(ctx context.Context, where string, target client.WithWatch, kubeconfig string) {
	r := c.r
	// What follows the machines here would take the move for their end.
	c.unfollow()
	r.Note("clusterctl moves the cluster to %s", where)
	began := time.Now()
	r.clusterctl(ctx, clusterctl.Config{}, "move", "--namespace="+namespace,
		"--kubeconfig="+must(r.Lab.LocalManagementKubeconfig(ctx, "")), "--to-kubeconfig="+kubeconfig)
	r.Note("moved after %s", time.Since(began).Round(time.Second))
	c.source, r.Management = r.Management, target
}
