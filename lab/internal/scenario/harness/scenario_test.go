package harness

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// fakeLab is a lab without machines that remembers that it was ended.
type fakeLab struct {
	Lab
	ended *bool
}

func (fakeLab) Management() *rest.Config { return &rest.Config{Host: "https://127.0.0.1:1"} }

func (fakeLab) PID() int { return 1 }

func (l fakeLab) Down(ctx context.Context) error {
	*l.ended = true
	return ctx.Err()
}

func playFake(t *testing.T, ctx context.Context, play func(context.Context, *Run)) (output, dir string, err error) {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	ended := false
	var out bytes.Buffer
	err = Play(ctx, []Scenario{{Name: "fake", Purpose: "A test.", Play: play}}, Options{
		Out: &out,
		Start: func(_ context.Context, d string, _ Setup, say func(string)) (Lab, error) {
			dir = d
			say("started")
			return fakeLab{ended: &ended}, os.WriteFile(filepath.Join(d, "state"), nil, 0o644)
		},
	})
	if !ended {
		t.Error("the lab was not ended")
	}
	return out.String(), dir, err
}

func TestPlayPassesAndLeavesNothing(t *testing.T) {
	out, dir, err := playFake(t, t.Context(), func(_ context.Context, r *Run) {
		r.Check("thing", "holds", true, "%d of %d", 3, 3)
		r.Figure(timeline.AtMost("time", time.Hour, time.Minute)) // a busy computer
	})
	if err != nil || !strings.Contains(out, "--- PASS: fake") || !strings.Contains(out, "3 of 3") {
		t.Errorf("%v\n%s", err, out)
	}
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("run directory is left: %v", err)
	}
}

func TestPlayFails(t *testing.T) {
	for name, tc := range map[string]struct {
		play func(context.Context, *Run)
		want string
	}{
		"on a broken promise":   {func(_ context.Context, r *Run) { r.Check("thing", "holds", false, "it does not") }, "it does not"},
		"on an error":           {func(context.Context, *Run) { Require(errors.New("broke"), "break", "it") }, "break it: broke"},
		"when nothing was told": {func(context.Context, *Run) {}, "checked nothing"},
	} {
		t.Run(name, func(t *testing.T) {
			out, dir, err := playFake(t, t.Context(), tc.play)
			if err == nil || !strings.Contains(out, "--- FAIL: fake") || !strings.Contains(out, tc.want) {
				t.Errorf("%v\n%s", err, out)
			}
			logs := filepath.Join(dir, "logs")
			if !strings.Contains(out, "logs kept in "+logs) {
				t.Errorf("the logs are not named:\n%s", out)
			}
			entries, err := os.ReadDir(dir)
			if err != nil || len(entries) != 1 || entries[0].Name() != "logs" {
				t.Errorf("kept %v, %v", entries, err)
			}
			if _, err := os.Stat(filepath.Join(logs, "events.jsonl")); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestPlayLeavesNothingWhenInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	_, dir, err := playFake(t, ctx, func(ctx context.Context, _ *Run) {
		interrupt()
		Require(ctx.Err())
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("run directory is left: %v", err)
	}
}

func TestWaitForNamesWhatIsMissing(t *testing.T) {
	r := &Run{Log: &timeline.Log{}, Started: time.Now(), Out: &bytes.Buffer{}}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	err := r.WaitFor(ctx, "the moon", func(context.Context) (bool, string, error) { return false, "still rising", nil })
	if err == nil || !strings.Contains(err.Error(), "the moon") || !strings.Contains(err.Error(), "still rising") {
		t.Errorf("got %v", err)
	}
}

func TestProgressLines(t *testing.T) {
	var lines []string
	p := &Progress{say: func(s string) { lines = append(lines, s) }, machine: map[string]string{}, ready: map[string]bool{}, step: map[string]string{}}
	for _, e := range []timeline.Event{
		{Kind: timeline.MachineCreated, Machine: "cp-1", Role: timeline.Server, Version: VersionOld},
		{Kind: timeline.MachineJoined, Machine: "cp-1", Node: "n1"},
		{Kind: timeline.NodeReady, Node: "n1"},
		{Kind: timeline.NodeReady, Node: "n1"},
		{Kind: timeline.LeaseRenewed, Node: "n1"},
		{Kind: timeline.MachineStep, Machine: "cp-1", Object: "DrainingNode", Detail: "Pod\n a"},
		{Kind: timeline.MachineStep, Machine: "cp-1", Object: "DrainingNode", Detail: "Pod b"},
		{Kind: timeline.ControlPlaneState, Object: "RollingOut", Detail: "True RollingOut: Rolling 1 of 3\n* version a, wanted b\nHeld up:\n* pod x"},
		{Kind: timeline.ControlPlaneState, Object: "ScalingDown", Detail: "True ScalingDown: 4 to 3:\n* pod x"},
		{Kind: timeline.ControlPlaneState, Object: "Available", Detail: "True Available:"},
		{Kind: timeline.HookReleased, Machine: "cp-1", Object: OurHook},
	} {
		p.take(e)
	}
	want := []string{
		"cp-1: new server at " + VersionOld, "cp-1: Node is ready", "cp-1: DrainingNode: Pod a",
		"control plane: pod x", "cp-1: hook rke2-cleanup released",
	}
	if strings.Join(lines, "|") != strings.Join(want, "|") {
		t.Errorf("got %q", lines)
	}
}
