package main

import (
	"context"
	"embed"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// probes are compiled into the programs through an overlay. A probe prints what the running
// program knows and --help does not show: hidden flags, metrics, rules.
//
//go:embed testdata/*.go
var probes embed.FS

// readPrograms builds both programs with their probes, and runs them.
func (s surface) readPrograms(ctx context.Context, t tree) error {
	scratch, err := os.MkdirTemp("", "surface")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	for _, program := range []string{"drover", "kubectl-drover"} {
		if err := buildWithProbe(ctx, t, program, scratch); err != nil {
			return err
		}
		items, _, err := t.run(ctx, []string{"DROVER_PRINT_SURFACE=1"}, filepath.Join(scratch, program), "--help")
		if err != nil {
			return err
		}
		for item := range strings.Lines(items) {
			s.add("%s", strings.TrimSpace(item))
		}
	}
	return s.readManager(ctx, t, filepath.Join(scratch, "drover"))
}

func buildWithProbe(ctx context.Context, t tree, program, scratch string) error {
	source, err := probes.ReadFile("testdata/" + program + ".go")
	if err != nil {
		return err
	}
	probe, overlayFile := filepath.Join(scratch, program+".go"), filepath.Join(scratch, "overlay.json")
	// Files are initialized in the order of their names, and the probe has to be the last.
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {t.path("cmd", program, "zz_probe.go"): probe}})
	if err != nil {
		return err
	}
	for path, content := range map[string][]byte{probe: source, overlayFile: overlay} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			return err
		}
	}
	_, _, err = t.run(ctx, nil, "go", "build", "-overlay", overlayFile, "-ldflags=-s -w", "-o", filepath.Join(scratch, program), "./cmd/"+program)
	return err
}

var flagInHelp = regexp.MustCompile(`(?m)^ {2}(?: {4}|-\w, )(--[\w-]+)`)

// readManager adds what only the manager's main function defines.
func (s surface) readManager(ctx context.Context, t tree, manager string) error {
	stdout, stderr, err := t.run(ctx, nil, manager, "--help")
	if err != nil {
		return err
	}
	for _, match := range flagInHelp.FindAllStringSubmatch(stdout+stderr, -1) {
		s.add("flag drover %s", match[1])
	}
	// A manager without the command refuses the argument, and has no cluster to start with.
	if _, _, err := t.run(ctx, nil, manager, "version", "--kubeconfig", filepath.Join(filepath.Dir(manager), "missing")); err == nil {
		s.add("command drover version")
	}
	return nil
}
