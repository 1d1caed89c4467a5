package soak

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const singleAnnotation = "rke2.controlplane.cluster.x-k8s.io/remediate-single-server"

// operation is one kind of step. docs/soak.md describes each.
type operation struct {
	name      string
	arguments []string
	// weight is the share in random lists; 0 for operations that are never drawn.
	weight int
	// useful reports whether a random list may continue with this step; nil means always.
	useful func(in intent, argument string) bool
	// fits is the same for a list into which additions are inserted.
	fits func(in intent, argument string) bool
	// undoes names the operations whose effect ends. After the last step, the operator undoes all of these.
	undoes []string
	// needs names the operations of which one must come earlier.
	needs []string
	// harmless is true if the step must change no server.
	harmless bool
	do       action
}

type action func(o *operator, ctx context.Context, argument string)

// operations ends with the checked workload, which must heal last: until then, only the check can block a repair.
var operations = slices.Concat(clusterOperations, restoreOperations, inPlaceOperations, rotationOperations, gitOperations, scheduleOperations, siteOperations,
	workerOperations, []operation{driftOperation}, checkOperations)

var clusterOperations = []operation{
	{name: "upgrade", weight: 3, do: (*operator).nextVersion},
	{name: "minor", fits: notInPlaceWith("bad"), do: (*operator).nextMinor},
	{name: "bad", arguments: slices.Sorted(maps.Keys(harness.Mistakes)), weight: 6, useful: without("bad"), do: (*operator).mistype,
		fits: notInPlaceWith("minor")},
	{name: "revert", weight: 12, undoes: []string{"bad"}, do: (*operator).revert},
	{name: "scale", arguments: []string{"1", "2", "3"}, weight: 4, do: (*operator).setReplicas,
		useful: func(in intent, to string) bool { return to != in["scale"] && in["surge"] == "1" }},
	{name: "surge", arguments: []string{"0", "1"}, weight: 6, do: (*operator).setSurge,
		useful: func(in intent, to string) bool { return to != in["surge"] && in["scale"] == "3" }},
	{name: "delete", arguments: targets, weight: 5, do: (*operator).deleteOne},
	{name: "delete-all", weight: 1, do: (*operator).deleteAll},
	{name: "delete-node", arguments: targets, weight: 2, useful: tolerated, do: (*operator).dropNode},
	{name: "kill", arguments: targets, weight: 3, useful: tolerated, do: untilHealed(control.Kill, control.Boot)},
	{name: "cut", arguments: targets, weight: 3, useful: tolerated, do: untilHealed(control.Cut, control.Heal)},
	{name: "destroy", arguments: targets, weight: 1, useful: tolerated, do: (*operator).destroy},
	{name: "reboot", arguments: targets, weight: 2, useful: without(hostFaults...), do: (*operator).reboot},
	{name: "heal", weight: 4, undoes: []string{"kill", "cut", "fail-worker"}, do: (*operator).heal},
	{name: "health-check", weight: 2, useful: without("health-check", "remediate"), do: (*operator).checkHealth},
	{name: "remediate", arguments: targets, weight: 2, do: (*operator).mark},
	{name: "protect", weight: 2, useful: without("protect"), do: setBudget(harness.CoverPods)},
	{name: "unprotect", weight: 4, undoes: []string{"protect"}, do: setBudget(1)},
	{name: "hold", weight: 1, useful: without("hold"), do: setHold("soak")},
	{name: "release", weight: 8, undoes: []string{"hold"}, do: setHold(nil)},
	{name: "pause", weight: 2, useful: without("pause"), do: setPause(true)},
	{name: "resume", weight: 16, undoes: []string{"pause"}, do: setPause(false)},
	{name: "kill-manager", weight: 3, do: (*operator).restart},
	{name: "drop-all", do: (*operator).dropAll},
	{name: "upgrade-manager", do: (*operator).nextManager},
	{name: "sleep", do: (*operator).sleep},
	{name: "wait", arguments: allMoments, do: (*operator).wait},
	{name: "expect", arguments: allMoments, do: (*operator).expect},
}

var hostFaults = []string{"kill", "cut", "destroy", "delete-node"}

func without(names ...string) func(intent, string) bool {
	return func(in intent, _ string) bool { return !in.has(names...) }
}

// notInPlaceWith keeps a bad change and a minor upgrade apart, because a host does not revert a new minor version.
func notInPlaceWith(name string) func(intent, string) bool {
	return func(in intent, _ string) bool { return !in.has("in-place") || !in.has(name) }
}

func tolerated(in intent, _ string) bool { return in["scale"] == "3" && !in.has(hostFaults...) }

func (o *operator) mistype(ctx context.Context, component string) {
	spec := harness.Fields{}
	harness.Mistakes[component].AddTo(spec)
	if o.inPlace {
		maps.Copy(spec, harness.HealthTimeout(changes.ShortHealthSeconds))
	}
	o.Run.Log.Append(timeline.Event{Kind: timeline.SpecBroken, Object: component})
	o.setPlane(ctx, harness.Fields{"spec": spec})
}

