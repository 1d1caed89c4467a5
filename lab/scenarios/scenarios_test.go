// Package scenarios runs the lab's scenarios as tests, one subtest each, on the binaries that `make build` makes.
package scenarios

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/drover-project/drover/lab/internal/capacity"
	"github.com/drover-project/drover/lab/internal/scenario"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/test/support/need"
)

// binaries are what a scenario needs in bin/.
var binaries = []string{"lab", "kube", "capi-core", "clusterctl", "drover", "kubectl-drover"}

// endTime is kept free before the test's deadline for the lab to be ended in order.
const endTime = 90 * time.Second

func TestScenarios(t *testing.T) {
	bin, err := filepath.Abs("../../bin")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range binaries {
		if _, err := os.Stat(filepath.Join(bin, name)); err != nil {
			t.Fatalf("bin/%s is missing: run make build first", name)
		}
	}
	selection := setting("SCENARIOS")
	scenarios, err := chosen(selection)
	if err != nil {
		t.Fatal(err)
	}
	results := filepath.Join(t.TempDir(), "results")
	t.Cleanup(func() { printTable(t, results) })
	var names []string
	commands, byName := map[string][]string{}, map[string]harness.Scenario{}
	for _, s := range scenarios {
		if selection == "" && slices.ContainsFunc(s.Images(), notInFlags) {
			fmt.Println("left out:", s.Missing(&harness.UserRelease{}))
			continue
		}
		names, byName[s.Name] = append(names, s.Name), s
		commands[s.Name] = append([]string{"scenario", "run", "--results", results, s.Name}, strings.Fields(os.Getenv("SCENARIO_FLAGS"))...)
	}
	if selection == "" || selection == shortSelection {
		// Manifests as people write them for their clusters: they are admitted, replace nothing when they are applied again,
		// and their first servers boot.
		samples, err := filepath.Abs(cmp.Or(os.Getenv("SAMPLES"), "../samples"))
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, "samples")
		commands["samples"] = []string{"compat", "--samples", samples}
	}
	// They run side by side in this order. Parallel tests would start in any order, and a long one that comes last is waited for.
	room := make(chan struct{}, atOnce(t))
	var all sync.WaitGroup
	for _, name := range names {
		room <- struct{}{}
		all.Go(func() {
			defer func() { <-room }()
			t.Run(name, func(t *testing.T) {
				needPrograms(t, byName[name])
				run(t, filepath.Join(bin, "lab"), commands[name]...)
			})
		})
	}
	all.Wait()
}

func needPrograms(t *testing.T, s harness.Scenario) {
	t.Helper()
	for program, debianPackage := range s.Programs {
		need.Program(t, program, debianPackage)
	}
	_, err := exec.LookPath("helm")
	need.Capability(t, !s.Helm || err == nil, "helm (https://helm.sh/docs/intro/install)")
}

func notInFlags(image string) bool { return !strings.Contains(os.Getenv("SCENARIO_FLAGS"), image) }

// setting returns a variable of the environment, or else its deprecated form with STORIES.
func setting(name string) string {
	return cmp.Or(os.Getenv(name), os.Getenv(strings.Replace(name, "SCENARIOS", "STORIES", 1)))
}

// shortSelection is the value of SCENARIOS that selects the scenarios of `make test-all`.
const shortSelection = "short"

// chosen returns the scenarios that the variable asks for: all when it is empty, the short ones, or those it names.
func chosen(names string) ([]harness.Scenario, error) {
	scenarios := scenario.All()
	switch strings.TrimSpace(names) {
	case "":
	case shortSelection:
		scenarios = slices.DeleteFunc(scenarios, func(s harness.Scenario) bool { return !s.Short })
	default:
		var err error
		if scenarios, err = scenario.Find(strings.Fields(names)...); err != nil {
			return nil, err
		}
	}
	return scenarios, nil
}

// printTable ends the run with one row for each scenario, in the order in which they ended.
func printTable(t *testing.T, file string) {
	results, err := harness.ReadResults(file)
	if err != nil {
		t.Error(err)
	}
	if len(results) == 0 {
		return
	}
	fmt.Println()
	if err := harness.Table(os.Stdout, results); err != nil {
		t.Error(err)
	}
}

// atOnce returns how many scenarios may run at a time.
func atOnce(t *testing.T) int {
	t.Helper()
	text := setting("SCENARIOS_AT_ONCE")
	if text == "" {
		return capacity.Labs()
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("SCENARIOS_AT_ONCE=%s is no number of scenarios", text)
	}
	return n
}

// run plays a scenario, or whatever the arguments ask for, in a process of its own, as a user would, and passes its lines
// on while they come.
func run(t *testing.T, lab string, args ...string) {
	ctx := t.Context()
	if deadline, ok := t.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-endTime))
		defer cancel()
	}
	cmd := exec.CommandContext(ctx, lab, args...)
	cmd.Dir = "../.." // paths in SCENARIO_FLAGS start where make runs
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	cmd.WaitDelay = endTime
	output := t.Output()
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Run(); err != nil {
		t.Errorf("lab %s: %v", strings.Join(args, " "), err)
	}
}
