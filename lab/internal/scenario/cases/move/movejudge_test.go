package move

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestQuietTimeSeesAReplacement(t *testing.T) {
	machine := func(name, uid string) *clusterv1.Machine {
		return &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{
			Namespace: harness.Namespace, Name: name, UID: types.UID(uid), Labels: map[string]string{clusterv1.ClusterNameLabel: "x"},
		}}
	}
	looks := 0
	lists := interceptor.Funcs{List: func(_ context.Context, _ client.WithWatch, list client.ObjectList, _ ...client.ListOption) error {
		looks++
		machines := list.(*clusterv1.MachineList)
		machines.Items = []clusterv1.Machine{*machine("m", "1")}
		if looks > 2 {
			machines.Items = append(machines.Items, *machine("new", "2"))
		}
		return nil
	}}
	c := &harness.Cluster{
		Run: &harness.Run{
			Management: fake.NewClientBuilder().WithScheme(harness.Scheme).WithInterceptorFuncs(lists).Build(),
			Log:        &timeline.Log{}, Started: time.Now(), Out: &bytes.Buffer{},
		},
		Spec: harness.Spec{Name: "x"},
	}
	staysQuiet(t.Context(), c)
	if f := c.Run.Findings; len(f) != 1 || f[0].OK || !strings.Contains(f[0].Measured, "new is new") {
		t.Errorf("findings %+v", f)
	}
}
