package soak

import (
	"fmt"
	"math/rand/v2"
	"slices"
)

// additions are the kinds of steps that are inserted into a drawn list. A list that has them all by chance is too rare.
type additions struct {
	workers       int
	minor, checks bool
}

// promisedSteps is the number of steps that each list has for the additions.
func (a additions) promisedSteps() int {
	return len(slices.DeleteFunc(slices.Concat(a.promised(rand.New(rand.NewPCG(0, 0)))...), step.waits))
}

// promised returns the groups of steps that each list has. A group stays together.
func (a additions) promised(random *rand.Rand) (groups [][]step) {
	if a.minor {
		groups = append(groups, withWait(random, step{"minor", ""}))
	}
	if a.checks {
		// The wait gives a rollout the time to pass the check. The repair must not wait.
		repair := step{pick(random, []string{"delete", "remediate"}), pick(random, targets)}
		groups = append(groups, pick(random, [][]step{
			{{"break-workload", ""}, {"upgrade", ""}, {"wait", settled}, repair},
			{{"upgrade", ""}, {"sleep", "20s"}, {"break-workload", ""}, {"wait", settled}, repair},
		}))
	}
	if a.workers > 0 {
		if len(groups) == 0 {
			groups = append(groups, withWait(random, step{"upgrade", ""}))
		}
		groups = append(groups, anyOf(random, workerOperations))
	}
	return groups
}

// optional returns the operations that a list may have beyond the promised ones.
func (k kinds) optional() (from []operation) {
	if k.workers > 0 {
		from = append(from, workerOperations...)
	}
	if k.checks {
		from = append(from, checkOperations...)
	}
	if k.git {
		from = append(from, driftOperation)
	}
	return from
}

func anyOf(random *rand.Rand, from []operation) []step {
	op := pick(random, from)
	return withWait(random, step{op.name, pick(random, op.arguments)})
}

func withWait(random *rand.Rand, s step) []step {
	return append([]step{s}, pick(random, [][]step{nil, {{"sleep", "10s"}}, {{"wait", "evicted"}}, {{"wait", settled}}})...)
}

// mostOptional limits the optional steps, because each insertion checks the whole list.
const mostOptional = 50

// randomSteps returns count operations with waits between them. The list depends only on the arguments, and count must
// be at least fewestSteps.
func randomSteps(seed uint64, servers, count int, with kinds) []step {
	random := rand.New(rand.NewPCG(seed, uint64(servers)))
	if with.additions == (additions{}) {
		return drawnSteps(random, servers, count, with)
	}
	for {
		from, optional := with.optional(), 0
		if len(from) > 0 {
			optional = random.IntN(min((count-with.fewestSteps()+1)/2, mostOptional) + 1)
		}
		l := list{start: intent{"scale": fmt.Sprint(servers), "workers": fmt.Sprint(with.workers)}}
		l.split(drawnSteps(random, servers, count-with.promisedSteps()-optional, with))
		if with.inPlace {
			l.opening = 2
		}
		if slices.ContainsFunc(with.promised(random), func(group []step) bool { return !l.insert(random, group) }) {
			continue
		}
		for tries := 10 * optional; tries > 0 && optional > 0; tries-- {
			if l.insert(random, anyOf(random, from)) {
				optional--
			}
		}
		if optional == 0 {
			return slices.Concat(l.groups...)
		}
	}
}

// list contains groups of steps, between which further groups can be inserted.
type list struct {
	groups [][]step
	// opening is the number of groups that must stay first.
	opening int
	start   intent
}

// split makes a group of each operation with its waits.
func (l *list) split(steps []step) {
	for _, s := range steps {
		if !s.waits() || len(l.groups) == 0 {
			l.groups = append(l.groups, nil)
		}
		l.groups[len(l.groups)-1] = append(l.groups[len(l.groups)-1], s)
	}
}

// insert tries some random positions and then the end, and reports whether the group has fitted.
func (l *list) insert(random *rand.Rand, group []step) bool {
	free := len(l.groups) - l.opening
	positions := random.Perm(free + 1)
	for _, position := range append(positions[:min(len(positions), 10)], free) {
		if groups := slices.Insert(slices.Clone(l.groups), l.opening+position, group); l.start.allows(slices.Concat(groups...)) {
			l.groups = groups
			return true
		}
	}
	return false
}
