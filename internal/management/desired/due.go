package desired

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// due is a time from which on a Machine is outdated although the spec has not
// changed.
type due struct {
	at     time.Time
	reason string
	part   model.Part
	// field is the setting that causes the reason.
	field string
	// inPlace is true if a restart removes the reason.
	inPlace bool
	// expiry is zero unless certificates are the reason.
	expiry time.Time
}

// dues returns all such times of a Machine, in the past and in the future.
func dues(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) []due {
	var out []due
	created := controlplanev1.CreatedAt(m)
	for _, restart := range []struct {
		after      time.Time
		by, prefix string
	}{{cp.Spec.Rollout.After.Time, "rollout.after", "spec."}, {restartedAt(cp), "annotation " + controlplanev1.RestartedAtAnnotation, ""}} {
		if !restart.after.IsZero() && created.Before(restart.after) {
			reason := fmt.Sprintf("created before %s (%s)", restart.after.UTC().Format(time.RFC3339), restart.by)
			out = append(out, due{restart.after, reason, model.PartRestart, restart.prefix + restart.by, false, time.Time{}})
		}
	}
	if d, ok := certificatesDue(cp, m, config); ok {
		out = append(out, d)
	}
	return out
}

// issueDelay is how long after the creation of a Machine, or the recorded time of a renewal, the host may date the new
// certificates. Both times come before the start of RKE2, and the host has its own clock.
const issueDelay = 23 * time.Hour

// certificatesDue returns when the certificates of a server are due. The second result is false for never.
func certificatesDue(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) (due, bool) {
	days := cp.Spec.Rollout.Before.CertificatesExpiryDays
	if days == nil {
		return due{}, false
	}
	renewedAt, renewed := CertificatesRenewedAt(m)
	answered := func(at time.Time) bool { return renewed && !renewedAt.Before(at) }
	expiry, byUser := expiryIn(m.Annotations)
	// A date that a user has set describes the previous certificates once they were renewed because of that date.
	if byUser && answered(expiry.AddDate(0, 0, -int(*days))) {
		byUser = false
	}
	if !byUser {
		var known bool
		if expiry, known = recordedExpiry(config); !known {
			return due{}, false
		}
	}
	d := due{at: expiry.AddDate(0, 0, -int(*days)), part: model.PartCertificates, field: "spec.rollout.before.certificatesExpiryDays", inPlace: renewsInPlace(cp), expiry: expiry}
	issuedSince := func(at time.Time) bool { return !controlplanev1.CreatedAt(m).Before(at) || answered(at) }
	mayBeDatedLater := !byUser && issuedSince(d.at.Add(-issueDelay))
	if issuedSince(d.at) || mayBeDatedLater {
		// The certificates were issued within this period, and so would be the next ones.
		// Without this exception, servers would be replaced or restarted endlessly.
		d.at = expiry
		last := expiry.AddDate(0, 0, -model.LastRenewalDays)
		isNewServerInLastDays := !renewed && !controlplanev1.CreatedAt(m).Before(last)
		if d.inPlace && !byUser && !isNewServerInLastDays {
			d.at = last
		}
	}
	remedy := "replacement"
	if d.inPlace {
		remedy = "renewal"
	}
	d.reason = fmt.Sprintf("certificates expire at %s, %s due %d days before", expiry.UTC().Format(time.RFC3339), remedy, *days)
	return d, !answered(d.at)
}

// renewsInPlace reports whether the spec asks for a restart instead of a replacement when certificates are due. One of
// two etcd members never restarts for a rollout.
func renewsInPlace(cp *controlplanev1.RKE2ControlPlane) bool {
	return cp.Spec.Rollout.InPlace.Mode.Enabled() && (ptr.Deref(cp.Spec.Replicas, 1) != 2 || cp.Spec.ServerConfig.ExternalDatastoreSecret != nil)
}

// IsRenewalDue reports whether a change in place has to renew the certificates of a server.
func IsRenewalDue(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config, now time.Time) bool {
	d, ok := certificatesDue(cp, m, config)
	return ok && d.inPlace && !d.at.After(now)
}

// RenewalDeadline returns the expiry from which the renewal of a server is counted, zero for none.
func RenewalDeadline(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) time.Time {
	d, _ := certificatesDue(cp, m, config)
	return d.expiry
}

// CertificatesRenewedAt returns when Drover last renewed the certificates of a server. The second result is false for never.
func CertificatesRenewedAt(m *clusterv1.Machine) (time.Time, bool) {
	at, err := time.Parse(time.RFC3339, m.Annotations[controlplanev1.CertificatesRenewedAtAnnotation])
	return at, err == nil
}

// restartedAt returns the time in the annotation, zero if the annotation is
// missing or invalid.
func restartedAt(cp *controlplanev1.RKE2ControlPlane) time.Time {
	at, err := time.Parse(time.RFC3339, cp.Annotations[controlplanev1.RestartedAtAnnotation])
	if err != nil {
		return time.Time{}
	}
	return at
}

// CertificatesExpiry returns when the certificates of a Machine's server expire.
// The time comes from an annotation of the Machine, which a user can set, or
// else of its RKE2Config, which may be nil. The second result is false without a
// valid annotation.
func CertificatesExpiry(m *clusterv1.Machine, config *bootstrapv1.RKE2Config) (time.Time, bool) {
	if at, byUser := expiryIn(m.Annotations); byUser {
		return at, true
	}
	return recordedExpiry(config)
}

func recordedExpiry(config *bootstrapv1.RKE2Config) (time.Time, bool) {
	if config == nil {
		return time.Time{}, false
	}
	return expiryIn(config.Annotations)
}

func expiryIn(annotations map[string]string) (time.Time, bool) {
	at, err := time.Parse(time.RFC3339, annotations[clusterv1.MachineCertificatesExpiryDateAnnotation])
	return at, err == nil
}

// OutdatedAt returns the next time after now at which a Machine becomes outdated or has to reboot
// without a change of the spec, zero if there is none.
func OutdatedAt(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config, now time.Time) time.Time {
	var first time.Time
	if at := RebootAt(cp, m); at.After(now) {
		first = at
	}
	for _, d := range dues(cp, m, config) {
		if d.at.After(now) && (first.IsZero() || d.at.Before(first)) {
			first = d.at
		}
	}
	return first
}
