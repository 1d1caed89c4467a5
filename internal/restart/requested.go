package restart

import (
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
)

// This file describes the two restarts that have a request of their own and no rounds: a reboot, and a restore on the host.

// needless is the result of a preparation whose host has booted since the request. No record stores this state.
const needless model.ChangeState = "Needless"

// Reboots reports whether the host reboots.
func (r ChangeRecord) Reboots() bool { return r.Restart.Reboot != "" }

// Restores reports whether the host restores a snapshot.
func (r ChangeRecord) Restores() bool { return r.Restart.Restore != "" }

// Reboot returns the restart that spec.rollout.rebootAfter asks for.
func Reboot(cp *controlplanev1.RKE2ControlPlane) desired.Restart {
	return desired.Restart{Reboot: desired.RebootRequest(cp)}
}

// Restore returns the restart of a restore on the host, zero for any other operation and for none.
func Restore(op *record.Operation) desired.Restart {
	if !op.RestoresOnHost() {
		return desired.Restart{}
	}
	return desired.Restart{Restore: op.Name, Snapshot: op.Record.HostPath}
}

// StatesFor returns the states before and after a restart that leaves the configuration as it is. Only a restore may
// name another release than that of the Machine.
func (s *Subject) StatesFor(restart desired.Restart, release string) (from, to desired.State) {
	from = desired.State{Version: release}
	if restart.Restore != "" && release != s.Machine.Spec.Version {
		from, _ = desired.ServerStates(s.ControlPlane, s.Machine, s.Config)
	}
	to = from
	to.Version = release
	to.Restart = restart
	return from, to
}

// RecordedStates is StatesFor for a restart that has been prepared.
func (s *Subject) RecordedStates(r ChangeRecord) (from, to desired.State) {
	return s.StatesFor(r.Restart, r.Version)
}

// IsRequestedReboot reports whether a reboot is still the one to carry out. If another tool has rebooted the host since
// the preparation, a new preparation finds the reboot needless, and saves the drain.
func (r ChangeRecord) IsRequestedReboot(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) bool {
	if r.Restart != Reboot(cp) || desired.RebootAt(cp, m).IsZero() {
		return false
	}
	return r.Step == model.StepSwitch || (r.BootID == bootID(m) && r.HealthTimeoutSeconds == healthTimeoutSeconds(cp))
}

// bootID returns what Cluster API has copied from the Node, empty if unknown.
func bootID(m *clusterv1.Machine) string {
	if info := m.Status.NodeInfo; info != nil {
		return info.BootID
	}
	return ""
}
