package inplace

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// ratioTarget is the target for the duration of an upgrade in place, as a part of the duration of a replacement.
const ratioTarget = 0.5

// Three is the scenario in-place-three.
var Three = harness.Scenario{
	Name: "in-place-three",
	Purpose: "Three servers with the pods of the demo get a new release in place, and then a setting and a file. A user's cordon " +
		"stays. The next upgrade replaces the servers, and both durations are compared.",
	Play: playInPlaceThree,
}

func playInPlaceThree(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "three", Servers: 3, MaxSurge: 1, DrainSeconds: 300, InPlace: changes.Prefer},
		harness.StopSeconds)
	checkCordon := cordon(ctx, c.Cluster)
	state := changes.HostState{Version: harness.VersionNew}
	c.Ask(ctx, state)
	upgrade := c.Reach(ctx, state)
	r.Figure(
		timeline.Took("upgrade in place", upgrade),
		timeline.AtMost("longest gap of the writer in this upgrade", c.Clients.Writer.Figures(time.Now()).Longest, changes.GapOfThree),
	)
	state.Setting++
	c.Ask(ctx, state)
	r.Figure(timeline.Took("setting and file in place", c.Reach(ctx, state)))
	c.CheckNothingLeft(ctx)
	c.CheckPods(ctx)
	c.CheckRestarts(ctx, 2)
	checkCordon()

	r.Note("setting the mode %s", changes.Never)
	c.Clients.Gap, state.Version = harness.GapTarget, harness.NextRevision(state.Version)
	c.PatchPlane(ctx, changes.InPlaceMode(changes.Never))
	c.Ask(ctx, state)
	replacement := c.Reach(ctx, state)
	c.CheckReplaced(c.Spec.Servers)
	c.End(ctx, "An upgrade in place, and an upgrade by replacement")
	ratio := upgrade.Seconds() / replacement.Seconds()
	r.Figure(timeline.Took("upgrade by replacement", replacement), timeline.Figure{
		Name: "in place ÷ replacement", Value: fmt.Sprintf("%.2f", ratio), Target: fmt.Sprintf("≤ %.1f", ratioTarget), Missed: ratio > ratioTarget,
	})
}

// Single is the scenario in-place-single.
var Single = harness.Scenario{
	Name: "in-place-single",
	Purpose: "The only server, on the only host, gets a release, a setting and a file in place, in the mode Require. What a user's " +
		"command wrote into config.yaml stays, and a field that needs a replacement is named.",
	OneServer: true,
	Play:      playInPlaceSingle,
}

func playInPlaceSingle(ctx context.Context, r *harness.Run) {
	const config, line = "/etc/rancher/rke2/config.yaml", "node-name: edge-1"
	commands := []any{"echo '" + line + "' >>" + config}
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "edge", Servers: 1, Hosts: harness.FixedHosts[:1],
		InPlace: changes.RequireInPlace, Commands: commands}, 0)
	state, server := changes.HostState{Version: harness.VersionNew, Setting: 1}, harness.Must(c.Servers(ctx))[0]
	// As in an air gap. The other scenarios download the release.
	c.Provide(ctx, harness.VersionNew)
	c.Ask(ctx, state)
	r.Figure(timeline.Took("change of the only server", c.Reach(ctx, state)))
	lines := strings.Split(harness.Must(r.Script(ctx, server.Spec.InfrastructureRef.Name, "cat "+config)), "\n")
	kept := slices.Contains(lines, line)
	r.Check("config.yaml", "keeps what a user's command wrote", kept && server.Status.NodeRef.Name == "edge-1",
		"line kept %t, Node %s", kept, server.Status.NodeRef.Name)

	r.Note("adding a command, which needs a replacement")
	c.PatchPlane(ctx, harness.Fields{"preRKE2Commands": append(commands, "true")})
	c.CheckWaits(ctx, "preRKE2Commands")
	c.PatchPlane(ctx, harness.Fields{"preRKE2Commands": commands})
	c.Reach(ctx, state)
	c.CheckNothingLeft(ctx)
	c.CheckPods(ctx)
	c.CheckRestarts(ctx, 1)
	c.End(ctx, "The only server is changed in place")
}

