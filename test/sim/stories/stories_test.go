package stories

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

// broken begins the line of a story in which an invariant is broken, and declares
// a story in which that is expected.
const (
	broken         = "BROKEN: "
	expectedBroken = "\n# Expected: BROKEN\n"
)

// TestStories plays the files in internal/sim/stories. The flag -rewrite updates
// the expected output. A story in which an invariant is broken fails, unless the
// file has the line "# Expected: BROKEN". The commands of a story:
//
//	start servers=N surge=N [outdated] [empty] [snapshot] [in-place=MODE] [minor] [rotate=SUBJECT]
//	run [until=(words)]             Drover and its surroundings take turns
//	happens                         the steps that happen, one a line
//	drover                          Drover decides and acts once
//	servers                         prints the servers
//	goal                            reports whether the servers match the spec
func TestStories(t *testing.T) {
	datadriven.Walk(t, "../../../internal/sim/stories", func(t *testing.T, path string) {
		var stage *storytest.Stage
		found := false
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd == "start" {
				stage = start(t, d)
				return lines(stage.Servers())
			}
			if stage == nil {
				d.Fatalf(t, "a story begins with start")
			}
			told, err := play(t, stage, d)
			if breach := storytest.Breach(""); errors.As(err, &breach) {
				told, found = append(told, broken+err.Error()), true
			} else if err != nil {
				d.Fatalf(t, "%v", err)
			}
			return lines(told)
		})
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if declared := strings.Contains(string(text), expectedBroken); declared != found {
			t.Errorf("%s: an invariant is broken: %v; the file has the line %q: %v", path, found, strings.TrimSpace(expectedBroken), declared)
		}
	})
}

func start(t *testing.T, d *datadriven.TestData) *storytest.Stage {
	o := environment.Start{AtRest: !d.HasArg("outdated"), Empty: d.HasArg("empty"), SnapshotBefore: d.HasArg("snapshot")}
	d.ScanArgs(t, "servers", &o.Servers)
	d.ScanArgs(t, "surge", &o.Surge)
	var mode string
	if d.HasArg("in-place") {
		d.ScanArgs(t, "in-place", &mode)
	}
	o.InPlace, o.MinorChange = environment.ModeOf(model.InPlaceMode(mode)), d.HasArg("minor")
	if d.HasArg("rotate") {
		var subject string
		d.ScanArgs(t, "rotate", &subject)
		o.Rotation = environment.Rotation{Subject: environment.SubjectNamed(subject), Snapshot: environment.SnapshotMissing, Workers: 1}
	}
	for i := range o.Budget {
		o.Budget[i] = 7
	}
	return storytest.NewStage(o)
}

// play carries out one command. The error is a broken invariant.
func play(t *testing.T, s *storytest.Stage, d *datadriven.TestData) (told []string, err error) {
	switch d.Cmd {
	case "run":
		var until []string
		for _, arg := range d.CmdArgs {
			until = arg.Vals
		}
		err = s.Run(strings.Join(until, " "), 200, func(line string) { told = append(told, line) })
	case "happens":
		for sentence := range strings.Lines(strings.TrimSpace(d.Input)) {
			if err = s.Happens(strings.TrimSpace(sentence)); err != nil {
				break
			}
		}
	case "drover":
		var decision model.Decision
		var done bool
		decision, done, err = s.Drover()
		told = describe(decision, done)
	case "servers":
		told = s.Servers()
	case "goal":
		told = []string{map[bool]string{true: "reached", false: "not reached"}[s.Reached()]}
	default:
		d.Fatalf(t, "unknown command %s", d.Cmd)
	}
	return told, err
}

func describe(d model.Decision, done bool) []string {
	var out []string
	switch {
	case d.Settled():
		return []string{"settled"}
	case d.Action != nil && done:
		out = append(out, fmt.Sprintf("action: %s (%s)", d.Action.Describe(), d.Rule))
	case d.Action != nil:
		out = append(out, fmt.Sprintf("refused action: %s (%s)", d.Action.Describe(), d.Rule))
	}
	for _, w := range d.Waits {
		out = append(out, fmt.Sprintf("wait: %s (%s)", w.Message, w.Rule))
		for _, b := range w.Blockers {
			out = append(out, fmt.Sprintf("      for %s %s: %s", b.Kind, b.Name, b.Unblock))
		}
	}
	return out
}

func lines(told []string) string {
	if len(told) == 0 {
		return "ok\n"
	}
	return strings.Join(told, "\n") + "\n"
}
