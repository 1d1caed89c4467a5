package trace_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
	"github.com/drover-project/drover/test/support/need"
	"github.com/drover-project/drover/test/support/pages"
)

// The trace has a wait of 7 seconds, and an action whose second line has no observation.
func TestCommandsOfTheDocumentation(t *testing.T) {
	need.Program(t, "jq", "jq")
	folder := t.TempDir()
	begun := at(7, func(r *trace.DecisionRecord) {
		r.Observation.Machines = []model.Machine{{Name: "demo-cp-5qwj2", Deleting: true}}
		r.Decision = model.Decision{Rule: "releases", Action: model.ReleasePreDrainHook{Machine: "demo-cp-5qwj2"}}
		r.Result.State = trace.Begun
	})
	done := begun
	done.Result.State = trace.Done
	if err := os.WriteFile(filepath.Join(folder, "decisions.ndjson"), written(t, at(0), begun, done).Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	page := pages.Read(t, "../../docs/decision-trace.md")
	for text, want := range map[string]string{
		".result.state": "\tReleasePreDrainHook\tdemo-cp-5qwj2\tbegun\t\n",
		"--arg m":       "\tdeleted\treleases\tReleasePreDrainHook\n",
		"def seconds":   "7\twaits \t",
	} {
		block := page.Take(t, "Read the trace", text)
		c := exec.CommandContext(t.Context(), "sh", "-c", block.Text)
		c.Dir = folder
		if out, err := c.CombinedOutput(); err != nil || !strings.Contains(string(out), want) || strings.Contains(string(out), "jq: ") {
			t.Errorf("%s: %v, got %q, want %q", block.Location, err, out, want)
		}
	}
}
