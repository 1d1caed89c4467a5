package plan

import "github.com/drover-project/drover/internal/model"

// restartCause is why a server restarts.
type restartCause int

const (
	// forRollout brings a server to the spec, or renews its certificates. The spec can cancel such a restart.
	forRollout restartCause = iota
	// forRotation lets a server read what a rotation has changed.
	forRotation
)

// restart describes the current or next restart of a server. Rules ask this value, and not the rotation.
type restart struct {
	cause restartCause
	// followsSchedule is true if the restart waits for a window, a rollout slot, the end of a hold, and RKE2's charts.
	followsSchedule bool
	// mayBeReverted is true if a revert by the host ends the change. Otherwise Drover repeats the restart.
	mayBeReverted bool
	// needsDrain is true if the Node is drained first.
	needsDrain bool
	// urgent is true if no replacement could join before the restart, so that even a deleted server restarts.
	urgent bool
}

func (v *view) restartOf(m *model.Machine) restart {
	needsDrain := m.Change != nil && m.Change.NeedsDrain
	if m.RestartDue {
		return restart{cause: forRotation, needsDrain: needsDrain, urgent: v.inStep(model.RotationCall) || v.restartsAreUrgent()}
	}
	return restart{cause: forRollout, needsDrain: needsDrain, followsSchedule: true, mayBeReverted: true}
}

// restartsWhileDeleted reports whether a deleted server restarts before the server leaves.
func (v *view) restartsWhileDeleted(m *model.Machine) bool {
	return v.restartOf(m).urgent && v.stageOf(m) == beforeDrain
}
