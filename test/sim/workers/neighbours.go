package workers

import (
	"github.com/drover-project/drover/internal/model"
)

// controllers adds the moves of Cluster API, and of the other parts of Drover.
func (x *expansion) controllers() {
	now := &x.from
	m := now.machine
	movable := m.exists && !m.updating && !m.deleting && !m.paused
	needsUpdate := m.spec != now.desired || now.recorded != m.spec
	hasLostReboot := now.reboots && m.skip == updateSkip && !m.claimed // see restart.DriveWorkers
	x.event(movable && (needsUpdate || hasLostReboot), "the Machine is marked for an update", func(w *world) {
		w.machine.spec = w.desired
		w.machine.updating = true
	})
	x.event(m.deleting && !m.paused, "the Machine, its Node and its host are gone", func(w *world) {
		w.machine = machine{}
		w.node = node{}
		w.host = host{}
		w.tasks = [2]task{}
	})
	x.event(now.skew && !now.rotating, "the servers are upgraded", func(w *world) { w.skew = false })
	x.event(now.lags, "the cache catches up", (*world).catchUp)
	if !now.rotating || now.passes[model.ForRotation].active {
		return
	}
	x.event(now.restart == none && now.node.needsNoRestart(), "the rotation is completed", endRotation)
	x.fault(true, "the rotation is superseded, or loses its record", func(w *world) {
		w.waived = w.waived || w.restart != none
		endRotation(w)
	})
}

func (w *world) catchUp() {
	w.lags = false
	w.cached = none
}

func endRotation(w *world) {
	w.rotating = false
	w.restart = none
	w.catchUp()
}

func deleteMachine(w *world) { w.machine.deleting = true }

// users adds the moves of users and their tools. The end of a pause or of a blocked drain is no fault.
func (x *expansion) users() {
	now := &x.from
	x.event(now.updateDue, "the user changes the MachineDeployment", func(w *world) {
		w.updateDue = false
		w.desired = newSpec
	})
	x.event(now.rotationDue, "the rotation reaches the workers", func(w *world) {
		w.rotationDue = false
		w.rotating = true
	})
	x.event(now.paused, "the MachineDeployment is resumed", func(w *world) { w.paused = false })
	x.event(now.windowClosed, "the maintenance window opens", func(w *world) { w.windowClosed = false })
	x.event(now.machine.paused, "the Machine is resumed", func(w *world) { w.machine.paused = false })
	x.event(now.guarded, "the budget allows the eviction", func(w *world) { w.guarded = false })
	x.fault(true, "the pods of the tasks are deleted", (*world).deletePods)
	x.fault(now.rotating && now.node.exists, "the user adds or removes skip-rotation", func(w *world) { w.node.leftOut = !w.node.leftOut })
	if !now.machine.exists {
		x.fault(true, "the pool deletes the host", func(w *world) {
			w.node = node{}
			w.host = host{}
			w.tasks = [2]task{}
		})
		return
	}
	x.fault(true, "the user or a MachineHealthCheck deletes the Machine", deleteMachine)
	x.fault(now.updateDue || now.machine.updating, "the maintenance window closes", func(w *world) { w.windowClosed = true })
	x.fault(true, "the Machine is paused", func(w *world) { w.machine.paused = true })
	x.fault(true, "the MachineDeployment is paused", func(w *world) { w.paused = true })
	x.fault(now.desired == newSpec, "the MachineDeployment is set back", func(w *world) { w.desired = oldSpec })
	x.fault(now.machine.spec == newSpec, "the MachineDeployment is changed again", func(w *world) { w.desired = newSpec })
	if now.machine.updating {
		x.disturbUpdate()
	}
}

func (x *expansion) disturbUpdate() {
	now := &x.from
	x.fault(!now.reboots, "the mode becomes Never", func(w *world) { w.mode = never })
	x.fault(true, "the change needs a replacement", func(w *world) { w.replacementReason = true })
	x.fault(now.node.cordoned && !now.empty, "a budget blocks the drain", func(w *world) { w.guarded = true })
	// No rule can protect a restart from these edits after the last read.
	noticed := !now.passes[model.ForChange].active && now.machine.record.step() != model.StepSwitch
	x.fault(noticed, "the user uncordons the Node", (*world).uncordon)
	x.fault(noticed, "the user removes the record", func(w *world) { w.machine.record = none })
}
