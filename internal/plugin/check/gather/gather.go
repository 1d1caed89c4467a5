// Package gather reads the facts that package check judges. A read that fails gives an unknown fact.
package gather

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/internal/version"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/internal/workload/connect"
)

// reader reads one cluster.
type reader struct {
	*inspect.Session
	check.Options
	// stored is the control plane as it is. That of the scope has the target version.
	stored      *controlplanev1.RKE2ControlPlane
	scope       *scope.Scope
	observation *model.Observation
	// cluster is nil if unreachable is set.
	cluster     *connect.Session
	unreachable error
	// groups lists the MachineDeployments and MachinePools once.
	groups func() ([]group, error)
	// serverNodes lists the Nodes of the servers once.
	serverNodes func() ([]*corev1.Node, error)
}

// Facts reads a cluster. If the objects of the control plane can't be read, there is an error, and the Facts say so too.
func Facts(ctx context.Context, s *inspect.Session, o check.Options) (check.Facts, error) {
	f := check.Facts{Namespace: s.Key.Namespace, Name: s.Key.Name}
	r := &reader{Session: s, Options: o}
	seen, err := r.observe(ctx)
	if err != nil {
		f.Unreadable = err.Error()
		f.Denied = s.Denied.Denied()
		return f, err
	}
	defer s.Connector.Members.Forget(string(r.scope.Cluster.UID))
	ctx, cancel := context.WithTimeout(ctx, inspect.LookTimeout(ctx))
	defer cancel()
	r.cluster, r.unreachable = r.open(ctx, seen)
	if r.unreachable != nil {
		f.Unreachable = r.unreachable.Error()
	}
	r.groups = sync.OnceValues(func() ([]group, error) { return r.listGroups(ctx) })
	r.serverNodes = sync.OnceValues(func() ([]*corev1.Node, error) { return r.listServerNodes(ctx) })
	var servers []forecast.Server
	f.Plan, servers = r.plan(ctx, seen)
	f.Observation = seen.Observation
	f.Asked = r.asked()
	f.Step = r.step()
	f.Doubtful = append(keys.Describe(r.scope.Cluster, r.stored), fleet.Notes(r.stored)...)

	var wg sync.WaitGroup
	wg.Go(func() { f.Servers = r.servers(ctx) })
	for name, read := range map[check.Name]func(){
		check.RemovedAPIs:  func() { f.APIServers = r.apiServers(ctx) },
		check.RemovedFlags: func() { f.Settings = r.settings(ctx) },
		check.Charts:       func() { f.PendingChart = r.pendingChart(ctx) },
		check.Hosts:        func() { f.Hosts = fact(r.hosts(ctx)) },
		check.Budgets:      func() { f.Holds = fact(r.holds(ctx, servers, f.Plan.Known)) },
		check.TaskPods:     func() { f.TaskPods = r.taskPods(ctx, servers, f.Plan.Known) },
		check.WorkerSkew:   func() { f.Kubelets = fact(r.kubelets(ctx)) },
		check.EtcdSpace:    func() { f.Databases = r.databases(ctx) },
		check.Snapshot:     func() { f.Backup = r.backup(ctx) },
		check.Certificates: func() { f.Expiries = r.expiries(ctx) },
	} {
		if o.Runs(name) {
			wg.Go(read)
		}
	}
	wg.Wait()
	f.Denied = s.Denied.Denied()
	f.Forbidden = seen.Forbidden
	if f.Forbidden != "" {
		f.Denied = s.Lacking() // Further Secrets would not help yet.
	}
	return f, nil
}

// observe observes the control plane as if spec.version were the target, also if admission would refuse the target.
func (r *reader) observe(ctx context.Context) (*inspect.Seen, error) {
	ctx, cancel := context.WithTimeout(ctx, inspect.LookTimeout(ctx))
	defer cancel()
	seen, err := r.See(ctx, func(sc *scope.Scope) error {
		r.scope = sc
		r.stored = sc.ControlPlane
		sc.ControlPlane = r.withVersion(r.Target.String())
		if r.AcceptsHold {
			sc.ControlPlane.Spec.Rollout.Hold = nil
			delete(sc.ControlPlane.Annotations, controlplanev1.HoldRolloutAnnotation)
		}
		return nil
	})
	if err == nil {
		r.observation = &seen.Observation
	}
	return seen, err
}

