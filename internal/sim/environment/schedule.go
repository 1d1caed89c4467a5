package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// Schedule is what decides whether a rollout may begin a server. The zero value has no windows and no limit.
type Schedule struct {
	// WindowClosed is true while no maintenance window is open.
	WindowClosed bool
	// Limited is true under a limit of concurrent rollouts. Then a slot may be offered to the control plane, or
	// taken by the control plane. The other control planes are not part of a World.
	Limited, SlotOffered, SlotTaken bool
	// RotationFollows is true if a rotation follows the windows.
	RotationFollows bool
	Gates           Gates
}

// ScheduleOf returns the Schedule of a control plane.
func ScheduleOf(c *model.ControlPlane) Schedule {
	return Schedule{
		WindowClosed: c.ClosedWindow != nil, Limited: c.Slot != model.SlotNotNeeded,
		SlotOffered: c.Slot == model.SlotOffered, SlotTaken: c.Slot == model.SlotTaken,
	}
}

// Slot returns the state under the limit.
func (t Schedule) Slot() model.Slot {
	switch {
	case !t.Limited:
		return model.SlotNotNeeded
	case t.SlotTaken:
		return model.SlotTaken
	case t.SlotOffered:
		return model.SlotOffered
	default:
		return model.SlotQueued
	}
}

var nextWindow = &model.ClosedWindow{OpensAt: Now.Add(longAgo), Opening: "Thursday 2026-01-01 13:00 UTC"}

func (t Schedule) closedWindow() *model.ClosedWindow {
	if t.WindowClosed {
		return nextWindow
	}
	return nil
}

// hasSlots reports whether a slot can be taken. A replay has neither a limit nor health checks.
func (t Schedule) hasSlots() bool { return t.Limited || t.Gates.Enabled }

func (t Schedule) lacking() bool { return t.WindowClosed || (t.Limited && !t.SlotTaken) }

// scheduleSteps lets windows open and close, and lets other control planes release and take slots, without a limit.
func (r Assumptions) scheduleSteps(out []Step, w *World) []Step {
	if w.Schedule.WindowClosed {
		out = add(out, WindowOpens, -1)
	} else if r.Windows {
		out = add(out, WindowCloses, -1)
	}
	if w.Schedule.lacking() && w.snapshotMayAge() {
		out = add(out, SnapshotAges, -1)
	}
	out = gateSteps(out, w)
	switch w.Schedule.Slot() {
	case model.SlotQueued:
		return add(out, SlotBecomesFree, -1)
	case model.SlotOffered:
		return add(out, SlotGoesToAnother, -1)
	default:
		return out
	}
}

// I29, I30 and I31 hold for what Drover can see: a server may fail at any moment.
const (
	withoutWindowOrSlot = "I29: the change of a server begins outside of a maintenance window or without a rollout slot"
	afterWindow         = "I29: a restart begins after the end of the maintenance window"
	// RepairWaits is the breach of I30.
	RepairWaits = "I30: a repair, or a change that has begun, waits for a maintenance window, a rollout slot or a health check"
)

// scheduleBreach checks I29 and I31 in the World before a choice is carried out.
func (w *World) scheduleBreach(verb Verb, on int) string {
	if w.Schedule == (Schedule{}) || w.WholeDeleted || w.Operation.active() {
		return ""
	}
	if w.Rotation.active() && slices.Contains([]Verb{AnnounceRestart, RestartServer, RestartWorker, TakeSnapshot}, verb) {
		return w.rotationWindowBreach(verb)
	}
	v := Look(w)
	if verb == AnnounceRestart && w.Servers[on].OnlyRenews {
		verb = RestartServer // a renewal needs only the window
	}
	if verb == RestartServer && w.Servers[on].OnlyRenews && !w.Schedule.WindowClosed {
		return ""
	}
	_, staying := w.machines()
	groupIsNext := v.Worker >= TwoGroupsDue && !v.hasServer(func(s VisibleServer) bool { return s.Outdated })
	pending := v.Worker.needsReboot() || groupIsNext || v.hasServer(func(s VisibleServer) bool { return s.awaitsRollout() && !s.Paused })
	rests := w.Schedule.WindowClosed || w.Held
	switch verb {
	case Create, TakeSnapshot:
		if w.Schedule.lacking() && v.steady() {
			return withoutWindowOrSlot
		}
	case RestartServer:
		if w.Schedule.WindowClosed && v.works(v.Servers[on]) {
			return afterWindow
		}
	case Delete, AnnounceRestart:
		if w.Schedule.lacking() && v.works(v.Servers[on]) && staying <= int(w.Replicas) {
			return withoutWindowOrSlot
		}
	case TakeSlot:
		isDue := pending && !rests
		if !isDue || !v.steady() || w.Operation.active() {
			return "I31: a rollout that can't begin takes a slot"
		}
	case ReleaseSlot:
		mayStillFail := w.RolloutSnapshot == SnapshotRequested || v.hasServer(hasOpenChange) || w.Worker.hasBegun()
		goesOn := pending && (!rests || mayStillFail)
		if !v.steady() || goesOn {
			return "I31: a rollout that is stuck or goes on releases its slot"
		}
	default:
		return ""
	}
	if !v.steady() {
		return ""
	}
	return v.gatesBreach(verb)
}

