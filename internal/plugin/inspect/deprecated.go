package inspect

import (
	"strings"

	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// reportsNoQuorumWithoutVerdict reads the status of a manager that reports no verdict.
func reportsNoQuorumWithoutVerdict(cp *controlplanev1.RKE2ControlPlane) bool {
	return strings.Contains(conditions.GetMessage(cp, controlplanev1.AvailableCondition), "etcd has no quorum")
}