// Workers is the scenario in-place-workers.
var Workers = harness.Scenario{
	Name:    "in-place-workers",
	Purpose: "Two workers of a MachineDeployment get a release and a flag of the kubelet in place, through the hooks of Cluster API.",
	Setup:   harness.Setup{InPlaceHooks: true},
	Play:    playInPlaceWorkers,
}

func playInPlaceWorkers(ctx context.Context, r *harness.Run) {
	const flag = "max-pods=77"
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "pool", Servers: 1, Workers: 2, InPlace: changes.RequireInPlace}, 0)
	pods, state := c.RunWorkerPods(ctx), changes.HostState{Version: harness.VersionNew}
	c.Ask(ctx, state)
	c.Reach(ctx, state)

	r.Note("setting the version of the workers to %s, and the flag %s", harness.VersionNew, flag)
	began := time.Now()
	template := harness.Object(harness.ConfigTemplateKind, "pool-flag", harness.Fields{"template": harness.Fields{"spec": harness.Fields{
		"agentConfig": harness.Fields{"kubelet": harness.Fields{"extraArgs": []any{flag}}},
	}}})
	harness.Create(ctx, r.Management, template)
	harness.Patch(ctx, r.Management, harness.Object(harness.MachineDeploymentKind, "pool-workers", nil), harness.Fields{"spec": harness.Fields{"template": harness.Fields{"spec": harness.Fields{
		"version": harness.VersionNew, "bootstrap": harness.Fields{"configRef": harness.Ref(harness.ConfigTemplateKind, template.GetName())},
	}}}})
	c.WaitNone(ctx, "up-to-date workers", func(ctx context.Context) []string { return outdatedWorkers(ctx, c.Cluster) })
	r.Figure(timeline.Took("change of two workers", time.Since(began)))
	for _, m := range c.Workers(ctx) {
		node := &corev1.Node{}
		harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node))
		version, has := node.Status.NodeInfo.KubeletVersion, strings.Contains(changes.Arguments(ctx, c.Cluster, &m, "kubelet"), "--"+flag)
		r.Check(m.Name, "the kubelet has the release and the flag", version == harness.VersionNew && has, "%s, flag %t", version, has)
	}
	c.CheckNothingLeft(ctx)
	c.CheckPods(ctx)
	c.CheckRestarts(ctx, 1)
	c.CheckWorkerPods(ctx, pods)
	c.End(ctx, "Workers are changed in place")
}

// outdatedWorkers lists the workers whose update Cluster API has not completed.
func outdatedWorkers(ctx context.Context, c *harness.Cluster) (out []string) {
	for _, m := range c.Workers(ctx) {
		if m.Spec.Version != harness.VersionNew || !conditions.IsTrue(&m, clusterv1.MachineUpToDateCondition) {
			out = append(out, m.Name+" is outdated "+conditions.GetMessage(&m, clusterv1.MachineUpdatingCondition))
		}
	}
	return out
}

// cordon cordons a Node as a user does, and returns the check that the Node is still cordoned.
func cordon(ctx context.Context, c *harness.Cluster) (check func()) {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: c.Follower(ctx).Status.NodeRef.Name}}
	harness.Patch(ctx, c.Workload, node, harness.Fields{"metadata": harness.Fields{"labels": harness.Fields{changes.UserCordon: "true"}},
		"spec": harness.Fields{"unschedulable": true}})
	return func() {
		harness.Require(c.Workload.Get(ctx, client.ObjectKeyFromObject(node), node))
		c.Run.Check("Node "+node.Name, "keeps the user's cordon", node.Spec.Unschedulable, "cordoned %t", node.Spec.Unschedulable)
	}
}
