package main

import (
	"bytes"
	"strings"
	"testing"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
)

// released are the commands of all releases, with their flags.
var released = map[string]string{
	"up": "provider nodes filename f wait timeout rke2 s3", "down": "keep", "status": "", "kubectl": "", "machines": "",
	"machine kill": "", "machine boot": "", "machine freeze": "", "machine thaw": "", "machine cut": "", "machine heal": "",
	"machine exec": "stdin i", "balancer blackhole": "namespace n", "balancer heal": "namespace n",
	"management add": "", "compat": "samples", "demo": "html rke2", "completion bash": "",
	"story list": "", "story run": "results all timeline html",
	"scenario list": "", "scenario run": "results all timeline html rke2",
}

const releasedScenarios = `all-deleted clock-skew delete-cluster endpoint-blackhole etcd-broken external-datastore fixed-name
	founding-bug founding-bug-control host-killed-draining host-killed-removed host-unreported ignition install legacy-etcd
	manager-killed manager-upgraded move node-deleted node-deleted-leaving paused-mid-removal reset-by-hand
	restore-after-quorum-loss restore-killed-halfway restore-into-new-management-cluster restore-wrong-token scale-3-1-3
	server-reboots single-server-replace slow-disk snapshot-before-upgrade spec-error-and-failed-server steady surge-zero
	takeover unhealthy-replaced`

// execute runs a command line, and returns both outputs.
func execute(line string) (out, errOut string, err error) {
	var stdout, stderr bytes.Buffer
	root := newRootCommand()
	root.SetArgs(strings.Fields(line))
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	err = root.Execute()
	return stdout.String(), stderr.String(), err
}

func TestReleasedCommandsAndFlagsExist(t *testing.T) {
	for line, flags := range released {
		c, _, err := newRootCommand().Find(strings.Fields(line))
		if err != nil || c.CommandPath() != "lab "+line {
			t.Errorf("lab %s is missing: %v", line, err)
			continue
		}
		for _, flag := range strings.Fields(flags + " dir") {
			if c.Flag(flag) == nil && (len(flag) > 1 || c.Flags().ShorthandLookup(flag) == nil) {
				t.Errorf("lab %s lacks the flag %s", line, flag)
			}
		}
	}
}

func TestStoryIsAHiddenAliasOfScenario(t *testing.T) {
	list, quiet, err := execute("scenario list")
	if err != nil || quiet != "" {
		t.Fatalf("lab scenario list: %v, %q", err, quiet)
	}
	for name := range strings.FieldsSeq(releasedScenarios) {
		if !strings.Contains("\n"+list, "\n"+name+" ") {
			t.Errorf("scenario %s is missing", name)
		}
	}
	if old, warning, err := execute("story list"); err != nil || old != list || !strings.Contains(warning, "Use `lab scenario`") {
		t.Errorf("lab story list: %v, warning %q, output\n%s", err, warning, old)
	}
	if help, _, err := execute("--help"); err != nil || strings.Contains(help, "story") {
		t.Errorf("lab --help: %v\n%s", err, help)
	}
	for line, want := range map[string]string{
		"story run founding-bgu": "no scenario is called", "scenario run founding-bgu": "no scenario is called",
		"story rn founding-bug": "unknown command", "stories": "unknown command",
	} {
		if _, _, err := execute(line); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("lab %s: got %v, want %q", line, err, want)
		}
	}
}

//nolint:staticcheck // the deprecated constants are the subject
func TestReleasedReasonsKeepTheirValues(t *testing.T) {
	got := strings.Join([]string{
		labv1.UserDataRunningReason, labv1.UserDataSucceededReason, labv1.UserDataFailedReason,
		labv1.BootstrapRunningReason, labv1.BootstrapSucceededReason, labv1.BootstrapFailedReason,
	}, " ")
	if want := "Running Succeeded Failed BootstrapRunning BootstrapSucceeded BootstrapFailed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
