package soak

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness/rotations"
)

// step is an operation with its argument, written as name or name=argument.
type step struct{ name, argument string }

// String returns the step as parseSteps reads it.
func (s step) String() string { return strings.TrimSuffix(s.name+"="+s.argument, "=") }

func (s step) waits() bool { return s.name == "sleep" || s.name == "wait" || s.name == "expect" }

func stepsText(steps []step) string { return strings.Trim(fmt.Sprint(steps), "[]") }

// parseSteps reads steps that are separated by spaces.
func parseSteps(text string) ([]step, error) {
	var steps []step
	in := intent{}
	for word := range strings.FieldsSeq(text) {
		name, argument, _ := strings.Cut(word, "=")
		op, err := findOperation(name)
		if err != nil {
			return nil, err
		}
		switch long, _ := time.ParseDuration(argument); {
		case len(op.needs) > 0 && !in.has(op.needs...):
			return nil, fmt.Errorf("step %q needs an earlier step: %s", word, strings.Join(op.needs, " or "))
		case name == "minor" && in.has(name):
			return nil, errors.New("the step minor can come only once: the lab has two minor versions")
		case name == "sleep" && long <= 0:
			return nil, fmt.Errorf("step %q: sleep needs a positive duration, such as sleep=10s", word)
		case name == "sleep":
		case len(op.arguments) == 0 && argument != "":
			return nil, fmt.Errorf("step %q: %s has no argument", word, name)
		case len(op.arguments) > 0 && !slices.Contains(op.arguments, argument):
			return nil, fmt.Errorf("step %q: %s needs one of: %s", word, name, strings.Join(op.arguments, ", "))
		}
		in.take(op, argument)
		steps = append(steps, step{name, argument})
	}
	if len(steps) == 0 {
		return nil, errors.New("the list of steps is empty")
	}
	return steps, nil
}

func findOperation(name string) (operation, error) {
	var names []string
	for _, op := range operations {
		if op.name == name {
			return op, nil
		}
		names = append(names, op.name)
	}
	return operation{}, fmt.Errorf("no step is called %q; there are: %s", name, strings.Join(names, ", "))
}

// intent is what the steps so far have set: the last argument of each operation that no later step has undone.
type intent map[string]string

func (in intent) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { _, ok := in[name]; return ok })
}

func (in intent) take(op operation, argument string) {
	in[op.name] = argument
	for _, name := range op.undoes {
		delete(in, name)
	}
}

// allows reports whether each step fits after the steps before.
func (in intent) allows(steps []step) bool {
	in = maps.Clone(in)
	for _, s := range steps {
		op := operations[slices.IndexFunc(operations, func(op operation) bool { return op.name == s.name })]
		if op.fits != nil && !op.fits(in, s.argument) {
			return false
		}
		in.take(op, s.argument)
	}
	return true
}

// kinds are the optional kinds of steps in a random list.
type kinds struct {
	restores, inPlace, rotations, git, windows, site bool
	additions
}

// fewestSteps is the length of the shortest list with these kinds.
func (k kinds) fewestSteps() (n int) {
	switch {
	case k.git && k.restores:
		n += 5
	case k.git:
		n += 4
	case k.restores:
		n += 3
	}
	if k.inPlace {
		n += 2
	}
	if k.rotations && !k.git {
		n++
	}
	if k.windows {
		n += 3
	}
	if k.site {
		n += 2
	}
	return max(n+k.promisedSteps(), 1)
}

