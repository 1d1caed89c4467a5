package observe_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// addUnreachableWorker adds a worker that joined at a host, and whose Lease the API server last wrote at a time.
func addUnreachableWorker(t *testing.T, w *clustertest.World, host string, last time.Time) {
	t.Helper()
	m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "w", Labels: map[string]string{clusterv1.ClusterNameLabel: "c"}}}
	w.Create(w.Management, m)
	m.Status.NodeRef.Name = "w"
	m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineNodeReadyCondition, Status: metav1.ConditionUnknown, Reason: clusterv1.MachineNodeReadyUnknownReason}}
	NewWithT(t).Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	w.Create(w.Workload, &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		CreationTimestamp: metav1.NewTime(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)),
		Name:              "w", Annotations: map[string]string{"rke2.io/node-args": `["agent","--server","https://` + host + `:9345","--token","********"]`},
	}})
	w.Workload = interceptor.NewClient(w.Workload, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			lease, isLease := obj.(*coordinationv1.Lease)
			if !isLease {
				return c.Get(ctx, key, obj, opts...)
			}
			lease.ManagedFields = []metav1.ManagedFieldsEntry{{Time: &metav1.Time{Time: last}}}
			lease.Spec.RenewTime = &metav1.MicroTime{Time: last.AddDate(1, 0, 0)} // the clock of the worker is wrong
			return nil
		},
	})
}

func TestStrandedWorkers(t *testing.T) {
	created := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		host     string
		after    time.Duration
		stranded bool
		knows    []string
	}{
		"has seen the server":              {"127.63.0.9", time.Minute, true, []string{"m0"}},
		"was off before the server came":   {"127.63.0.9", -time.Minute, true, nil},
		"the server has the old address":   {"127.63.0.1", -time.Minute, true, []string{"m0"}},
		"joined at the endpoint":           {"10.0.0.100", -time.Minute, false, nil},
		"joined at a previous endpoint":    {"previous.example", -time.Minute, true, nil},
		"joined at a name of the operator": {"own.example", -time.Minute, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			g, w := NewWithT(t), clustertest.New(t, 0)
			w.AddServer(0)
			node := clustertest.Node("n0")
			g.Expect(w.Workload.Delete(t.Context(), node.DeepCopy())).To(Succeed())
			node.CreationTimestamp = metav1.NewTime(created)
			w.Create(w.Workload, node)
			addUnreachableWorker(t, w, c.host, created.Add(c.after))
			s := w.Scope()
			desired.RecordEndpoints(s.Machines["m0"], "previous.example")
			var want []model.StrandedWorker
			if c.stranded {
				want = append(want, model.StrandedWorker{Machine: "w", JoinedAt: c.host, Knows: c.knows, JoinURL: "https://10.0.0.100:9345"})
			}
			g.Expect(observeScope(t, w, s).StrandedWorkers).To(Equal(want))
		})
	}
}

func TestWorkerThatWentOffBeforeItsFirstLease(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	withoutLease := w.Workload
	addUnreachableWorker(t, w, "127.63.0.9", time.Time{})
	w.Workload = withoutLease
	g.Expect(look(t, w, observer(w, &network{})).StrandedWorkers).To(ConsistOf(HaveField("Knows", ConsistOf("m0"))))
}

func TestWorkerThatKnowsOnlyThePreviousAddressOfTheServer(t *testing.T) {
	seen := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	for changedAt, knows := range map[time.Time]OmegaMatcher{seen.Add(time.Hour): BeEmpty(), seen.Add(-time.Hour): ConsistOf("m0")} {
		w := clustertest.New(t, 0)
		w.AddServer(0)
		addUnreachableWorker(t, w, "127.63.0.9", seen)
		w.Workload = interceptor.NewClient(w.Workload, interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
				if servers, is := obj.(*discoveryv1.EndpointSlice); is {
					servers.ManagedFields = []metav1.ManagedFieldsEntry{{Time: &metav1.Time{Time: changedAt}}}
					return nil
				}
				return c.Get(ctx, key, obj, opts...)
			},
		})
		NewWithT(t).Expect(look(t, w, observer(w, &network{})).StrandedWorkers).To(ConsistOf(HaveField("Knows", knows)))
	}
}
