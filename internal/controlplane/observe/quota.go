package observe

import (
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/workload/membership"
)

// addQuotas gives the quota of the spec to members that respond without a quota, as etcd does before 3.6.
func addQuotas(s *scope.Scope, read membership.Membership) {
	for i := range read.Members.Value {
		if db := &read.Members.Value[i].Database; db.SizeBytes > 0 && db.QuotaBytes == 0 {
			db.QuotaBytes = restore.Quota(s.ControlPlane)
		}
	}
}
