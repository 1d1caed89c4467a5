// Package explain describes the state of a control plane in a few lines: the
// step of a leaving server, the waits with their blockers, what comes next, and
// what an operator can do.
//
// The package is pure. An Explanation depends on an Observation, the planner's
// decision, and the blocking objects that were found.
package explain
