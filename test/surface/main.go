// Command surface adds the public surface of a release to test/surface/released.txt. The test
// of this package fails if today's tree lacks an item of that list.
//
// Run the command in the root of the repository, with a checkout of the release:
//
//	go run ./test/surface NAME CHECKOUT
package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// releasedFile lists the items of all releases. Each comment names a release.
const releasedFile = "released.txt"

func main() {
	if err := addRelease(context.Background(), os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "surface:", err)
		os.Exit(1)
	}
}

// addRelease appends the items of a release that no earlier release had.
func addRelease(ctx context.Context, args []string) error {
	if len(args) != 2 {
		return errors.New("usage: go run ./test/surface NAME CHECKOUT")
	}
	path := filepath.Join("test", "surface", releasedFile)
	content, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("failed to read the list; run the command in the root of the repository: %w", err)
	}
	found, err := extract(ctx, args[1])
	if err != nil {
		return err
	}
	known := parseList(string(content))
	maps.DeleteFunc(found, func(item string, _ bool) bool { _, ok := known[item]; return ok })
	if len(found) > 0 {
		content = fmt.Appendf(content, "# %s\n%s\n", args[0], strings.Join(slices.Sorted(maps.Keys(found)), "\n"))
	}
	fmt.Printf("%s adds %d items\n", args[0], len(found))
	return os.WriteFile(path, content, 0o644)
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
