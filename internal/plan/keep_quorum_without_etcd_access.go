package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// KeepQuorumWithoutEtcdAccess is the name of the rule below.
const KeepQuorumWithoutEtcdAccess = "keep_quorum_without_etcd_access"

// keepQuorumWithoutEtcdAccess holds a server whose etcd members Drover can't ask,
// if the remaining members could not agree while the member of the server is still
// listed. RKE2 removes that member only when the Node is deleted, which comes
// after the host.
var keepQuorumWithoutEtcdAccess = Rule{
	Name:           KeepQuorumWithoutEtcdAccess,
	Activity:       Removing,
	SubjectRunbook: model.RunbookLegacyCluster,
	Why:            "Without access to etcd, a member can't be removed before the server stops. With two members, etcd would then lose quorum permanently.",
	Step:           Quorum,
	Next:           "with access to etcd, the server leaves like a server of any other cluster",
	Options:        accessOptions,
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if m == nil || v.ControlPlane.Datastore != model.Inaccessible || !v.mayServe(m) {
			return pass()
		}
		all, working := 1, 0
		for _, other := range v.machines {
			goneBeforeJoin := other.NodeName == "" && other.HostGone().IsYes()
			if other == m || v.neverJoined(other) || goneBeforeJoin {
				continue
			}
			all++
			if other.NodeReady().IsYes() && !other.Phase.PastHooks() {
				working++
			}
		}
		if working > all/2 {
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
			Machine:       m.Name,
			Message:       fmt.Sprintf("Machine %s can't leave: Drover has no access to etcd, and only %d of %d members would remain to agree on the removal", m.Name, working, all),
			Blockers:      []model.Blocker{v.controlPlaneBlocker(provideAccess)},
			NeedsOperator: true,
			Recheck:       later,
		})
	},
}
