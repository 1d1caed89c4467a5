// Package act carries out one action at a time.
//
// The package does not decide whether an action is safe. The planner decides.
// Before each action, the control plane, its Cluster and its Machines are read
// again without a cache. If an object is not as in the Observation, the action is
// refused. Every write contains its precondition and fails if the precondition no
// longer holds.
package act
