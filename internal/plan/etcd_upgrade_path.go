package plan

import "github.com/drover-project/drover/internal/model"

// EtcdUpgradePath is the name of the rule below.
const EtcdUpgradePath = "etcd_upgrade_path"

// etcdUpgradePath prevents that a server joins whose etcd version is
// incompatible with the existing members. A rollout combines members of two
// versions.
var etcdUpgradePath = Rule{
	Name:           EtcdUpgradePath,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookEtcdUpgrade,
	Why:            "If etcd 3.6 meets members before 3.5.26, or etcd 3.7 meets members before 3.6.11, removed members can come back as voters and cost the quorum.",
	Next:           "the rollout begins when all members run a recent enough etcd",
	Options:        []Option{{text: "set spec.version to the release that the wait names, wait until the rollout is complete, and then set the desired version again"}},
	decide: func(v *view) (model.Decision, bool) {
		if w, risky := v.riskyUpgrade(); risky && !v.nothingToChange() {
			return wait(w)
		}
		return pass()
	},
}
