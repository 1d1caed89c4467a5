package move

import (
	"context"
	"errors"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// SelfHosted is the scenario self-hosted.
var SelfHosted = harness.Scenario{
	Name: "self-hosted",
	Purpose: "A cluster contains its own objects, and Drover and Cluster API run as pods on its servers. Drover upgrades " +
		"this cluster, and the drains evict the managers.",
	Play: func(ctx context.Context, r *harness.Run) { playSelfHosted(ctx, r, 3) },
}

// SelfHostedSingle is the scenario self-hosted-single.
var SelfHostedSingle = harness.Scenario{
	Name: "self-hosted-single",
	Purpose: "Drover replaces the only server of the cluster in which Drover runs. The old API server continues without etcd, " +
		"and the managers may be connected to this API server.",
	Play: func(ctx context.Context, r *harness.Run) { playSelfHosted(ctx, r, 1) },
}

func playSelfHosted(ctx context.Context, r *harness.Run, servers int) {
	// Without workers, the managers run on servers. Without a drain timeout, only the managers can end a drain.
	c := r.Create(ctx, harness.Spec{Name: "itself", Servers: servers, Version: harness.VersionOld, MaxSurge: 1})
	c.RunPods(ctx, harness.BriefSeconds)
	stop := keepManagerFiles(ctx, r.Dir)
	err := harness.Attempt(func() {
		moveIntoItself(ctx, c)
		c.StartClients(ctx)
		c.AskForUpgrade(ctx)
		c.End(ctx, harness.VersionNew)
	})
	harness.Require(errors.Join(err, stop()))
	events := r.Log.Events()
	if hooks := timeline.HookTimes(events, harness.OurHook); len(hooks) > 0 {
		r.Figure(timeline.Took("hook released after (longest)", slices.Max(hooks)))
	}
	c.CheckReplacedOnce(timeline.Server, c.Spec.Servers)
	for _, d := range harness.ManagerDeployments {
		from := evictedFrom(events, d.Namespace)
		r.Check(d.Name, "was evicted from a leaving server", len(from) > 0, "%d times %s", len(from), harness.Some(from))
	}
}

// moveIntoItself installs the providers in the cluster, moves the cluster's objects there, and ends the Drover that has
// created the cluster.
func moveIntoItself(ctx context.Context, c *harness.Cluster) {
	r := c.Run
	harness.Require(r.Lab.PrepareManagement(ctx, c.Spec.Key()))
	for _, d := range harness.ManagerDeployments {
		probe.FollowPods(ctx, c.Workload, r.Log, client.InNamespace(d.Namespace))
	}
	i := r.NewInstallation(harness.Must(r.Lab.LocalWorkloadKubeconfig(ctx, "", c.Spec.Key())))
	harness.Require(i.Repository.AdaptToServers())
	i.Initialise(ctx)
	harness.Require(clusterctl.Register(ctx, harness.Must(r.Lab.LocalManagementKubeconfig(ctx, ""))))
	harness.Require(r.WaitFor(ctx, "every condition to be known", c.Settled))
	before := c.Picture(ctx)
	moveTo(ctx, c, "itself", c.Workload, i.Kubeconfig)
	harness.Require(r.Lab.StopProvider(ctx))
	awaitArrival(ctx, c, before)
	c.JudgeWorld(before, c.Picture(ctx))
}

// evictedFrom returns the leaving servers on which a pod of the namespace was asked to stop.
func evictedFrom(events []timeline.Event, namespace string) []string {
	var out []string
	for _, d := range timeline.Departures(events) {
		if slices.ContainsFunc(events, func(e timeline.Event) bool {
			return e.Kind == timeline.PodTerminating && e.Node == d.Node && strings.HasPrefix(e.Object, namespace+"/")
		}) {
			out = append(out, d.Machine)
		}
	}
	return out
}
