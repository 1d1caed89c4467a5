package desired

import (
	"fmt"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// due is a time from which on a Machine is outdated although the spec has not
// changed.
type due struct {
	at     time.Time
	reason string
	part   Part
	// field is the setting that causes the reason.
	field string
}

// dues returns all such times of a Machine, in the past and in the future.
func dues(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config) []due {
	var out []due
	created := m.CreationTimestamp.Time
	for _, restart := range []struct {
		after      time.Time
		by, prefix string
	}{{cp.Spec.Rollout.After.Time, "rollout.after", "spec."}, {restartedAt(cp), "annotation " + controlplanev1.RestartedAtAnnotation, ""}} {
		if !restart.after.IsZero() && created.Before(restart.after) {
			reason := fmt.Sprintf("created before %s (%s)", restart.after.UTC().Format(time.RFC3339), restart.by)
			out = append(out, due{restart.after, reason, PartRestart, restart.prefix + restart.by})
		}
	}
	expiry, known := CertificatesExpiry(m, config)
	days := cp.Spec.Rollout.Before.CertificatesExpiryDays
	if !known || days == nil {
		return out
	}
	at := expiry.AddDate(0, 0, -int(*days))
	if !created.Before(at) {
		// The Machine was created within this period, and so would be its replacement.
		// Without this exception, servers would be replaced endlessly.
		at = expiry
	}
	reason := fmt.Sprintf("certificates expire at %s, replacement due %d days before", expiry.UTC().Format(time.RFC3339), *days)
	return append(out, due{at, reason, PartCertificates, "spec.rollout.before.certificatesExpiryDays"})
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
	records := []string{m.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation]}
	if config != nil {
		records = append(records, config.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation])
	}
	for _, text := range records {
		if at, err := time.Parse(time.RFC3339, text); err == nil {
			return at, true
		}
	}
	return time.Time{}, false
}

// OutdatedAt returns the next time after now at which a Machine becomes outdated
// without a change of the spec, zero if there is none.
func OutdatedAt(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, config *bootstrapv1.RKE2Config, now time.Time) time.Time {
	var first time.Time
	for _, d := range dues(cp, m, config) {
		if d.at.After(now) && (first.IsZero() || d.at.Before(first)) {
			first = d.at
		}
	}
	return first
}
