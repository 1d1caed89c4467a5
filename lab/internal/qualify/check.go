// Package qualify runs checks, and keeps each result as long as the inputs of its check stay the same. See docs/qualify.md.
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

// AllCores is the MaxCores of a check that can use every processor.
const AllCores = math.MaxFloat64

// Check is one test, or several, with one outcome.
type Check struct {
	// Name is GROUP/NAME.
	Name string
	// Command runs in sh, in the root of the checkout. It is stored, so paths of this computer belong in Env.
	// The command adds a line to the file $SKIPPED for each test that it leaves out.
	Command string
	// Prepare runs before Command, always in the root of the checkout. It may be empty.
	Prepare string
	// Inputs are all that the check runs or reads of the checkout.
	Inputs []Input
	// Confined runs Command in a directory that has only what the Inputs provide, instead of the checkout.
	Confined bool
	// Env has further variables, as NAME=VALUE.
	Env []string
	// Size is the number of small labs whose room the check takes, or Alone.
	Size int
	// MinCores and MaxCores limit the measured number of processors. Without a measurement, the check takes MaxCores.
	MinCores, MaxCores float64
	// Builds is true if the check builds tools that only other such checks use. One of them runs at a time.
	Builds bool
	// Estimate is the duration of a check that has never passed.
	Estimate time.Duration
	// With has the origins of the user's files that the check uses.
	With []string
	// Lacks is what the check needs and this computer does not have.
	Lacks []string
}

// Has reports whether the check has an input.
func (c Check) Has(input Input) bool {
	return slices.ContainsFunc(c.Inputs, func(other Input) bool { return other.Name == input.Name })
}

// commandLine returns all commands of the check.
func (c Check) commandLine() string {
	if c.Prepare == "" {
		return c.Command
	}
	return c.Prepare + " && " + c.Command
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
