package scenario

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/drover-project/drover/lab/internal/release"
)

// The flag of all commands that start machines with published releases.
const (
	ReleasesFlag  = "rke2"
	ReleasesUsage = "directory with published releases of RKE2, which the machines run instead of the laboratory's RKE2"
)

// onlyOnReleases are the scenarios that need published releases, or that repeat steps of longer scenarios for them.
var onlyOnReleases = []Scenario{minorInPlace, minorReplace, airGap, rotateAndRestore, cisProfile, patchThree}

// onReleases returns the names of the scenarios that can be started with published releases of RKE2. Some of the others
// need the laboratory's own container runtime or RKE2.
func onReleases() []string {
	var names []string
	for _, s := range append([]Scenario{foundingBug, scale313, singleServerReplace, hostKilledDraining, inPlaceSingle, inPlaceBadFlag}, onlyOnReleases...) {
		names = append(names, s.Name)
	}
	return names
}

// published is true when scenarios run published releases.
var published bool

// upgrade is a step from one release to another. The zero value means that no such releases exist.
type upgrade struct{ from, to string }

// minorUpgrade is the step between published releases of two minor versions.
var minorUpgrade upgrade

// findUpgrades returns the longest step within a minor version, and a step between the newest releases of two successive
// minor versions. The versions are sorted, and newer minor versions are preferred.
func findUpgrades(versions []string) (patch, minor upgrade) {
	oldest, newest := map[uint]string{}, map[uint]string{}
	for _, name := range versions {
		n := version.MustParseGeneric(name).Minor()
		newest[n] = name
		if oldest[n] == "" {
			oldest[n] = name
		} else {
			patch = upgrade{oldest[n], name}
		}
		if newest[n-1] != "" {
			minor = upgrade{newest[n-1], name}
		}
	}
	return patch, minor
}

// useReleases makes scenarios run the releases in a directory, "" for none. Of all scenarios, those remain that can.
func useReleases(dir string, scenarios []Scenario, all bool) ([]Scenario, error) {
	if dir == "" {
		return withoutReleases(scenarios, all)
	}
	versions, err := release.Find(dir)
	if err != nil {
		return nil, err
	}
	has := dir + " contains only " + strings.Join(versions, ", ")
	patch, minor := findUpgrades(versions)
	if patch == (upgrade{}) {
		return nil, fmt.Errorf("%s: scenarios need two releases of the same minor version", has)
	}
	versionOld, versionNew, minorUpgrade, published = patch.from, patch.to, minor, true
	var out []Scenario
	for _, s := range scenarios {
		s.setup.Releases = dir
		if s.minorUpgrade && minor == (upgrade{}) {
			s.lacks = fmt.Errorf("not played, because %s: add a release of the previous or the next minor version", has)
		}
		switch {
		case slices.Contains(onReleases(), s.Name):
			out = append(out, s)
		case !all:
			return nil, fmt.Errorf("scenario %s does not run on published releases, only %s", s.Name, strings.Join(onReleases(), ", "))
		}
	}
	return out, nil
}

// withoutReleases returns the scenarios that run on the laboratory's RKE2.
func withoutReleases(scenarios []Scenario, all bool) ([]Scenario, error) {
	var out []Scenario
	for _, s := range scenarios {
		switch {
		case !slices.ContainsFunc(onlyOnReleases, func(only Scenario) bool { return only.Name == s.Name }):
			out = append(out, s)
		case !all:
			return nil, fmt.Errorf("scenario %s runs only on published releases; add --%s DIR", s.Name, ReleasesFlag)
		}
	}
	return out, nil
}

// provide puts the files of a release on each server, as an administrator does in an air gap.
func (c *Cluster) provide(ctx context.Context, version string) {
	dir := "/opt/rke2-artifacts/" + version
	for _, m := range must(c.servers(ctx)) {
		must(c.r.script(ctx, m.Spec.InfrastructureRef.Name, fmt.Sprintf("[ -d %s ] || lab-artifacts %s %s", dir, version, dir)))
	}
}

// providePublished provides a published release, because no registry of the laboratory has its images.
func (c *Cluster) providePublished(ctx context.Context, version string) {
	if published {
		c.provide(ctx, version)
	}
}
