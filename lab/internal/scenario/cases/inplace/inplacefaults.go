package inplace

import (
	"context"
	"fmt"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// BadFlag is the scenario in-place-bad-flag.
var BadFlag = harness.Scenario{
	Name: "in-place-bad-flag",
	Purpose: "The API server of the only server gets a mistyped flag. The host reverts the change while no manager runs, the " +
		"change is not tried again, and the corrected spec works.",
	OneServer: true,
	Play:      playInPlaceBadFlag,
}

func playInPlaceBadFlag(ctx context.Context, r *harness.Run) {
	const good = "audit-log-maxage=31"
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "typo", Servers: 1, Hosts: harness.FixedHosts[:1], InPlace: changes.RequireInPlace}, 0)
	c.Clients.Gap += changes.ShortHealthSeconds * time.Second
	state, began := changes.HostState{Version: harness.VersionNew, Setting: 1}, time.Now()
	c.AskWithFlag(ctx, state, harness.Mistakes["apiserver"].Value, changes.ShortHealthSeconds)
	c.WaitAPIDown(ctx, began)
	down := time.Now()
	r.Note("stopping the manager")
	harness.Require(r.Lab.StopProvider(ctx), "stop the manager")
	c.WaitHost(ctx, changes.HostState{Version: harness.VersionOld})
	r.Figure(timeline.Took("from the end of the API server to the previous state", time.Since(down)))
	r.Note("the server is back; starting the manager")
	harness.Require(r.Lab.StartProvider(ctx, control.StartRequest{}), "start the manager")
	c.CheckWaits(ctx, "revert")
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	c.CheckWaits(ctx, "revert")
	c.CheckNothingLeft(ctx)
	server := harness.Must(c.Servers(ctx))[0]
	r.CheckNone(server.Name, "has the previous state",
		changes.HostFaults(ctx, c.Cluster, changes.HostState{Version: harness.VersionOld}), "%s", harness.VersionOld)
	r.Check(server.Name, "the Machine has the previous version", server.Spec.Version == harness.VersionOld, "%s", server.Spec.Version)

	c.AskWithFlag(ctx, state, good, nil)
	r.Figure(timeline.Took("corrected change", c.Reach(ctx, state)))
	has := strings.Contains(changes.Arguments(ctx, c.Cluster, &server, "kube-apiserver"), "--"+good)
	r.Check(server.Name, "the API server has the corrected flag", has, "%t", has)
	c.CheckNothingLeft(ctx)
	c.CheckPods(ctx)
	c.End(ctx, "A host reverts a bad flag")
}

// PowerLoss is the scenario in-place-power-loss.
var PowerLoss = harness.Scenario{
	Name: "in-place-power-loss",
	Purpose: "The only server loses power at four moments of a change in place, just after its success, and during a bad change. " +
		"Each boot has the whole previous state or the whole new state.",
	Setup: harness.Setup{PowerLosses: true},
	Play:  playInPlacePowerLoss,
}

func playInPlacePowerLoss(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "power", Servers: 1, Hosts: harness.FixedHosts[:1], InPlace: changes.RequireInPlace}, 0)
	// A slow boot is no reason for a replacement here.
	harness.Require(r.Management.Delete(ctx, c.HealthCheck()))
	server, from := harness.Must(c.Servers(ctx))[0], changes.HostState{Version: harness.VersionOld}
	var to changes.HostState
	var began time.Time
	step := func(name string) func() {
		return func() {
			r.WaitEvent(ctx, "step "+name, timeline.Event{At: began, Kind: timeline.ChangeStep, Object: name})
		}
	}
	for _, moment := range []struct {
		name string
		wait func()
	}{
		{"during the preparation", step(timeline.StepPrepare)},
		{"when the restart is decided", step(timeline.StepSwitch)},
		{"when the file is written", func() { waitText(ctx, c, &server, fmt.Sprintf("^%d$", to.Setting), harness.SettingFile) }},
		{"when the new API server starts", func() {
			// With the brackets, the pattern does not match itself.
			waitText(ctx, c, &server, fmt.Sprintf("rang[e]=30000-%d", changes.SettingPort+to.Setting), "/proc/[0-9]*/cmdline")
		}},
	} {
		to, began = changes.HostState{Version: harness.NextRevision(from.Version), Setting: from.Setting + 1}, time.Now()
		c.Ask(ctx, to)
		moment.wait()
		losePower(ctx, c, &server, moment.name, from, to)
		c.Reach(ctx, to)
		from = to
	}
	from = losePowerAfterSuccess(ctx, c, &server, from)
	began = time.Now()
	c.AskWithFlag(ctx, changes.HostState{Version: harness.NextRevision(from.Version), Setting: from.Setting + 1},
		harness.Mistakes["apiserver"].Value, changes.ShortHealthSeconds)
	c.WaitAPIDown(ctx, began)
	losePower(ctx, c, &server, "during a bad change", from)
	c.CheckWaits(ctx, "revert")
	c.CheckNothingLeft(ctx)
	c.End(ctx, "Power losses during changes in place")
}

