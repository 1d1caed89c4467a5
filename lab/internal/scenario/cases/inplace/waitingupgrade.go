package inplace

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// WaitingUpgrade is the scenario waiting-upgrade.
var WaitingUpgrade = harness.Scenario{
	Name: "waiting-upgrade",
	Purpose: "A minor upgrade of the only server waits for a slot. The download does not wait, and neither a renewal of the " +
		"certificates nor a replacement brings the upgrade. The end of the window cancels a drain.",
	Setup: harness.Setup{ProviderLater: true},
	Play:  playWaitingUpgrade,
}

func playWaitingUpgrade(ctx context.Context, r *harness.Run) {
	harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{Args: []string{harness.OneSlot}}), "start the manager")
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "waiting", Servers: 1, MaxSurge: 1, InPlace: changes.Prefer}, 0)
	old, upgrade := changes.HostState{Version: harness.VersionOld}, changes.HostState{Version: harness.VersionMinor, Setting: 1}
	count := func(step string) int {
		return timeline.Count(r.Log.Events(), c.Began, func(e timeline.Event) bool { return e.Begins(step) })
	}
	checkQueued := func(when string) {
		c.AwaitWait(ctx, harness.SlotRule)
		r.CheckNone("server", "has the previous release and setting "+when, changes.HostFaults(ctx, c.Cluster, old), "%s", old.Version)
	}
	r.OccupySlot(ctx)
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"minHealthySeconds": 10}})
	c.Ask(ctx, upgrade)
	checkQueued("in the queue")
	r.Check("host", "has prepared the change without a slot", count(timeline.StepPrepare) == 1 && !c.HasSlot(ctx), "%d preparations", count(timeline.StepPrepare))

	renew(ctx, c)
	checkQueued("after the renewal")

	server := harness.Must(c.Servers(ctx))[0]
	r.Note("deleting Machine %s", server.Name)
	r.Log.Append(timeline.Event{Kind: timeline.DeletionAsked, Machine: server.Name})
	harness.Require(r.Management.Delete(ctx, &server))
	c.WaitServersGone(ctx, server.Name)
	checkQueued("after the replacement")

	r.Note("freeing the slot, while a budget allows no eviction")
	budget := func(pods int) {
		harness.Patch(ctx, c.Workload, harness.SlowBudget(), harness.Fields{"spec": harness.Fields{"minAvailable": pods}})
	}
	budget(harness.CoverPods)
	harness.Require(r.VacateSlot(ctx))
	c.AwaitWait(ctx, "drain_before_restart")
	r.Note("closing the window, and then letting the drain end")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"windows": harness.ClosedWindow()}})
	c.AwaitWait(ctx, harness.WindowRule)
	budget(0)
	_, faults := r.Watch(ctx, harness.ReactionTime, func(ctx context.Context) ([]string, error) { return changes.HostFaults(ctx, c.Cluster, old), nil })
	r.CheckNone("server", "does not restart after the window", faults, "%d restarts in all", count(timeline.StepSwitch))
	r.Check("control plane", "releases the slot outside of the window", !c.HasSlot(ctx), "slot %t", c.HasSlot(ctx))

	r.Note("removing the window")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"windows": nil}})
	c.Reach(ctx, upgrade)
	c.AwaitFreeSlot(ctx)
	c.End(ctx, "An upgrade waits, and repairs do not bring it")
}

// renew lets the certificates of the only server become due, and waits until Drover has renewed them.
func renew(ctx context.Context, c *changes.InPlace) {
	const days = 30
	server := harness.Must(c.Servers(ctx))[0]
	c.Run.Note("letting the certificates of Machine %s become due", server.Name)
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"before": harness.Fields{"certificatesExpiryDays": days}}})
	c.Annotate(ctx, &server, clusterv1.MachineCertificatesExpiryDateAnnotation, time.Now().UTC().AddDate(0, 0, days).Format(time.RFC3339))
	c.WaitNone(ctx, "the renewal", func(ctx context.Context) []string {
		if harness.Must(c.Servers(ctx))[0].Annotations[controlplanev1.CertificatesRenewedAtAnnotation] == "" {
			return []string{"not renewed"}
		}
		return nil
	})
}
