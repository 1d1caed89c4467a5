package desired_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

func TestRenewalOrReplacement(t *testing.T) {
	for _, c := range []struct {
		mode     controlplanev1.InPlaceMode
		replicas int32
		renews   bool
	}{
		{controlplanev1.InPlacePrefer, 1, true}, {controlplanev1.InPlaceRequire, 3, true},
		{controlplanev1.InPlacePrefer, 2, false}, {controlplanev1.InPlaceRequire, 2, false}, {controlplanev1.InPlaceNever, 1, false}, {"", 3, false},
	} {
		g := NewWithT(t)
		cp, s := server(t)
		cp.Spec.Rollout.InPlace.Mode, cp.Spec.Replicas, cp.Spec.Rollout.Before.CertificatesExpiryDays = c.mode, &c.replicas, ptr.To[int32](30)
		s.Config.Annotations[clusterv1.MachineCertificatesExpiryDateAnnotation] = "2026-04-01T00:00:00Z"
		want := desired.Difference{Part: model.PartCertificates, Text: "certificates expire at 2026-04-01T00:00:00Z, renewal due 30 days before"}
		got := desired.Differences(cp, s.Machine, s.Config, s.Infrastructure, now)
		if c.renews {
			g.Expect(got).To(ConsistOf(want), "%+v", c)
		} else {
			g.Expect(got).To(ConsistOf(And(HaveField("Text", ContainSubstring("replacement due")), HaveField("ReplacementReasons", HaveLen(1)))), "%+v", c)
		}
		g.Expect(desired.IsRenewalDue(cp, s.Machine, s.Config, now)).To(Equal(c.renews), "%+v", c)
		g.Expect(desired.IsRenewalDue(cp, s.Machine, s.Config, now.Add(-10*day))).To(BeFalse())
	}
}

// All times are days after the creation of the Machine, and 0 is none.
func TestRenewalNeverLoops(t *testing.T) {
	at := func(days int) time.Time { return now.AddDate(0, 0, days) }
	for name, c := range map[string]struct {
		period                          int32
		recorded, byUser, renewed, want int
		never                           bool
	}{
		"the first year":                     {period: 30, recorded: 365, want: 335},
		"not read again yet":                 {period: 30, renewed: 335},
		"the second year":                    {period: 30, recorded: 700, renewed: 335, want: 670},
		"the previous certificate is served": {period: 30, recorded: 365, renewed: 335, want: 358},
		"and still after a second renewal":   {period: 30, recorded: 365, renewed: 358},
		"a renewal after the expiry":         {period: 30, recorded: 365, renewed: 366},
		"a user's date":                      {period: 30, recorded: 365, byUser: 100, want: 70},
		"a user's date after its renewal":    {period: 30, recorded: 435, byUser: 100, renewed: 70, want: 405},
		"a user's date without a record":     {period: 30, byUser: 100, renewed: 70},
		"a user's date for a later renewal":  {period: 30, recorded: 435, byUser: 200, renewed: 70, want: 170},
		"a user's date for a new Machine":    {period: 30, recorded: 365, byUser: 20, want: 20},
		"a period longer than the life":      {period: 400, recorded: 365, want: 358},
		"that period in the second year":     {period: 400, recorded: 723, renewed: 358, want: 716},
		"that period with replacements":      {period: 400, recorded: 723, renewed: 358, want: 723, never: true},
		"a rotation spares the replacement":  {period: 30, recorded: 435, byUser: 100, renewed: 70, want: 405, never: true},
	} {
		cp, s := server(t)
		cp.Spec.Replicas, cp.Spec.Rollout.Before.CertificatesExpiryDays, s.Machine.CreationTimestamp = ptr.To[int32](1), &c.period, metav1.NewTime(now)
		if !c.never {
			cp.Spec.Rollout.InPlace.Mode = controlplanev1.InPlacePrefer
		}
		set := func(annotations map[string]string, key string, days int) {
			if days != 0 {
				annotations[key] = at(days).Format(time.RFC3339)
			}
		}
		set(s.Config.Annotations, clusterv1.MachineCertificatesExpiryDateAnnotation, c.recorded)
		set(s.Machine.Annotations, clusterv1.MachineCertificatesExpiryDateAnnotation, c.byUser)
		set(s.Machine.Annotations, controlplanev1.CertificatesRenewedAtAnnotation, c.renewed)
		var want time.Time
		if c.want != 0 {
			want = at(c.want)
		}
		NewWithT(t).Expect(desired.OutdatedAt(cp, s.Machine, s.Config, now)).To(BeTemporally("==", want), name)
	}
}

func TestOnlyARotationChangesTheDigest(t *testing.T) {
	g := NewWithT(t)
	digest := func(r desired.Restart) string { return desired.State{Version: "v1.36.3+rke2r1", Restart: r}.Digest() }
	// Released versions have stored this digest.
	g.Expect(digest(desired.Restart{})).To(Equal("61e0e7bfbd9448c8"))
	g.Expect(digest(desired.Restart{Certificates: true})).To(Equal(digest(desired.Restart{})))
	g.Expect(digest(desired.Restart{Mark: "r-1"})).NotTo(BeElementOf(digest(desired.Restart{}), digest(desired.Restart{Mark: "r-2"})))
}

// An apply would take the records of a restart over, and remove or overwrite them.
func TestRecordsOfRestartsAreNeverApplied(t *testing.T) {
	cp, s := server(t)
	_, cluster := controlPlane()
	for _, key := range []string{controlplanev1.RotatedAnnotation, controlplanev1.CertificatesRenewedAtAnnotation} {
		s.Machine.Annotations[key], cp.Spec.MachineTemplate.ObjectMeta.Annotations[key] = "recorded", "copied"
		NewWithT(t).Expect(desired.UpdatedMachine(cp, cluster, s.Machine).Annotations).NotTo(HaveKey(key))
	}
}
