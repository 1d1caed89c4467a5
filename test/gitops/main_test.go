package gitops

import (
	"context"
	"errors"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	bootstrapv1beta1 "github.com/drover-project/drover/api/bootstrap/v1beta1"
	controlplanev1beta1 "github.com/drover-project/drover/api/controlplane/v1beta1"
	"github.com/drover-project/drover/internal/controlplane"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/webhook/conversion"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/clustertest"
)

const infrastructure = "infrastructure.cluster.x-k8s.io"

var (
	server *apiserver.Server
	// api has no cache.
	api client.WithWatch
	// ahead is how far the clock of the observations is ahead, by namespace.
	ahead sync.Map
)

func TestMain(m *testing.M) {
	ctrl.SetLogger(logr.Discard())
	os.Exit(apiserver.Main(m, apiserver.Options{
		Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}, Converted: true,
		CRDs: []*apiextensionsv1.CustomResourceDefinition{
			apiserver.InfrastructureKind(infrastructure, "v1", "TestMachine"), apiserver.InfrastructureKind(infrastructure, "v1", "TestMachineTemplate"),
		},
	}, prepare))
}

// prepare runs the controller of control planes and the conversion. Only the workload clusters are made up.
func prepare(ctx context.Context, s *apiserver.Server) error {
	scheme, err := apiserver.Scheme()
	if err != nil {
		return err
	}
	if err := errors.Join(controlplanev1beta1.AddToScheme(scheme), bootstrapv1beta1.AddToScheme(scheme)); err != nil {
		return err
	}
	server = s
	if api, err = client.NewWithWatch(s.Config, client.Options{Scheme: scheme}); err != nil {
		return err
	}
	mgr, err := s.Manager(scheme)
	if err != nil {
		return err
	}
	cached, live, recorder := mgr.GetClient(), mgr.GetAPIReader(), mgr.GetEventRecorder("test")
	connector := &connect.Connector{Secrets: cached, Clusters: workload.New(unreachable{}), Members: etcd.NewPool(time.Now)}
	r := &controlplane.Reconciler{
		Client: cached, Live: live, Clusters: unreachable{}, Recorder: recorder, DetailInterval: time.Second,
		Observer: servers{observe.New(observe.Options{Client: cached, Live: live, Connector: connector})},
		Actor:    act.New(act.Options{Client: cached, Live: live, Connector: connector, Recorder: recorder}),
		Keeper:   &upkeep.Upkeep{Client: cached, Live: live, Nodes: unreachable{}, Now: time.Now},
	}
	if err := errors.Join(r.SetupWithManager(mgr, nil, controller.Options{}),
		conversion.SetupWithManager(mgr, conversion.Options{Bootstrap: true, ControlPlane: true})); err != nil {
		return err
	}
	s.Go(mgr.Start)
	return wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, patience, true, func(context.Context) (bool, error) {
		return mgr.GetWebhookServer().StartedChecker()(nil) == nil, nil
	})
}

type unreachable struct{ clustertest.Unreachable }

func (unreachable) Probes(client.ObjectKey) workload.Probes {
	return workload.Probes{}
}

// servers observes the management cluster, and takes the state of each server from an annotation of its Machine.
type servers struct{ management *observe.Observer }

const (
	stateAnnotation = "test/state"
	// joined is a healthy server, and late is a host on which RKE2 does not start.
	joined, late = "joined", "late"
)

func (o servers) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	seen, err := o.management.Observe(ctx, s)
	if d, ok := ahead.Load(s.Cluster.Namespace); ok {
		seen.Now = seen.Now.Add(d.(time.Duration))
	}
	var members []model.Member
	for i := range seen.Machines {
		m := &seen.Machines[i]
		switch state := s.Machines[m.Name].Annotations[stateAnnotation]; {
		case m.Deleting:
			m.Phase, m.PreDrainHook, m.PreTerminateHook = model.PhaseDeletingNode, false, false
			m.NodeName, m.Node = "node-of-"+m.Name, model.Known(model.Node{}, seen.Now)
		case state == late:
			m.InfrastructureReady, m.NodeAbsent, m.UnhealthyFor = true, true, model.SlowJoin
		case state == joined:
			m.NodeName, m.InfrastructureReady = "node-of-"+m.Name, true
			m.Node = model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, seen.Now)
			for name := range m.Components {
				m.Components[name] = model.Known(true, seen.Now)
			}
			members = append(members, model.Member{
				ID: uint64(i + 1), Name: m.NodeName + "-1234abcd", Machine: m.Name, Leader: len(members) == 0,
				Answers: model.Known(true, seen.Now), NodeReady: model.ConditionTrue,
			})
		}
		m.SeenFor = model.FailureAfter
	}
	if len(members) > 0 {
		seen.ControlPlane.Initialized = true
		seen.Cluster.Registration, seen.Etcd.Members = model.Known(true, seen.Now), model.Known(members, seen.Now)
	}
	return seen, err
}

func (servers) CheckEtcd(context.Context, *scope.Scope, []model.Member) error { return nil }
