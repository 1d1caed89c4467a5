package desired

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestRebootIsDue(t *testing.T) {
	g, cp := NewWithT(t), &controlplanev1.RKE2ControlPlane{}
	at := time.Date(2026, 3, 9, 10, 0, 0, 0, time.FixedZone("CET", 3600))
	g.Expect(RebootRequest(cp)).To(BeEmpty())
	g.Expect(IsRebootDue(cp, &clusterv1.Machine{}, at)).To(BeFalse())
	cp.Spec.Rollout.RebootAfter = metav1.NewTime(at)
	g.Expect(RebootRequest(cp)).To(Equal("2026-03-09T09:00:00Z"))
	for name, c := range map[string]struct {
		created, now time.Duration
		done         string
		want         bool
	}{
		"at the time":             {created: -time.Hour, want: true},
		"before the time":         {created: -time.Hour, now: -time.Second},
		"a new Machine":           {now: time.Hour},
		"done":                    {created: -time.Hour, done: "2026-03-09T09:00:00Z"},
		"done for a later time":   {created: -time.Hour, done: "2026-03-10T09:00:00Z"},
		"done for an earlier one": {created: -time.Hour, done: "2026-03-09T08:59:59Z", want: true},
		"an invalid annotation":   {created: -time.Hour, done: "yes", want: true},
	} {
		m := &clusterv1.Machine{}
		m.CreationTimestamp, m.Annotations = metav1.NewTime(at.Add(c.created)), map[string]string{controlplanev1.RebootedAfterAnnotation: c.done}
		g.Expect(IsRebootDue(cp, m, at.Add(c.now))).To(Equal(c.want), name)
	}
}

func TestANewMachineProvesNoBoot(t *testing.T) {
	g, cp, at := NewWithT(t), &controlplanev1.RKE2ControlPlane{}, time.Date(2026, 3, 9, 9, 0, 0, 0, time.UTC)
	cp.Spec.Rollout.RebootAfter = metav1.NewTime(at)
	createdAfter := func(d time.Duration) *clusterv1.Machine {
		m := &clusterv1.Machine{}
		m.CreationTimestamp, m.Status.NodeRef.Name = metav1.NewTime(at.Add(d)), "node"
		return m
	}
	older, seen, later, now := createdAfter(-time.Hour), createdAfter(time.Hour), createdAfter(2*time.Hour), at.AddDate(0, 0, 1)
	cp.Annotations = map[string]string{controlplanev1.RebootAssumedUntilAnnotation: RebootAssumedUntil(cp, []clusterv1.Machine{*older, *seen})}
	g.Expect(IsRebootDue(cp, older, now)).To(BeTrue())
	g.Expect(IsRebootDue(cp, seen, now)).To(BeFalse(), "an earlier release has regarded the host as done")
	g.Expect(IsRebootDue(cp, later, now)).To(BeTrue())
	later.Status.NodeRef.Name = ""
	g.Expect(IsRebootDue(cp, later, now)).To(BeFalse(), "the host runs no task yet")
	cp.Spec.Rollout.RebootAfter = metav1.NewTime(now)
	g.Expect(IsRebootDue(cp, seen, now)).To(BeTrue(), "a new request")
}

func TestRenewalOfAWorkerIsDue(t *testing.T) {
	g, expiry := NewWithT(t), time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	before := func(days int) time.Time { return expiry.AddDate(0, 0, -days) }
	cp, m := &controlplanev1.RKE2ControlPlane{}, &clusterv1.Machine{}
	cp.Spec.Rollout.Before.CertificatesExpiryDays, cp.Spec.Rollout.InPlace.Mode = ptr.To[int32](30), controlplanev1.InPlacePrefer
	g.Expect(IsWorkerRenewalDue(cp, m, expiry)).To(BeFalse(), "the expiry is unknown")
	m.Annotations = map[string]string{controlplanev1.WorkerCertificatesExpiryAnnotation: expiry.Format(time.RFC3339)}
	for _, c := range []struct {
		renewed, now int // days before the expiry
		want         bool
	}{
		{365, 31, false}, {365, 30, true}, {365, -1, true},
		// The restart has not moved the expiry.
		{30, 8, false}, {30, 7, true}, {7, 1, false},
	} {
		m.Annotations[controlplanev1.CertificatesRenewedAtAnnotation] = before(c.renewed).Format(time.RFC3339)
		g.Expect(IsWorkerRenewalDue(cp, m, before(c.now))).To(Equal(c.want), "%+v", c)
	}
	delete(m.Annotations, controlplanev1.CertificatesRenewedAtAnnotation)
	g.Expect(IsWorkerRenewalDue(cp, m, expiry)).To(BeTrue())
	cp.Spec.Rollout.InPlace.Mode = ""
	g.Expect(IsWorkerRenewalDue(cp, m, expiry)).To(BeFalse(), "without changes in place")
}
