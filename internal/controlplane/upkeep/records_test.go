package upkeep

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/test/support/clustertest"
)

// What kubectl replace and Argo CD with Replace=true take off the control plane
// is restored from what they leave.
func TestRecordsSurviveAReplacementOfTheObject(t *testing.T) {
	const (
		firstServer = controlplanev1.FirstServerByAnnotation
		initialized = controlplanev1.InitializedAnnotation
		legacy      = controlplanev1.LegacyAnnotation
		remediation = controlplanev1.RemediationInProgressAnnotation
	)
	up := func(w *clustertest.World) {
		w.ControlPlane.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
	}
	remediated := func(w *clustertest.World) {
		w.ControlPlane.Status.LastRemediation = &controlplanev1.LastRemediationStatus{
			Machine: "gone", Timestamp: metav1.NewTime(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)), RetryCount: 2,
		}
	}
	// another server was created after the remediation, for another reason
	created := func(w *clustertest.World) {
		m := w.AddServer(9)
		m.CreationTimestamp = metav1.NewTime(time.Date(2026, 1, 3, 0, 0, 0, 0, time.UTC))
		if err := w.Management.Update(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
	without := func(names ...string) func(*clustertest.World) {
		return func(w *clustertest.World) {
			for _, name := range names {
				secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name}}
				if err := w.Management.Delete(t.Context(), secret); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	servers := func(n int) func(*clustertest.World) {
		return func(w *clustertest.World) {
			for i := range n {
				w.AddServer(i)
			}
		}
	}
	prefixed := func(w *clustertest.World) {
		m := w.AddServer(8)
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, desired.SnapshotPrefixAnnotation, "id-012345678-")
		if err := w.Management.Update(t.Context(), m); err != nil {
			t.Fatal(err)
		}
	}
	agentToken, etcdCA := secrets.Names("c").AgentToken, secrets.Names("c").EtcdCA
	for name, test := range map[string]struct {
		world []func(*clustertest.World)
		want  map[string]string
	}{
		"no server yet":            {nil, nil},
		"the first server starts":  {[]func(*clustertest.World){servers(1)}, map[string]string{firstServer: "drover"}},
		"a running cluster":        {[]func(*clustertest.World){servers(3), up}, map[string]string{firstServer: "drover", initialized: "true"}},
		"a prefix of snapshots":    {[]func(*clustertest.World){servers(2), up, prefixed}, map[string]string{firstServer: "drover", initialized: "true", desired.SnapshotPrefixAnnotation: "id-012345678-"}},
		"all servers gone":         {[]func(*clustertest.World){up}, map[string]string{firstServer: "drover", initialized: "true"}},
		"an adopted cluster":       {[]func(*clustertest.World){servers(3), up, without(agentToken)}, map[string]string{initialized: "true"}},
		"an adopted legacy one":    {[]func(*clustertest.World){servers(3), up, without(agentToken, etcdCA)}, map[string]string{initialized: "true", legacy: ""}},
		"a CA is missing":          {[]func(*clustertest.World){servers(3), up, without(etcdCA)}, map[string]string{firstServer: "drover", initialized: "true"}},
		"remediation in progress":  {[]func(*clustertest.World){servers(2), up, remediated}, map[string]string{firstServer: "drover", initialized: "true", remediation: `{"machine":"gone","timestamp":"2026-01-02T03:04:05Z","retryCount":2}`}},
		"remediation long past":    {[]func(*clustertest.World){servers(1), up, remediated, created}, map[string]string{firstServer: "drover", initialized: "true"}},
		"the replacement is there": {[]func(*clustertest.World){servers(3), up, remediated}, map[string]string{firstServer: "drover", initialized: "true"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.New(t, 0)
			for _, change := range test.world {
				change(w)
			}
			if err := w.Management.Status().Patch(t.Context(), w.ControlPlane, client.Merge); err != nil {
				t.Fatal(err)
			}
			u := &Upkeep{Client: w.Management, Live: w.Management}
			if err := u.records(t.Context(), w.Scope()); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(test.want, w.Scope().ControlPlane.Annotations); diff != "" {
				t.Error(diff)
			}
			w.Calls = func(verb string, obj client.Object) error {
				t.Errorf("%s %s although nothing is missing", verb, obj.GetName())
				return nil
			}
			if err := u.records(t.Context(), w.Scope()); err != nil {
				t.Fatal(err)
			}
		})
	}
}
