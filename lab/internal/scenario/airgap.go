package scenario

import (
	"context"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var airGap = Scenario{
	Name: "air-gap",
	Purpose: "The only server is air-gapped, and gets a release in place from a mirror. The previous image archive goes. " +
		"Then a new server with the previous machine image gets the new release.",
	play: playAirGap,
}

func playAirGap(ctx context.Context, r *Run) {
	// These commands stand in for a machine image with the previous release.
	image := []any{"lab-artifacts " + versionOld + " /opt/rke2-artifacts", "curl -sfL https://get.rke2.io -o /opt/install.sh"}
	c := r.startInPlace(ctx, Spec{
		Name: "gap", Servers: 1, MaxSurge: 1, DrainSeconds: 60, InPlace: requireInPlace, Mirror: "https://mirror.lab/rke2", Commands: image,
	}, 0)
	state := hostState{version: versionNew}
	r.Note("setting version %s", state.version)
	c.PatchPlane(ctx, state.spec())
	r.Figure(timeline.Took("upgrade from the mirror", c.reach(ctx, state)))
	host := must(c.servers(ctx))[0].Spec.InfrastructureRef.Name
	archives := strings.Fields(must(r.script(ctx, host, "ls /var/lib/rancher/rke2/agent/images | grep rke2-")))
	onlyNew := len(archives) == 1 && strings.Contains(archives[0], versionNew)
	r.Check("image archives", "only that of the new release is left", onlyNew, "%s", strings.Join(archives, ", "))
	c.checkNothingLeft(ctx)
	c.checkPods(ctx)

	r.Note("adding a label, which replaces the server")
	began, spec := time.Now(), inPlaceMode(prefer)
	spec["agentConfig"] = fields{"nodeLabels": []any{"site=a"}}
	c.PatchPlane(ctx, spec)
	c.reach(ctx, state)
	r.Figure(timeline.Took("replacement", time.Since(began)))
	c.checkReplaced(1)
	c.end(ctx, "An upgrade and a replacement in an air gap")
}
