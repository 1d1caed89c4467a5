// Command affected prints the packages that depend on changed files, for `make check`.
//
// The input has one path of a changed file in each line, relative to the root of the repository, where the command runs.
// The output has lines such as "lint internal/plan" and "test lab/internal/infra". With --all, the command reads no
// input and prints every package.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
)

func main() {
	all := flag.Bool("all", false, "Print every package.")
	flag.Parse()
	if err := run(context.Background(), *all, os.Stdin, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(ctx context.Context, all bool, in io.Reader, out io.Writer) error {
	var changed []string
	if !all {
		input, err := io.ReadAll(in)
		if err != nil {
			return fmt.Errorf("failed to read the names of the changed files: %w", err)
		}
		changed = strings.FieldsFunc(string(input), func(r rune) bool { return r == '\n' })
	}
	packages, err := load(ctx, ".", "api", "lab", "tools", "tools/registry")
	if err != nil {
		return err
	}
	var lines strings.Builder
	for _, p := range packages {
		if all || p.compilesAny(changed) {
			lines.WriteString("lint " + p.directory + "\n")
		}
		if p.hasTests && (all || p.testsAny(changed)) {
			lines.WriteString("test " + p.directory + "\n")
		}
	}
	_, err = io.WriteString(out, lines.String())
	return err
}
