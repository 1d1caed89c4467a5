package observe

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// maxUnreachableWorkers limits the requests of one observation.
const maxUnreachableWorkers = 10

// strandedWorkers returns the unreachable workers that depend on the servers that they know. The workload cluster gets
// no request while all workers report. A worker that can't be read is left out.
func (o *Observer) strandedWorkers(ctx context.Context, s *scope.Scope, w workloadView) []model.StrandedWorker {
	list := &clusterv1.MachineList{}
	if w.session == nil || o.Client.List(ctx, list, client.InNamespace(s.Cluster.Namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}, client.UnsafeDisableDeepCopy) != nil {
		return nil
	}
	machines := slices.DeleteFunc(list.Items, func(m clusterv1.Machine) bool { return !workers.IsUnreachable(&m) })
	slices.SortFunc(machines, func(a, b clusterv1.Machine) int { return strings.Compare(a.Name, b.Name) })
	found := make([]*model.StrandedWorker, min(len(machines), maxUnreachableWorkers))
	var wg sync.WaitGroup
	for i := range found {
		wg.Go(func() { found[i] = strandedWorker(ctx, s, w, &machines[i]) })
	}
	wg.Wait()
	var out []model.StrandedWorker
	for _, worker := range found {
		if worker != nil {
			out = append(out, *worker)
		}
	}
	return out
}

func strandedWorker(ctx context.Context, s *scope.Scope, w workloadView, m *clusterv1.Machine) *model.StrandedWorker {
	node, err := w.session.Workload.Node(ctx, m.Status.NodeRef.Name)
	if err != nil || readyOf(node) != model.ConditionUnknown {
		return nil
	}
	joinedAt := workload.JoinedAt(node)
	if !mayEnd(s, joinedAt) {
		return nil
	}
	seen, known := lastReport(ctx, w.session.Workload.Client(), node)
	if !known {
		return nil
	}
	out := &model.StrandedWorker{Machine: m.Name, JoinedAt: joinedAt}
	for _, name := range s.Names() {
		server := w.nodes[s.Machines[name].Status.NodeRef.Name]
		wasThere := server != nil && !server.CreationTimestamp.After(seen)
		if wasThere && len(s.Machines) == 1 && !server.CreationTimestamp.After(node.CreationTimestamp.Time) {
			wasThere = !addressesHaveChanged(ctx, w, seen) // the worker has joined at a previous address of this server
		}
		// A new server may have the address of a previous one.
		if address.Belongs(joinedAt, s.Machines[name]) || wasThere {
			out.Knows = append(out.Knows, name)
		}
	}
	if hosts := s.RegistrationHosts(); len(hosts) > 0 {
		out.JoinURL = supervisor.URL(hosts[0])
	}
	return out
}

// mayEnd reports whether the host at which a worker joined may be the address of one server, or a previous endpoint.
func mayEnd(s *scope.Scope, host string) bool {
	is := func(other string) bool { return address.SameHost(host, other) }
	ofServer := slices.ContainsFunc(s.Names(), func(name string) bool { return address.Belongs(host, s.Machines[name]) })
	spec := desired.State{Config: s.ControlPlane.Spec.RKE2ConfigSpec, Server: s.ControlPlane.Spec.ServerConfig}
	switch _, err := netip.ParseAddr(host); {
	case ofServer:
		return true
	case host == "", is(desired.EndpointHost(s.Cluster)), is(desired.RegistrationOf(s.ControlPlane).Address), spec.Certifies(host):
		return false
	default:
		return err == nil || slices.ContainsFunc(desired.EndpointsOf(s.Machines), is)
	}
}

// lastReport returns when the kubelet last renewed its Lease. The time is that of the API server, as is the creation
// of a server's Node. The times in the Lease and in the Node's conditions are those of the worker.
func lastReport(ctx context.Context, c client.Reader, node *corev1.Node) (time.Time, bool) {
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	lease := &coordinationv1.Lease{}
	if client.IgnoreNotFound(c.Get(ctx, client.ObjectKey{Namespace: corev1.NamespaceNodeLease, Name: node.Name}, lease)) != nil {
		return time.Time{}, false
	}
	last := lastWrite(lease, node.CreationTimestamp.Time) // a kubelet creates its Lease some seconds after its Node
	return last, !last.IsZero()
}

// lastWrite returns when the API server has last written an object, and at least since.
func lastWrite(o client.Object, since time.Time) time.Time {
	for _, entry := range o.GetManagedFields() {
		if entry.Time != nil && entry.Time.After(since) {
			since = entry.Time.Time
		}
	}
	return since
}

// addressesHaveChanged reports whether the addresses of the servers were written since a time of the API server.
// Agents learn the addresses from the EndpointSlice kubernetes (k3s-io/k3s: pkg/agent/tunnel).
func addressesHaveChanged(ctx context.Context, w workloadView, since time.Time) bool {
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	servers := &discoveryv1.EndpointSlice{}
	err := w.session.Workload.Client().Get(ctx, client.ObjectKey{Namespace: metav1.NamespaceDefault, Name: "kubernetes"}, servers)
	return err == nil && lastWrite(servers, since).After(since)
}
