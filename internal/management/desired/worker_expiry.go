package desired

import (
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// WorkerCertificatesExpiry returns when the certificates of a worker expire, as Drover has last read from its kubelet.
// The second result is false without a valid annotation.
func WorkerCertificatesExpiry(m *clusterv1.Machine) (time.Time, bool) {
	at, err := time.Parse(time.RFC3339, m.Annotations[controlplanev1.WorkerCertificatesExpiryAnnotation])
	return at, err == nil
}
