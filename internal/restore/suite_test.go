package restore_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/controlplane"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/rotation"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
	"github.com/drover-project/drover/test/support/etcdtest"
)

var (
	// api reads and writes without a cache.
	api client.Client
	// members are the etcd members of the one test that has some.
	members atomic.Pointer[etcdtest.Cluster]
	// worlds are the worlds by namespace.
	worlds sync.Map
)

func TestMain(m *testing.M) {
	log.SetLogger(logr.Discard())
	os.Exit(apiserver.Main(m, apiserver.Options{
		Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}, Arguments: apiserver.StrictOwners,
		CRDs: []*apiextensionsv1.CustomResourceDefinition{
			apiserver.InfrastructureKind(clustertest.InfraGroup, "v1beta2", "LabMachine"), apiserver.InfrastructureKind(clustertest.InfraGroup, "v1beta2", "LabMachineTemplate"),
		},
	}, apiserver.WithControlPlaneManager(prepare)))
}

// prepare runs the controllers of restores, rotations and control planes. No API server of a workload
// cluster responds.
func prepare(_ context.Context, mgr ctrl.Manager, admin client.Client) error {
	api = admin
	cached, live := mgr.GetClient(), mgr.GetAPIReader()
	connector := &connect.Connector{Secrets: cached, Clusters: workload.New(clustertest.Unreachable{}), Members: etcd.NewPool(time.Now), Routes: []etcd.Route{{
		Path: model.ClientPort, Dial: func(ctx context.Context, node string) (net.Conn, error) {
			if c := members.Load(); c != nil {
				return c.Dial(ctx, node)
			}
			return nil, etcd.ErrNoRoute
		},
	}}}
	buckets, recorder := storage.Storage{Reader: live, OpenDisk: openDisk}, eventseries.Recorder(mgr.GetEventRecorder("test"), mgr.GetScheme())
	seen := observer{options: observe.Options{
		Client: cached, Live: live, Connector: connector, Storage: &buckets, AskSurvivors: true, DryRuns: cached, DryRunRestore: act.NewDryRun(cached, live, bootstrapdata.Settings{}).Restore,
		Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("no network") },
	}}
	servers := &controlplane.Reconciler{
		Client: cached, Live: live, Observer: seen, Clusters: clustertest.Unreachable{}, Recorder: recorder, Operations: record.Kinds(),
		Actor: actor{act.New(act.Options{
			Client: cached, Live: live, Connector: connector, Recorder: recorder, Changer: &restart.Changer{Client: cached, Live: live, Clusters: connector.Clusters},
		})},
		Keeper: &upkeep.Upkeep{Client: cached, Live: live, Nodes: clustertest.Unreachable{}, Now: time.Now},
	}
	restores := &restore.Reconciler{
		Lifecycle: operation.Lifecycle{Client: cached, Live: live},
		Verifier:  &restore.Verifier{Live: live, Storage: buckets, Members: connector}, Observe: seen.Observe,
	}
	rotations := &rotation.Reconciler{Lifecycle: restores.Lifecycle}
	return errors.Join(servers.SetupWithManager(mgr, nil, controller.Options{MaxConcurrentReconciles: 4}), restores.SetupWithManager(mgr), rotations.SetupWithManager(mgr))
}

// actor is the real one, and accepts that the made-up workers can't be reached.
type actor struct{ *act.Actor }

func (a actor) Continue(ctx context.Context, s *scope.Scope) error {
	if err := a.Actor.Continue(ctx, s); !errors.Is(err, workload.ErrNotConnected) {
		return err
	}
	return nil
}

// Do ends a restore with a connection and a Node, as the made-up server promises. The end removes the admission policy
// of a rotation, and the marks on that Node.
func (a actor) Do(ctx context.Context, s *scope.Scope, seen model.Observation, action model.Action) error {
	if _, ends := action.(model.CompleteRestore); !ends {
		return a.Actor.Do(ctx, s, seen, action)
	}
	for _, m := range seen.Machines {
		if !m.Node.Value.Exists {
			continue
		}
		if err := api.Create(ctx, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: m.NodeName}}); client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}
	options := a.Options
	options.Connector = &connect.Connector{Clusters: workload.New(restoredCluster{})}
	return act.New(options).Do(ctx, s, seen, action)
}

// restoredCluster is a workload cluster with the API server of the tests.
type restoredCluster struct{}

func (restoredCluster) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	return api, nil
}

func (restoredCluster) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return &rest.Config{}, nil
}

// runsAnnotation makes a Machine appear as a healthy server.
const runsAnnotation = "test/runs"

// observer is the real one, and makes up the servers that run.
type observer struct {
	controlplane.Observer
	options observe.Options
}

func (o observer) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	options := o.options
	if w, ok := worlds.Load(s.Cluster.Namespace); ok && w.(*world).selfHosted.Load() {
		options.ManagementCA = w.(*world).serverCA
	}
	seen, err := observe.New(options).Observe(ctx, s)
	for i := range seen.Machines {
		if m := &seen.Machines[i]; s.Machines[m.Name].Annotations[runsAnnotation] != "" {
			m.NodeName, m.InfrastructureReady = "node-of-"+m.Name, true
			m.Node = model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, seen.Now)
			for name := range m.Components {
				m.Components[name] = model.Known(true, seen.Now)
			}
			seen.Etcd.Members = model.Known([]model.Member{{
				ID: 1, Name: fmt.Sprintf("%s-1234abcd", m.NodeName), Machine: m.Name, Leader: true, Answers: model.Known(true, seen.Now), NodeReady: model.ConditionTrue,
			}}, seen.Now)
		}
	}
	makeUpRotation(s, &seen)
	return seen, err
}

func (observer) CheckEtcd(context.Context, *scope.Scope, []model.Member) error { return nil }
