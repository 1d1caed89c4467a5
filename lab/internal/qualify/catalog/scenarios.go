package catalog

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/release"
	"github.com/drover-project/drover/lab/internal/scenario"
	"github.com/drover-project/drover/lab/internal/scenario/cases/adoption"
	"github.com/drover-project/drover/lab/internal/scenario/cases/metal3"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rollout"
	"github.com/drover-project/drover/lab/internal/scenario/cases/rotation"
	"github.com/drover-project/drover/lab/internal/scenario/cases/scripted"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
)

// releasedFile has a line "# REVISION" for each released build.
const releasedFile = "test/surface/released.txt"

// playedOtherwise are the scenarios that are no check of their own, because another check does all that they do.
var playedOtherwise = []string{
	scripted.ManagerUpgraded.Name, // see upgradeChecks
	rotation.Three.Name,           // the first step of rotation.Certificates
	metal3.Upgrade.Name,           // with the real kube-vip, whose part the lab would play
}

func scenarioChecks(b Brought) []qualify.Check {
	var checks []qualify.Check
	for _, s := range scenario.All() {
		if !slices.Contains(playedOtherwise, s.Name) {
			checks = append(checks, play(b, "scenario/"+s.Name, s))
		}
	}
	race := alone(play(b, "scenario/race", rollout.Scale313))
	race.Prepare, race.Command, race.Estimate = "make race-manager", race.Command+" --provider race", 10*time.Minute
	return append(checks, withKubeVIP(b, play(b, "scenario/"+metal3.Upgrade.Name+"-kube-vip", metal3.Upgrade)), race)
}

// inputsOf returns what a scenario needs besides the lab.
func inputsOf(s harness.Scenario) []qualify.Input {
	var inputs []qualify.Input
	switch {
	case s.Plugin:
		inputs = append(inputs, plugin)
	case !s.WithoutModel:
		inputs = append(inputs, replay)
	}
	for _, page := range s.Pages {
		inputs = append(inputs, file(page))
	}
	return inputs
}

func play(b Brought, name string, s harness.Scenario) qualify.Check {
	c := inLab(name, "bin/lab scenario run "+s.Name, 8, inputsOf(s)...)
	if s.Large {
		c = asLarge(c)
		c.Estimate = 20 * time.Minute
	}
	if s.Helm {
		c = b.needs(c, helm4)
	}
	if s.Image == vip.KubeVIPImage {
		c = withKubeVIP(b, c)
	}
	if s.InfrastructureImage != "" {
		c.Command += fmt.Sprintf(` --image %s="$K0SMOTRON" --infrastructure "$K0SMOTRON_RELEASE"`, s.InfrastructureImage)
		c = b.needs(needsRoot(c), k0smotron)
	}
	return needsPrograms(c, s.Programs)
}

func withKubeVIP(b Brought, c qualify.Check) qualify.Check {
	c.Command += " --image " + vip.KubeVIPImage + `="$KUBE_VIP"`
	return b.needs(c, kubeVIP)
}

// releaseChecks returns the scenarios on RKE2 itself.
func releaseChecks(b Brought) []qualify.Check {
	dir, isBrought := b[rke2]
	upgrades, _ := scenario.ReadUpgrades(dir.path) // ReadBrought has reported the error
	lacksRights := isBrought && len(release.Check(dir.path)) > 0
	var checks []qualify.Check
	for _, s := range scenario.OnReleases() {
		c := b.needs(play(b, "rke2/"+s.Name, s), rke2)
		c.Command, c.Estimate = c.Command+` --rke2 "$RKE2"`, 10*time.Minute
		if !s.OneServer {
			c = asLarge(c)
		}
		if lacksRights {
			c.Lacks = append(c.Lacks, "root and writable control groups")
		}
		if s.MinorUpgrade && upgrades.NoMinor != nil {
			c.Lacks = append(c.Lacks, "two minor versions in BROUGHT/"+rke2)
		}
		if s.PodNetwork && upgrades.NoNetwork != nil {
			c.Lacks = append(c.Lacks, "the images of flannel for two patch versions in BROUGHT/"+rke2)
		}
		checks = append(checks, c)
	}
	return checks
}

// upgradeChecks returns the upgrades from CAPRKE2, and from each released build of Drover.
func upgradeChecks(b Brought) ([]qualify.Check, error) {
	adopt := b.needs(play(b, "upgrade/caprke2", adoption.Takeover), caprke2)
	adopt.Command += ` --components "$CAPRKE2" --image "$CAPRKE2_BOOTSTRAP" --image "$CAPRKE2_CONTROL_PLANE"`
	checks := []qualify.Check{adopt}
	released, err := os.ReadFile(releasedFile)
	for line := range strings.Lines(string(released)) {
		if revision, found := strings.CutPrefix(strings.TrimSpace(line), "# "); found {
			c := play(b, "upgrade/"+revision, scripted.ManagerUpgraded)
			// All earlier builds share one link in bin/providers.
			c.Prepare = "make earlier-drover EARLIER=" + revision
			checks = append(checks, alone(c))
		}
	}
	return checks, err
}
