package monitor

import (
	"bytes"
	"context"
	"errors"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/drover-project/drover/internal/management/secrets"
)

// controllerName is the label of the controller in metrics, which is that of Cluster API's managers.
const controllerName = "clustercache"

type queue = workqueue.TypedRateLimitingInterface[ctrl.Request]

// SetupWithManager registers the controller of the connections. concurrency limits the simultaneous attempts to connect
// to clusters that have not failed yet.
func (m *Monitor) SetupWithManager(mgr ctrl.Manager, concurrency int) error {
	m.connecting = make(chan struct{}, max(concurrency, 1))
	err := ctrl.NewControllerManagedBy(mgr).
		Named(controllerName).
		For(&clusterv1.Cluster{}).
		Watches(&corev1.Secret{}, handler.Funcs{CreateFunc: m.secretCreated, UpdateFunc: m.secretUpdated}).
		WatchesRawSource(source.Func(func(_ context.Context, q queue) error {
			m.mu.Lock()
			defer m.mu.Unlock()
			m.queue = q
			return nil
		})).
		Complete(m)
	return errors.Join(err, mgr.Add(manager.RunnableFunc(m.closeAtEnd)))
}

func (m *Monitor) closeAtEnd(ctx context.Context) error {
	<-ctx.Done()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, c := range m.clusters {
		c.replace(nil)
	}
	return nil
}

func (m *Monitor) secretCreated(_ context.Context, e event.CreateEvent, _ queue) {
	m.secretChanged(e.Object)
}

func (m *Monitor) secretUpdated(_ context.Context, e event.UpdateEvent, _ queue) {
	value := func(o client.Object) []byte { return o.(*corev1.Secret).Data[secrets.ValueKey] }
	if !bytes.Equal(value(e.ObjectOld), value(e.ObjectNew)) {
		m.secretChanged(e.ObjectNew)
	}
}

func (m *Monitor) secretChanged(secret client.Object) {
	if name, isKubeconfig := strings.CutSuffix(secret.GetName(), secrets.Names("").Kubeconfig); isKubeconfig {
		m.advance(client.ObjectKey{Namespace: secret.GetNamespace(), Name: name}, func(c *contact) { c.newKubeconfig = true })
	}
}

// Source returns the events of Clusters whose connection begins, ends, is withheld or is refused, or whose outage has lasted for the
// Grace. Call Source before the manager starts.
func (m *Monitor) Source(requests handler.MapFunc) source.Source {
	events := make(chan event.GenericEvent)
	m.sources = append(m.sources, events)
	return source.Channel(events, handler.EnqueueRequestsFromMapFunc(requests))
}

func (m *Monitor) report(ctx context.Context, cluster *clusterv1.Cluster) {
	for _, events := range m.sources {
		select {
		case events <- event.GenericEvent{Object: cluster}:
		case <-ctx.Done():
		}
	}
}
