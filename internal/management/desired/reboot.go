package desired

import (
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// RebootRequest returns spec.rollout.rebootAfter as a text, empty if the field is not set.
func RebootRequest(cp *controlplanev1.RKE2ControlPlane) string {
	if at := cp.Spec.Rollout.RebootAfter; !at.IsZero() {
		return at.UTC().Format(time.RFC3339)
	}
	return ""
}

// RebootAt returns from when the host of a Machine has to reboot, zero if the host need not. Whether a host has booted
// since that time by itself, only the host can tell.
func RebootAt(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) time.Time {
	at := cp.Spec.Rollout.RebootAfter.Time
	done, _ := time.Parse(time.RFC3339, m.Annotations[controlplanev1.RebootedAfterAnnotation])
	if at.IsZero() || !done.Before(at) {
		return time.Time{}
	}
	// A host without a Node can't be asked yet.
	if IsNewerThanReboot(cp, m) && (isAssumedRebooted(cp, m) || !m.Status.NodeRef.IsDefined()) {
		return time.Time{}
	}
	return at
}

// IsNewerThanReboot reports whether a Machine was created since spec.rollout.rebootAfter. Its host has probably booted
// since, but a provider may also install a running host.
func IsNewerThanReboot(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) bool {
	at := cp.Spec.Rollout.RebootAfter.Time
	return !at.IsZero() && !controlplanev1.CreatedAt(m).Before(at)
}

// isAssumedRebooted reports whether an earlier release has regarded a newer Machine as done. Until that is on record, each one counts.
func isAssumedRebooted(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) bool {
	text, recorded := cp.Annotations[controlplanev1.RebootAssumedUntilAnnotation]
	until, err := time.Parse(time.RFC3339, text)
	return !recorded || (err == nil && !controlplanev1.CreatedAt(m).After(until))
}

// RebootAssumedUntil returns the value of RebootAssumedUntilAnnotation for the Machines that an earlier release has seen.
func RebootAssumedUntil(cp *controlplanev1.RKE2ControlPlane, machines []clusterv1.Machine) string {
	var newest time.Time
	for i := range machines {
		if created := controlplanev1.CreatedAt(&machines[i]); IsNewerThanReboot(cp, &machines[i]) && created.After(newest) {
			newest = created
		}
	}
	if newest.IsZero() {
		return "none"
	}
	return newest.UTC().Format(time.RFC3339)
}

// IsRebootDue reports whether the host of a Machine has to reboot now.
func IsRebootDue(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, now time.Time) bool {
	at := RebootAt(cp, m)
	return !at.IsZero() && !at.After(now)
}

// RenewsWorkers reports whether the spec asks for the restart of workers whose certificates are due.
func RenewsWorkers(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Spec.Rollout.Before.CertificatesExpiryDays != nil && cp.Spec.Rollout.InPlace.Mode.Enabled()
}

// IsWorkerRenewalDue reports whether a worker has to restart for new certificates. If these live shorter than
// certificatesExpiryDays, the worker restarts once more in their last days, and not endlessly.
func IsWorkerRenewalDue(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, now time.Time) bool {
	expiry, known := WorkerCertificatesExpiry(m)
	if !known || !RenewsWorkers(cp) {
		return false
	}
	renewedAt, _ := CertificatesRenewedAt(m)
	for _, days := range []int{int(*cp.Spec.Rollout.Before.CertificatesExpiryDays), model.LastRenewalDays} {
		if at := expiry.AddDate(0, 0, -days); !at.After(now) && renewedAt.Before(at.Add(-issueDelay)) {
			return true
		}
	}
	return false
}
