package explain

import (
	"reflect"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Leaving is the progress of the server that leaves.
type Leaving struct {
	Machine string `json:"machine"`
	// Step is the current step out of Steps, Title what ends the step.
	Step  plan.Step `json:"step"`
	Steps int       `json:"steps"`
	Title string    `json:"title"`
	// Phase is the phase of the Machine controller, Since its beginning, Detail
	// the Machine controller's own text.
	Phase  model.Phase `json:"phase,omitzero"`
	Since  time.Time   `json:"since,omitzero"`
	Detail string      `json:"detail,omitzero"`
	// Queued are the deleted Machines that wait for this one.
	Queued []string `json:"queued,omitzero"`
}

// leaving returns the deleted Machine that leaves now. The result is nil when
// none leaves, and when all servers are being deleted.
func leaving(s model.Observation, d model.Decision) *Leaving {
	if s.IsDeleted() || s.Restore != nil {
		return nil
	}
	var queued []string
	for _, w := range d.Waits {
		if w.Rule == plan.OneServerLeavesAtATime {
			queued = append(queued, w.Machine)
		}
	}
	for _, m := range s.Machines {
		if !m.Deleting || slices.Contains(queued, m.Name) {
			continue
		}
		step := stepOf(m, d)
		if step == plan.ReplacementVotes && !isReplaced(s, m) {
			step = plan.LoadBalancers
		}
		if s.ControlPlane.HasMembers() && !s.Etcd.Members.Known && m.PreTerminateHook {
			step = min(step, plan.Quorum) // a later step would suggest that the member is removed
		}
		if m.Phase == model.PhaseNotDeleting {
			m.Phase = model.PhaseNone
			m.PhaseSince = m.DeletingSince
			m.Detail = ""
		}
		return &Leaving{
			Machine: m.Name, Step: step, Steps: plan.Steps, Title: step.String(),
			Phase: m.Phase, Since: m.LastProgress(), Detail: m.Detail, Queued: queued,
		}
	}
	return nil
}

// isReplaced reports whether another server takes the place of a leaving one. A surplus server has no replacement.
func isReplaced(s model.Observation, m model.Machine) bool {
	isNewer := func(other model.Machine) bool { return !other.Deleting && !other.Created.Before(m.Created) }
	staying := s.CountMachines(func(other model.Machine) bool { return !other.Deleting })
	return staying < s.ControlPlane.Replicas || slices.ContainsFunc(s.Machines, isNewer)
}

// stepOf returns the current step by the wait or the action about the Machine,
// and otherwise by the phase.
func stepOf(m model.Machine, d model.Decision) plan.Step {
	for _, w := range d.Waits {
		step := plan.Of(w.Rule).Step
		beforeHook := m.Phase == model.PhaseNone || m.Phase == model.PhaseNotDeleting
		if step == plan.Drain && m.PreDrainHook && beforeHook {
			return plan.LoadBalancers // the deletion has not reached Drover's hook
		}
		if w.Machine == m.Name && step != 0 {
			return step
		}
	}
	if step := plan.Of(d.Rule).Step; d.Action != nil && step != 0 && actsFor(d.Action, m.Name) {
		return step
	}
	switch {
	case m.Phase.PastHooks():
		return plan.Destruction
	case m.Phase == model.PhaseWaitingForPreTerm:
		return plan.Quorum
	case m.Phase == model.PhaseDraining, m.Phase == model.PhaseWaitingForVolumes, !m.PreDrainHook:
		return plan.Drain
	default:
		return plan.ReplacementVotes
	}
}

// actsFor reports whether an action serves the Machine that leaves. An action
// without a Machine does.
func actsFor(a model.Action, machine string) bool {
	about := machineOf(a)
	return about == "" || about == machine
}

// machineOf returns the Machine of an action, empty for none.
func machineOf(a model.Action) string {
	if machine := reflect.ValueOf(a).FieldByName("Machine"); machine.IsValid() {
		return machine.String()
	}
	return ""
}