// asked returns the version that the target replaces. A topology may not have passed its version on yet.
func (r *reader) asked() version.Version {
	text := r.stored.Spec.Version
	if topology := &r.scope.Cluster.Spec.Topology; topology.IsDefined() && topology.Version != r.Target.String() {
		text = topology.Version
	}
	asked, _ := version.Parse(text)
	return asked
}

func (r *reader) withVersion(release string) *controlplanev1.RKE2ControlPlane {
	cp := r.stored.DeepCopy()
	cp.Spec.Version = release
	admission.Default(&cp.Spec)
	return cp
}

// open connects to the workload cluster. If the observation has failed to, no further request waits for its timeout.
func (r *reader) open(ctx context.Context, seen *inspect.Seen) (*connect.Session, error) {
	i := slices.IndexFunc(r.observation.Machines, func(m model.Machine) bool { return m.NodeName != "" })
	if i < 0 {
		return nil, errors.New("no Machine has a Node yet")
	}
	if node := r.observation.Machines[i].Node; !node.Known && seen.Forbidden != "" {
		return nil, errors.New(seen.Forbidden)
	} else if !node.Known {
		return nil, errors.New("the workload cluster is unreachable: " + node.Reason)
	}
	return r.Connector.Open(ctx, r.scope)
}

// plan returns the end of the forecast, and what happens to each server.
func (r *reader) plan(ctx context.Context, seen *inspect.Seen) (model.Fact[check.Plan], []forecast.Server) {
	if r.unreachable != nil {
		return fact(check.Plan{}, r.unreachable), nil
	}
	outlook, err := r.Foresee(ctx, seen)
	p := check.Plan{
		Paused: outlook.Paused, Waits: outlook.Waits, Settled: outlook.Settled,
		Gates: outlook.Gates, ClosedWindow: outlook.ClosedWindow, Wave: outlook.Wave,
		Replaced: outlook.Totals.Replaced, InPlace: outlook.Totals.ChangedInPlace, LosesHosts: losesHosts(outlook.Servers),
	}
	if outlook.Confirmation != nil {
		p.Waits = append(p.Waits, *outlook.Confirmation)
	}
	switch {
	case len(r.Denied.Denied()) > 0:
		p.Doubt = "the plan may lack a wait, because a permission is missing"
	case outlook.Settled && outlook.HoldsOperation() && outlook.Confirmation == nil:
		p.Doubt = "the manager holds an operation for a cause that the plugin can't see: run kubectl drover explain"
	}
	for i, gate := range p.Gates {
		if gate.NeedsOperator && r.followsCanary(ctx, gate) {
			p.Gates[i].NeedsOperator = false
		}
	}
	return fact(p, err), outlook.Servers
}

func losesHosts(servers []forecast.Server) bool {
	has := func(method forecast.Method) bool {
		return slices.ContainsFunc(servers, func(s forecast.Server) bool { return s.Method == method })
	}
	return has(forecast.Replacement) && !has(forecast.InPlace) && !has(forecast.None)
}

// followsCanary reports whether the target may end the stop of a wave: the cluster gives up its version for the one that
// the canary has, or gets with the same command. The manager decides whether the stop really ends.
func (r *reader) followsCanary(ctx context.Context, gate model.Wait) bool {
	if len(gate.Blockers) == 0 || gate.Blockers[0].Kind != model.BlockerEarlierWave || r.asked() == r.Target {
		return false
	}
	namespace, name, isNamed := strings.Cut(gate.Blockers[0].Name, "/")
	canary := &controlplanev1.RKE2ControlPlane{}
	if !isNamed || r.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, canary) != nil {
		return false
	}
	return canary.Spec.Version == r.Target.String() || slices.Contains(r.Together, namespace+"/"+fleet.ClusterOf(canary).Name)
}

// ofCluster selects the objects of the Cluster in the management cluster.
func (r *reader) ofCluster() []client.ListOption {
	return []client.ListOption{client.InNamespace(r.Key.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: r.Key.Name}}
}

func fact[T any](value T, err error) model.Fact[T] {
	if err != nil {
		return model.Unknown[T](strings.ReplaceAll(err.Error(), "\n", "; "), time.Now()) // joined errors have a line each
	}
	return model.Known(value, time.Now())
}
