package controlplane

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/trace"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
)

var (
	// api talks to the test API server without a cache.
	api client.Client
	// underTest is the running reconciler.
	underTest *Reconciler
	// seen replaces the observations of workload clusters.
	seen = &workloads{}
	// outages has the namespaces whose probes fail, each with a function that every observation calls.
	outages sync.Map
)

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	const infrastructure = "infrastructure.cluster.x-k8s.io"
	os.Exit(apiserver.Main(m, apiserver.Options{
		Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI},
		CRDs: []*apiextensionsv1.CustomResourceDefinition{
			apiserver.InfrastructureKind(infrastructure, "v1", "TestMachine"), apiserver.InfrastructureKind(infrastructure, "v1", "TestMachineTemplate"),
		},
	}, apiserver.WithManager(prepare)))
}

// prepare runs the reconciler as the product does, with everything but the
// workload clusters.
func prepare(_ context.Context, mgr ctrl.Manager, admin client.Client) error {
	api = admin
	connector := &connect.Connector{Secrets: mgr.GetClient(), Clusters: workload.New(unreachable{}), Members: etcd.NewPool(time.Now)}
	recorder := eventseries.Recorder(mgr.GetEventRecorder("test"), mgr.GetScheme())
	queue, result := oneAtATime(mgr.GetCache())
	seen.observer = observe.New(observe.Options{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), SlotState: result, Waves: queue.Waves, Watched: queue.Watched, Connector: connector})
	seen.actor = act.New(act.Options{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Connector: connector, Slots: queue, Recorder: recorder})
	underTest = &Reconciler{
		Client:   mgr.GetClient(),
		Live:     mgr.GetAPIReader(),
		Observer: seen,
		Actor:    seen,
		Keeper:   &upkeep.Upkeep{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Nodes: unreachable{}, Workers: workerKubelets, Now: time.Now},
		Clusters: unreachable{},
		Slots:    queue,
		Recorder: recorder,
		Trace:    trace.NewWriter(decisions),
	}
	return underTest.SetupWithManager(mgr, nil, controller.Options{MaxConcurrentReconciles: 4})
}

// unmanagedReconciler has the parts of underTest and its own memory. Only the test calls it.
func unmanagedReconciler() *Reconciler {
	return &Reconciler{
		Client: underTest.Client, Live: underTest.Live, Observer: underTest.Observer, Actor: underTest.Actor,
		Keeper: underTest.Keeper, Clusters: underTest.Clusters, Slots: underTest.Slots, Recorder: underTest.Recorder,
	}
}

// unreachable has no connection, but may have had one.
type unreachable struct{ clustertest.Unreachable }

func (unreachable) Probes(key client.ObjectKey) workload.Probes {
	if _, ok := outages.Load(key.Namespace); ok {
		return workload.Probes{Failures: 2}
	}
	if at, ok := probeSuccesses.Load(key.Namespace); ok {
		return workload.Probes{LastSuccess: at.(time.Time)}
	}
	return workload.Probes{}
}

// workloads makes up what is seen of workload clusters and lets actions fail,
// by namespace. All else is real.
type workloads struct {
	observer *observe.Observer
	actor    *act.Actor

	mu      sync.Mutex
	overlay map[string]func(*model.Observation)
	fault   map[string]func(model.Action) error
}

func (w *workloads) show(namespace string, overlay func(*model.Observation)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.overlay == nil {
		w.overlay = map[string]func(*model.Observation){}
	}
	w.overlay[namespace] = overlay
}

func (w *workloads) fail(namespace string, fault func(model.Action) error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.fault == nil {
		w.fault = map[string]func(model.Action) error{}
	}
	w.fault[namespace] = fault
}

// Observe implements Observer.
func (w *workloads) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	if hang, ok := outages.Load(s.Cluster.Namespace); ok {
		hang.(func())()
	}
	observed, err := w.observer.Observe(ctx, s)
	w.mu.Lock()
	defer w.mu.Unlock()
	if overlay := w.overlay[s.Cluster.Namespace]; overlay != nil && err == nil {
		overlay(&observed)
	}
	return observed, err
}

// CheckEtcd implements Observer.
func (w *workloads) CheckEtcd(ctx context.Context, s *scope.Scope, members []model.Member) error {
	observed, err := w.Observe(ctx, s)
	if err == nil && len(observed.Etcd.Members.Value) != len(members) {
		err = errors.New("there are other members")
	}
	return err
}

// Continue implements Actor.
func (w *workloads) Continue(ctx context.Context, s *scope.Scope) error {
	return w.actor.Continue(ctx, s)
}

// KeepNodes implements Actor.
func (w *workloads) KeepNodes(ctx context.Context, s *scope.Scope) time.Duration {
	return w.actor.KeepNodes(ctx, s)
}

// Do implements Actor.
func (w *workloads) Do(ctx context.Context, s *scope.Scope, observed model.Observation, action model.Action) error {
	w.mu.Lock()
	fault := w.fault[s.Cluster.Namespace]
	w.mu.Unlock()
	if fault != nil {
		if err := fault(action); err != nil {
			return err
		}
	}
	return w.actor.Do(ctx, s, observed, action)
}
