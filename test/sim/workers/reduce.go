package workers

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
)

// view returns the objects without the fields that a cause does not read.
func (a actor) view() objects {
	o := a.objects
	if a.cause == model.ForChange {
		o.restart = none
		o.rotating = false
		o.node = node{exists: o.node.exists, ready: o.node.ready, spec: o.node.spec}
		return o
	}
	o.node.spec = oldSpec
	return objects{reboots: o.reboots, machine: o.machine, node: o.node, paused: o.paused, skew: o.skew, rotating: o.rotating, restart: o.restart}
}

// onlyForgets reports whether a step is the Drop of a rotation that has no claim. Its one request clears the record.
func (a actor) onlyForgets(step worker.Step) bool {
	m := a.seen.machine
	return a.cause == model.ForRotation && step == worker.Drop && m.exists && !m.claimed
}

// isPrivate reports whether a step only asks for a result, or writes what the other cause does not read. The model lets
// no event come between a read and such a step. Otherwise each state would be paired with each earlier state.
func (a actor) isPrivate(step worker.Step) bool {
	asksHost := step == worker.Follow && a.stage().step() != model.StepDrain
	return step == worker.Wait || step == worker.Offer || asksHost || a.onlyForgets(step)
}

// normalize erases what no later move reads.
func (w *world) normalize() {
	w.waived = w.waived && w.mayRestart()
	recorded := [...]bool{model.ForChange: w.machine.record != none, model.ForRotation: w.restart != none || w.lags}
	for c, t := range w.tasks {
		inUse := recorded[c] || w.passes[c].active
		if !inUse && t.pod == noPod && t.stage != switching {
			w.tasks[c] = task{}
		}
	}
}