// drawnSteps is randomSteps without the additions.
// With restores, the list contains a snapshot, a restore and a mistake. With changes in place,
// the list begins with a mode and a change. With rotations, the list contains a rotation. With the second writer, a
// restore undoes a rotation of the token, and an object is deleted that stays in Git.
func drawnSteps(random *rand.Rand, servers, count int, with kinds) []step {
	from := clusterOperations
	if with.restores || with.git {
		from = slices.Concat(from, restoreOperations)
	}
	if with.inPlace {
		from = slices.Concat(from, inPlaceOperations)
	}
	if with.rotations || with.git {
		from = slices.Concat(from, rotationOperations)
	}
	if with.git {
		from = slices.Concat(from, gitOperations, gitFavorites)
	}
	if with.windows {
		from = slices.Concat(from, scheduleOperations)
	}
	if with.site {
		from = slices.Concat(from, siteOperations)
	}
	var urn []operation
	for _, op := range from {
		urn = append(urn, slices.Repeat([]operation{op}, op.weight)...)
	}
	for {
		if steps := draw(random, urn, servers, count, with); with.areIn(steps) && (!with.site || coversSite(steps, servers)) {
			return steps
		}
	}
}

// areIn reports whether a list has the steps that the kinds promise.
func (k kinds) areIn(steps []step) bool {
	if k.windows && !waitsForWindowOrSlot(steps) {
		return false
	}
	restores := contains(steps, "restore") && contains(steps, restoreMistakes...)
	if k.git {
		return undoesToken(steps) && contains(steps, "delete-synced") && (restores || !k.restores)
	}
	return restores == k.restores && contains(steps, "rotate") == k.rotations
}

// waitsForWindowOrSlot reports whether a list has a window, a slot and an upgrade.
func waitsForWindowOrSlot(steps []step) bool {
	return contains(steps, "close-window") && contains(steps, "occupy") && contains(steps, "upgrade")
}

func contains(steps []step, names ...string) bool {
	return slices.ContainsFunc(steps, func(s step) bool { return slices.Contains(names, s.name) })
}

func hasAny(steps []step, of []operation) bool {
	return slices.ContainsFunc(of, func(op operation) bool { return contains(steps, op.name) })
}

func draw(random *rand.Rand, urn []operation, servers, count int, with kinds) []step {
	in := intent{"scale": fmt.Sprint(servers), "surge": "1"}
	var steps []step
	for drawn := 0; drawn < count; {
		op := pick(random, urn)
		argument := pick(random, op.arguments)
		if with.inPlace && !opensInPlace(drawn, step{op.name, argument}) {
			continue
		}
		if earlier := slices.Concat(op.undoes, op.needs); len(earlier) > 0 && !in.has(earlier...) {
			continue
		}
		if op.useful != nil && !op.useful(in, argument) {
			continue
		}
		if slices.Contains(restoreMistakes, op.name) && random.IntN(2) == 0 {
			// Only in an idle cluster is every change of a server a violation.
			steps = append(steps, step{"wait", settled})
		}
		in.take(op, argument)
		steps = append(steps, step{op.name, argument})
		drawn++
		moments := replacementMoments
		if changesInPlace(in["in-place"]) || op.name == "reboot-all" {
			moments = inPlaceMoments
		}
		switch chance := random.IntN(10); {
		case with.inPlace && drawn == 1:
			// The mode alone starts nothing.
		case op.name == "bad" && !in.has("pause", "hold"):
			// A bad spec does no harm before a server has the spec.
			steps = append(steps, step{"wait", pick(random, moments.bad)})
		case with.inPlace && drawn == 2:
			// The next step meets a change that has begun.
			steps = append(steps, step{"wait", pick(random, moments.any)})
		case with.git && op.name == "rotate" && argument == rotations.JoinToken.Argument && !in.has("pause"):
			steps = append(steps, step{"wait", pick(random, tokenMoments)})
		case op.name == "rotate" && !in.has("pause"):
			steps = append(steps, step{"wait", pick(random, rotationMoments)})
		case chance < 4:
		case chance < 7 || in.has("pause"):
			steps = append(steps, step{"sleep", pick(random, []string{"1s", "3s", "10s"})})
		default:
			steps = append(steps, step{"wait", pick(random, moments.any)})
		}
	}
	return steps
}

// pick returns the zero value if there is no choice.
func pick[T any](random *rand.Rand, choices []T) (choice T) {
	if len(choices) > 0 {
		choice = choices[random.IntN(len(choices))]
	}
	return choice
}
