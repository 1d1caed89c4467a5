package workers

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
)

// write is one request. The result is false for a conflict.
type write func(actor) bool

// procedure contains the requests of a step, in the order of the manager.
type procedure struct {
	step   worker.Step
	writes []write
}

var procedures = [2][]procedure{
	model.ForChange: {
		{worker.Prepare, []write{removeTasks, newID, start(preparePod), record(preparing)}},
		{worker.Follow, []write{followUpdate, readAgain}},
		{worker.Announce, []write{record(announced)}},
		{worker.Drain, []write{record(draining)}},
		{worker.Switch, []write{record(switching), start(switchPod)}},
		{worker.AllowRemediation, []write{allowRemediation}},
		{worker.Accept, []write{recordHost, removeTasks, uncordon, record(none)}},
		{worker.ForgetHost, []write{forgetHost, removeTasks, uncordon, record(none)}},
		{worker.Drop, []write{removeTasks, uncordon, record(none)}},
		{worker.GiveUp, []write{removeTasks, uncordon, record(ended)}},
		{worker.Complete, []write{complete}},
		{worker.Replace, []write{replace}},
	},
	model.ForRotation: {
		{worker.Offer, []write{offer}},
		{worker.Prepare, []write{claim, start(preparePod), save(preparing)}},
		{worker.Follow, []write{followRotation, readAgain}},
		{worker.Announce, []write{save(announced)}},
		{worker.Switch, []write{start(switchPod), save(switching)}},
		{worker.AskHost, []write{save(switching)}},
		{worker.Repeat, []write{removeOwnTasks, choose}},
		{worker.Accept, []write{markNode, removeOwnTasks, unclaim, save(none)}},
		{worker.Drop, []write{removeOwnTasks, unclaim, save(none)}},
		{worker.GiveUp, []write{removeOwnTasks, unclaim, save(none)}},
	},
}

// patch changes the Machine with an optimistic lock. If nothing changes, there is no request and no conflict.
func (a actor) patch(change func(*machine)) bool {
	before := a.seen.machine
	if !before.exists {
		return true
	}
	change(&a.seen.machine)
	if a.seen.machine == before {
		return true
	}
	if a.isBehind {
		return false
	}
	a.machine = a.seen.machine
	return true
}

// noteWrites marks the passes whose optimistic lock will fail.
func (w *world) noteWrites() {
	for c := range w.passes {
		if p := &w.passes[c]; p.active && p.seen.machine != w.machine {
			p.isBehind = true
		}
	}
}

func (m *machine) replaceSkip(from, to skip) {
	if m.skip == from {
		m.skip = to
	}
}

// record writes the record of an update, in one request with its mark.
func record(s stage) write {
	return func(a actor) bool {
		return a.patch(func(m *machine) {
			switch m.record = s; s {
			case preparing:
				m.target = m.spec
			case announced:
				m.replaceSkip(noSkip, updateSkip)
			case none, ended:
				m.replaceSkip(updateSkip, noSkip)
			default:
			}
		})
	}
}

// save writes the record of a rotation.
func save(s stage) write {
	return func(a actor) bool {
		if !a.stale {
			a.restart = s
			a.seen.restart = s
		}
		return !a.stale
	}
}

func newID(a actor) bool {
	*a.task = task{target: a.seen.machine.spec}
	return true
}

func start(v verb) write {
	return func(a actor) bool {
		if a.task.pod != v {
			a.task.pod = v
			a.task.answer = none
		}
		return true
	}
}

func (w *world) deletePods() {
	for i := range w.tasks {
		w.tasks[i].pod = noPod
		w.tasks[i].answer = none
	}
}

func removeTasks(a actor) bool {
	a.deletePods()
	return true
}

func removeOwnTasks(a actor) bool {
	if m := a.seen.machine; a.seen.restart != none && (m.claimed || !m.exists) {
		a.deletePods()
	}
	return true
}

func (w *world) uncordon() {
	w.node.cordoned = false
	w.empty = false
}

func uncordon(a actor) bool {
	a.uncordon()
	return true
}

// result returns the stage that the pods of the tasks show.
func (a actor) result() stage {
	now := a.stage()
	switch t := a.task; {
	case now == preparing && t.pod != preparePod:
		return blocked
	case now != preparing && (t.pod == noPod || t.pod == preparePod):
		start(readPod)(a)
	case now == failed && t.answer == failed:
		t.pod = readPod
		t.answer = none
	case t.answer != none:
		return t.answer
	}
	return now
}

// follow notes a result. Only a new result makes the pass read again.
func (a actor) follow(result stage, note write) bool {
	if result == a.stage() {
		a.next++
		return true
	}
	ok := note(a)
	a.seen = objects{reboots: a.seen.reboots, machine: machine{record: a.seen.machine.record}, restart: a.seen.restart} // readAgain follows
	return ok
}

func followUpdate(a actor) bool {
	a.seen.machine = a.machine
	a.isBehind = false
	if !a.machine.exists {
		return false
	}
	var result stage
	switch {
	case a.stage().step() != model.StepDrain:
		result = a.result()
	case a.empty:
		result = drained
	default:
		a.node.cordoned = true
		result = draining
	}
	return a.follow(result, record(result))
}

// followRotation stores only the result of a restart. The other results stay in memory until the next step.
func followRotation(a actor) bool {
	result := a.result()
	if result == succeeded || result == failed || result == reverted {
		return a.follow(result, save(result))
	}
	return a.follow(result, func(a actor) bool {
		a.seen.restart = result
		return true
	})
}

func readAgain(a actor) bool {
	restart := a.seen.restart
	a.seen = a.view()
	a.isBehind = false
	a.seen.restart = restart
	return true
}

func allowRemediation(a actor) bool {
	a.waived = a.waived || a.late
	return a.patch(func(m *machine) { m.replaceSkip(updateSkip, noSkip) })
}

func recordHost(a actor) bool {
	a.recorded = a.seen.machine.target
	a.seen.recorded = a.recorded
	return true
}

func forgetHost(a actor) bool {
	a.waived = a.waived || (a.seen.reboots && a.late)
	a.recorded = unknownSpec
	a.seen.recorded = unknownSpec
	return true
}

func complete(a actor) bool {
	a.machine.updating = false
	return true
}

func replace(a actor) bool { return a.patch(func(m *machine) { m.deleting = true }) }

// offer is the planner, which begins the restart.
func offer(a actor) bool { return a.rotating && !a.seen.node.needsNoRestart() && choose(a) }

func choose(a actor) bool { return save(chosen)(a) && newID(a) }

func claim(a actor) bool {
	return a.patch(func(m *machine) {
		m.claimed = true
		m.replaceSkip(noSkip, rotationSkip)
	})
}

func unclaim(a actor) bool {
	a.waived = a.waived || a.seen.node.leftOut
	return a.seen.machine.paused || a.patch(func(m *machine) {
		m.claimed = false
		m.replaceSkip(rotationSkip, noSkip)
	})
}

func markNode(a actor) bool {
	if a.view().node != a.seen.node {
		return false
	}
	a.node.rotated = true
	a.seen.node.rotated = true
	return true
}
