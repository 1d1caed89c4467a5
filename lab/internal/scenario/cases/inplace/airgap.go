package inplace

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// AirGap is the scenario air-gap.
var AirGap = harness.Scenario{
	Name: "air-gap",
	Purpose: "The only server is air-gapped, and gets a release in place from a mirror. The previous image archive goes. " +
		"Then a new server with the previous machine image gets the new release.",
	OneServer: true,
	Play:      playAirGap,
}

func playAirGap(ctx context.Context, r *harness.Run) {
	// These commands stand in for a machine image with the previous release.
	image := []any{"lab-artifacts " + harness.VersionOld + " /opt/rke2-artifacts", "curl -sfL https://get.rke2.io -o /opt/install.sh"}
	c := changes.StartInPlace(ctx, r, harness.Spec{
		Name: "gap", Servers: 1, MaxSurge: 1, DrainSeconds: 60, InPlace: changes.RequireInPlace, Mirror: "https://mirror.lab/rke2", Commands: image,
	}, 0)
	host := harness.Must(c.Servers(ctx))[0].Spec.InfrastructureRef.Name
	wanted := successors(imageArchives(ctx, r, host), harness.VersionNew)
	state := changes.HostState{Version: harness.VersionNew}
	r.Note("setting version %s", state.Version)
	c.PatchPlane(ctx, state.Spec())
	r.Figure(timeline.Took("upgrade from the mirror", c.Reach(ctx, state)))
	archives := imageArchives(ctx, r, host)
	r.Check("image archives", "each has given way to that of the new release", slices.Equal(archives, wanted), "%v, wanted %v", archives, wanted)
	c.CheckNothingLeft(ctx)
	c.CheckPods(ctx)

	r.Note("adding a label, which replaces the server")
	began, spec := time.Now(), changes.InPlaceMode(changes.Prefer)
	spec["agentConfig"] = harness.Fields{"nodeLabels": []any{"site=a"}}
	c.PatchPlane(ctx, spec)
	c.Reach(ctx, state)
	r.Figure(timeline.Took("replacement", time.Since(began)))
	c.CheckReplaced(1)
	c.End(ctx, "An upgrade and a replacement in an air gap")
}

// imageArchives lists RKE2's archives on a host, which has at least one. A brought release may also have that of a network plugin.
func imageArchives(ctx context.Context, r *harness.Run, host string) []string {
	names := strings.Fields(harness.Must(r.Script(ctx, host, "ls /var/lib/rancher/rke2/agent/images | grep rke2-")))
	slices.Sort(names)
	return names
}

// successors returns the names that archives have after an upgrade to a version.
func successors(archives []string, version string) []string {
	var names []string
	for _, archive := range archives {
		_, rest, _ := strings.Cut(archive, "rke2-images")
		names = append(names, "drover-"+version+"-rke2-images"+rest)
	}
	slices.Sort(names)
	return names
}
