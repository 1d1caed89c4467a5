package main

import (
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/drover-project/drover/internal/render"
)

func TestPageIsUpToDate(t *testing.T) {
	have, err := os.ReadFile("../../../docs/reference/node-config.md")
	if err != nil {
		t.Fatal(err)
	}
	want, err := page()
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, string(have)); diff != "" {
		t.Errorf("docs/reference/node-config.md is not what the rows say; run make generate:\n%s", diff)
	}
}

func TestEveryFileHasAMode(t *testing.T) {
	paths, err := modes()
	if err != nil {
		t.Fatal(err)
	}
	listed := slices.Concat(slices.Collect(maps.Values(paths))...)
	for _, field := range render.Fields() {
		for _, file := range field.Files {
			if !slices.Contains(listed, file) {
				t.Errorf("the page has no mode for %s: set %s in everyFile", file, field.Path)
			}
		}
	}
}
