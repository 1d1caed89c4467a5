package plan

import "github.com/drover-project/drover/internal/model"

// RequireEtcdAccess is the name of the rule below.
const RequireEtcdAccess = "require_etcd_access"

// requireEtcdAccess begins nothing that would end in two servers of which none
// can leave.
var requireEtcdAccess = Rule{
	Name:           RequireEtcdAccess,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookLegacyCluster,
	Why:            "To replace the only server, Drover adds a second server. Without access to etcd, the removal of the first server would cost the quorum.",
	Next:           "with access to etcd, servers are replaced as in any other cluster",
	Options:        accessOptions,
	decide: func(v *view) (model.Decision, bool) {
		goesFromTwoToOne := v.ControlPlane.Replicas <= 1 && len(v.staying) <= 2
		if v.ControlPlane.Datastore != model.Inaccessible || !goesFromTwoToOne || v.nothingToChange() {
			return pass()
		}
		if len(v.staying) == 1 && !v.replacesAny() {
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CausePrerequisite, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker},
			Message:       "no server is replaced or removed: Drover has no access to etcd, and the step from two servers to one would cost the quorum",
			Blockers:      []model.Blocker{v.controlPlaneBlocker(provideAccess + ", or keep three servers")},
			NeedsOperator: true,
		})
	},
}
