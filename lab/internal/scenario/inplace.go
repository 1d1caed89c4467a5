package scenario

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// ratioTarget is the target for the duration of an upgrade in place, as a part of the duration of a replacement.
const ratioTarget = 0.5

var inPlaceThree = Scenario{
	Name: "in-place-three",
	Purpose: "Three servers with the pods of the demo get a new release in place, and then a setting and a file. For comparison, " +
		"the next upgrade replaces the servers.",
	play: playInPlaceThree,
}

func playInPlaceThree(ctx context.Context, r *Run) {
	c := r.startInPlace(ctx, Spec{Name: "three", Servers: 3, MaxSurge: 1, DrainSeconds: 300, InPlace: prefer}, stopSeconds)
	checkCordon := c.cordon(ctx)
	state := hostState{version: versionNew}
	c.ask(ctx, state)
	upgrade := c.reach(ctx, state)
	r.Figure(
		timeline.Took("upgrade in place", upgrade),
		timeline.AtMost("longest gap of the writer in this upgrade", c.clients.writer.Figures(time.Now()).Longest, gapOfThree),
	)
	state.setting++
	c.ask(ctx, state)
	r.Figure(timeline.Took("setting and file in place", c.reach(ctx, state)))
	c.checkNothingLeft(ctx)
	c.checkPods(ctx)
	c.checkRestarts(ctx, 2)
	checkCordon()

	r.Note("setting the mode %s", never)
	c.clients.gap, state.version = gapTarget, nextRevision(state.version)
	c.PatchPlane(ctx, inPlaceMode(never))
	c.ask(ctx, state)
	replacement := c.reach(ctx, state)
	c.checkReplaced(c.Spec.Servers)
	c.end(ctx, "An upgrade in place, and an upgrade by replacement")
	ratio := upgrade.Seconds() / replacement.Seconds()
	r.Figure(timeline.Took("upgrade by replacement", replacement), timeline.Figure{
		Name: "in place ÷ replacement", Value: fmt.Sprintf("%.2f", ratio), Target: fmt.Sprintf("≤ %.1f", ratioTarget), Missed: ratio > ratioTarget,
	})
}

var inPlaceSingle = Scenario{
	Name: "in-place-single",
	Purpose: "The only server, on the only host, gets a release, a setting and a file in place. What a user's command wrote into " +
		"config.yaml stays, and a field that needs a replacement is named.",
	Short: true,
	play:  playInPlaceSingle,
}

func playInPlaceSingle(ctx context.Context, r *Run) {
	const config, line = "/etc/rancher/rke2/config.yaml", "node-name: edge-1"
	commands := []any{"echo '" + line + "' >>" + config}
	c := r.startInPlace(ctx, Spec{Name: "edge", Servers: 1, Hosts: fixedHosts[:1], InPlace: requireInPlace, Commands: commands}, 0)
	state, server := hostState{versionNew, 1}, must(c.servers(ctx))[0]
	// As in an air gap. The other scenarios download the release.
	c.provide(ctx, versionNew)
	c.ask(ctx, state)
	r.Figure(timeline.Took("change of the only server", c.reach(ctx, state)))
	lines := strings.Split(must(r.script(ctx, server.Spec.InfrastructureRef.Name, "cat "+config)), "\n")
	kept := slices.Contains(lines, line)
	r.Check("config.yaml", "keeps what a user's command wrote", kept && server.Status.NodeRef.Name == "edge-1",
		"line kept %t, Node %s", kept, server.Status.NodeRef.Name)

	r.Note("adding a command, which needs a replacement")
	c.PatchPlane(ctx, fields{"preRKE2Commands": append(commands, "true")})
	c.checkWaits(ctx, "preRKE2Commands")
	c.PatchPlane(ctx, fields{"preRKE2Commands": commands})
	c.reach(ctx, state)
	c.checkNothingLeft(ctx)
	c.checkPods(ctx)
	c.checkRestarts(ctx, 1)
	c.end(ctx, "The only server is changed in place")
}

