package rollout

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/reporttest"
)

// rebootWorld has two clusters. The management cluster's clock moves by an hour at each look.
type rebootWorld struct {
	world
	Reboot
	out bytes.Buffer
	// refuse returns the answer to a write, and may be nil.
	refuse func(name string, isDryRun bool) error
}

// newRebootWorld applies change to the control plane of the later wave.
func newRebootWorld(t *testing.T, change func(*controlplanev1.RKE2ControlPlane)) *rebootWorld {
	w := &rebootWorld{}
	w.cluster("a-prod", reporttest.Version, "10")
	w.cluster("z-canary", reporttest.Version, "1")
	change(w.objects[1].(*controlplanev1.RKE2ControlPlane))
	scheme, err := apiserver.Scheme()
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	record := func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
		isDryRun := len(options) > 0
		if w.refuse != nil && w.refuse(o.GetName(), isDryRun) != nil {
			return w.refuse(o.GetName(), isDryRun)
		}
		if isDryRun { // the fake client does not return the result of a dry run
			data, _ := patch.Data(o)
			return json.Unmarshal(data, o)
		}
		err := c.Patch(ctx, o, patch, options...)
		w.writes = append(w.writes, o.GetName()+"="+desired.RebootRequest(o.(*controlplanev1.RKE2ControlPlane)))
		return err
	}
	w.Client = fake.NewClientBuilder().WithScheme(scheme).WithObjects(w.objects...).WithReturnManagedFields().
		WithInterceptorFuncs(interceptor.Funcs{Patch: record}).Build()
	w.Console, w.Yes = operate.NewConsole(nil, &w.out), true
	now := time.Date(2026, 3, 9, 8, 0, 0, 0, time.UTC)
	w.Now = func(context.Context) (time.Time, error) {
		now = now.Add(time.Hour)
		return now, nil
	}
	return w
}

func TestRebootIsRequestedInWavesAndCanceled(t *testing.T) {
	g, w := NewWithT(t), newRebootWorld(t, func(*controlplanev1.RKE2ControlPlane) {})
	g.Expect(w.Request(t.Context(), w.keys)).To(Succeed())
	g.Expect(w.out.String()).To(ContainSubstring("the API is down until the only server is back"))
	for range 2 {
		g.Expect(w.Cancel(t.Context(), w.keys)).To(Succeed())
	}
	g.Expect(w.writes).To(Equal([]string{"z-canary-cp=2026-03-09T09:00:00Z", "a-prod-cp=2026-03-09T09:00:00Z", "z-canary-cp=", "a-prod-cp="}))
	g.Expect(w.out.String()).To(ContainSubstring("shop/a-prod has no request for a reboot."))
}

func TestRebootNamesAWorkerThatIsLeftOutByMistake(t *testing.T) {
	g, w := NewWithT(t), newRebootWorld(t, func(*controlplanev1.RKE2ControlPlane) {})
	m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{
		Namespace: "shop", Name: "w", Labels: map[string]string{clusterv1.ClusterNameLabel: "a-prod"},
		Annotations: map[string]string{controlplanev1.SkipRestartAnnotation: "false"},
	}}
	m.Spec.Bootstrap.ConfigRef = clusterv1.ContractVersionedObjectReference{APIGroup: "bootstrap.cluster.x-k8s.io", Kind: "RKE2Config", Name: "w"}
	g.Expect(w.Client.Create(t.Context(), m)).To(Succeed())
	g.Expect(w.Request(t.Context(), w.keys)).To(Succeed())
	g.Expect(w.out.String()).To(ContainSubstring(`Machine w is left out also with skip-restart="false"`))
}

func TestRebootNeedsAConfirmation(t *testing.T) {
	g, w := NewWithT(t), newRebootWorld(t, func(*controlplanev1.RKE2ControlPlane) {})
	w.Yes = false
	g.Expect(w.Request(t.Context(), w.keys)).To(MatchError(ContainSubstring("use --yes")))
	w.Console = operate.NewConsole(strings.NewReader("n\ny\n"), &w.out)
	g.Expect(w.Request(t.Context(), w.keys)).To(MatchError(HavePrefix("nothing is changed")))
	g.Expect(w.writes).To(BeEmpty())
	g.Expect(w.Request(t.Context(), w.keys)).To(Succeed())
	g.Expect(w.writes).To(HaveEach(HaveSuffix("T12:00:00Z")), "the time after the answer")
}

func TestAllClustersRebootOrNone(t *testing.T) {
	ownedByFlux := func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Rollout.RebootAfter = metav1.Unix(1700000000, 0)
		cp.Labels = map[string]string{"kustomize.toolkit.fluxcd.io/name": "all", "kustomize.toolkit.fluxcd.io/namespace": "flux"}
		cp.ManagedFields = []metav1.ManagedFieldsEntry{{
			Manager: "kustomize-controller", Operation: metav1.ManagedFieldsOperationApply, APIVersion: controlplanev1.GroupVersion.String(),
			FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(`{"f:spec":{"f:rollout":{"f:rebootAfter":{}}}}`),
		}}
	}
	g := NewWithT(t)
	for want, change := range map[string]func(*controlplanev1.RKE2ControlPlane){
		"has 2 etcd members": func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = ptr.To[int32](2) },
		`"2026-03-09T09:00:00Z" in Git, at the source of Flux's Kustomization flux/all`: ownedByFlux,
	} {
		w := newRebootWorld(t, change)
		g.Expect(w.Request(t.Context(), w.keys)).To(MatchError(ErrNeedsOperator))
		g.Expect(w.out.String()).To(ContainSubstring(want))
		g.Expect(w.writes).To(BeEmpty())
	}
	w := newRebootWorld(t, ownedByFlux)
	g.Expect(w.Cancel(t.Context(), w.keys)).To(MatchError(ErrNeedsOperator))
	g.Expect(w.writes).To(BeEmpty())
}

func TestNoWaveRebootsWithoutItsCanary(t *testing.T) {
	for name, tc := range map[string]struct {
		refused      string
		passesDryRun bool
		want         string
		writes       int
	}{
		"no permission for the last wave": {refused: "a-prod-cp", want: "shop/a-prod-cp: refused"},
		"the write of the canary fails":   {refused: "z-canary-cp", passesDryRun: true, want: "0 of 2 clusters have the request"},
		"the last write fails":            {refused: "a-prod-cp", passesDryRun: true, want: "again for shop/a-prod", writes: 1},
	} {
		t.Run(name, func(t *testing.T) {
			g, w := NewWithT(t), newRebootWorld(t, func(*controlplanev1.RKE2ControlPlane) {})
			w.refuse = func(name string, isDryRun bool) error {
				if name != tc.refused || (isDryRun && tc.passesDryRun) {
					return nil
				}
				return errors.New("refused")
			}
			g.Expect(w.Request(t.Context(), w.keys)).To(MatchError(ContainSubstring(tc.want)))
			g.Expect(w.writes).To(HaveLen(tc.writes))
		})
	}
}

func TestTimeIsThatOfTheAPIServer(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Date", "Mon, 09 Mar 2026 09:00:00 GMT")
	}))
	defer server.Close()
	NewWithT(t).Expect(TimeOf(t.Context(), &rest.Config{Host: server.URL})).To(BeTemporally("==", time.Date(2026, 3, 9, 9, 0, 0, 0, time.UTC)))
}
