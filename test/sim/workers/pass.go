package workers

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
)

// pass is the memory of the manager during one pass. A crash or a failed write erases the memory.
type pass struct {
	active bool
	// seen is the last read, with the writes of this pass.
	seen objects
	// late is true if all timeouts of the attempt have passed.
	late, stale, followed bool
	// isBehind is true if the Machine has a newer resourceVersion than that of the read, even with the same content.
	isBehind bool
	// next is the index of the next write of the procedure, and 0 between two steps.
	procedure, next uint8
}

// actor is a world as one cause acts on the world.
type actor struct {
	*world
	*pass
	cause model.RestartPurpose
	task  *task
}

func (w *world) actor(c model.RestartPurpose) actor { return actor{w, &w.passes[c], c, &w.tasks[c]} }

// stage returns the attempt as the pass knows the attempt.
func (a actor) stage() stage {
	if a.cause == model.ForChange {
		return a.seen.machine.record
	}
	return a.seen.restart
}

func (a actor) begin(late bool) {
	*a.pass = pass{active: true, seen: a.view(), late: late}
	if a.cause == model.ForRotation && a.lags && a.cached != a.restart {
		a.seen.restart = a.cached
		a.stale = true
	}
}

// canBeLate reports whether the attempt has a timeout that may have passed.
func (a actor) canBeLate() bool {
	switch a.stage() {
	case switching:
		return a.host.down || !a.mayRestart()
	case preparing, blocked, succeeded, canceled, reverted, failed:
		return true
	default:
		return false
	}
}

// isCalled reports whether a pass may begin.
func (a actor) isCalled() bool {
	if a.cause == model.ForChange {
		return a.machine.updating
	}
	return a.rotating || a.machine.claimed
}

var causeNames = [...]string{model.ForChange: "the update", model.ForRotation: "the rotation"}

// manage adds the next move of the manager for one cause.
func (x *expansion) manage(c model.RestartPurpose) {
	a := x.from.actor(c)
	if a.active {
		x.act(x.from, c)
		x.fault(true, "the manager crashes, or a request fails", func(w *world) { w.passes[c] = pass{} })
		return
	}
	if !a.isCalled() {
		return
	}
	for _, late := range []bool{false, true} {
		w := x.from
		reader := w.actor(c)
		reader.begin(late)
		if late && !reader.canBeLate() {
			continue
		}
		if reader.isPrivate(x.next(&w, c).Step) {
			x.act(w, c)
		} else {
			x.add(w, label{who: causeNames[c], what: "reads"})
		}
	}
}

// act makes the next write of a pass. Between two steps, the rules choose the step.
func (x *expansion) act(w world, c model.RestartPurpose) {
	a := w.actor(c)
	l := label{who: causeNames[c]}
	if a.next == 0 {
		d := x.next(&w, c)
		x.judge(a, d)
		if d.Step == worker.Wait {
			*a.pass = pass{}
			x.add(w, label{who: l.who, what: "waits", rule: d.Rule})
			x.event(d.Blocker == worker.Spec && w.machine.exists, "the user deletes the Machine as advised", deleteMachine)
			return
		}
		index := slices.IndexFunc(procedures[c], func(p procedure) bool { return p.step == d.Step })
		if index < 0 {
			x.expect(StepFitsCause, false)
			return
		}
		a.procedure = uint8(index)
		l.rule = d.Rule
		if a.onlyForgets(d.Step) {
			a.next = uint8(len(procedures[c][index].writes) - 1)
		}
	}
	l.what = string(procedures[c][a.procedure].step)
	a.write()
	if a.active && a.next == 0 {
		// The planner reads again before an Offer counts.
		if d := x.next(&w, c); d.Step == worker.Wait || d.Step == worker.Offer {
			x.judge(a, d)
			*a.pass = pass{}
		}
	}
	x.add(w, l)
	if w.restart != x.from.restart && !w.lags && w.faults > 0 {
		w.faults--
		w.lags = true
		w.cached = x.from.restart
		l.what += ", and the cache misses the write"
		x.add(w, l)
	}
}

func (a actor) write() {
	p := procedures[a.cause][a.procedure]
	before := a.stage()
	ok := p.writes[a.next](a)
	a.next = (a.next + 1) % uint8(len(p.writes))
	a.followed = p.step == worker.Follow
	a.late = a.late && a.stage() == before
	if a.next == 0 {
		a.procedure = 0
	}
	if !ok || p.step.EndsPass() {
		*a.pass = pass{}
	}
}

// next returns the decision of the rules. Before the first write of a reboot, it adds that of the planner.
func (x *expansion) next(w *world, c model.RestartPurpose) worker.Decision {
	f := w.facts(c)
	d := x.rules.Next(f)
	if f.Purpose != model.ForReboot || f.Attempt.Step != "" || f.Marked || f.Frozen != "" {
		return d
	}
	switch {
	case f.Update.HasSpec, f.Update.Superseded, w.passes[c].seen.machine.spec == oldSpec:
		d.Step = worker.Complete
	case d.Step == worker.Offer:
		d.Step = worker.Prepare
	}
	return d
}
