package plan

import "github.com/drover-project/drover/internal/model"

// RefuseNeedlessRestore is the name of the rule below.
const RefuseNeedlessRestore = "refuse_needless_restore"

// refuseNeedlessRestore ends the restore of a member for good as soon as the cluster is
// seen to have newer data than the copy. A restore that only waited would start at the
// next outage.
var refuseNeedlessRestore = Rule{
	Name:           RefuseNeedlessRestore,
	Activity:       Restoring,
	SubjectRunbook: model.RunbookRestoreStuck,
	Why:            "The copy of an etcd member is restored without a confirmation. If etcd has quorum or a member has newer data, that restore would lose data.",
	Next:           "the RKE2Restore is permanently refused, and rollouts and repairs go on",
	Options: []Option{
		{text: "for a later outage, create an RKE2Restore with another name"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil || !r.NewestMember {
			return pass()
		}
		// The record of a started restore may be read later than its Machine.
		if r.Started || v.restoredServer() != nil {
			return pass()
		}
		cause, advice := v.needless()
		if cause == "" {
			return pass()
		}
		return do(model.RefuseRestore{Restore: r.Name, Why: cause + ": " + advice})
	},
}
