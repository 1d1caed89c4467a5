package lifecycle

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// DeleteCluster is the scenario delete-cluster.
var DeleteCluster = harness.Scenario{
	Name: "delete-cluster",
	Purpose: "A cluster is deleted, once while nothing else happens and once during an upgrade. All machines and Secrets are " +
		"deleted.",
	Play: playDelete,
}

func playDelete(ctx context.Context, r *harness.Run) {
	rest := r.Create(ctx, harness.Spec{Name: "at-rest", Servers: 3, Workers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60})
	rest.CoverServers(ctx)
	rest.DeleteAll(ctx, "while idle")
	mid := r.Create(ctx, harness.Spec{Name: "mid-rollout", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 300})
	mid.RunPods(ctx, harness.StopSeconds)
	asked := time.Now()
	mid.AskForUpgrade(ctx)
	r.WaitEvent(ctx, "a server that is draining", timeline.Event{
		At: asked, Kind: timeline.MachineStep, Object: clusterv1.MachineDeletingDrainingNodeReason,
	})
	mid.DeleteAll(ctx, "in the middle of an upgrade")
}
