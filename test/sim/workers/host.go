package workers

import (
	"github.com/drover-project/drover/internal/model"
)

// host adds the moves of the host and its kubelet.
func (x *expansion) host() {
	h := x.from.host
	if !x.from.node.exists {
		return
	}
	// Until this event, the Node shows an earlier state.
	x.event(true, "the Node shows the state of the host", func(w *world) {
		w.node.ready = !h.down && !h.broken && !h.restarting
		if w.node.ready {
			w.node.spec = h.spec
		}
	})
	x.event(h.down, "the host boots", func(w *world) { w.host.down = false })
	if h.down {
		return
	}
	x.fault(true, "the host fails", func(w *world) { w.host.down = true })
	x.event(h.broken, "the user repairs RKE2", func(w *world) { w.host.broken = false })
	x.event(x.from.node.cordoned && !x.from.guarded, "the evicted pods end", func(w *world) { w.empty = true })
	for _, c := range causes {
		x.runPod(c)
	}
	if h.restarting {
		x.event(true, "the restart succeeds", endRestart(succeeded))
		x.fault(true, "the host cancels the restart", endRestart(canceled))
		x.fault(!x.from.reboots, "the host reverts the change", endRestart(reverted))
		x.fault(true, "the restart fails", endRestart(failed))
	}
}

// runPod does what nodetask/sh/entry.sh does.
func (x *expansion) runPod(c model.RestartPurpose) {
	enter := func(s stage) func(*world) {
		return func(w *world) { w.tasks[c].stage = s }
	}
	switch t := x.from.tasks[c]; {
	case t.pod == noPod, t.answer != none, t.hangs, t.stage == switching:
	case t.pod == preparePod && t.stage == none:
		idle := !x.from.host.restarting
		x.event(idle, "the host prepares the change", endPreparation(c, prepared))
		x.fault(idle, "the preparation fails", endPreparation(c, blocked))
		// The preparation of an update may download for a long time, and only the host limits that time.
		x.fault(c == model.ForRotation, "the preparation hangs", func(w *world) { w.tasks[c].hangs = true })
	case t.pod == preparePod:
		x.event(true, "the host repeats its answer", func(w *world) { w.tasks[c].answer = min(t.stage, prepared) })
	case t.pod == switchPod && t.stage == prepared:
		x.event(true, "RKE2 stops", func(w *world) {
			w.tasks[c].stage = switching
			w.host.restarting = true
		})
	case t.stage < switching:
		x.event(true, "the host closes the task", enter(canceled))
	case t.pod == readPod && t.stage == failed && !x.from.host.broken:
		x.event(true, "the host finds RKE2 healthy", func(w *world) { w.store(c, succeeded) })
	default:
		x.event(true, "the pod reports the result", func(w *world) { w.tasks[c].answer = t.stage })
	}
}

// endPreparation also closes the task of the other cause: a host keeps one prepared change.
func endPreparation(c model.RestartPurpose, result stage) func(*world) {
	return func(w *world) {
		if other := &w.tasks[1-c]; other.stage == prepared {
			other.stage = canceled
		}
		w.tasks[c].stage = result
		w.tasks[c].answer = result
	}
}

func endRestart(result stage) func(*world) {
	return func(w *world) {
		w.host.restarting = false
		w.host.broken = result == failed
		for _, c := range causes {
			if w.tasks[c].stage == switching {
				w.store(c, result)
			}
		}
	}
}

// store applies the result of a restart to the host.
func (w *world) store(c model.RestartPurpose, result stage) {
	w.tasks[c].stage = result
	switch {
	case c == model.ForRotation && result == succeeded:
		w.host.renewed = true
	case c == model.ForChange && (result == succeeded || result == failed):
		w.host.spec = w.tasks[c].target
	}
}
