package observe

import (
	"context"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// staticPods are the result of one list.
type staticPods struct {
	// ofServers are the pods that only servers run.
	ofServers []corev1.Pod
	// kubeProxies are the pods of kube-proxy by Node, nil if the list did not include them.
	kubeProxies map[string]*corev1.Pod
}

// readStaticPods lists the static pods of the servers. No label separates their kube-proxy from that of the workers. In a
// small cluster, the list includes them all if they may be needed, which saves a request for each server.
func (o *Observer) readStaticPods(ctx context.Context, s *scope.Scope, c *workload.Cluster) (staticPods, error) {
	key := string(s.Cluster.UID) + " has many static pods"
	if _, isLarge := o.memory.recent(key, o.Now()); !isLarge && serversMayChange(s) {
		switch pods, complete, err := c.AllStaticPods(ctx); {
		case err != nil:
			return staticPods{}, err
		case complete:
			return splitKubeProxies(pods), nil
		}
		o.memory.remember(key, model.Known(true, o.Now()))
	}
	pods, err := c.ControlPlanePods(ctx)
	return staticPods{ofServers: pods}, err
}

func splitKubeProxies(pods []corev1.Pod) staticPods {
	out := staticPods{kubeProxies: map[string]*corev1.Pod{}}
	for i, pod := range pods {
		if pod.Labels[workload.ComponentLabel] == workload.KubeProxy {
			out.kubeProxies[pod.Spec.NodeName] = &pods[i]
		} else {
			out.ofServers = append(out.ofServers, pod)
		}
	}
	return out
}

// serversMayChange predicts serversChange before the workload cluster is read. A wrong prediction only costs requests.
func serversMayChange(s *scope.Scope) bool {
	cp := s.ControlPlane
	wasOutdated := func(m *clusterv1.Machine) bool { return conditions.IsFalse(m, clusterv1.MachineUpToDateCondition) }
	hasRequest := s.Operation != nil || cp.Generation != cp.Status.ObservedGeneration
	scales := len(s.Machines) != int(cp.Spec.ReplicasOrDefault()) || s.HasDeletingMachine()
	return hasRequest || scales || len(s.Machines.Filter(wasOutdated)) > 0
}

// addKubeProxies adds kube-proxy to the components of the servers that run it. That can take a request for each server,
// so an idle control plane goes without.
func addKubeProxies(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) {
	if w.session == nil || !serversChange(s, observed) {
		return
	}
	var wg sync.WaitGroup
	for _, m := range observed.Machines {
		if !m.Node.Value.Exists || m.Node.Value.Ready == model.ConditionUnknown {
			continue
		}
		wg.Go(func() {
			switch pod, err := w.kubeProxy(ctx, m.NodeName); {
			case err != nil:
				m.Components[workload.KubeProxy] = model.Unknown[bool](err.Error(), w.at)
			case pod != nil:
				m.Components[workload.KubeProxy] = podFact(pod, w.at)
			}
		})
	}
	wg.Wait()
}

// kubeProxy returns the static pod of kube-proxy on a Node, nil for none.
func (w workloadView) kubeProxy(ctx context.Context, node string) (*corev1.Pod, error) {
	if w.kubeProxies != nil {
		return w.kubeProxies[node], nil
	}
	return w.session.Workload.KubeProxyPod(ctx, node)
}

// serversChange reports whether a server may join, leave or restart next.
func serversChange(s *scope.Scope, observed *model.Observation) bool {
	changes := func(m model.Machine) bool { return !m.UpToDate() || m.Deleting || m.Change != nil }
	return s.Operation != nil || len(observed.Machines) != observed.ControlPlane.Replicas || slices.ContainsFunc(observed.Machines, changes)
}
