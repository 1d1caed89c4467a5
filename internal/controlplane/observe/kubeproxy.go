package observe

import (
	"context"
	"slices"
	"sync"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// addKubeProxies adds kube-proxy to the components of the servers that run it. That takes a request for each server,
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
			switch pod, err := w.session.Workload.KubeProxyPod(ctx, m.NodeName); {
			case err != nil:
				m.Components[workload.KubeProxy] = model.Unknown[bool](err.Error(), w.at)
			case pod != nil:
				m.Components[workload.KubeProxy] = podFact(pod, w.at)
			}
		})
	}
	wg.Wait()
}

// serversChange reports whether a server may join, leave or restart next.
func serversChange(s *scope.Scope, observed *model.Observation) bool {
	changes := func(m model.Machine) bool { return !m.UpToDate() || m.Deleting || m.Change != nil }
	return s.Operation != nil || len(observed.Machines) != observed.ControlPlane.Replicas || slices.ContainsFunc(observed.Machines, changes)
}