// losePowerAfterSuccess returns the new state, which must be durable as soon as the host reports it.
func losePowerAfterSuccess(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine, from changes.HostState) changes.HostState {
	to := changes.HostState{Version: harness.NextRevision(from.Version), Setting: from.Setting + 1}
	c.Ask(ctx, to)
	waitText(ctx, c, m, fmt.Sprintf("^%d$", to.Setting), harness.SettingFile)
	waitText(ctx, c, m, "^Succeeded$", "/dev/null $(find /var/lib/rancher/drover -name switch.result -newer "+harness.SettingFile+")")
	losePower(ctx, c, m, "when the host reports success", to)
	c.Reach(ctx, to)
	return to
}

// waitText waits for a pattern in files. The loop runs on the host, so that the power fails immediately afterwards.
func waitText(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine, pattern, files string) {
	ctx, cancel := context.WithTimeout(ctx, harness.Patience)
	defer cancel()
	harness.Must(c.Run.Script(ctx, m.Spec.InfrastructureRef.Name, fmt.Sprintf("until grep -qs '%s' %s; do sleep 0.02; done", pattern, files)))
}

// losePower turns the host off and on, and records that the server comes back with one of the states. Meanwhile, a hold
// keeps the next attempt away.
func losePower(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine, moment string, states ...changes.HostState) {
	plane := c.PlaneAt(harness.ControlPlaneKind.Version)
	c.Disturb(ctx, m, control.Kill)
	c.Run.Note("the host has lost power %s", moment)
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: m.Name, Node: m.Status.NodeRef.Name})
	c.Annotate(ctx, plane, harness.HoldAnnotation, "scenario")
	c.Disturb(ctx, m, control.Boot)
	booted := time.Now()
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: m.Name, Node: m.Status.NodeRef.Name})
	var whole changes.HostState
	err := harness.Attempt(func() {
		c.WaitNone(ctx, "a whole state", func(ctx context.Context) (faults []string) {
			if probe.ChangeOf(&harness.Must(c.Servers(ctx))[0]).Step == timeline.StepSwitch {
				return []string{"the change has not ended"}
			}
			for _, whole = range states {
				faults = changes.HostFaults(ctx, c.Cluster, whole)
				if len(faults) == 0 {
					break
				}
			}
			return faults
		})
	})
	c.Run.Check("power loss "+moment, "leaves a whole state", err == nil, "%s, setting %d, from %s", whole.Version, whole.Setting, states[0].Version)
	harness.Require(err)
	c.Run.Figure(timeline.Took("boot after the power loss "+moment, time.Since(booted)))
	c.Annotate(ctx, plane, harness.HoldAnnotation, nil)
}

// ManagerKilled is the scenario in-place-manager-killed.
var ManagerKilled = harness.Scenario{
	Name: "in-place-manager-killed",
	Purpose: "Drover is killed after each step of a patch upgrade and of a minor upgrade in place. Each server restarts once for " +
		"each upgrade, and only the minor upgrade drains.",
	Play: playInPlaceManagerKilled,
}

func playInPlaceManagerKilled(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "killed", Servers: 3, MaxSurge: 1, InPlace: changes.Prefer}, 0)
	checkCordon := cordon(ctx, c.Cluster)
	changeWithKills(ctx, c, "patch upgrade", changes.HostState{Version: harness.VersionNew, Setting: 1})
	c.CheckPods(ctx)
	began := time.Now()
	changeWithKills(ctx, c, "minor upgrade", changes.HostState{Version: harness.VersionMinor, Setting: 1})
	c.CheckDrained(ctx, began)
	c.CheckNothingLeft(ctx)
	c.CheckRestarts(ctx, 2)
	checkCordon()
	c.End(ctx, "Upgrades in place with a manager that is killed")
}

func changeWithKills(ctx context.Context, c *changes.InPlace, name string, to changes.HostState) {
	c.WithKills(ctx, name, func() {
		c.Ask(ctx, to)
		c.Run.Figure(timeline.Took(name, c.Reach(ctx, to)))
	})
}
