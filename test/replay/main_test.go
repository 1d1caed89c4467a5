package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/plugin/replay"
	"github.com/drover-project/drover/internal/trace"
)

func TestOnlyAWholeTraceThatMatchesPasses(t *testing.T) {
	recorded, err := os.ReadFile("../../internal/plugin/replay/testdata/v2-first-server.ndjson")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "trace")
	for text, want := range map[string]string{
		string(recorded):          "",
		"":                        "the trace has no records",
		"{}\n" + string(recorded): "1 line skipped",
	} {
		var out strings.Builder
		err := errors.Join(os.WriteFile(file, []byte(text), 0o600), run([]string{file}, &out))
		if (err == nil) != (want == "") || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("got the error %v, want %q:\n%s", err, want, &out)
		}
	}
}

func TestADecisionThatThePlannerWouldNotMakeFails(t *testing.T) {
	file := filepath.Join(t.TempDir(), "trace")
	record := fmt.Sprintf(`{"v":%d,"revision":%d,"controlPlane":"a/a","uid":"a","time":"2027-01-01T00:00:00Z","snapshot":{},"result":{"state":"none"},"decision":{"rule":"hold_rollout"}}`+"\n", trace.Version, trace.Revision)
	var out strings.Builder
	if err := errors.Join(os.WriteFile(file, []byte(record), 0o600), run([]string{file}, &out)); !errors.Is(err, replay.ErrBroken) {
		t.Errorf("got the error %v:\n%s", err, &out)
	}
}
