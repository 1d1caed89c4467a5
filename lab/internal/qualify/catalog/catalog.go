// Package catalog lists the checks of `make qualify`. Its functions expect the root of the checkout as current directory.
package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/qualify"
)

// The sizes of labs. A large one has four or more servers, besides replacements, or runs RKE2 itself on several.
const (
	small = 1
	large = 2
)

// idleCores is the least that a check counts as. Even one that mostly waits has busy moments.
const idleCores = 0.25

// All returns the checks of a qualification. Those that can share the computer come first, and long ones early.
func All(ctx context.Context, b Brought) ([]qualify.Check, error) {
	explorations, exploreErr := exploreChecks(ctx)
	upgrades, upgradeErr := upgradeChecks(b)
	fuzzing, fuzzErr := fuzzChecks(ctx)
	checks := slices.Concat(suiteChecks(b), explorations, labSuites(), scenarioChecks(b), soakChecks(b), releaseChecks(b), fuzzing, upgrades)
	slices.SortStableFunc(checks, func(a, b qualify.Check) int { return cmp.Compare(max(a.Size, small), max(b.Size, small)) })
	return checks, errors.Join(exploreErr, upgradeErr, fuzzErr)
}

// inLab returns a check that starts a small lab, and has further inputs.
func inLab(name, command string, minutes time.Duration, more ...qualify.Input) qualify.Check {
	return qualify.Check{
		Name: name, Command: command, Inputs: ofLab(more...), Confined: true,
		Size: small, MinCores: idleCores, MaxCores: 1, Estimate: minutes * time.Minute,
	}
}

// asLarge gives a lab two processors, however little it has used. So it runs alone on a small computer.
func asLarge(c qualify.Check) qualify.Check {
	c.Size, c.MinCores, c.MaxCores = large, large, large
	return c
}

func labSuites() []qualify.Check {
	return []qualify.Check{
		needsPrograms(inLab("suite/conformance", "bin/conformance", 30, specs), map[string]string{"curl": "curl", "nsenter": "util-linux"}),
		inLab("suite/samples", "bin/lab compat --samples lab/samples", 3, samples),
	}
}

func suiteChecks(b Brought) []qualify.Check {
	host := needsPrograms(target("host", "envtest host-test", 45), map[string]string{"debootstrap": "debootstrap", "systemd-nspawn": "systemd-container", "mkfs.xfs": "xfsprogs"})
	lint := target("lint", "lint", 15)
	lint.Inputs = ofSuite()
	return []qualify.Check{
		alone(b.uses(target("unit", "unit", 25), helm4, k0smotron)),
		alone(b.uses(target("race", "race", 30), helm4, k0smotron)),
		needsPrograms(lint, map[string]string{"shellcheck": "shellcheck"}),
		needsPrograms(target("docs", "docs", 1), map[string]string{"npm": "npm"}),
		alone(target("lab-commands", "lab-commands-test", 3)),
		needsPrograms(target("ui", "ui-test", 3), map[string]string{"chromium": "chromium", "npm": "npm"}),
		alone(b.uses(needsRoot(host), k0smotron)),
		alone(b.uses(target("release", "release-test", 15), helm4)),
		target("go-install", "go-install-test", 5),
		b.uses(target("templates", "template-test", 2), k0smotron),
		needsPrograms(target("recipes", "recipes-test", 15), map[string]string{"ip": "iproute2"}),
		b.needs(target("helm-3", "chart-test", 5), helm3),
		b.needs(target("helm-4", "chart-test", 5), helm4),
	}
}

// listSkipped lets package test/support/need tell the run which tests it has skipped.
const listSkipped = ` DROVER_TEST_SKIPPED="$SKIPPED"`

func target(name, arguments string, minutes time.Duration) qualify.Check {
	return qualify.Check{
		Name: "suite/" + name, Command: "make " + arguments + listSkipped, Inputs: ofSuite(documentation), Builds: true,
		MinCores: idleCores, MaxCores: qualify.AllCores, Estimate: minutes * time.Minute,
	}
}

// alone is for a check that starts many servers or machines, or builds files that labs read.
func alone(c qualify.Check) qualify.Check {
	c.Size = qualify.Alone
	return c
}

// needsPrograms notes each missing program. The map has the Debian package of each.
func needsPrograms(c qualify.Check, programs map[string]string) qualify.Check {
	for _, program := range slices.Sorted(maps.Keys(programs)) {
		if _, err := exec.LookPath(program); err != nil {
			c.Lacks = append(c.Lacks, fmt.Sprintf("%s (package %s)", program, programs[program]))
		}
	}
	return c
}

func needsRoot(c qualify.Check) qualify.Check {
	if os.Geteuid() != 0 {
		c.Lacks = append(c.Lacks, "root")
	}
	return c
}
