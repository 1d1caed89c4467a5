package plan

import "github.com/drover-project/drover/internal/model"

// RefuseImpossibleRestoreOnHost is the name of the rule below.
const RefuseImpossibleRestoreOnHost = "refuse_impossible_restore_on_host"

// refuseImpossibleRestoreOnHost ends such a restore permanently. A restore that only waited would hold up all repairs,
// and would replace the data as soon as the cluster has recovered.
var refuseImpossibleRestoreOnHost = Rule{
	Name:           RefuseImpossibleRestoreOnHost,
	Activity:       Restoring,
	SubjectRunbook: model.RunbookWithoutBucket,
	Why:            "Without a bucket, the host gets its task through the API. Other servers would keep their data, and become a second cluster.",
	Next:           "the RKE2Restore is permanently refused, and rollouts and repairs go on",
	Options:        []Option{{text: "restore from a bucket, or on the host by hand (" + withoutBucket + ")"}},
	priority:       operating,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil || !r.OnHost || r.Started {
			return pass()
		}
		if why := v.cannotRestoreOnHost(); why != "" {
			return do(model.RefuseRestore{Restore: r.Name, Why: why + " (" + withoutBucket + ")"})
		}
		return pass()
	},
}
