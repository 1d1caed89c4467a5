package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// FleetHalts is the scenario fleet-halts.
var FleetHalts = harness.Scenario{
	Name: "fleet-halts",
	Purpose: "Four clusters without pods or clients get a bad change, with a limit of two concurrent rollouts. One cluster is held. " +
		"The change reaches the two with the lowest order, also after Drover is killed, and the plugin and the conditions show " +
		"both. The revert heals both, and a good change reaches all.",
	Setup:  harness.Setup{ProviderLater: true},
	Large:  true,
	Plugin: true,
	Play:   playFleetHalts,
}

const fleetLimit = 2

// fleet contains clusters with one server. The held cluster is the first in the order, and the queued cluster is the
// first by name and gets each change first.
type fleet struct {
	r *harness.Run
	// all are sorted by name: queued, held, and those of early.
	all, early   []*harness.Cluster
	queued, held *harness.Cluster
}

var limited = control.StartRequest{Args: []string{"--max-concurrent-rollouts=" + strconv.Itoa(fleetLimit)}}

func playFleetHalts(ctx context.Context, r *harness.Run) {
	harness.Require(r.Lab.StartProvider(ctx, limited), "start the manager")
	f := createFleet(ctx, r)
	f.held.Annotate(ctx, f.held.PlaneAt(harness.ControlPlaneKind.Version), controlplanev1.HoldRolloutAnnotation, "not today")
	before := map[*harness.Cluster]map[string]string{}
	for _, c := range f.all {
		before[c] = harness.Must(c.MachineIdentities(ctx))
	}
	began := f.breakAll(ctx)
	f.checkHalted(ctx, "while the rollouts are stuck", began)
	r.Note("killing the manager, and starting the manager again")
	harness.Require(r.RestartManager(ctx, limited))
	// The conditions need minutes, in which a free rollout slot would have been taken.
	f.await(ctx, "with the condition Stalled", began, func(ctx context.Context, c *harness.Cluster) bool {
		return reports(ctx, c, controlplanev1.StalledCondition)
	})
	r.Figure(timeline.Took("from the bad change to two stalled rollouts", time.Since(began)))
	f.checkHalted(ctx, "after a restart of the manager", began)
	f.checkReports(ctx)

	r.Note("reverting the change, first in the clusters that have a rollout slot")
	reverted := time.Now()
	for _, c := range slices.Backward(f.all) {
		c.PatchPlane(ctx, harness.Fields{"serverConfig": harness.Fields{"kubeAPIServer": nil}})
	}
	f.waitComplete(ctx, harness.VersionOld)
	r.Figure(timeline.Took("from the revert to four complete clusters", time.Since(reverted)))
	r.CheckNone("fleet", "the revert creates no Machine, and the others were never touched", f.spread(began), "%d clusters", len(f.all))
	for _, c := range f.all {
		r.CheckNone(c.Spec.Name, "has its first server after the revert", harness.Diff(before[c], harness.Must(c.MachineIdentities(ctx))), "1 server")
	}
	f.upgrade(ctx)
}

// createFleet creates the clusters at the same time.
func createFleet(ctx context.Context, r *harness.Run) *fleet {
	// As text, 100 would come before 20.
	orders := []int{100, -1, 20, 3}
	all, errs := make([]*harness.Cluster, len(orders)), make([]error, len(orders))
	var group sync.WaitGroup
	for i, order := range orders {
		s := harness.Spec{
			Name: fmt.Sprintf("fleet-%c", 'a'+i), Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60,
			Annotations: map[string]string{controlplanev1.RolloutOrderAnnotation: strconv.Itoa(order)},
		}
		group.Go(func() { errs[i] = harness.Attempt(func() { all[i] = r.Create(ctx, s) }) })
	}
	group.Wait()
	harness.Require(errors.Join(errs...))
	return &fleet{r: r, all: all, queued: all[0], held: all[1], early: all[2:]}
}

// breakAll gives all clusters a mistyped flag, and waits until the new servers have come as far as they can.
func (f *fleet) breakAll(ctx context.Context) (began time.Time) {
	f.r.Note("giving the API servers of all clusters a mistyped flag")
	began = time.Now()
	for _, c := range f.all {
		c.PatchPlane(ctx, harness.Fields{"serverConfig": harness.Fields{"kubeAPIServer": harness.Fields{"extraArgs": []any{harness.Mistakes["apiserver"].Value}}}})
	}
	f.await(ctx, "with a second voter", began, func(_ context.Context, c *harness.Cluster) bool {
		members, _ := c.Members.Current()
		return len(members) > 1 && !slices.ContainsFunc(members, func(m probe.Member) bool { return m.Learner })
	})
	return began
}

// await waits until as many clusters match as the limit allows, or until the change has reached too many.
func (f *fleet) await(ctx context.Context, what string, since time.Time, matches func(context.Context, *harness.Cluster) bool) {
	f.queued.WaitNone(ctx, "clusters "+what, func(ctx context.Context) []string {
		found := f.names(func(c *harness.Cluster) bool { return matches(ctx, c) })
		if reached := f.reached(since); len(found) < fleetLimit && len(reached) <= fleetLimit {
			return []string{fmt.Sprintf("the change has reached %v; %s: %v", reached, what, found)}
		}
		return nil
	})
}

// upgrade gives all clusters a good change, and records that the limit holds until all have the change.
func (f *fleet) upgrade(ctx context.Context) {
	r, began := f.r, time.Now()
	r.Note("setting the version of all clusters to %s, and ending the hold", harness.VersionNew)
	f.held.Annotate(ctx, f.held.PlaneAt(harness.ControlPlaneKind.Version), controlplanev1.HoldRolloutAnnotation, nil)
	for _, c := range f.all {
		c.PatchPlane(ctx, harness.Fields{"version": harness.VersionNew})
	}
	most := f.mostAtOnce(ctx)
	r.Check("fleet", "a good change uses the rollout slots, and no more", most == fleetLimit, "at most %d rollouts at once", most)
	f.waitComplete(ctx, harness.VersionNew)
	r.Figure(timeline.Took("good change of four clusters", time.Since(began)))
	reached := f.reached(began)
	inOrder := len(reached) == len(f.all) && slices.Contains(reached[:fleetLimit], f.held.Spec.Name) &&
		slices.Contains(reached[:fleetLimit], f.early[1].Spec.Name)
	r.Check("fleet", "a good change replaces each server once, the lowest orders first", inOrder, "%v", reached)
	for _, c := range f.all {
		c.CheckMembers(ctx)
		c.CheckVoters(ctx)
	}
	f.queued.DrawPage("A bad change stops after two clusters")
}

// waitComplete waits until all clusters are complete, and have released their rollout slots.
func (f *fleet) waitComplete(ctx context.Context, version string) {
	for _, c := range f.all {
		c.WaitNone(ctx, "the end of the rollout of "+c.Spec.Name, func(ctx context.Context) []string {
			plane := c.TypedPlane(ctx)
			stalled, reconciling := reports(ctx, c, controlplanev1.StalledCondition), reports(ctx, c, controlplanev1.ReconcilingCondition)
			if plane.Status.ObservedGeneration != plane.Generation || harness.HasSlot(plane) || stalled || reconciling {
				return []string{fmt.Sprintf("rollout slot %t, stalled %t, reconciling %t", harness.HasSlot(plane), stalled, reconciling)}
			}
			return nil
		})
		// No wait: the conditions have reported the end.
		f.r.CheckNone(c.Spec.Name, "has no surplus or outdated server when Reconciling ends", notOnly(ctx, c, version), "%s", version)
		c.WaitComplete(ctx, 1, version)
	}
}
