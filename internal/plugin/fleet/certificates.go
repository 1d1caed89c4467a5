package fleet

import (
	"fmt"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

// noticeDays is how long before the expiry of a certificate an operator is needed, unless Drover renews it.
const noticeDays = 30

// certificateNotice returns how long before the expiry of a certificate an operator is needed. If Drover
// replaces the servers by itself, the rollout gets half of the time.
func certificateNotice(cp *controlplanev1.RKE2ControlPlane) time.Duration {
	if before := cp.Spec.Rollout.Before.CertificatesExpiryDays; before != nil {
		return time.Duration(min(*before, 2*noticeDays)) * day / 2
	}
	return noticeDays * day
}

// firstExpiry returns the first known expiry of servers and workers, zero for none.
func firstExpiry(s *controlplanev1.RKE2ControlPlaneStatus) time.Time {
	first := s.CertificatesExpireAt.UTC()
	if w := s.WorkerCertificates; w != nil && !w.ExpireAt.IsZero() {
		if first.IsZero() || w.ExpireAt.Time.Before(first) {
			return w.ExpireAt.UTC()
		}
	}
	return first
}

func (c *Cluster) warnAboutCertificates(now time.Time) {
	warn := func(runbook, subject string, at time.Time, notice time.Duration, advice string) {
		if at.IsZero() || at.Sub(now) >= notice {
			return
		}
		verb := " expire on "
		if at.Before(now) {
			verb = " expired on "
		}
		c.CertificatesExpireSoon = true
		c.addWarning(runbook, subject+verb+at.UTC().Format(time.DateOnly)+advice)
	}
	warn(runbookCertificates, "certificates", c.Object.Status.CertificatesExpireAt.Time, certificateNotice(c.Object), "")
	w := c.WorkerCertificates
	if w == nil {
		return
	}
	notice, advice := certificateNotice(c.Object), ""
	if missing := MissingForWorkerRenewal(c.Object); missing != "" {
		notice = noticeDays * day
		advice = ": set " + missing + ", or rotate the certificates"
	}
	if w.ExpireAt.Time.Before(now) {
		advice = ": restart rke2-agent on the host" // the Node runs no task any more
	}
	warn(runbookWorkerCertificates, "certificates of worker "+w.Machine, w.ExpireAt.Time, notice, advice)
}

// MissingForWorkerRenewal names the fields without which Drover does not renew the certificates of workers, empty for none.
func MissingForWorkerRenewal(cp *controlplanev1.RKE2ControlPlane) string {
	const days, mode = "spec.rollout.before.certificatesExpiryDays", "spec.rollout.inPlace.mode"
	switch {
	case desired.RenewsWorkers(cp):
		return ""
	case cp.Spec.Rollout.Before.CertificatesExpiryDays != nil:
		return mode
	case cp.Spec.Rollout.InPlace.Mode.Enabled():
		return days
	default:
		return days + " and " + mode
	}
}

func (c *Cluster) hasUnknownCertificates() bool {
	return c.WorkerCertificates != nil && c.WorkerCertificates.Unknown > 0
}

// noteUnknownCertificates is no warning, because each new worker is unknown until its first read.
func (c *Cluster) noteUnknownCertificates() {
	if c.hasUnknownCertificates() {
		c.Notes = append(c.Notes, "the certificate expiry of "+UnknownWorkers(c.WorkerCertificates)+" is unknown")
	}
}

// UnknownWorkers names the workers without a date.
func UnknownWorkers(w *controlplanev1.WorkerCertificatesStatus) string {
	return "worker " + w.UnknownMachine + mark(w.Unknown > 1, fmt.Sprintf(" and %d more", w.Unknown-1))
}
