package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// TakeSnapshotBeforeRotation is the name of the rule below.
const TakeSnapshotBeforeRotation = "take_snapshot_before_rotation"

// takeSnapshotBeforeRotation comes after the preparation, so that the data are recent.
var takeSnapshotBeforeRotation = Rule{
	Name:           TakeSnapshotBeforeRotation,
	Activity:       Rotating,
	Patience:       transferPatience,
	SubjectRunbook: model.RunbookSnapshotsMissing,
	Why:            "If a rotation loses a key, only a snapshot from before the rotation restores the Secrets.",
	Next:           "the rotation starts",
	Options: []Option{
		{text: "check the condition Available of the RKE2Snapshot, and the bucket: spec.serverConfig.etcd.backupConfig.s3 of the control plane"},
		{text: "to continue without a snapshot, set spec.skipSnapshot of the RKE2Rotation to true"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationPrepare) || v.Rotation.Started {
			return pass()
		}
		switch s := v.Rotation.Snapshot; {
		case s == nil, isAvailable(s):
			return pass()
		case !s.Requested && s.Available.Known:
			return do(model.TakeSnapshot{Snapshot: s.Name})
		default:
			return wait(model.Wait{
				Cause: snapshotCause(s), Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker, model.RemedySkipSnapshot},
				Message: fmt.Sprintf("rotation %s does not start before snapshot %s is available: %s", v.Rotation.Name, s.Name, s.Available.Reason),
				Blockers: []model.Blocker{{
					Kind: "RKE2Snapshot", Name: s.Name, Unblock: "wait until the snapshot is available, or set spec.skipSnapshot of the RKE2Rotation to true",
				}},
				NeedsOperator: s.Available.Known, Recheck: later,
			})
		}
	},
}
