package fleet

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestCertificatesOfWorkers(t *testing.T) {
	worker := func(in time.Duration) change {
		return func(cp *plane) {
			cp.Status.WorkerCertificates = &controlplanev1.WorkerCertificatesStatus{ExpireAt: ago(-in), Machine: "w-a"}
		}
	}
	unknown := func(cp *plane) {
		cp.Status.WorkerCertificates = &controlplanev1.WorkerCertificatesStatus{Unknown: 3, UnknownMachine: "w-b"}
	}
	prefer := func(cp *plane) { cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer }
	year, renewed := expires(365*day, nil), expires(365*day, new(int32(20)))
	const (
		expire = "certificates of worker w-a expire on "
		rotate = "spec.rollout.inPlace.mode, or rotate the certificates"
	)
	// want is STATE, CERT and MESSAGE.
	for want, changes := range map[[3]string][]change{
		{"ready", "40d", ""}: {year, worker(40 * day)},
		{"ready", "50d", ""}: {expires(50*day, nil), worker(90 * day)},
		{"ready", "11d", ""}: {renewed, prefer, worker(11 * day)},
		{"at-risk!", "5d!", expire + "2026-03-07: set spec.rollout.before.certificatesExpiryDays and " + rotate}: {year, worker(5 * day)},
		{"at-risk!", "11d!", expire + "2026-03-13: set " + rotate}:                                               {renewed, worker(11 * day)},
		{"at-risk!", "9d!", expire + "2026-03-11"}:                                                               {renewed, prefer, worker(9 * day)},
		{"ready", "365d?", "the certificate expiry of worker w-b and 2 more is unknown"}:                         {year, unknown},
	} {
		cells := (&Table{}).cells(summary(changes...), now)
		NewWithT(t).Expect([3]string{cells[colState], cells[colCert], cells[colMessage]}).To(Equal(want))
	}
	expired := summary(year, worker(-day))
	NewWithT(t).Expect(expired.Warnings).To(ConsistOf("certificates of worker w-a expired on 2026-03-01: restart rke2-agent on the host"))
	NewWithT(t).Expect(expired.Runbook).To(Equal(runbookWorkerCertificates))
}
