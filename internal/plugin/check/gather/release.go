package gather

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/cluster-api/util/labels/format"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/version"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/charts"
)

const (
	// cgroupMetric is 1 or 2, from Kubernetes 1.31 on.
	cgroupMetric = "kubelet_cgroup_version"
	// kubeletsAtOnce is the number of kubelets that are asked at the same time.
	kubeletsAtOnce = 16
)

// servers returns the settings of the servers, with the facts about the cluster that the table of releases asks for.
func (r *reader) servers(ctx context.Context) check.Host {
	node := &corev1.Node{}
	nodes, err := r.serverNodes()
	if len(nodes) > 0 {
		node = nodes[0]
	}
	h := r.hostOf(render.ServerOf(&r.stored.Spec), node)
	h.Before.Version = check.Lowest(r.observation)
	if err != nil {
		h.Unread[check.OnHost] = err.Error()
	}
	if r.Runs(check.Charts) {
		r.learn(h, release.HelmCharts, func() ([]string, error) { return charts.Reader{Client: r.cluster.Workload.Client()}.Names(ctx) })
		r.learn(h, release.ForeignCRDs, func() ([]string, error) { return charts.Reader{Client: r.cluster.Workload.Client()}.ForeignCRDs(ctx) })
	}
	return h
}

// pendingChart returns a chart that the upgrade would wait for. The check reports an unreachable cluster in any case.
func (r *reader) pendingChart(ctx context.Context) *model.PendingChart {
	if r.unreachable != nil {
		return nil
	}
	return charts.For(r.cluster.Workload.Client(), r.stored, r.observation).Pending(ctx)
}

// listServerNodes returns the Nodes of the servers, sorted by name.
func (r *reader) listServerNodes(ctx context.Context) ([]*corev1.Node, error) {
	if r.unreachable != nil {
		return nil, r.unreachable
	}
	nodes, err := r.cluster.Workload.Nodes(ctx, workload.ControlPlaneRoleLabel, nil)
	return slices.SortedFunc(maps.Values(nodes), func(a, b *corev1.Node) int { return strings.Compare(a.Name, b.Name) }), err
}

// hosts returns all Nodes, each with the settings of its control plane or group.
func (r *reader) hosts(ctx context.Context) ([]check.Host, error) {
	servers, err := r.serverNodes()
	if err != nil {
		return nil, err
	}
	var hosts []check.Host
	for _, node := range servers {
		hosts = append(hosts, r.hostOf(render.ServerOf(&r.stored.Spec), node))
	}
	machines := &clusterv1.MachineList{}
	if err := r.Client.List(ctx, machines, r.ofCluster()...); err != nil {
		return nil, fmt.Errorf("failed to list Machines: %w", err)
	}
	workers, err := r.workersByNode(ctx, machines)
	if err != nil {
		return nil, err
	}
	nodes, err := r.cluster.Workload.Workers(ctx)
	for i := range nodes {
		node := &nodes[i]
		in, hasGroup := workers[node.Name]
		if !hasGroup {
			in = render.Input{Role: render.Worker, Shared: true}
		}
		if node.Status.NodeInfo.OperatingSystem != string(corev1.Windows) {
			hosts = append(hosts, r.hostOf(in, node))
		}
	}
	upToDate := map[string]bool{}
	for i := range machines.Items {
		upToDate[machines.Items[i].Status.NodeRef.Name] = conditions.IsTrue(&machines.Items[i], clusterv1.MachineUpToDateCondition)
	}
	for i := range hosts {
		hosts[i].IsUpToDate = upToDate[hosts[i].Name]
	}
	r.learnCgroups(ctx, hosts)
	return hosts, err
}

// learnCgroups asks the kubelets whose version of cgroups matters.
func (r *reader) learnCgroups(ctx context.Context, hosts []check.Host) {
	var wg sync.WaitGroup
	running := make(chan struct{}, kubeletsAtOnce)
	for _, h := range hosts {
		running <- struct{}{}
		wg.Go(func() {
			defer func() { <-running }()
			r.learn(h, release.Cgroup, func() ([]string, error) {
				return r.cgroupVersion(ctx, h.Name)
			})
		})
	}
	wg.Wait()
}

// cgroupVersion returns the fact release.Cgroup of a Node. A version other than 1 or 2 is an error, because the table of
// releases looks only for version 1, and would pass any other value.
func (r *reader) cgroupVersion(ctx context.Context, node string) ([]string, error) {
	number, err := r.cluster.Workload.KubeletGauge(ctx, node, cgroupMetric)
	if err != nil {
		return nil, err
	}
	if number != "1" && number != "2" {
		return nil, fmt.Errorf("the kubelet reports the cgroup version %q, which is neither 1 nor 2", number)
	}
	return []string{number}, nil
}

// workersByNode returns the input of each worker that belongs to a group.
func (r *reader) workersByNode(ctx context.Context, machines *clusterv1.MachineList) (map[string]render.Input, error) {
	groups, err := r.groups()
	if err != nil {
		return nil, err
	}
	workers := map[string]render.Input{}
	for _, g := range groups {
		if g.machine.Bootstrap.ConfigRef.APIGroup != bootstrapv1.GroupVersion.Group {
			continue
		}
		in, _, err := r.worker(ctx, g.machine.Bootstrap.ConfigRef)
		if err != nil {
			return nil, err
		}
		for _, name := range g.nodes {
			workers[name] = in
		}
		for i := range machines.Items {
			if m := &machines.Items[i]; g.kind == "MachineDeployment" && format.MustEqualValue(g.name, m.Labels[clusterv1.MachineDeploymentNameLabel]) {
				workers[m.Status.NodeRef.Name] = in
			}
		}
	}
	return workers, nil
}

// hostOf adds to the settings of a spec what its Node reports: commands and images write settings too.
func (r *reader) hostOf(in render.Input, node *corev1.Node) check.Host {
	in.Version = r.Target
	after := render.Node(in)
	reported, _ := render.Reported(node.Annotations)
	for _, key := range reported.Keys() {
		known := effective.Texts(after.Config.Items(key))
		for _, item := range reported.Items(key) {
			if !slices.Contains(known, item.Text) {
				// The item comes first, because a change of the spec overrides what the host runs with.
				after.Config.Set(key, append([]effective.Item{{Text: item.Text, Field: check.OnHost}}, after.Config.Items(key)...)...)
			}
		}
	}
	after.Facts[release.Kernel] = []string{node.Status.NodeInfo.KernelVersion}
	after.Facts[release.Runtime] = []string{node.Status.NodeInfo.ContainerRuntimeVersion}
	runs, isValid := version.OfKubernetes(node.Status.NodeInfo.KubeletVersion)
	if !isValid {
		runs = check.Lowest(r.observation)
	}
	return check.Host{Name: node.Name, Before: after.With(runs), After: after, Unread: map[string]string{}}
}

// learn reads a fact about a host if the upgrade depends on the fact. Both states of the host share their facts.
func (r *reader) learn(h check.Host, name string, read func() ([]string, error)) {
	lacks := func(f release.Finding) bool { return slices.Contains(f.Unknown, name) }
	if !slices.ContainsFunc(release.Between(h.Before, h.After), lacks) {
		return
	}
	if r.unreachable != nil {
		h.Unread[name] = r.unreachable.Error()
	} else if values, err := read(); err != nil {
		h.Unread[name] = err.Error()
	} else {
		h.After.Facts[name] = values
	}
}
