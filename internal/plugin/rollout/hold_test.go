package rollout

import (
	"bytes"
	"io"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/reporttest"
)

// holdWorld has the clusters ledger and web.
type holdWorld struct {
	world
	*testing.T
	api client.Client
	out bytes.Buffer
}

func newHoldWorld(t *testing.T, ofLedger ...func(*controlplanev1.RKE2ControlPlane)) *holdWorld {
	w := &holdWorld{T: t}
	w.cluster("ledger", reporttest.Version, "1")
	w.cluster("web", reporttest.Version, "1")
	for _, change := range ofLedger {
		change(w.objects[1].(*controlplanev1.RKE2ControlPlane))
	}
	scheme, err := apiserver.Scheme()
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	w.api = fake.NewClientBuilder().WithScheme(scheme).WithObjects(w.objects...).WithReturnManagedFields().Build()
	return w
}

func (w *holdWorld) hold(keys []client.ObjectKey, reason string) {
	NewWithT(w).Expect(Holder{w.api, operate.NewConsole(nil, &w.out)}.Hold(w.Context(), keys, reason)).To(Succeed())
}

func (w *holdWorld) resume(r Resume, terminal io.Reader, keys []client.ObjectKey) error {
	w.out.Reset()
	r.Holder = Holder{w.api, operate.NewConsole(terminal, &w.out)}
	return r.Run(w.Context(), keys)
}

// reasons returns those of ledger and of web.
func (w *holdWorld) reasons() (out []string) {
	clusters, err := read(w.Context(), w.api, w.keys)
	NewWithT(w).Expect(err).NotTo(HaveOccurred())
	for _, c := range clusters {
		out = append(out, reasonsOf(c.holds()))
	}
	return out
}

func TestAReasonEndsOnlyItsHolds(t *testing.T) {
	for reason, want := range map[string][]string{
		"incident":          {"audit; ticket 7", ""},
		"audit; ticket 7":   {"incident", "incident"},
		"inc":               {"audit; ticket 7; incident", "incident"},
		"incident; mistake": {"audit; ticket 7; incident", "incident"},
		"":                  {"", ""},
	} {
		g, w := NewWithT(t), newHoldWorld(t)
		w.hold(w.keys[:1], "audit; ticket 7")
		w.hold(w.keys, "incident")
		w.hold(w.keys, "incident")
		g.Expect(w.resume(Resume{Reason: reason}, nil, w.keys)).To(Succeed())
		g.Expect(w.reasons()).To(Equal(want), reason)
	}
}

func TestAReasonLeavesTheField(t *testing.T) {
	g, w := NewWithT(t), newHoldWorld(t, func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.Hold = new(true) })
	w.hold(w.keys, "incident")
	g.Expect(w.resume(Resume{Reason: "incident"}, nil, w.keys)).To(Succeed())
	g.Expect(w.out.String()).To(Equal("shop/ledger stays held: spec.rollout.hold is true.\nshop/web is resumed.\n"))
	g.Expect(w.reasons()).To(Equal([]string{"spec.rollout.hold is true", ""}))
}

func TestAHoldSaysThatItLeavesTheAnnotationOfATool(t *testing.T) {
	g, w := NewWithT(t), newHoldWorld(t, func(cp *controlplanev1.RKE2ControlPlane) {
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.HoldRolloutAnnotation, "freeze")
		cp.ManagedFields = []metav1.ManagedFieldsEntry{{
			Manager: "helm", Operation: metav1.ManagedFieldsOperationUpdate, APIVersion: controlplanev1.GroupVersion.String(), FieldsType: "FieldsV1",
			FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:annotations":{"f:` + controlplanev1.HoldRolloutAnnotation + `":{}}}}`),
		}}
	})
	w.hold(w.keys, "incident")
	g.Expect(w.out.String()).To(ContainSubstring("your reason is not added"))
	g.Expect(w.reasons()).To(Equal([]string{"freeze", "incident"}))
}

// answerAfter is a user who says yes after something has happened.
type answerAfter func()

func (a answerAfter) Read(p []byte) (int, error) {
	a()
	return copy(p, "y\n"), nil
}

func TestResumeAsksForSeveralClusters(t *testing.T) {
	g, w := NewWithT(t), newHoldWorld(t)
	w.hold(w.keys[:1], "audit")
	w.hold(w.keys, "incident")
	g.Expect(w.resume(Resume{}, strings.NewReader("n\n"), w.keys)).To(MatchError(ContainSubstring("nothing is changed")))
	g.Expect(w.out.String()).To(HavePrefix("Hold        audit\n  of        shop/ledger\nHold        incident\n  of        shop/ledger, shop/web\n"))
	g.Expect(w.resume(Resume{}, strings.NewReader("n\n"), w.keys[:1])).NotTo(Succeed(), "one cluster with two holds")
	g.Expect(w.reasons()).To(Equal([]string{"audit; incident", "incident"}))

	g.Expect(w.resume(Resume{}, answerAfter(func() { w.hold(w.keys, "meanwhile") }), w.keys)).To(MatchError(ErrNeedsOperator))
	g.Expect(w.reasons()).To(HaveEach("meanwhile"))

	g.Expect(w.resume(Resume{}, strings.NewReader(""), w.keys[:1])).To(Succeed(), "one hold needs no question")
	g.Expect(w.resume(Resume{Yes: true}, strings.NewReader(""), w.keys)).To(Succeed())
	g.Expect(w.resume(Resume{}, strings.NewReader(""), w.keys)).To(Succeed(), "nothing is held")
	g.Expect(w.reasons()).To(HaveEach(""))
}
