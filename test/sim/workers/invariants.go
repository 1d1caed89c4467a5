package workers

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
)

// Invariant is a guarantee for workers. The ADR "One engine for workers" describes each.
type Invariant string

// The invariants.
const (
	DrainedBeforeRestart   Invariant = "drained_before_restart"
	PreparedBeforeRestart  Invariant = "prepared_before_restart"
	OneRestartAtATime      Invariant = "one_restart_at_a_time"
	RemediationHeldOff     Invariant = "remediation_held_off"
	RemediationResumes     Invariant = "remediation_resumes"
	NoRestartWithoutCause  Invariant = "no_restart_without_cause"
	NoDeletionWithoutCause Invariant = "no_deletion_without_cause"
	WindowIsRespected      Invariant = "window_is_respected"
	PauseIsRespected       Invariant = "pause_is_respected"
	RecordsAreTrue         Invariant = "records_are_true"
	NextWorkerWaits        Invariant = "next_worker_waits"
	SettingBackEndsUpdate  Invariant = "setting_back_ends_update"
	WaitNamesBlocker       Invariant = "wait_names_blocker"
	StepFitsCause          Invariant = "step_fits_cause"
	NoMarkLeft             Invariant = "no_mark_left"
	NoDeadEnd              Invariant = "no_dead_end"
)

// inspect checks a state against what really happens on the host.
func (x *expansion) inspect() {
	w := &x.from
	m := w.machine
	if !w.node.exists {
		return
	}
	isGivenUp := w.reboots && w.waived // such a host has gone down, and does not reboot again
	if w.minor && w.tasks[model.ForChange].stage == switching && !isGivenUp {
		x.expect(DrainedBeforeRestart, w.empty && w.node.cordoned)
	}
	if w.host.restarting && !w.waived {
		x.expect(RemediationHeldOff, !m.exists || m.skip != noSkip)
		// A host lets a second task wait. Only a preparation that has lost its record may rely on that.
		recorded := [...]bool{model.ForChange: m.record != none, model.ForRotation: w.restart != none}
		for c, t := range w.tasks {
			begins := t.pod == switchPod || (t.pod == preparePod && recorded[c])
			x.expect(OneRestartAtATime, !begins || t.stage >= switching)
		}
		if w.tasks[model.ForRotation].stage == switching {
			x.expect(NextWorkerWaits, w.restart != none)
		}
	}
	if w.tasks[model.ForChange].stage == switching {
		x.expect(NextWorkerWaits, m.updating || isGivenUp)
	}
	if m.record.step() != model.StepSwitch {
		x.expect(RecordsAreTrue, w.recorded == unknownSpec || w.recorded == w.host.spec)
	}
	x.expect(RecordsAreTrue, !w.node.rotated || w.host.renewed)
}

// judge checks a decision against the objects that the pass has read.
func (x *expansion) judge(a actor, d worker.Decision) {
	o := &a.seen
	m := o.machine
	update := a.cause == model.ForChange
	if m.paused {
		x.expect(PauseIsRespected, d.Step == worker.Wait || (!update && d.Step == worker.Drop))
	}
	if update && o.windowClosed {
		x.expect(WindowIsRespected, d.Step != worker.Announce && d.Step != worker.Drain && d.Step != worker.Switch && d.Step != worker.Replace)
	}
	switch d.Step {
	case worker.AllowRemediation:
		x.expect(RemediationHeldOff, !o.reboots)
	case worker.Prepare:
		x.expect(NextWorkerWaits, update || o.restart != none)
	case worker.Announce:
		x.expect(PreparedBeforeRestart, a.task.stage >= prepared || !a.node.exists)
	case worker.Drain, worker.Switch:
		x.expect(PauseIsRespected, !o.paused)
		x.expect(NoRestartWithoutCause, o.node.ready && !m.deleting && o.asksForRestart(a.cause))
	case worker.Accept:
		x.expect(NextWorkerWaits, o.node.ready || (update && o.desired != m.spec))
	case worker.Drop, worker.GiveUp:
		hasFailed := o.restart == failed || o.restart == reverted
		x.expect(NextWorkerWaits, !hasFailed || o.node.needsNoRestart())
	case worker.Replace:
		allowed := o.mode == never || (o.mode == prefer && o.needsReplacement())
		x.expect(NoDeletionWithoutCause, allowed && o.isOutdated())
		x.expect(PauseIsRespected, !o.paused)
	case worker.Complete:
		x.expect(NoMarkLeft, !a.node.cordoned && !o.hasNeedlessSkip() && m.record == none)
	case worker.Wait:
		x.judgeWait(a, d)
	default:
	}
}

// hasNeedlessSkip reports whether an update that is not at work keeps MachineHealthChecks away. The mark of a lost
// reboot protects a rotation that has claimed the worker. Explore checks that the mark goes afterwards.
func (o *objects) hasNeedlessSkip() bool {
	protectsRotation := o.reboots && o.machine.claimed
	return o.machine.skip == updateSkip && !protectsRotation
}

func (o *objects) isOutdated() bool { return o.desired == o.machine.spec && o.recorded != o.desired }

func (o *objects) asksForRestart(c model.RestartPurpose) bool {
	if c == model.ForRotation {
		return o.rotating && !o.node.needsNoRestart()
	}
	possible := o.mode != never && !o.needsReplacement() && !o.waitsForServers()
	return possible && o.isOutdated()
}

func (x *expansion) judgeWait(a actor, d worker.Decision) {
	m := a.seen.machine
	now := a.stage()
	x.expect(WaitNamesBlocker, d.Blocker != "" && d.Message != "")
	if d.Blocker == worker.Progress && !a.stale {
		x.expect(WaitNamesBlocker, records[now].State == model.ChangeRunning)
	}
	if a.cause == model.ForRotation || m.paused || m.deleting || !m.exists {
		return
	}
	x.expect(SettingBackEndsUpdate, a.seen.desired == m.spec || (now == switching && (!a.seen.reboots || !a.late)))
	switch {
	case now.step() == model.StepSwitch:
		x.expect(RemediationResumes, a.seen.reboots || m.skip != updateSkip || (now != failed && !a.late))
	case d.Blocker != worker.Progress:
		x.expect(NoMarkLeft, !a.node.cordoned && !a.seen.hasNeedlessSkip())
	}
}
