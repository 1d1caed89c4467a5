package scenario

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var inPlaceBadFlag = Scenario{
	Name: "in-place-bad-flag",
	Purpose: "The API server of the only server gets a mistyped flag. The host reverts the change while no manager runs, the " +
		"change is not tried again, and the corrected spec works.",
	play: playInPlaceBadFlag,
}

// askWithFlag sets the spec to a state with a flag of the API server, and with a health timeout, nil for the default.
func (c *inPlace) askWithFlag(ctx context.Context, to hostState, flag string, seconds any) {
	c.providePublished(ctx, to.version)
	c.r.Note("setting version %s, setting %d and the flag %s", to.version, to.setting, flag)
	spec := to.spec()
	spec["serverConfig"].(fields)["kubeAPIServer"] = fields{"extraArgs": []any{flag}}
	maps.Copy(spec, healthTimeout(seconds))
	c.PatchPlane(ctx, spec)
	c.r.Log.Append(timeline.Event{Kind: timeline.SpecChanged})
}

// waitAPIDown suits only bad changes: a good API server may open the port before the former one has ended.
func (c *inPlace) waitAPIDown(ctx context.Context, since time.Time) {
	c.r.waitEvent(ctx, "the API server to stop", timeline.Event{At: since, Kind: timeline.ProgramDown, Object: "kube-apiserver"})
}

// waitHost waits until all hosts have a state.
func (c *inPlace) waitHost(ctx context.Context, state hostState) {
	c.waitNone(ctx, "the former state", func(ctx context.Context) []string { return c.hostFaults(ctx, state) })
}

func playInPlaceBadFlag(ctx context.Context, r *Run) {
	const good = "audit-log-maxage=31"
	c := r.startInPlace(ctx, Spec{Name: "typo", Servers: 1, Hosts: fixedHosts[:1], InPlace: requireInPlace}, 0)
	c.clients.gap += shortHealthSeconds * time.Second
	state, began := hostState{versionNew, 1}, time.Now()
	c.askWithFlag(ctx, state, mistakes["apiserver"].value, shortHealthSeconds)
	c.waitAPIDown(ctx, began)
	down := time.Now()
	r.Note("stopping the manager")
	require(r.Lab.StopProvider(ctx), "stop the manager")
	c.waitHost(ctx, hostState{version: versionOld})
	r.Figure(timeline.Took("from the end of the API server to the former state", time.Since(down)))
	r.Note("the server is back; starting the manager")
	require(r.Lab.StartProvider(ctx, control.StartRequest{}), "start the manager")
	c.checkWaits(ctx, "revert")
	require(r.restartManager(ctx, control.StartRequest{}))
	c.checkWaits(ctx, "revert")
	c.checkNothingLeft(ctx)
	server := must(c.servers(ctx))[0]
	r.checkNone(server.Name, "has the former state", c.hostFaults(ctx, hostState{version: versionOld}), "%s", versionOld)
	r.Check(server.Name, "the Machine has the former version", server.Spec.Version == versionOld, "%s", server.Spec.Version)

	c.askWithFlag(ctx, state, good, nil)
	r.Figure(timeline.Took("corrected change", c.reach(ctx, state)))
	has := strings.Contains(c.arguments(ctx, &server, "kube-apiserver"), "--"+good)
	r.Check(server.Name, "the API server has the corrected flag", has, "%t", has)
	c.checkNothingLeft(ctx)
	c.checkPods(ctx)
	c.end(ctx, "A host reverts a bad flag")
}

var inPlacePowerLoss = Scenario{
	Name: "in-place-power-loss",
	Purpose: "The only server loses power at four moments of a change in place, and during a bad change. Each boot has the whole " +
		"former state or the whole new state.",
	play: playInPlacePowerLoss,
}

func playInPlacePowerLoss(ctx context.Context, r *Run) {
	c := r.startInPlace(ctx, Spec{Name: "power", Servers: 1, Hosts: fixedHosts[:1], InPlace: requireInPlace}, 0)
	// A slow boot is no reason for a replacement here.
	require(r.Management.Delete(ctx, c.healthCheck()))
	server, from := must(c.servers(ctx))[0], hostState{version: versionOld}
	var to hostState
	var began time.Time
	step := func(name string) func() {
		return func() {
			r.waitEvent(ctx, "step "+name, timeline.Event{At: began, Kind: timeline.ChangeStep, Object: name})
		}
	}
	for _, moment := range []struct {
		name string
		wait func()
	}{
		{"during the preparation", step(timeline.StepPrepare)},
		{"when the restart is decided", step(timeline.StepSwitch)},
		{"when the file is written", func() { c.waitText(ctx, &server, fmt.Sprintf("^%d$", to.setting), settingFile) }},
		{"when the new API server starts", func() {
			// With the brackets, the pattern does not match itself.
			c.waitText(ctx, &server, fmt.Sprintf("rang[e]=30000-%d", settingPort+to.setting), "/proc/[0-9]*/cmdline")
		}},
	} {
		to, began = hostState{nextRevision(from.version), from.setting + 1}, time.Now()
		c.ask(ctx, to)
		moment.wait()
		c.losePower(ctx, &server, moment.name, from, to)
		c.reach(ctx, to)
		from = to
	}
	began = time.Now()
	c.askWithFlag(ctx, hostState{nextRevision(from.version), from.setting + 1}, mistakes["apiserver"].value, shortHealthSeconds)
	c.waitAPIDown(ctx, began)
	c.losePower(ctx, &server, "during a bad change", from)
	c.checkWaits(ctx, "revert")
	c.checkNothingLeft(ctx)
	c.end(ctx, "Power losses during changes in place")
}

