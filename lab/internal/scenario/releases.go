package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/release"
)

// The flag of all commands that start machines with published releases.
const (
	ReleasesFlag  = "rke2"
	ReleasesUsage = "folder with published releases of RKE2, which the machines run instead of the laboratory's RKE2"
)

// onReleases are the scenarios that can be started with published releases of RKE2. Some of the others need the laboratory's
// own container runtime or RKE2. docs/laboratory.md says which scenarios have been tried.
var onReleases = []string{foundingBug.Name, scale313.Name, singleServerReplace.Name, hostKilledDraining.Name, inPlaceSingle.Name}

// published is true when scenarios run published releases.
var published bool

// useReleases makes scenarios run the oldest and the newest release in a folder, "" for none. Of all scenarios, those remain
// that can.
func useReleases(dir string, scenarios []Scenario, all bool) ([]Scenario, error) {
	if dir == "" {
		return scenarios, nil
	}
	versions, err := release.Find(dir)
	if err != nil {
		return nil, err
	}
	if len(versions) < 2 {
		return nil, fmt.Errorf("%s contains only %s: scenarios upgrade from one release to another", dir, versions[0])
	}
	versionOld, versionNew, published = versions[0], versions[len(versions)-1], true
	var out []Scenario
	for _, s := range scenarios {
		s.setup.Releases = dir
		switch {
		case slices.Contains(onReleases, s.Name):
			out = append(out, s)
		case !all:
			return nil, fmt.Errorf("scenario %s does not run on published releases, only %s", s.Name, strings.Join(onReleases, ", "))
		}
	}
	return out, nil
}
