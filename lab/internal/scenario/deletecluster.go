package scenario

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var deleteCluster = Scenario{
	Name: "delete-cluster",
	Purpose: "A cluster is deleted, once while nothing else happens and once during an upgrade. All machines and Secrets are " +
		"deleted.",
	play: playDelete,
}

func playDelete(ctx context.Context, r *Run) {
	rest := r.Create(ctx, Spec{Name: "at-rest", Servers: 3, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60})
	rest.coverServers(ctx)
	rest.deleteAll(ctx, "at rest")
	mid := r.Create(ctx, Spec{Name: "mid-rollout", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 300})
	mid.runPods(ctx, stopSeconds)
	asked := time.Now()
	mid.askForUpgrade(ctx)
	r.waitEvent(ctx, "a server that is draining", timeline.Event{
		At: asked, Kind: timeline.MachineStep, Object: clusterv1.MachineDeletingDrainingNodeReason,
	})
	mid.deleteAll(ctx, "in the middle of an upgrade")
}

// deleteAll deletes the Cluster and records whether all its objects were deleted.
func (c *Cluster) deleteAll(ctx context.Context, when string) {
	c.r.Note("deleting cluster %s %s", c.Spec.Name, when)
	began := time.Now()
	require(c.r.Management.Delete(ctx, object(clusterKind, c.Spec.Name, nil)), "delete cluster", c.Spec.Name)
	defer c.stop()
	var left []string
	err := c.r.WaitFor(ctx, "everything of "+c.Spec.Name+" to go", func(ctx context.Context) (bool, string, error) {
		objects, err := objectsOf(ctx, c.r.Management, c.Spec.Name, leftoverKinds)
		left = slices.Sorted(maps.Keys(objects))
		return err == nil && len(left) == 0, strings.Join(left, ", "), err
	})
	c.r.Check("cluster "+c.Spec.Name, "deleted "+when+", nothing is left", err == nil, "%d objects left %v", len(left), left)
	machines, listErr := c.r.Lab.MachineNames(ctx)
	c.r.Check("cluster "+c.Spec.Name, "no machine runs any more", listErr == nil && len(machines) == 0, "%d machines %v", len(machines), machines)
	c.r.Figure(timeline.Took("deletion "+when, time.Since(began)))
	require(errors.Join(err, listErr))
}
