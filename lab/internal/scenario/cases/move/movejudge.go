package move

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// judgeMove records whether all objects were moved, none remained, and none was changed during and after the move.
func judgeMove(ctx context.Context, c *harness.Cluster, before *harness.Picture) {
	awaitArrival(ctx, c, before)
	c.Run.Note("complete in the second management cluster; nothing may be replaced for %s", harness.QuietTime)
	staysQuiet(ctx, c)
	after := c.Picture(ctx)
	judgeArrival(c, before, after)
	c.JudgeWorld(before, after)
}

// awaitArrival records whether all objects have left and have their status again, and follows the moved Machines.
func awaitArrival(ctx context.Context, c *harness.Cluster, before *harness.Picture) {
	r := c.Run
	left := harness.Must(harness.ObjectsOf(ctx, c.Source, c.Spec.Name, harness.GraphKinds))
	r.CheckNone("first management cluster", "nothing of the cluster is left", slices.Sorted(maps.Keys(left)), "%d objects left", len(left))

	began := time.Now()
	var differs []string
	err := r.WaitFor(ctx, "the status of all objects to be what it was", func(ctx context.Context) (bool, string, error) {
		objects, err := harness.ObjectsOf(ctx, r.Management, c.Spec.Name, harness.GraphKinds)
		if err != nil {
			return false, "", err
		}
		differs = harness.Diff(before.Status(), (&harness.Picture{Objects: objects}).Status())
		return len(differs) == 0, strings.Join(differs, "; "), nil
	})
	r.Figure(timeline.Took("status rebuilt after", time.Since(began)))
	r.Check("status", "is what it was, of every object", err == nil, "%d objects, %d differ %s",
		len(before.Objects), len(differs), harness.Some(differs))
	// From here on what was known of the machines is true again.
	c.Machines.FollowAt(ctx, r.Management)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
}

// staysQuiet checks for QuietTime whether the machines stay the same objects, and returns early after a change.
func staysQuiet(ctx context.Context, c *harness.Cluster) {
	arrived := harness.Must(c.MachineIdentities(ctx))
	looks, faults := c.Run.Watch(ctx, harness.QuietTime, func(ctx context.Context) ([]string, error) {
		machines, err := c.MachineIdentities(ctx)
		return harness.Diff(arrived, machines), err
	})
	c.Run.CheckNone("machines", "none is replaced for "+harness.QuietTime.String(), faults, "%d looks at %d machines", looks, len(arrived))
}

// judgeArrival compares the objects.
func judgeArrival(c *harness.Cluster, before, after *harness.Picture) {
	r := c.Run
	const there = "second management cluster"
	r.CheckNone(there, "every object arrived, and no other", harness.Diff(before.Names(), after.Names()), "%s", after.Census())
	r.CheckNone(there, "no spec differs", harness.Diff(before.Specs(), after.Specs()), "%d objects", len(after.Objects))
	r.CheckNone(there, "every object has the owners that it had",
		harness.Diff(before.Owners(), after.Owners()), "%d owner references", after.References())
	dangling := after.Dangling()
	r.CheckNone(there, "every owner reference names an object that is there", dangling, "%d dangling", len(dangling))
	secrets := after.Secrets()
	differs := harness.Diff(before.Secrets(), secrets)
	r.Check("secrets", "CAs, token, kubeconfig and bootstrap data are the same bytes", len(differs) == 0 && len(secrets) > 0,
		"%s %s", strings.Join(slices.Sorted(maps.Keys(secrets)), ", "), harness.Some(differs))
}
