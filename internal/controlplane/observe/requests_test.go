package observe_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

// requests are the reads of a client, each with the number of objects it gave.
type requests struct {
	mu  sync.Mutex
	all []string
}

func (r *requests) note(verb string, of any, objects int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	kind := fmt.Sprintf("%T", of)
	r.all = append(r.all, fmt.Sprintf("%s %s %d", verb, kind[strings.LastIndex(kind, ".")+1:], objects))
}

// taken are the requests since the last call, sorted.
func (r *requests) taken() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	slices.Sort(r.all)
	out := strings.Join(r.all, ", ")
	r.all = nil
	return out
}

// counted notes the reads of a client.
func counted(c client.WithWatch) (client.WithWatch, *requests) {
	r := &requests{}
	return interceptor.NewClient(c, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
			r.note("get", obj, 1)
			return c.Get(ctx, key, obj, opts...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			err := c.List(ctx, list, opts...)
			r.note("list", list, meta.LenList(list))
			return err
		},
	}), r
}

// The number of requests and objects must not grow with the number of workers. RKE2
// sets the same label on the kube-proxy pods of workers and the pods of servers.
func TestWorkersAreNotRead(t *testing.T) {
	w := clustertest.New(t, 3)
	for i := range 3 {
		w.AddServer(i)
	}
	for i := range 40 {
		worker := clustertest.Node(fmt.Sprintf("w%d", i))
		worker.Labels = nil
		w.Create(w.Workload, worker)
		w.Create(w.Workload, clustertest.Pod("kube-proxy", worker.Name))
	}
	var seen *requests
	w.Workload, seen = counted(w.Workload)
	look(t, w, observer(w, &network{}))
	if got := seen.taken(); got != "list NodeList 3, list PodList 12" {
		t.Errorf("one look took: %s", got)
	}
}

// paged lets the lists of a client end at their limit, as those of an API server do.
func paged(c client.WithWatch) client.WithWatch {
	return interceptor.NewClient(c, interceptor.Funcs{
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			err := c.List(ctx, list, opts...)
			limit := int((&client.ListOptions{}).ApplyOptions(opts).Limit)
			if pods, ok := list.(*corev1.PodList); ok && limit > 0 && len(pods.Items) > limit {
				pods.Items, pods.Continue = pods.Items[:limit], "more"
			}
			return err
		},
	})
}

// A rollout needs the kube-proxy of each server. Only in a large cluster does that take a request for each.
func TestRequestsOfAnObservationInARollout(t *testing.T) {
	const perServer = "list NodeList 3, list PodList 1, list PodList 1, list PodList 1, list PodList 12"
	for workers, want := range map[int][]string{
		10:  {"list NodeList 3, list PodList 25", "list NodeList 3, list PodList 25"},
		100: {perServer + ", list PodList 50", perServer},
	} {
		w := clustertest.New(t, 0)
		for i := range workers {
			w.Create(w.Workload, clustertest.Pod(workload.KubeProxy, fmt.Sprintf("a%d", i)))
		}
		for i := range 3 {
			pod := clustertest.Pod(workload.KubeProxy, w.AddServer(i).Status.NodeRef.Name)
			pod.Status.Conditions[0].Status = corev1.ConditionFalse
			w.Create(w.Workload, pod)
		}
		var seen *requests
		w.Workload, seen = counted(paged(w.Workload))
		o := observer(w, &network{})
		for _, requests := range want {
			s := w.Scope()
			s.ControlPlane.Spec.Version = "v1.37.0+rke2r1"
			s.ControlPlane.Generation++
			for _, m := range observed(t, o, s).Machines {
				if proxy := m.Components[workload.KubeProxy]; !proxy.Known || proxy.Value {
					t.Errorf("%d workers: kube-proxy of %s is %+v", workers, m.Name, proxy)
				}
			}
			if got := seen.taken(); got != requests {
				t.Errorf("%d workers: requests are %s, want %s", workers, got, requests)
			}
		}
	}
}

// A server that is being deleted may not respond, and no rule needs its facts anymore.
func TestNothingIsReadWhileAllServersAreDeleted(t *testing.T) {
	w := clustertest.New(t, 1)
	w.AddServer(0)
	var seen *requests
	w.Workload, seen = counted(w.Workload)
	if err := w.Management.Delete(t.Context(), w.ControlPlane); err != nil {
		t.Fatal(err)
	}
	observed := look(t, w, observer(w, &network{}))
	if got := seen.taken(); got != "" || observed.Etcd.Members.Known {
		t.Errorf("requests: %s, members: %v", got, observed.Etcd.Members.Value)
	}
	w.Create(w.Management, &clusterv1.Machine{ObjectMeta: builder.Meta(w.Cluster, "worker")})
	observed = look(t, w, observer(w, &network{}))
	if !observed.Etcd.Members.Known {
		t.Errorf("while a worker remains: %s", observed.Etcd.Members.Reason)
	}
}

// The deletion of 1,000 workers must not list 1,000 Machines 1,000 times. Servers are only
// deleted if the API server confirms that no worker remains.
func TestWorkersAreCountedInTheCacheFirst(t *testing.T) {
	w, withoutWorker := clustertest.New(t, 0), clustertest.New(t, 0)
	w.Create(w.Management, &clusterv1.Machine{ObjectMeta: builder.Meta(w.Cluster, "worker")})
	if err := w.Management.Delete(t.Context(), w.ControlPlane); err != nil {
		t.Fatal(err)
	}
	for late, cache := range map[bool]client.Client{false: w.Management, true: withoutWorker.Management} {
		live, seen := counted(w.Management)
		o := observer(w, &network{})
		o.Client, o.Live = cache, live
		workers := look(t, w, o).Cluster.Workers
		if got := seen.taken(); workers != 1 || strings.Contains(got, "list MachineList") != late {
			t.Errorf("the cache is late: %t; %d workers, requests: %s", late, workers, got)
		}
	}
}

// Each step of a Machine's deletion triggers an observation. Before each action, the API server
// still confirms that no worker remains.
func TestWorkersAreOnlyConfirmedBeforeAnAction(t *testing.T) {
	w := clustertest.New(t, 0)
	m := w.AddServer(0)
	live, seen := counted(w.Management)
	o := observer(w, &network{})
	o.Live = live
	after := func(step string, err error, confirmed bool) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		look(t, w, o)
		if got := seen.taken(); (got != "") != confirmed || (confirmed && strings.Count(got, "list Machine") != 2) {
			t.Errorf("%s: %q", step, got)
		}
	}
	after("the control plane is deleted", w.Management.Delete(t.Context(), w.ControlPlane), true)
	after("the Machine is deleted", w.Management.Delete(t.Context(), m), true)
	m = w.Scope().Machines["m0"]
	m.Annotations = nil
	after("the hooks are removed", w.Management.Update(t.Context(), m), false)
	m.Finalizers = nil
	after("the Machine is gone", w.Management.Update(t.Context(), m), true)
}
