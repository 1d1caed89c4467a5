package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// TakeSnapshotBeforeRollout is the name of the rule below.
const TakeSnapshotBeforeRollout = "take_snapshot_before_rollout"

// takeSnapshotBeforeRollout replaces and restarts no server for a change before the snapshot is
// available that the control plane requires. The rule comes right before the rules
// that begin a restart or a replacement: missing, surplus and failed servers need no snapshot.
// No snapshot is taken as long as the rollout can't begin, because the data would
// be old when the rollout begins.
var takeSnapshotBeforeRollout = Rule{
	Name:           TakeSnapshotBeforeRollout,
	Activity:       RollingOut,
	Patience:       transferPatience,
	SubjectRunbook: model.RunbookSnapshotsMissing,
	Why:            "If a change damages the data of the cluster, only a snapshot from before the change restores the data.",
	Next:           "outdated servers are replaced or changed in place, one after the other",
	Options: []Option{
		{text: "check the condition Available of the RKE2Snapshot, and the bucket: spec.serverConfig.etcd.backupConfig.s3 of the control plane"},
		{text: "to continue without a snapshot, remove spec.rollout.snapshotBefore from the control plane"},
	},
	decide: func(v *view) (model.Decision, bool) {
		s := v.RolloutSnapshot
		if s == nil || isAvailable(s) || len(v.outdated()) == 0 {
			return pass()
		}
		if _, blocked := v.cannotReplace(); blocked && len(v.toChange()) == 0 {
			return pass()
		}
		if !s.Requested && v.needsWindowOrSlot() && !v.isNextServerReady() {
			return pass()
		}
		if !s.Requested && s.Available.Known {
			return do(model.TakeSnapshot{Snapshot: s.Name})
		}
		format := "no server is replaced before snapshot %s is available: %s"
		if len(v.toChange()) > 0 {
			format = "no server restarts before snapshot %s is available: %s"
		}
		return wait(model.Wait{
			Cause: snapshotCause(s), Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker, model.RemedySkipSnapshot},
			Message:       fmt.Sprintf(format, s.Name, s.Available.Reason),
			Blockers:      []model.Blocker{{Kind: "RKE2Snapshot", Name: s.Name, Unblock: "wait until the snapshot is available, or remove spec.rollout.snapshotBefore from the control plane"}},
			NeedsOperator: s.Available.Known,
			Recheck:       later,
		})
	},
}
