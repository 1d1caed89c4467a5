package workers

import (
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
)

func reason(holds bool, text string) string {
	if holds {
		return text
	}
	return ""
}

// facts returns what a pass knows.
func (w *world) facts(c model.RestartPurpose) worker.Facts {
	p := &w.passes[c]
	f := p.seen.rotationFacts()
	f.Rotation.Stale = p.stale
	if c == model.ForChange {
		f = p.seen.updateFacts()
		f.Attempt.NeedsDrain = w.minor
		if w.reboots {
			f.Purpose = model.ForReboot
			f.Marked = f.Marked && (f.Attempt.Step != "" || f.Rival == "")
		}
	}
	f.Followed = p.followed
	if p.late {
		f.Attempt.For = time.Hour
		f.Attempt.Overdue = true
		f.Rotation.FitFor = time.Hour
	}
	return f
}

func (o *objects) waitsForServers() bool { return o.skew && o.machine.spec == newSpec }

func (o *objects) needsReplacement() bool {
	if o.reboots {
		return false
	}
	return o.recorded == unknownSpec || (o.replacementReason && o.recorded != o.machine.spec)
}

func (o *objects) updateFacts() worker.Facts {
	m := o.machine
	f := worker.Facts{
		Purpose: model.ForChange, Attempt: records[m.record], Marked: m.skip == updateSkip,
		Frozen:   reason(m.paused || m.deleting || !m.exists, "the Machine is paused or deleted"),
		Rival:    reason(m.claimed, "a rotation restarts the worker"),
		Unfit:    reason(o.waitsForServers() || !o.node.ready || (o.node.spec != o.recorded && !o.reboots), "the worker is not fit"),
		Unproven: reason(!o.node.ready || o.node.spec != m.target, "the Node is not Ready with the new version"),
		Update: worker.UpdateFacts{
			Mode: modes[o.mode], HasSpec: o.recorded == m.spec, Superseded: o.desired != m.spec,
			Paused:       reason(o.paused, "the MachineDeployment is paused"),
			ClosedWindow: reason(o.windowClosed, "the window is closed"),
			Problem:      reason(o.needsReplacement(), "the host needs a replacement"),
		},
	}
	f.Attempt.Desired = m.record != none && m.target == m.spec
	return f
}

func (o *objects) rotationFacts() worker.Facts {
	m := o.machine
	updates := m.record != none || (m.updating && !o.waitsForServers() && !o.reboots)
	f := worker.Facts{
		Purpose: model.ForRotation, Attempt: records[o.restart], Marked: m.claimed,
		Frozen:   reason(m.paused, "the Machine is paused"),
		Rival:    reason(updates && !m.deleting, "the Machine has a change in place"),
		Unfit:    reason(m.deleting || o.paused || !o.node.ready || o.node.cordoned, "the worker is not fit"),
		Unproven: reason(!o.node.ready, "the Node is not Ready"),
		Rotation: worker.RotationFacts{Needless: o.node.needsNoRestart(), HasMachine: m.exists},
	}
	if o.restart == announced {
		f.Attempt.State = model.ChangeRunning
	}
	return f
}

func (n node) needsNoRestart() bool { return !n.exists || n.leftOut || n.rotated }