// waitText waits for a pattern in files. The loop runs on the host, so that the power fails immediately afterwards.
func (c *inPlace) waitText(ctx context.Context, m *clusterv1.Machine, pattern, files string) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	must(c.r.script(ctx, m.Spec.InfrastructureRef.Name, fmt.Sprintf("until grep -qs '%s' %s; do sleep 0.02; done", pattern, files)))
}

// losePower turns the host off and on, and records that the server comes back with one of the states. Meanwhile, a hold
// keeps the next attempt away.
func (c *inPlace) losePower(ctx context.Context, m *clusterv1.Machine, moment string, states ...hostState) {
	plane := c.planeAt(controlPlaneKind.Version)
	c.disturb(ctx, m, control.Kill)
	c.r.Note("the host has lost power %s", moment)
	c.r.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: m.Name, Node: m.Status.NodeRef.Name})
	c.annotate(ctx, plane, holdAnnotation, "scenario")
	c.disturb(ctx, m, control.Boot)
	booted := time.Now()
	c.r.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: m.Name, Node: m.Status.NodeRef.Name})
	var whole hostState
	err := attempt(func() {
		c.waitNone(ctx, "a whole state", func(ctx context.Context) (faults []string) {
			if probe.ChangeOf(&must(c.servers(ctx))[0]).Step == timeline.StepSwitch {
				return []string{"the change has not ended"}
			}
			for _, whole = range states {
				if faults = c.hostFaults(ctx, whole); len(faults) == 0 {
					break
				}
			}
			return faults
		})
	})
	c.r.Check("power loss "+moment, "leaves a whole state", err == nil, "%s, setting %d, from %s", whole.version, whole.setting, states[0].version)
	require(err)
	c.r.Figure(timeline.Took("boot after the power loss "+moment, time.Since(booted)))
	c.annotate(ctx, plane, holdAnnotation, nil)
}

var inPlaceManagerKilled = Scenario{
	Name: "in-place-manager-killed",
	Purpose: "Drover is killed after each step of a patch upgrade and of a minor upgrade in place. Each server restarts once for " +
		"each upgrade, and only the minor upgrade drains.",
	play: playInPlaceManagerKilled,
}

func playInPlaceManagerKilled(ctx context.Context, r *Run) {
	c := r.startInPlace(ctx, Spec{Name: "killed", Servers: 3, MaxSurge: 1, InPlace: prefer}, 0)
	checkCordon := c.cordon(ctx)
	c.changeWithKills(ctx, "patch upgrade", hostState{versionNew, 1})
	c.checkPods(ctx)
	began := time.Now()
	c.changeWithKills(ctx, "minor upgrade", hostState{versionMinor, 1})
	c.checkDrained(ctx, began)
	c.checkNothingLeft(ctx)
	c.checkRestarts(ctx, 2)
	checkCordon()
	c.end(ctx, "Upgrades in place with a manager that is killed")
}

// changeWithKills kills the manager when a step or state of a change is first recorded, and during each restart of RKE2.
// A kill before the task of a restart exists cancels the restart, so a kill at every attempt would prevent the change.
func (c *inPlace) changeWithKills(ctx context.Context, name string, to hostState) {
	r, began, seen := c.r, time.Now(), map[string]bool{}
	c.ask(ctx, to)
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
				case stops(e):
					seen[e.Machine] = true
				}
			}
		}
		return nil
	}
	kills := r.killManager(ctx, &control.StartRequest{}, recorded, func() { r.Figure(timeline.Took(name, c.reach(ctx, to))) })
	r.Check("manager", "was killed again and again in the "+name, kills >= c.Spec.Servers, "%d times", kills)
}

// checkDrained records that the pod of each server was gone before RKE2 stopped.
func (c *inPlace) checkDrained(ctx context.Context, since time.Time) {
	events := c.r.Log.Events()
	for _, m := range must(c.servers(ctx)) {
		first := func(matches func(timeline.Event) bool) int {
			return slices.IndexFunc(events, func(e timeline.Event) bool { return e.At.After(since) && e.Node == m.Status.NodeRef.Name && matches(e) })
		}
		gone, stopped := first(func(e timeline.Event) bool { return e.Kind == timeline.PodGone }), first(stops)
		c.r.Check(m.Name, "was drained before the minor upgrade", gone >= 0 && gone < stopped, "pod gone %t, RKE2 stopped %t", gone >= 0, stopped >= 0)
	}
}
