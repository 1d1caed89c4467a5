package scenario

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"

	"github.com/drover-project/drover/lab/internal/release"
	"github.com/drover-project/drover/lab/internal/scenario/cases/inplace"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/cases/scripted"
	"github.com/drover-project/drover/lab/internal/scenario/cases/site"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// The flag of all commands that start machines with published releases.
const (
	ReleasesFlag  = "rke2"
	ReleasesUsage = "directory with published releases of RKE2, which the machines run instead of the lab's RKE2"
)

// OnReleases returns the scenarios that can be started with published releases of RKE2. Some of the others
// need the lab's own container runtime or RKE2.
func OnReleases() []harness.Scenario {
	onBoth := []harness.Scenario{
		rollout.FoundingBug, rollout.Scale313, rollout.SingleServerReplace, scripted.HostKilledDraining,
		inplace.Single, inplace.BadFlag, inplace.PatchThree,
		site.MinorRollsBack, site.RestoreLocal, site.RebootSingle, site.WorkerCertificates,
	}
	return slices.Concat(onBoth, onlyOnReleases)
}

func namesOnReleases() []string {
	var names []string
	for _, s := range OnReleases() {
		names = append(names, s.Name)
	}
	return names
}

// findUpgrades returns the longest step within a minor version, and a step between the newest releases of two successive
// minor versions. The versions are sorted, and newer minor versions are preferred.
func findUpgrades(versions []string) (patch, minor harness.Upgrade) {
	oldest, newest := map[uint]string{}, map[uint]string{}
	for _, name := range versions {
		n := version.MustParseGeneric(name).Minor()
		newest[n] = name
		if oldest[n] == "" {
			oldest[n] = name
		} else {
			patch = harness.Upgrade{From: oldest[n], To: name}
		}
		if newest[n-1] != "" {
			minor = harness.Upgrade{From: newest[n-1], To: name}
		}
	}
	return patch, minor
}

// Upgrades are the steps between the releases in a directory.
type Upgrades struct {
	Patch, Minor harness.Upgrade
	// NoMinor is why Minor is missing, or nil.
	NoMinor error
	// NoNetwork is why Patch can't be played with a pod network, or nil.
	NoNetwork error
}

// Lacks returns why a scenario can't be played with these releases, or nil.
func (u Upgrades) Lacks(s harness.Scenario) error {
	switch {
	case s.MinorUpgrade:
		return u.NoMinor
	case s.PodNetwork:
		return u.NoNetwork
	}
	return nil
}

func checkNetwork(dir string, patch harness.Upgrade) error {
	if version.MustParseGeneric(patch.From).EqualTo(version.MustParseGeneric(patch.To)) {
		return fmt.Errorf("not played, because %s and %s have the same version of Kubernetes", patch.From, patch.To)
	}
	for _, name := range []string{patch.From, patch.To} {
		if _, err := os.Stat(filepath.Join(dir, name, "rke2-images-flannel.linux-"+runtime.GOARCH+".tar.zst")); err != nil {
			return fmt.Errorf("not played, because the images of flannel are missing: %w", err)
		}
	}
	return nil
}

// ReadUpgrades returns the steps between the releases in a directory.
func ReadUpgrades(dir string) (u Upgrades, err error) {
	versions, err := release.Find(dir)
	if err != nil {
		return u, err
	}
	has := dir + " contains only " + strings.Join(versions, ", ")
	u.Patch, u.Minor = findUpgrades(versions)
	if u.Patch == (harness.Upgrade{}) {
		return u, fmt.Errorf("%s: scenarios need two releases of the same minor version", has)
	}
	if u.Minor == (harness.Upgrade{}) {
		u.NoMinor = fmt.Errorf("not played, because %s: add a release of the previous or the next minor version", has)
	}
	u.NoNetwork = checkNetwork(dir, u.Patch)
	return u, nil
}

// useReleases makes scenarios run the releases in a directory, "" for none. Of all scenarios, those remain that can.
func useReleases(dir string, scenarios []harness.Scenario, all bool) ([]harness.Scenario, error) {
	if dir == "" {
		return withoutReleases(scenarios, all)
	}
	u, err := ReadUpgrades(dir)
	if err != nil {
		return nil, err
	}
	harness.VersionOld, harness.VersionNew, harness.MinorUpgrade, harness.Published = u.Patch.From, u.Patch.To, u.Minor, true
	var out []harness.Scenario
	for _, s := range scenarios {
		s.Setup.Releases, s.Lacks = dir, u.Lacks(s)
		switch {
		case slices.Contains(namesOnReleases(), s.Name):
			out = append(out, s)
		case !all:
			return nil, fmt.Errorf("scenario %s does not run on published releases, only %s", s.Name, strings.Join(namesOnReleases(), ", "))
		}
	}
	return out, nil
}

// withoutReleases returns the scenarios that run on the lab's RKE2.
func withoutReleases(scenarios []harness.Scenario, all bool) ([]harness.Scenario, error) {
	var out []harness.Scenario
	for _, s := range scenarios {
		switch {
		case !slices.ContainsFunc(onlyOnReleases, func(only harness.Scenario) bool { return only.Name == s.Name }):
			out = append(out, s)
		case !all:
			return nil, fmt.Errorf("scenario %s runs only on published releases; add --%s DIR", s.Name, ReleasesFlag)
		}
	}
	return out, nil
}
