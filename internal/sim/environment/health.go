package environment

import (
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Gates are the health checks of a rollout, and the minimum time of health. The zero value has neither.
type Gates struct {
	Enabled bool
	// Failing is true while a health check does not hold.
	Failing bool
	// Proven is true when servers and checks have been healthy for the minimum time.
	Proven bool
}

const (
	minHealthy = time.Minute

	ungated = "I38: a rollout goes on, or releases its slot, before the health is proven"
	// RevertWaits is a breach of I38.
	RevertWaits = "I38: a revert waits for a health check"
	// ChecksForgotten is a breach of I38.
	ChecksForgotten = "I38: a rollout with health checks begins without a slot, so that nothing waits for the checks at its end"
	irreversible    = "I39: a repair brings a release that can't be reverted"
)

var failingCheck = []model.FailingCheck{{Name: "shop", Problem: "Deployment shop/web has 0 of 2 pods available"}}

// addHealth adds the Gates to an Observation that has its Machines.
func (v *View) addHealth(s *model.Observation) {
	g := v.Schedule.Gates
	if !g.Enabled {
		return
	}
	s.ControlPlane.HealthPolicy = s.HealthPolicyFor(model.HealthFacts{MinHealthy: minHealthy, Timeout: longAgo, HasChecks: true})
	// Under a limit, the model is harsher than the manager: even a revert may find no free slot.
	if !v.Schedule.Limited {
		s.ControlPlane.Slot = s.SlotFor(model.SlotFacts{IsTaken: v.Schedule.SlotTaken, HasChecks: true})
	}
	if g.Failing {
		s.FailingChecks = failingCheck
	}
	if g.Proven {
		s.HealthyFor = longAgo
	}
}

// gateSteps lets a workload fail and recover, and containers restart, without a limit.
func gateSteps(out []Step, w *World) []Step {
	switch g := w.Schedule.Gates; {
	case !g.Enabled:
		return out
	case g.Failing:
		return add(out, CheckHolds, -1)
	case g.Proven:
		out = add(out, ContainerRestarts, -1)
	case w.isUndisturbed():
		out = add(out, HealthLasts, -1)
	}
	return add(out, CheckFails, -1)
}

// isUndisturbed reports whether all servers work. A paused Machine that is being deleted does not count.
func (w *World) isUndisturbed() bool {
	v := Look(w)
	return !v.hasServer(func(s VisibleServer) bool {
		s.Marked = false // the mark of a MachineHealthCheck says nothing new
		if s.Machine == Deleting {
			return !s.Paused
		}
		return !v.works(s) || (s.Record.restarting() && !s.Paused)
	})
}

func (w *World) normalizeGates() {
	if g := &w.Schedule.Gates; g.Proven {
		g.Proven = !g.Failing && w.isUndisturbed()
	}
}

// onlyReverts reports whether servers are outdated only because the spec was set back. Only the invariants ask, so that
// a mistake in model.HealthPolicy.Waived shows.
func (v *View) onlyReverts() bool {
	return v.hasServer(func(s VisibleServer) bool { return s.Outdated }) &&
		!v.hasServer(func(s VisibleServer) bool { return s.Outdated && !s.Superseded })
}

// IgnoresGates reports whether I38 requires the same action as without Gates.
func (v *View) IgnoresGates() bool {
	pending := v.hasServer(func(s VisibleServer) bool { return s.Machine == Staying && s.Outdated && !s.Paused })
	rests := v.Schedule.WindowClosed || v.Held
	revertIsDue := pending && !rests && v.onlyReverts()
	return v.Schedule.Gates.Enabled && revertIsDue
}

// gatesBreach checks I38 before a verb that begins a server, or takes or releases the slot, in a steady control plane.
func (v *View) gatesBreach(verb Verb) string {
	g := v.Schedule.Gates
	if !g.Enabled || (verb != ReleaseSlot && v.onlyReverts()) {
		return ""
	}
	if !v.Schedule.Limited && !v.Schedule.SlotTaken && verb != TakeSlot {
		return ChecksForgotten
	}
	isFirst := !v.hasServer(func(s VisibleServer) bool { return !s.awaitsRollout() })
	needsProof := verb == ReleaseSlot || (verb != TakeSlot && !isFirst)
	if g.Failing || (needsProof && !g.Proven) {
		return ungated
	}
	return ""
}

// isIrreversible reports whether a server could not return from the pending change.
func (v *View) isIrreversible(s *Server) bool { return v.MinorChange && s.Outdated && !s.Superseded }

// DefersUpgrade reports whether repairs differ from those of a rollout that has its window and its slot.
func (v *View) DefersUpgrade() bool {
	return (v.Schedule.lacking() || v.Schedule.Gates.Failing) && v.hasServer(func(s VisibleServer) bool { return v.isIrreversible(&s.Server) })
}

// upgradeBreach checks I39 in the World before a choice is carried out.
func (w *World) upgradeBreach(c Choice, on int) string {
	failsCheck := w.Schedule.Gates.Failing && (c.Verb != Create || w.Surge > 0)
	mustWait := w.Schedule.lacking() || failsCheck
	if !w.MinorChange || !mustWait || w.Operation.active() {
		return ""
	}
	v := Look(w)
	hasUpgrade := slices.ContainsFunc(w.Servers[:], func(s Server) bool {
		switches := s.Record >= Switching && s.Record.restarting() && !s.isRequested() && !s.restartsForRotation()
		return s.Machine != NoMachine && (!v.isIrreversible(&s) || switches)
	})
	hasExample := v.hasServer(func(s VisibleServer) bool { return s.NodeRef })
	_, staying := w.machines()
	createsWithSpec := c.Verb == Create && !c.Previous
	restartsForRollout := c.Verb == AnnounceRestart && !w.Servers[on].RestartDue && !w.Servers[on].OnlyRenews
	switch {
	case createsWithSpec && hasExample && !hasUpgrade:
		return irreversible
	case restartsForRollout && v.isIrreversible(&w.Servers[on]) && staying <= int(w.Replicas):
		return irreversible
	default:
		return ""
	}
}
