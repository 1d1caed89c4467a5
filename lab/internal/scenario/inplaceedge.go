package scenario

import (
	"context"
	"fmt"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var upgradedByAnotherTool = Scenario{
	Name: "upgraded-by-another-tool",
	Purpose: "Another tool upgrades the only server by a minor version, and an operator changes a field. Drover creates no " +
		"older server, and accepts the version that runs.",
	play: playUpgradedByAnotherTool,
}

func playUpgradedByAnotherTool(ctx context.Context, r *Run) {
	c := r.startInPlace(ctx, Spec{Name: "other", Servers: 1, MaxSurge: 1}, 0)
	server, state := must(c.servers(ctx))[0], hostState{version: versionMinor}
	r.Note("installing %s on the host", versionMinor)
	c.onServer(ctx, &server, fmt.Sprintf(
		"lab-artifacts %s /root/release && tar -xzf /root/release/rke2.linux-*.tar.gz -C /usr/local && systemctl restart rke2-server", versionMinor))
	c.waitHost(ctx, state)

	r.Note("adding a label, which needs a replacement")
	c.PatchPlane(ctx, fields{"agentConfig": fields{"nodeLabels": []any{"site=a"}}})
	c.checkWaits(ctx, versionOld+" is lower than version "+versionMinor)

	r.Note("removing the label, and setting the version that runs")
	spec := inPlaceMode(requireInPlace)
	spec["version"], spec["agentConfig"] = versionMinor, fields{"nodeLabels": nil}
	c.PatchPlane(ctx, spec)
	c.reach(ctx, state)
	c.checkNothingLeft(ctx)
	c.end(ctx, "Another tool has upgraded the server")
}

var inPlaceFailed = Scenario{
	Name: "in-place-failed",
	Purpose: "A minor upgrade in place breaks the cloud controller of the first of three servers. No other server restarts. The " +
		"host confirms a repair by hand, and the corrected spec reaches all servers.",
	play: playInPlaceFailed,
}

func playInPlaceFailed(ctx context.Context, r *Run) {
	const flag, unreverted = "no-such-flag=true", "has not reverted the change"
	c := r.startInPlace(ctx, Spec{Name: "failed", Servers: 3, MaxSurge: 1, InPlace: requireInPlace, CloudController: true}, 0)
	state, plane := hostState{version: versionMinor}, c.planeAt(controlPlaneKind.Version)
	ask := func(component, seconds any) {
		spec := healthTimeout(seconds)
		spec["version"], spec["serverConfig"] = state.version, fields{"cloudControllerManager": component}
		c.PatchPlane(ctx, spec)
	}
	r.Note("setting version %s and the flag %s", state.version, flag)
	ask(fields{"extraArgs": []any{flag}}, 2*shortHealthSeconds)
	message := c.waitForOperator(ctx, unreverted).Message
	r.Check("control plane", "names the flag", strings.Contains(message, "no-such-flag"), "%s", shorten(message))
	c.checkWaits(ctx, unreverted)
	var failed []clusterv1.Machine
	for _, m := range must(c.servers(ctx)) {
		if probe.ChangeOf(&m).Step == timeline.StepSwitch || m.Spec.Version != versionOld {
			failed = append(failed, m)
		}
	}
	r.Check("servers", "one has the change, and its Machine has the previous version", len(failed) == 1 && failed[0].Spec.Version == versionOld, "%d changed", len(failed))

	r.Note("holding the rollout, and removing the flag on the host")
	c.annotate(ctx, plane, holdAnnotation, "scenario")
	c.onServer(ctx, &failed[0], "sed -i 's/"+flag+"/v=1/' /etc/rancher/rke2/config.yaml && systemctl restart rke2-server")
	c.waitNone(ctx, "the host to confirm the change", func(ctx context.Context) []string {
		for _, m := range must(c.servers(ctx)) {
			if m.Spec.Version == state.version {
				return nil
			}
		}
		return []string{"no Machine has the new version"}
	})

	r.Note("correcting the spec")
	ask(nil, nil)
	c.annotate(ctx, plane, holdAnnotation, nil)
	c.reach(ctx, state)
	c.checkNothingLeft(ctx)
	c.end(ctx, "A failed change holds the rollout")
}
