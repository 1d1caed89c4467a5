package move

import (
	"context"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Cluster is the scenario move.
var Cluster = harness.Scenario{
	Name: "move",
	Purpose: "clusterctl moves a cluster to another management cluster while clients write. No machine is replaced, and an " +
		"upgrade follows.",
	// Two management clusters fill two cores.
	Play: playMove,
}

func playMove(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{Name: "moved", Servers: 3, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 300})
	c.RunPods(ctx, harness.StopSeconds)
	target := r.AddManagement(ctx)
	// clusterctl must know both management clusters.
	for _, name := range []string{"", harness.SecondPlane} {
		harness.Require(clusterctl.Register(ctx, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, name))))
	}
	c.StartClients(ctx)
	harness.Require(r.WaitFor(ctx, "every condition to be known", c.Settled))
	before := c.Picture(ctx)
	moveTo(ctx, c, "the second management cluster", target, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, harness.SecondPlane)))
	judgeMove(ctx, c, before)
	r.Figure(timeline.Took("longest gap of the writer during the move", c.Clients.Writer.Figures(time.Now()).Longest))
	c.SafeUpgrade(ctx, "Moved to another management cluster, and upgraded there")
}

// moveTo moves the cluster and continues in the other management cluster.
func moveTo(ctx context.Context, c *harness.Cluster, where string, target client.WithWatch, kubeconfig string) {
	r := c.Run
	// What follows the machines here would take the move for their end.
	c.Unfollow()
	r.Note("clusterctl moves the cluster to %s", where)
	began := time.Now()
	r.Clusterctl(ctx, clusterctl.Config{}, "move", "--namespace="+harness.Namespace,
		"--kubeconfig="+harness.Must(r.Lab.LocalManagementKubeconfig(ctx, "")), "--to-kubeconfig="+kubeconfig)
	r.Note("moved after %s", time.Since(began).Round(time.Second))
	c.Source, r.Management = r.Management, target
}
