package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// surface is a set of items. An item is one line, and begins with its kind.
type surface map[string]bool

func (s surface) add(format string, args ...any) { s[fmt.Sprintf(format, args...)] = true }

// tree is the absolute path of a checkout.
type tree string

func (t tree) path(parts ...string) string {
	return filepath.Join(append([]string{string(t)}, parts...)...)
}

// extract returns the public surface of a checkout. The same code reads every release.
func extract(ctx context.Context, checkout string) (surface, error) {
	root, err := filepath.Abs(checkout)
	if err != nil {
		return nil, err
	}
	s := surface{}
	for _, read := range []func(context.Context, tree) error{s.readCRDs, s.readMakeTargets, s.readPrograms, s.readSource} {
		if err := read(ctx, tree(root)); err != nil {
			return nil, fmt.Errorf("failed to read the surface of %s: %w", root, err)
		}
	}
	return s, nil
}

// run returns stdout and stderr of a program that runs in the checkout.
func (t tree) run(ctx context.Context, env []string, program string, args ...string) (stdout, stderr string, err error) {
	var out, errOut bytes.Buffer
	c := exec.CommandContext(ctx, program, args...)
	c.Dir, c.Env, c.Stdout, c.Stderr = string(t), append(os.Environ(), env...), &out, &errOut
	if err = c.Run(); err != nil {
		err = fmt.Errorf("failed to run %s %s: %w\n%s", program, args[0], err, errOut.String())
	}
	return out.String(), errOut.String(), err
}

// readMakeTargets adds the phony targets of make's own database that have a rule.
func (s surface) readMakeTargets(ctx context.Context, t tree) error {
	// With --question no recipe runs. The exit code 1 means that the goal is not up-to-date.
	database, _, err := t.run(ctx, []string{"MAKEFLAGS=", "LC_ALL=C"}, "make", "--print-data-base", "--question", "--no-builtin-rules", "help")
	if exit := (*exec.ExitError)(nil); err != nil && (!errors.As(err, &exit) || exit.ExitCode() != 1) {
		return err
	}
	for entry := range strings.SplitSeq(database, "\n\n") {
		if !strings.Contains(entry, "#  Phony target") {
			continue
		}
		for line := range strings.Lines(entry) {
			name, prerequisites, isRule := strings.Cut(line, ":")
			hasRule := strings.TrimSpace(prerequisites) != "" || strings.Contains(entry, "#  recipe to execute")
			if isRule && hasRule && !strings.ContainsAny(name, "#\t /") {
				s.add("make %s", name)
			}
		}
	}
	return nil
}
