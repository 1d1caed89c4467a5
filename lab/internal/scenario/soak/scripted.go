package soak

import (
	"context"
	"slices"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Scripted returns a scenario in which the operator plays a list of steps. The checks add to the judge's.
func Scripted(s harness.Spec, podSeconds int, list string, checks ...Check) func(context.Context, *harness.Run) {
	steps := harness.Must(parseSteps(list))
	return func(ctx context.Context, r *harness.Run) {
		s.Version = harness.VersionOld
		if contains(steps, "snapshot") {
			s.Backups = restores.KeepBackups(ctx, r)
		}
		c := r.Incident(ctx, s, podSeconds)
		o := &operator{Cluster: c, stall: harness.Patience}
		o.play(ctx, steps)
		advised := slices.ContainsFunc(r.Log.Events(), func(e timeline.Event) bool { return e.Kind == timeline.AdviceFollowed })
		r.Check("operator", "played every step and no other", o.skipped == 0 && !advised, "%d skipped, advice followed: %t", o.skipped, advised)
		for _, check := range checks {
			check(ctx, c)
		}
	}
}

// Check records a finding about a complete cluster.
type Check func(ctx context.Context, c *harness.Cluster)