// waitForOperator waits for a wait that needs an operator and contains a text.
func (c *inPlace) waitForOperator(ctx context.Context, part string) (found controlplanev1.Wait) {
	c.waitNone(ctx, "a wait that names "+part, func(ctx context.Context) []string {
		others := []string{"no such wait"}
		for _, found = range c.typedPlane(ctx).Status.Waits {
			if found.NeedsOperator && strings.Contains(text(found.Blockers)+found.Message, part) {
				return nil
			}
			others = append(others, found.Message)
		}
		return others
	})
	return found
}

// checkWaits is waitForOperator, and records that no change begins meanwhile.
func (c *inPlace) checkWaits(ctx context.Context, part string) {
	began := time.Now()
	found := c.waitForOperator(ctx, part)
	_, faults := c.r.watch(ctx, reactionTime, func(context.Context) ([]string, error) {
		if timeline.Count(c.r.Log.Events(), began, func(e timeline.Event) bool { return e.Begins(timeline.StepPrepare) || stops(e) }) > 0 {
			return []string{"a change began"}, nil
		}
		return c.r.interventions(began, func(timeline.Event) bool { return true }), nil
	})
	c.r.checkNone("control plane", "waits for the operator, and names "+part, faults, "%s [%s]", found.Message, found.Rule)
}

var inPlaceWorkers = Scenario{
	Name:    "in-place-workers",
	Purpose: "Two workers of a MachineDeployment get a release and a flag of the kubelet in place, through the hooks of Cluster API.",
	setup:   Setup{InPlaceHooks: true},
	play:    playInPlaceWorkers,
}

func playInPlaceWorkers(ctx context.Context, r *Run) {
	const flag = "max-pods=77"
	c := r.startInPlace(ctx, Spec{Name: "pool", Servers: 1, Workers: 2, InPlace: requireInPlace}, 0)
	pods, state := c.runWorkerPods(ctx), hostState{version: versionNew}
	c.ask(ctx, state)
	c.reach(ctx, state)

	r.Note("setting the version of the workers to %s, and the flag %s", versionNew, flag)
	began := time.Now()
	template := object(configTemplateKind, "pool-flag", fields{"template": fields{"spec": fields{
		"agentConfig": fields{"kubelet": fields{"extraArgs": []any{flag}}},
	}}})
	create(ctx, r.Management, template)
	patch(ctx, r.Management, object(machineDeploymentKind, "pool-workers", nil), fields{"spec": fields{"template": fields{"spec": fields{
		"version": versionNew, "bootstrap": fields{"configRef": ref(configTemplateKind, template.GetName())},
	}}}})
	c.waitNone(ctx, "up-to-date workers", c.outdatedWorkers)
	r.Figure(timeline.Took("change of two workers", time.Since(began)))
	for _, m := range c.workers(ctx) {
		node := &corev1.Node{}
		require(c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node))
		version, has := node.Status.NodeInfo.KubeletVersion, strings.Contains(c.arguments(ctx, &m, "kubelet"), "--"+flag)
		r.Check(m.Name, "the kubelet has the release and the flag", version == versionNew && has, "%s, flag %t", version, has)
	}
	c.checkNothingLeft(ctx)
	c.checkPods(ctx)
	c.checkRestarts(ctx, 1)
	c.checkWorkerPods(ctx, pods)
	c.end(ctx, "Workers are changed in place")
}

func (c *Cluster) workers(ctx context.Context) []clusterv1.Machine {
	return must(c.machines(ctx, client.HasLabels{clusterv1.MachineDeploymentNameLabel}))
}

// outdatedWorkers lists the workers whose update Cluster API has not completed.
func (c *Cluster) outdatedWorkers(ctx context.Context) (out []string) {
	for _, m := range c.workers(ctx) {
		if m.Spec.Version != versionNew || !conditions.IsTrue(&m, clusterv1.MachineUpToDateCondition) {
			out = append(out, m.Name+" is outdated "+conditions.GetMessage(&m, clusterv1.MachineUpdatingCondition))
		}
	}
	return out
}
