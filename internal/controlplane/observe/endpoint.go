package observe

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload/kubevip"
)

// reach reads the workload cluster through the control-plane endpoint. A server that leaves or restarts can take the
// endpoint along, and only Drover ends that state. Drover then reads the cluster at the address of a server. All other
// outages need no action, and hundreds of clusters may have one at the same time.
func (o *Observer) reach(ctx context.Context, s *scope.Scope) workloadView {
	w := o.read(ctx, s, o.Connector.OpenEndpoint)
	if w.session != nil || !o.mayNeedDetour(s) {
		o.Connector.Clusters.EndDetour(s.ClusterKey())
		return w
	}
	direct := o.read(ctx, s, o.Connector.OpenDetour)
	if direct.session == nil {
		w.at = direct.at
		w.outage = &model.EndpointOutage{Problem: direct.problem}
		return w
	}
	direct.outage = &model.EndpointOutage{Through: direct.session.Workload.Via()}
	return direct
}

func (o *Observer) mayNeedDetour(s *scope.Scope) bool {
	if o.Connector.Kubeconfigs == nil || !s.InitializedOnRecord() {
		return false
	}
	return slices.ContainsFunc(s.Machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		r, changes := restart.RecordOf(m)
		return !desired.Stays(m) || (changes && r.Step == model.StepSwitch)
	})
}

// virtualIP returns the election of kube-vip while a server leaves or restarts. The result is nil if no such server
// takes part in an election.
func virtualIP(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) *model.VirtualIP {
	if w.session == nil || !observed.ControlPlane.ExcludeFromLoadBalancers || len(observed.Machines) < 2 {
		return nil
	}
	c := w.session.Workload.Client()
	mayStop := func(m model.Machine) bool { return m.Deleting || m.Restarting() }
	pods := map[string]*kubevip.Pod{}
	err := addPods(ctx, c, pods, observed.Machines, mayStop)
	first := slices.IndexFunc(observed.Machines, func(m model.Machine) bool { return pods[m.Name] != nil })
	var lease *kubevip.Lease
	if err == nil && first >= 0 {
		lease, err = pods[observed.Machines[first].Name].Lease(ctx, c)
	}
	if err == nil && lease != nil {
		err = addPods(ctx, c, pods, observed.Machines, func(m model.Machine) bool { return !mayStop(m) })
	}
	switch {
	case err != nil:
		return &model.VirtualIP{Problem: err.Error()}
	case lease == nil:
		return nil
	}
	names := map[string]kubevip.Names{}
	for _, m := range observed.Machines {
		names[m.Name] = pods[observed.Machines[first].Name].NamesOf(s.Machines[m.Name], w.nodes[m.NodeName])
	}
	return election(s, lease, names, pods)
}

func election(s *scope.Scope, lease *kubevip.Lease, names map[string]kubevip.Names, pods map[string]*kubevip.Pod) *model.VirtualIP {
	holder, identities := lease.Holder(names)
	out := &model.VirtualIP{
		Namespace: lease.Namespace, Lease: lease.Name, Identity: lease.Identity(), Holder: holder,
		Term: lease.Term(), Renewed: lease.Renewed(), Duration: lease.Duration(), Candidates: map[string]string{},
	}
	if holder != "" {
		out.Returns = lease.Moves(string(s.Machines[holder].UID))
	}
	for _, machine := range slices.Sorted(maps.Keys(pods)) {
		if pods[machine].Running {
			out.Candidates[machine] = identities[machine]
		}
		if pods[machine].Unmanaged {
			out.Unmanaged = append(out.Unmanaged, machine)
		}
	}
	return out
}

// addPods adds the kube-vip of each chosen Machine, by the name of the Machine.
func addPods(ctx context.Context, c client.Reader, pods map[string]*kubevip.Pod, machines []model.Machine, chosen func(model.Machine) bool) error {
	found, errs := make([]*kubevip.Pod, len(machines)), make([]error, len(machines))
	var wg sync.WaitGroup
	for i, m := range machines {
		if m.NodeName != "" && chosen(m) {
			wg.Go(func() { found[i], errs[i] = kubevip.OnNode(ctx, c, m.NodeName) })
		}
	}
	wg.Wait()
	for i, pod := range found {
		if pod != nil {
			pods[machines[i].Name] = pod
		}
	}
	return errors.Join(errs...)
}
