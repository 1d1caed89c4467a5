package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/sim/explorer"
)

func TestPageHasARowForEachRun(t *testing.T) {
	const page = "../../docs/explored.md"
	if _, _, err := aroundTable(page); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, run := range explorer.Runs() {
		if start := fmt.Sprintf("\n| %s | %s |", run.Name, run.Failures); !strings.Contains(string(text), start) {
			t.Errorf("%s has no row for %s, %s: run make explore", page, run.Name, run.Failures)
		}
	}
}

// An exploration that began would fail with the limit instead.
func TestFileForTheTableIsCheckedFirst(t *testing.T) {
	for file, want := range map[string]string{
		filepath.Join(t.TempDir(), "missing.md"): "failed to write the table: open",
		"../../README.md":                        "does not have the marks",
	} {
		if _, err := call(t, "--set", "--limit", "10", "--write", file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", file, err, want)
		}
	}
}
