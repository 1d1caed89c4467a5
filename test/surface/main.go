// Command surface adds the public surface of a release to test/surface/released.txt. The test
// of this package builds both binaries, reads the CRDs, the Go types and the Makefile, and fails
// if today's tree lacks an item of that list. removed.txt lists the items that could not stay,
// with the reasons. The test does not cover meanings, the values of metric labels, and the
// commands of lab. The tests of internal/trace cover every key of each version of the trace.
//
// After a release, run this in the root of the repository, and commit the list:
//
//	git worktree add ../released v1.0.0
//	go run ./test/surface v1.0.0 ../released
//	git worktree remove ../released
//
// To rename something, keep the previous name in the deprecated.go of its package, and add it to
// docs/support.md#what-drover-promises. For rules, "make generate" does that.
package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// releasedFile lists the items of all releases. Each comment names a release.
const releasedFile = "released.txt"

func main() {
	if err := run(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "surface:", err)
		os.Exit(1)
	}
}

// releasedPath is the list, as seen from the root of the repository.
const releasedPath = "test/surface/" + releasedFile

func run(ctx context.Context, args []string) error {
	if len(args) != 2 {
		return errors.New("usage: go run ./test/surface VERSION CHECKOUT")
	}
	content, err := os.ReadFile(releasedPath)
	if err != nil {
		return fmt.Errorf("failed to read the list; run the command in the root of the repository: %w", err)
	}
	return addRelease(ctx, content, args[0], args[1])
}

// addRelease appends the items of a release that no earlier release had.
func addRelease(ctx context.Context, content []byte, name, checkout string) error {
	found, err := extract(ctx, checkout)
	if err != nil {
		return err
	}
	known := parseList(string(content))
	maps.DeleteFunc(found, func(item string, _ bool) bool { _, ok := known[item]; return ok })
	if len(found) > 0 {
		content = fmt.Appendf(content, "# %s\n%s\n", name, strings.Join(slices.Sorted(maps.Keys(found)), "\n"))
	}
	fmt.Printf("%s adds %d items\n", name, len(found))
	return os.WriteFile(releasedPath, content, 0o644)
}

// parseList returns each item of a list with the comment above its group. An empty line
// ends a group.
func parseList(content string) map[string]string {
	out, comment := map[string]string{}, ""
	for line := range strings.SplitSeq(content, "\n") {
		switch line = strings.TrimSpace(line); {
		case line == "", line[0] == '#':
			comment = strings.TrimLeft(line, "# ")
		default:
			out[line] = comment
		}
	}
	return out
}
