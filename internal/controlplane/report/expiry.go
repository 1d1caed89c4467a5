package report

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// certificatesExpireAt returns the first known expiry of the servers. A server that is being deleted counts
// while the server is part of the cluster.
func (r reporter) certificatesExpireAt() metav1.Time {
	var first metav1.Time
	for _, m := range r.Machines {
		if seen, _ := r.Observation.MachineByName(m.Name); !hasLeft(r.Observation, seen) {
			first = earlier(first, m.Status.CertificatesExpiryDate.Time)
		}
	}
	return first
}
