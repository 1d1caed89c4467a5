package scenario

import (
	"context"
	"errors"
	"slices"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var selfHosted = Scenario{
	Name: "self-hosted",
	Purpose: "A cluster contains its own objects, and Drover and Cluster API run as pods on its servers. Drover upgrades " +
		"this cluster, and the drains evict the managers.",
	play: func(ctx context.Context, r *Run) { playSelfHosted(ctx, r, 3) },
}

var selfHostedSingle = Scenario{
	Name: "self-hosted-single",
	Purpose: "Drover replaces the only server of the cluster in which Drover runs. The old API server continues without etcd, " +
		"and the managers may be connected to this API server.",
	play: func(ctx context.Context, r *Run) { playSelfHosted(ctx, r, 1) },
}

func playSelfHosted(ctx context.Context, r *Run, servers int) {
	// Without workers, the managers run on servers. Without a drain timeout, only the managers can end a drain.
	c := r.Create(ctx, Spec{Name: "itself", Servers: servers, Version: versionOld, MaxSurge: 1})
	c.runPods(ctx, briefSeconds)
	stop := keepManagerFiles(ctx, r.dir)
	err := attempt(func() {
		c.moveIntoItself(ctx)
		c.startClients(ctx)
		c.askForUpgrade(ctx)
		c.end(ctx, versionNew)
	})
	require(errors.Join(err, stop()))
	events := r.Log.Events()
	if hooks := timeline.HookTimes(events, ourHook); len(hooks) > 0 {
		r.Figure(timeline.Took("hook released after (longest)", slices.Max(hooks)))
	}
	c.checkReplacedOnce(timeline.Server, c.Spec.Servers)
	for _, d := range managerDeployments {
		from := evictedFrom(events, d.namespace)
		r.Check(d.name, "was evicted from a leaving server", len(from) > 0, "%d times %s", len(from), some(from))
	}
}

// moveIntoItself installs the providers in the cluster, moves the cluster's objects there, and ends the Drover that has
// created the cluster.
func (c *Cluster) moveIntoItself(ctx context.Context) {
	r := c.r
	require(r.Lab.PrepareManagement(ctx, c.Spec.key()))
	for _, d := range managerDeployments {
		probe.FollowPods(ctx, c.Workload, r.Log, client.InNamespace(d.namespace))
	}
	i := r.newInstallation(must(r.Lab.LocalWorkloadKubeconfig(ctx, "", c.Spec.key())))
	require(i.repository.AdaptToServers())
	i.initialise(ctx)
	require(clusterctl.Register(ctx, must(r.Lab.LocalManagementKubeconfig(ctx, ""))))
	require(r.WaitFor(ctx, "every condition to be known", c.settled))
	before := c.picture(ctx)
	c.moveTo(ctx, "itself", c.Workload, i.kubeconfig)
	require(r.Lab.StopProvider(ctx))
	c.awaitArrival(ctx, before)
	c.judgeWorld(before, c.picture(ctx))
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
