// Package workers explores every reachable state of one worker under the rules of package worker. An update and a
// rotation run concurrently, one write at a time, on objects that each has read earlier.
//
// The model has no clock: each read may find every timeout passed or not. The one assumption about time is that a
// running host ends a restart before the restart is overdue.
package workers

import (
	"github.com/drover-project/drover/internal/model"
)

// spec is a release with a configuration.
type spec uint8

const (
	oldSpec spec = iota
	newSpec
	unknownSpec
)

type mode uint8

const (
	require mode = iota
	prefer
	never
)

var modes = [...]model.InPlaceMode{require: model.InPlaceRequire, prefer: model.InPlacePrefer, never: model.InPlaceNever}

// stage is how far an attempt is, by its record or on its host.
type stage uint8

const (
	none stage = iota
	chosen
	preparing
	blocked
	prepared
	announced
	draining
	drained
	switching
	succeeded
	canceled
	reverted
	failed
	ended
)

var records = [...]model.Change{
	chosen:    {Step: model.StepPrepare},
	preparing: {Step: model.StepPrepare, State: model.ChangeRunning},
	blocked:   {Step: model.StepPrepare, State: model.ChangeBlocked},
	prepared:  {Step: model.StepPrepare, State: model.ChangeSucceeded},
	announced: {Step: model.StepAnnounce, State: model.ChangeSucceeded},
	draining:  {Step: model.StepDrain, State: model.ChangeRunning},
	drained:   {Step: model.StepDrain, State: model.ChangeSucceeded},
	switching: {Step: model.StepSwitch, State: model.ChangeRunning},
	succeeded: {Step: model.StepSwitch, State: model.ChangeSucceeded},
	canceled:  {Step: model.StepSwitch, State: model.ChangeCanceled},
	reverted:  {Step: model.StepSwitch, State: model.ChangeReverted},
	failed:    {Step: model.StepSwitch, State: model.ChangeFailed},
	ended:     {Step: model.StepEnded, State: model.ChangeReverted},
}

func (s stage) step() model.ChangeStep { return records[s].Step }

// skip is the value of the annotation skip-remediation.
type skip uint8

const (
	noSkip skip = iota
	updateSkip
	rotationSkip
)

type machine struct {
	exists, deleting, paused, updating, claimed bool
	skip                                        skip
	spec                                        spec
	// record and target are the record of an update.
	record stage
	target spec
}

type node struct {
	exists, ready, cordoned, leftOut, rotated bool
	spec                                      spec
}

// objects are what Drover can read.
type objects struct {
	// reboots is true if a reboot takes the place of the update, with the same writes. newSpec then means that the host
	// has booted since the request, and updating that the planner looks at the worker.
	reboots bool
	machine machine
	node    node
	// desired, mode and paused describe the MachineDeployment.
	desired spec
	mode    mode
	paused  bool
	// windowClosed is true while an update has to wait for a maintenance window.
	windowClosed bool
	// replacementReason is true if the change needs a replacement, and skew if newSpec is newer than the servers.
	replacementReason, skew bool
	// recorded is the state of the host by its Secret.
	recorded spec
	rotating bool
	// restart is the record of the rotation. A restart that was given up counts as none.
	restart stage
}

// verb is the pod of a task.
type verb uint8

const (
	noPod verb = iota
	preparePod
	switchPod
	readPod
)

// task is the latest ID of one cause.
type task struct {
	pod verb
	// stage is what the host has stored, and answer what the pod has reported.
	stage, answer stage
	target        spec
	hangs         bool
}

type host struct {
	spec spec
	// A host that is down runs nothing. A broken host runs tasks, but its RKE2 is not healthy.
	down, broken bool
	restarting   bool
	// renewed is true after a successful restart for the rotation.
	renewed bool
}

// world is one state. All fields are single bytes, so a world is a cheap key.
type world struct {
	objects
	host   host
	tasks  [2]task
	passes [2]pass
	// minor is true if the update needs a drain.
	minor bool
	// empty is true while the Node has no pods, and guarded while a PodDisruptionBudget keeps the pods.
	empty, guarded bool
	// While the cache lags, the cache shows cached as the record of the rotation.
	lags   bool
	cached stage
	// updateDue and rotationDue are requests that the user has yet to make.
	updateDue, rotationDue bool
	// waived is true if the present restart has lost its protection with reason: the restart is overdue, or the
	// rotation no longer includes the worker.
	waived bool
	// faults is the number of faults that may still happen.
	faults uint8
}

var causes = [...]model.RestartPurpose{model.ForChange, model.ForRotation}

// mayRestart reports whether the host restarts, or has all that a restart needs.
func (w *world) mayRestart() bool {
	for _, t := range w.tasks {
		if t.pod == switchPod && t.stage == prepared {
			return true
		}
	}
	return w.host.restarting
}

// settled reports whether all that the user has asked for is done.
func (w *world) settled() bool {
	m := w.machine
	isWithdrawn := w.reboots && w.desired == oldSpec // nothing undoes a reboot
	upToDate := !m.updating && !m.deleting && m.spec == w.desired && (w.host.spec == w.desired || isWithdrawn)
	return !w.rotating && !w.mayRestart() && (upToDate || !m.exists)
}

func (w *world) hasMarks() bool {
	m := w.machine
	return m.claimed || m.skip != noSkip || m.record != none || w.node.cordoned
}
