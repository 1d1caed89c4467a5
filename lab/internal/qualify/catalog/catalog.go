// Package catalog lists the checks of `make qualify`. Its functions expect the root of the checkout as current directory.
package catalog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/qualify"
)

// The sizes of labs. A large one has four or more servers, besides replacements, or runs RKE2 itself.
const (
	small = 1
	large = 2
)

// All returns the checks of a qualification. Checks of one size follow each other, so that few wait for room.
func All(ctx context.Context, b Brought) ([]qualify.Check, error) {
	upgrades, upgradeErr := upgradeChecks(b)
	fuzzing, fuzzErr := fuzzChecks(ctx)
	checks := slices.Concat(scenarioChecks(b), soakChecks(b), releaseChecks(b), fuzzing, upgrades, suiteChecks(b))
	slices.SortStableFunc(checks, func(a, b qualify.Check) int { return a.Size - b.Size })
	return checks, errors.Join(upgradeErr, fuzzErr)
}

func suiteChecks(b Brought) []qualify.Check {
	host := needsPrograms(target("host", "envtest host-test", 20), map[string]string{"debootstrap": "debootstrap", "systemd-nspawn": "systemd-container"})
	conformance := qualify.Check{Name: "suite/conformance", Command: "bin/conformance", Size: small, Estimate: 30 * time.Minute}
	return []qualify.Check{
		needsPrograms(conformance, map[string]string{"curl": "curl", "nsenter": "util-linux"}),
		{Name: "suite/samples", Command: "bin/lab compat --samples lab/samples", Size: small, Estimate: 3 * time.Minute},
		b.uses(target("unit", "unit", 25), helm4, k0smotron),
		needsPrograms(target("lint", "lint", 15), map[string]string{"shellcheck": "shellcheck"}),
		target("lab-commands", "lab-commands-test", 3),
		needsPrograms(target("ui", "ui-test", 3), map[string]string{"chromium": "chromium", "npm": "npm"}),
		b.uses(needsRoot(host), k0smotron),
		b.uses(target("release", "release-test", 15), helm4),
		target("go-install", "go-install-test", 5),
		b.uses(target("templates", "template-test", 2), k0smotron),
		needsPrograms(target("recipes", "recipes-test", 15), map[string]string{"ip": "iproute2"}),
		b.needs(target("helm-3", "chart-test", 5), helm3),
		b.needs(target("helm-4", "chart-test", 5), helm4),
		target("explore", "explore EXPLORED=", 45),
	}
}

// listSkipped lets package test/support/need tell the run which tests it has skipped.
const listSkipped = ` DROVER_TEST_SKIPPED="$SKIPPED"`

func target(name, arguments string, minutes time.Duration) qualify.Check {
	return qualify.Check{Name: "suite/" + name, Command: "make " + arguments + listSkipped, Size: qualify.Alone, Estimate: minutes * time.Minute}
}

func fuzzChecks(ctx context.Context) ([]qualify.Check, error) {
	names, err := exec.CommandContext(ctx, "scripts/fuzz.sh", "--list").Output()
	if err != nil {
		return nil, fmt.Errorf("failed to list the fuzz tests: %w", err)
	}
	var checks []qualify.Check
	for name := range strings.FieldsSeq(string(names)) {
		checks = append(checks, qualify.Check{
			Name: "fuzz/" + name, Command: "GOMAXPROCS=1 make fuzz FUZZTIME=10m FUZZ=" + name + listSkipped, Size: small, Estimate: 11 * time.Minute,
		})
	}
	return checks, nil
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
