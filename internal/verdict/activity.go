package verdict

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// The activities are the topics about the work that a control plane has, also while that work waits. They are part of the API.
const (
	Deleting          Topic = "Deleting"
	Restoring         Topic = "Restoring"
	Provisioning      Topic = "Provisioning"
	Repairing         Topic = "Repairing"
	Rotating          Topic = "Rotating"
	PreparingRotation Topic = "PreparingRotation"
	Rebooting         Topic = "Rebooting"
	RenewingWorkers   Topic = "RenewingWorkers"
	RollingOut        Topic = "RollingOut"
	ScalingUp         Topic = "ScalingUp"
	ScalingDown       Topic = "ScalingDown"
	// Starting means that only the start of the last new server is missing.
	Starting Topic = "Starting"
	Idle     Topic = "Idle"
)

// activity returns the first activity that applies. cause is that of the verdict.
func (j *judge) activity(cause model.WaitCause) Topic {
	s, rule, desired := j.s, j.Decision.Rule, j.s.ControlPlane.Replicas
	staying := s.CountMachines(func(m model.Machine) bool { return !m.Deleting })
	hasAllServers := staying == desired && len(s.Machines) == desired && !s.HasOutdated()
	// Machines that the control plane does not own may be its servers.
	knowsAllServers := len(s.ControlPlane.ForeignMachines) == 0
	switch {
	case s.IsDeleted():
		return Deleting
	case s.Restore != nil:
		return Restoring
	case !s.ControlPlane.Initialized && knowsAllServers:
		return Provisioning
	case s.ControlPlane.Remediation.InProgress != nil, slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return m.Unhealthy != nil }):
		return Repairing
	case s.Rotation.Active() && s.Rotation.Started:
		return Rotating
	case s.Rotation.Active(), plan.Of(rule).Activity == plan.Rotating:
		return PreparingRotation
	case rule == plan.RenewWorkerCertificates, rule == plan.RebootWorkersAfterServers && !s.HasRestartAfterChanges():
		return RenewingWorkers
	case hasAllServers && s.HasRestartAfterChanges():
		return Rebooting
	case s.NeedsRollout(), rule == plan.UpgradeWorkersAfterServers, slices.ContainsFunc(s.Machines, model.Machine.Restarting):
		return RollingOut
	case staying < desired && knowsAllServers:
		return ScalingUp
	case len(s.Machines) > min(staying, desired):
		return ScalingDown
	case s.ControlPlane.Slot == model.SlotTaken: // the rollout ends when the health has lasted
		return RollingOut
	case cause == model.CauseJoin && len(s.Machines) == 1:
		return Provisioning
	case cause == model.CauseJoin:
		return Starting
	default:
		return Idle
	}
}
