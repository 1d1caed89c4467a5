package inplace

import (
	"context"
	"fmt"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// UpgradedByAnotherTool is the scenario upgraded-by-another-tool.
var UpgradedByAnotherTool = harness.Scenario{
	Name: "upgraded-by-another-tool",
	Purpose: "Another tool upgrades the only server by a minor version, and an operator changes a field. Drover creates no " +
		"older server, and accepts the version that runs.",
	Play: playUpgradedByAnotherTool,
}

func playUpgradedByAnotherTool(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "other", Servers: 1, MaxSurge: 1}, 0)
	server, state := harness.Must(c.Servers(ctx))[0], changes.HostState{Version: harness.VersionMinor}
	r.Note("installing %s on the host", harness.VersionMinor)
	c.OnServer(ctx, &server, fmt.Sprintf(
		"lab-artifacts %s /root/release && tar -xzf /root/release/rke2.linux-*.tar.gz -C /usr/local && systemctl restart rke2-server", harness.VersionMinor))
	c.WaitHost(ctx, state)

	r.Note("adding a label, which needs a replacement")
	c.PatchPlane(ctx, harness.Fields{"agentConfig": harness.Fields{"nodeLabels": []any{"site=a"}}})
	c.CheckWaits(ctx, harness.VersionOld+" is lower than version "+harness.VersionMinor)

	r.Note("removing the label, and setting the version that runs")
	spec := changes.InPlaceMode(changes.RequireInPlace)
	spec["version"], spec["agentConfig"] = harness.VersionMinor, harness.Fields{"nodeLabels": nil}
	c.PatchPlane(ctx, spec)
	c.Reach(ctx, state)
	c.CheckNothingLeft(ctx)
	c.End(ctx, "Another tool has upgraded the server")
}

// Failed is the scenario in-place-failed.
var Failed = harness.Scenario{
	Name: "in-place-failed",
	Purpose: "A minor upgrade in place breaks the cloud controller of the first of three servers. No other server restarts. The " +
		"host confirms a repair by hand, and the corrected spec reaches all servers.",
	Play: playInPlaceFailed,
}

func playInPlaceFailed(ctx context.Context, r *harness.Run) {
	const flag, unreverted = "no-such-flag=true", "has not reverted the change"
	c := changes.StartInPlace(ctx, r, harness.Spec{Name: "failed", Servers: 3, MaxSurge: 1, InPlace: changes.RequireInPlace, CloudController: true}, 0)
	state, plane := changes.HostState{Version: harness.VersionMinor}, c.PlaneAt(harness.ControlPlaneKind.Version)
	ask := func(component, seconds any) {
		spec := harness.HealthTimeout(seconds)
		spec["version"], spec["serverConfig"] = state.Version, harness.Fields{"cloudControllerManager": component}
		c.PatchPlane(ctx, spec)
	}
	r.Note("setting version %s and the flag %s", state.Version, flag)
	ask(harness.Fields{"extraArgs": []any{flag}}, 2*changes.ShortHealthSeconds)
	message := c.WaitForOperator(ctx, unreverted).Message
	r.Check("control plane", "names the flag", strings.Contains(message, "no-such-flag"), "%s", harness.Shorten(message))
	c.CheckWaits(ctx, unreverted)
	var failed []clusterv1.Machine
	for _, m := range harness.Must(c.Servers(ctx)) {
		if probe.ChangeOf(&m).Step == timeline.StepSwitch || m.Spec.Version != harness.VersionOld {
			failed = append(failed, m)
		}
	}
	r.Check("servers", "one has the change, and its Machine has the previous version",
		len(failed) == 1 && failed[0].Spec.Version == harness.VersionOld, "%d changed", len(failed))

	r.Note("holding the rollout, and removing the flag on the host")
	c.Annotate(ctx, plane, harness.HoldAnnotation, "scenario")
	c.OnServer(ctx, &failed[0], "sed -i 's/"+flag+"/v=1/' /etc/rancher/rke2/config.yaml && systemctl restart rke2-server")
	c.WaitNone(ctx, "the host to confirm the change", func(ctx context.Context) []string {
		for _, m := range harness.Must(c.Servers(ctx)) {
			if m.Spec.Version == state.Version {
				return nil
			}
		}
		return []string{"no Machine has the new version"}
	})

	r.Note("correcting the spec")
	ask(nil, nil)
	c.Annotate(ctx, plane, harness.HoldAnnotation, nil)
	c.Reach(ctx, state)
	c.CheckNothingLeft(ctx)
	c.End(ctx, "A failed change holds the rollout")
}