// rotationWindowBreach checks I29 for a rotation, which needs no slot. The restarts after a new token or a new
// secretbox key can't wait.
func (w *World) rotationWindowBreach(verb Verb) string {
	restartsServer := verb != RestartWorker && verb != TakeSnapshot
	cannotWait := restartsServer && (w.Rotation.Subject == Token || w.Rotation.Subject == SecretboxKeys)
	if w.Schedule.RotationFollows && w.Schedule.WindowClosed && !cannotWait {
		return afterWindow
	}
	return ""
}

// hasOpenChange reports whether a change in place has failed, or may still fail.
func hasOpenChange(s VisibleServer) bool {
	return !s.Paused && s.Record != NoRecord && s.Record != Prepared
}

// hasServer reports whether f is true for a server with a Machine.
func (v *View) hasServer(f func(VisibleServer) bool) bool {
	return slices.ContainsFunc(v.Servers[:], func(s VisibleServer) bool { return s.Machine != NoMachine && f(s) })
}

// works reports whether a server shows no problem.
func (v *View) works(s VisibleServer) bool {
	votes := !v.EtcdUnknown && s.Member == Voter && s.Response == Responds
	isReady := !v.WorkloadUnknown && s.Node == Ready
	hasFailed := s.ComponentFailed || s.Marked || s.Host == Deleted
	return (v.External || votes) && isReady && !hasFailed
}

// inTransit reports whether a server is missing, surplus, joining, leaving or restarting.
func (v *View) inTransit() bool {
	n := 0
	for _, s := range &v.Servers {
		if s.Machine == NoMachine {
			continue
		}
		if s.Machine == Deleting || !s.NodeRef || s.Record.restarting() {
			return true
		}
		n++
	}
	return n != int(v.Replicas)
}

func (v *View) steady() bool {
	return !v.inTransit() && !v.hasServer(func(s VisibleServer) bool { return !v.works(s) })
}

// IgnoresSchedule reports whether the rollout waits at a gate, and I30 requires the same action as without gates: a
// server is in transit, or has a problem that lasts or follows a revert.
func (v *View) IgnoresSchedule() bool {
	lacksProof := v.Schedule.Gates.Enabled && !v.Schedule.Gates.Proven
	awaitsRestart := v.hasServer(func(s VisibleServer) bool { return s.Record.restarting() && s.Record < Switching && !s.ComponentFailed })
	if v.Schedule.WindowClosed && (awaitsRestart || v.Schedule.RotationFollows) {
		return false // I29 comes first
	}
	if !v.Schedule.lacking() && !lacksProof {
		return false
	}
	if v.hasServer(func(s VisibleServer) bool { return s.RenewalDue }) {
		return false // the change comes along only if it does not wait
	}
	if slices.ContainsFunc(v.Servers[:], func(s VisibleServer) bool { return s.Paused }) {
		return false // the rollout goes on beside a paused Machine
	}
	return v.inTransit() || v.hasServer(func(s VisibleServer) bool {
		problemLasts := s.ComponentFailed || s.Marked || s.Host == Deleted
		return !v.works(s) && (problemLasts || s.Superseded)
	})
}
