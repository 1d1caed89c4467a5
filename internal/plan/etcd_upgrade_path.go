package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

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

// riskyUpgrade returns a wait while a server of the desired version must not
// join the existing members. Unknown versions do not block.
func (v *view) riskyUpgrade() (model.Wait, bool) {
	target, err := version.Parse(v.ControlPlane.Version)
	if err != nil || !v.ControlPlane.HasMembers() {
		return model.Wait{}, false
	}
	joining := version.EtcdIn(target)
	for i := range v.Etcd.Members.Value {
		member := &v.Etcd.Members.Value[i]
		release, runs := v.etcdOf(member)
		if !runs.TooOldFor(joining) {
			continue
		}
		bridge := version.EtcdBridge(release, joining)
		if bridge == "" {
			bridge = "an RKE2 release with etcd " + joining.Requires().String()
		}
		return model.Wait{
			Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyChangeSpec},
			NeedsOperator: true,
			Message: fmt.Sprintf("%s has etcd %s, which must not join members before %s, and member %s runs etcd %s",
				target, joining, joining.Requires(), member.Label(), runs),
			Blockers: []model.Blocker{v.controlPlaneBlocker(fmt.Sprintf("set spec.version to %s first, and go on when all servers run that release", bridge))},
		}, true
	}
	return model.Wait{}, false
}

// etcdOf returns the RKE2 release of a member's Machine, and the etcd of the member: as reported by the member or, if
// the member is unreachable, by the release.
func (v *view) etcdOf(member *model.Member) (version.Version, version.Etcd) {
	machine, _ := v.MachineByName(member.Machine)
	release, err := version.Parse(machine.RunningVersion())
	if member.Version != "" || err != nil {
		return release, version.ParseEtcd(member.Version)
	}
	return release, version.EtcdIn(release)
}
