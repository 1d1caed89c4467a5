// Package qualify runs checks against one build of the product, and keeps their results. See docs/qualify.md.
package qualify

import (
	"fmt"
	"math"
	"path"
	"slices"
	"strings"
	"time"
)

// Alone is the size of a check that uses all processors, or builds files that other checks read.
const Alone = math.MaxInt

// Check is one test, or several, with one outcome.
type Check struct {
	// Name is GROUP/NAME.
	Name string
	// Command runs in sh, in the root of the checkout. It is stored, so paths of this computer belong in Env.
	// The command adds a line to the file $SKIPPED for each test that it leaves out.
	Command string
	// Env has further variables, as NAME=VALUE.
	Env []string
	// Size is the number of small labs whose room the check takes, or Alone.
	Size int
	// Estimate is the duration of a check that has never passed.
	Estimate time.Duration
	// With has the origins of the user's files that the check uses.
	With []string
	// Lacks is what the check needs and this computer does not have.
	Lacks []string
}

// Select returns the checks whose name or group matches a pattern of path.Match, in the order of the patterns.
// Without patterns, Select returns all checks.
func Select(checks []Check, patterns []string) ([]Check, error) {
	if len(patterns) == 0 {
		return checks, nil
	}
	var selected []Check
	for _, pattern := range patterns {
		if _, err := path.Match(pattern, ""); err != nil {
			return nil, fmt.Errorf("failed to read %q: %w", pattern, err)
		}
		matching := slices.DeleteFunc(slices.Clone(checks), func(c Check) bool {
			matchesName, _ := path.Match(pattern, c.Name)
			matchesGroup, _ := path.Match(pattern, groupOf(c.Name))
			return !matchesName && !matchesGroup
		})
		if len(matching) == 0 {
			return nil, fmt.Errorf("no check matches %q; --list shows their names", pattern)
		}
		for _, c := range matching {
			if !slices.ContainsFunc(selected, func(other Check) bool { return other.Name == c.Name }) {
				selected = append(selected, c)
			}
		}
	}
	return selected, nil
}

// Shard returns one of several parts of the checks. The text, such as 2/8, has the part and the number of parts.
func Shard(checks []Check, text string) ([]Check, error) {
	var part, parts int
	if _, err := fmt.Sscanf(text+"\n", "%d/%d\n", &part, &parts); err != nil || part < 1 || part > parts {
		return nil, fmt.Errorf("--shard must be PART/PARTS, such as 2/8, not %q", text)
	}
	if parts > len(checks) {
		return nil, fmt.Errorf("--shard %s has more parts than the %d checks", text, len(checks))
	}
	var shard []Check
	for i := part - 1; i < len(checks); i += parts {
		shard = append(shard, checks[i])
	}
	return shard, nil
}

func groupOf(name string) string {
	group, _, _ := strings.Cut(name, "/")
	return group
}