// revert gives each field that a mistake changes its first value, and removes the fields that had none.
func (o *operator) revert(ctx context.Context, _ string) {
	first, change := o.Spec.PlaneObject().(*unstructured.Unstructured).Object, harness.Fields{}
	for _, mistake := range harness.Mistakes {
		path := strings.Split("spec."+mistake.List, ".")
		for n := 1; n <= len(path); n++ {
			if value, found, _ := unstructured.NestedFieldNoCopy(first, path[:n]...); !found || n == len(path) {
				harness.Require(unstructured.SetNestedField(change, value, path[:n]...))
				break
			}
		}
	}
	if o.inPlace {
		maps.Copy(change["spec"].(harness.Fields), harness.HealthTimeout(nil))
	}
	o.setPlane(ctx, change)
	o.Run.Log.Append(timeline.Event{Kind: timeline.SpecReverted})
}

func (o *operator) nextVersion(ctx context.Context, _ string) {
	o.setVersion(ctx, harness.NextRevision(o.Spec.Version))
}

func (o *operator) nextMinor(ctx context.Context, _ string) { o.setVersion(ctx, harness.VersionMinor) }

// setVersion changes servers and workers at once, as one commit does. The order is up to the providers.
func (o *operator) setVersion(ctx context.Context, version string) {
	o.Spec.Version = version
	o.setPlane(ctx, harness.Fields{"spec": harness.Fields{"version": version}})
	o.setWorkers(ctx, harness.Fields{"template": harness.Fields{"spec": harness.Fields{"version": version}}})
}

func (o *operator) setReplicas(ctx context.Context, to string) {
	o.Spec.Servers = harness.Must(strconv.Atoi(to))
	o.setPlane(ctx, harness.Fields{"spec": harness.Fields{"replicas": o.Spec.Servers}})
}

func (o *operator) setSurge(ctx context.Context, to string) {
	o.Spec.MaxSurge = harness.Must(strconv.Atoi(to))
	o.setPlane(ctx, harness.Fields{"spec": harness.Fields{"rolloutStrategy": harness.Fields{"rollingUpdate": harness.Fields{"maxSurge": o.Spec.MaxSurge}}}})
}

func (o *operator) deleteOne(ctx context.Context, target string) {
	o.remove(ctx, o.choose(harness.Must(o.Servers(ctx)), target))
}

func (o *operator) deleteAll(ctx context.Context, _ string) {
	for _, m := range harness.Must(o.Servers(ctx)) {
		o.remove(ctx, &m)
	}
}

func (o *operator) remove(ctx context.Context, m *clusterv1.Machine) {
	o.Run.Note("deleting Machine %s", m.Name)
	o.Run.Log.Append(timeline.Event{Kind: timeline.DeletionAsked, Machine: m.Name})
	o.retry(ctx, func(ctx context.Context) error { return client.IgnoreNotFound(o.Run.Management.Delete(ctx, m)) })
}

func (o *operator) checkHealth(ctx context.Context, _ string) {
	o.checked = true
	o.retry(ctx, func(ctx context.Context) error {
		return client.IgnoreAlreadyExists(o.Run.Management.Create(ctx, o.HealthCheck()))
	})
}

// mark has the MachineHealthCheck mark a Machine, and allows the replacement of an only server.
func (o *operator) mark(ctx context.Context, target string) {
	o.checkHealth(ctx, "")
	o.setPlane(ctx, harness.Annotation(singleAnnotation, "true"))
	m := o.choose(harness.Must(o.Servers(ctx)), target)
	o.Run.Note("requesting the remediation of Machine %s", m.Name)
	o.retry(ctx, func(ctx context.Context) error {
		return client.IgnoreNotFound(harness.Attempt(func() { o.Annotate(ctx, m, clusterv1.RemediateMachineAnnotation, "") }))
	})
}

func setBudget(pods int) action {
	return func(o *operator, ctx context.Context, _ string) {
		o.budget = pods
		o.inWorkload(ctx, func(ctx context.Context, workload client.Client) {
			harness.Patch(ctx, workload, harness.SlowBudget(), harness.Fields{"spec": harness.Fields{"minAvailable": pods}})
		})
	}
}

func setHold(value any) action {
	return func(o *operator, ctx context.Context, _ string) {
		o.setPlane(ctx, harness.Annotation(harness.HoldAnnotation, value))
	}
}

func setPause(paused bool) action {
	return func(o *operator, ctx context.Context, _ string) { o.SetPaused(ctx, paused) }
}

func (o *operator) restart(ctx context.Context, _ string) {
	harness.Require(o.Run.RestartManager(ctx, control.StartRequest{Program: o.manager, Args: o.args}))
}

func (o *operator) nextManager(ctx context.Context, _ string) {
	o.manager = ""
	harness.Require(o.Run.RestartManager(ctx, control.StartRequest{Args: o.args, Upgrade: harness.Must(beside.Program("providers/drover"))}))
}
