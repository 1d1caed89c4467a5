package main

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// call runs simulate and returns its output.
func call(t *testing.T, args ...string) (string, error) {
	t.Helper()
	c := root()
	var out bytes.Buffer
	c.SetOut(&out)
	c.SetErr(&out)
	c.SetArgs(append([]string{"simulate", "--quiet"}, args...))
	err := c.ExecuteContext(t.Context())
	return out.String(), err
}

func TestSimulateFindsNothingWrong(t *testing.T) {
	out, err := call(t, "--servers", "1", "--user-deletes", "1", "--restarts", "--read-failures")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, want := range []string{"states, ", "bytes a state", "All guarantees hold in every state"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}

// The flags reach the model: only a minor change in place needs the rule for the drain.
func TestSimulateInPlace(t *testing.T) {
	args := strings.Fields("--servers 1 --surge 0 --in-place Require --without-rule drain_before_restart")
	if out, err := call(t, args...); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if out, err := call(t, append(args, "--minor-change")...); !errors.Is(err, errViolation) || !strings.Contains(out, "the minor version changes before the drain") {
		t.Errorf("%v\n%s", err, out)
	}
}

func TestSimulateRotation(t *testing.T) {
	args := strings.Fields("--servers 1 --rotate token --task-failures 1")
	if out, err := call(t, args...); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
	if out, err := call(t, append(args, "--without-rule", "take_snapshot_before_rotation")...); !errors.Is(err, errViolation) || !strings.Contains(out, "I35") {
		t.Errorf("%v\n%s", err, out)
	}
}

// Without an essential rule, the shortest violation is printed and saved.
func TestSimulateTellsAStory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "story.txt")
	out, err := call(t, "--servers", "3", "--surge", "0", "--host-failures", "1", "--without-rule", "remove_failed_member_first", "--save", file)
	if !errors.Is(err, errViolation) {
		t.Fatalf("error %v\n%s", err, out)
	}
	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasSuffix(out, "BROKEN "+string(saved)) || !strings.HasPrefix(string(saved), "I3: ") {
		t.Errorf("printed\n%s\nsaved\n%s", out, saved)
	}
}

func TestSimulateNamesBadInput(t *testing.T) {
	for _, tc := range []struct{ args, want string }{
		{"--servers 8", "choose 1 to 7"},
		{"--surge 2", "choose 0 or 1"},
		{"--surge 0 --servers 1", "at least 2 servers"},
		{"--in-place require", "choose Never, Prefer or Require"},
		{"--minor-change", "need --in-place"},
		{"--in-place Prefer --obstacles 4", "choose 0 to 3"},
		{"--rotate keys", "choose certificates, aescbc, secretbox or token"},
		{"--rotate token --empty", "choose one"},
		{"--rotate aescbc --external-datastore", "rotates no keys"},
		{"--host-failures 8", "choose at most 3"},
		{"--without-rule nonsense", "no rule has that name; the rules are respect_pause"},
		{"--limit 10", "more states than the limit allows: 10"},
	} {
		out, err := call(t, strings.Fields(tc.args)...)
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: %v, want %q\n%s", tc.args, err, tc.want, out)
		}
	}
}

func TestTableGoesBetweenItsMarks(t *testing.T) {
	file := filepath.Join(t.TempDir(), "README.md")
	if err := os.WriteFile(file, []byte("before\n"+tableBegin+"old\n"+tableEnd+"after\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := writeTable(file, "new\n"); err != nil {
		t.Fatal(err)
	}
	got, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if want := "before\n" + tableBegin + "\nnew\n\n" + tableEnd + "after\n"; string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if err := os.WriteFile(file, []byte("no marks"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := writeTable(file, "new\n"); err == nil || !strings.Contains(err.Error(), "does not have the marks") {
		t.Errorf("error %v", err)
	}
}

func TestSimulateWindowsAndSlots(t *testing.T) {
	for flag, rule := range map[string]string{"--maintenance-windows": "wait_for_maintenance_window", "--rollout-places": "wait_for_rollout_place"} {
		if out, err := call(t, "--servers", "1", flag); err != nil {
			t.Errorf("%s: %v\n%s", flag, err, out)
		}
		if out, _ := call(t, "--servers", "1", flag, "--without-rule", rule); !strings.Contains(out, "BROKEN I29") {
			t.Errorf("%s without %s:\n%s", flag, rule, out)
		}
	}
}
