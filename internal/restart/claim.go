package restart

import (
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Claimant returns the name of the rotation that works on the host of a worker, empty for none. A change in place must
// not use the host meanwhile. A rotation claims only a Machine without an update that can begin, and with an
// optimistic lock, so a reader that sees such an update also sees the claim.
func Claimant(m *clusterv1.Machine) string { return m.Annotations[controlplanev1.RotationAnnotation] }
