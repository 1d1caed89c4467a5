package desired

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
)

// WorkerCertificatesExpiry returns when the certificates of a worker expire, as Drover has last read from its kubelet.
// The second result is false without a valid annotation.
func WorkerCertificatesExpiry(m *clusterv1.Machine) (time.Time, bool) {
	at, err := time.Parse(time.RFC3339, m.Annotations[controlplanev1.WorkerCertificatesExpiryAnnotation])
	return at.Truncate(time.Second), err == nil // the status stores seconds
}

// IsWatchedWorker reports whether Drover watches the certificates of a Machine as those of a worker: the Machine has
// joined with RKE2, does not run Windows, and is not being deleted.
func IsWatchedWorker(m *clusterv1.Machine) bool {
	if !workers.Stays(m) {
		return false
	}
	// A move to another management cluster keeps the date, and loses the status for a while.
	if _, recorded := WorkerCertificatesExpiry(m); recorded {
		return true
	}
	w := workers.Worker{Machine: m}
	return m.Status.NodeRef.IsDefined() && !w.RunsWindows() && w.RunsRKE2()
}

// WorkerCertificates summarizes the recorded dates of the watched workers among the Machines, nil for no such worker.
// The result does not depend on the order.
func WorkerCertificates(machines []clusterv1.Machine) *controlplanev1.WorkerCertificatesStatus {
	var out controlplanev1.WorkerCertificatesStatus
	for i := range machines {
		m := &machines[i]
		if !IsWatchedWorker(m) {
			continue
		}
		switch at, known := WorkerCertificatesExpiry(m); {
		case !known:
			out.Unknown++
			if out.UnknownMachine == "" || m.Name < out.UnknownMachine {
				out.UnknownMachine = m.Name
			}
		case out.Machine == "", at.Before(out.ExpireAt.Time), at.Equal(out.ExpireAt.Time) && m.Name < out.Machine:
			out.ExpireAt = metav1.NewTime(at)
			out.Machine = m.Name
		}
	}
	if out.Machine == "" && out.Unknown == 0 {
		return nil
	}
	return &out
}
