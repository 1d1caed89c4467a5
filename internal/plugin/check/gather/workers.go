package gather

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// group is a MachineDeployment or a MachinePool.
type group struct {
	kind, name string
	machine    clusterv1.MachineSpec
	// inPlace is true if the workers may be changed in place.
	inPlace bool
	// nodes are the Nodes of a MachinePool.
	nodes []string
}

func (r *reader) listGroups(ctx context.Context) ([]group, error) {
	deployments, pools := &clusterv1.MachineDeploymentList{}, &clusterv1.MachinePoolList{}
	if err := r.Client.List(ctx, deployments, r.ofCluster()...); err != nil {
		return nil, fmt.Errorf("failed to list MachineDeployments: %w", err)
	}
	var out []group
	for _, d := range deployments.Items {
		mode := cmp.Or(controlplanev1.InPlaceMode(d.Annotations[controlplanev1.InPlaceAnnotation]), r.stored.Spec.Rollout.InPlace.Mode)
		out = append(out, group{kind: "MachineDeployment", name: d.Name, machine: d.Spec.Template.Spec, inPlace: mode.Enabled()})
	}
	if err := r.Client.List(ctx, pools, r.ofCluster()...); err != nil && !meta.IsNoMatchError(err) {
		return out, fmt.Errorf("failed to list MachinePools: %w", err)
	}
	for _, p := range pools.Items {
		g := group{kind: "MachinePool", name: p.Name, machine: p.Spec.Template.Spec}
		for _, node := range p.Status.NodeRefs {
			g.nodes = append(g.nodes, node.Name)
		}
		out = append(out, g)
	}
	return out, nil
}

// kubelets returns the Nodes of all workers by version, also those without a Machine.
func (r *reader) kubelets(ctx context.Context) (map[string][]string, error) {
	if r.unreachable != nil {
		return nil, r.unreachable
	}
	out := map[string][]string{}
	nodes, err := r.cluster.Workload.Workers(ctx)
	for i := range nodes {
		runs := nodes[i].Status.NodeInfo.KubeletVersion
		out[runs] = append(out[runs], nodes[i].Name)
	}
	return out, err
}
