package catalog

import (
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/qualify"
)

// fuzzChecks returns a check for each fuzz test. Each has a processor of its own, because it ends by the clock.
func fuzzChecks(ctx context.Context) ([]qualify.Check, error) {
	lines, err := exec.CommandContext(ctx, "scripts/fuzz.sh", "--packages").Output()
	if err != nil {
		return nil, fmt.Errorf("failed to list the fuzz tests: %w", err)
	}
	var checks []qualify.Check
	for line := range strings.Lines(string(lines)) {
		name, dir, _ := strings.Cut(strings.TrimSpace(line), " ")
		checks = append(checks, qualify.Check{
			Name: "fuzz/" + name, Command: "GOMAXPROCS=1 make fuzz FUZZTIME=10m FUZZ=" + name + listSkipped,
			Inputs: ofTests(dir), MinCores: 1, MaxCores: 1, Estimate: 11 * time.Minute,
		})
	}
	return checks, nil
}

const (
	// exploreInPlugin is the step of `make explore` that compiles the whole plugin.
	exploreInPlugin = "go run ./cmd/kubectl-drover simulate --set"
	// explored makes the same explorations, and imports only the explorer.
	explored = "./test/sim/explored"
)

// exploreChecks returns the steps of `make explore`.
func exploreChecks(ctx context.Context) ([]qualify.Check, error) {
	recipe, err := exec.CommandContext(ctx, "make", "--dry-run", "--no-print-directory", "explore", "EXPLORED=").Output()
	if err != nil {
		return nil, fmt.Errorf("failed to list the steps of `make explore`: %w", err)
	}
	var tests, packages []string
	for line := range strings.Lines(string(recipe)) {
		switch line = strings.TrimSpace(line); {
		case strings.HasPrefix(line, "go test "):
			tests = append(tests, line)
			packages = append(packages, slices.DeleteFunc(strings.Fields(line), func(word string) bool { return !strings.HasPrefix(word, "./") })...)
		case line != exploreInPlugin:
			return nil, fmt.Errorf("the catalog does not know what this step of `make explore` runs: %s", line)
		}
	}
	return []qualify.Check{
		{
			Name: "suite/explore-models", Command: strings.Join(tests, " && "),
			Inputs: ofTests(packages...), MinCores: 1, MaxCores: qualify.AllCores, Estimate: 15 * time.Minute,
		},
		{
			Name: "suite/explore", Command: "GOMAXPROCS=1 go run " + explored,
			Inputs: ofTests(explored), MinCores: 1, MaxCores: 1, Estimate: 80 * time.Minute,
		},
	}, nil
}
