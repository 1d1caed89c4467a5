package rotation

import (
	"fmt"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Conclusion returns the message of a completed rotation. leftOut describes the Nodes that have not restarted, empty for
// none. Drover invents the new token, so no copy outside the management cluster has that token.
func Conclusion(r *controlplanev1.RKE2Rotation, leftOut string) string {
	if r.Spec.What != controlplanev1.RotateToken {
		return leftOut
	}
	advice := fmt.Sprintf("Only the new token opens new snapshots. Renew your copy outside the management cluster: "+
		"kubectl drover export %s -n %s --output-file FILE", r.Spec.ClusterName, r.Namespace)
	if leftOut == "" {
		return advice
	}
	return leftOut + ". " + advice
}
