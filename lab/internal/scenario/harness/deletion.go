package harness

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// DeleteAll deletes the Cluster and records whether all its objects were deleted.
func (c *Cluster) DeleteAll(ctx context.Context, when string) {
	c.Run.Note("deleting cluster %s %s", c.Spec.Name, when)
	began := time.Now()
	Require(c.Run.Management.Delete(ctx, Object(ClusterKind, c.Spec.Name, nil)), "delete cluster", c.Spec.Name)
	c.CheckDeleted(ctx, when)
	c.Run.Figure(timeline.Took("deletion "+when, time.Since(began)))
}

// CheckDeleted waits until the objects of a deleted Cluster are gone, records the result, and ends the probes.
func (c *Cluster) CheckDeleted(ctx context.Context, when string) {
	defer c.Stop()
	var left []string
	err := c.Run.WaitFor(ctx, "everything of "+c.Spec.Name+" to go", func(ctx context.Context) (bool, string, error) {
		objects, err := ObjectsOf(ctx, c.Run.Management, c.Spec.Name, leftoverKinds)
		left = slices.Sorted(maps.Keys(objects))
		return err == nil && len(left) == 0, strings.Join(left, ", "), err
	})
	c.Run.Check("cluster "+c.Spec.Name, "deleted "+when+", nothing is left", err == nil, "%d objects left %v", len(left), left)
	machines, listErr := c.Run.Lab.MachineNames(ctx)
	c.Run.Check("cluster "+c.Spec.Name, "no machine runs any more", listErr == nil && len(machines) == 0, "%d machines %v", len(machines), machines)
	Require(errors.Join(err, listErr))
}
