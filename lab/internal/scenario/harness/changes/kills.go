package changes

import (
	"context"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// WithKills kills the manager when a step or state of a change is first recorded, and during each restart of RKE2.
// A kill before the task of a restart exists cancels the restart, so a kill at every attempt would prevent the change.
func (c *InPlace) WithKills(ctx context.Context, name string, steps func()) {
	r, began, seen := c.Run, time.Now(), map[string]bool{}
	recorded := func(ctx context.Context, _ int) error {
		for before := len(seen); len(seen) == before; {
			if err := await.Duration(ctx, 50*time.Millisecond); err != nil {
				return err
			}
			for _, e := range r.Log.Events() {
				switch {
				case e.At.Before(began):
				case e.Kind == timeline.ChangeState:
					seen[e.Object+" "+e.Detail] = true
				case Stops(e):
					seen[e.Machine] = true
				}
			}
		}
		return nil
	}
	kills := r.KillManager(ctx, &control.StartRequest{}, recorded, steps)
	r.Check("manager", "was killed again and again in the "+name, kills >= c.Spec.Servers, "%d times", kills)
}

// CheckDrained records that the pod of each server was gone before RKE2 stopped.
func (c *InPlace) CheckDrained(ctx context.Context, since time.Time) {
	events := c.Run.Log.Events()
	for _, m := range harness.Must(c.Servers(ctx)) {
		first := func(matches func(timeline.Event) bool) int {
			return slices.IndexFunc(events, func(e timeline.Event) bool { return e.At.After(since) && e.Node == m.Status.NodeRef.Name && matches(e) })
		}
		gone, stopped := first(func(e timeline.Event) bool { return e.Kind == timeline.PodGone }), first(Stops)
		c.Run.Check(m.Name, "was drained before its restart", gone >= 0 && gone < stopped, "pod gone %t, RKE2 stopped %t", gone >= 0, stopped >= 0)
	}
}

// IsSwitching reports whether a Machine announces that its host restarts.
func IsSwitching(m *clusterv1.Machine) bool { return probe.ChangeOf(m).Step == timeline.StepSwitch }
