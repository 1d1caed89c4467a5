package inspect

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/workload"
)

// driftedWorkers returns the workers that are not ready, and whose host has another name or address. The Nodes are
// listed only if a worker is not ready. What can't be read explains nothing.
func (s *Session) driftedWorkers(ctx context.Context, v *Seen) []explain.Worker {
	list := &clusterv1.MachineList{}
	if !v.Observation.WorkloadObserved() ||
		s.Client.List(ctx, list, client.InNamespace(s.Key.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: s.Key.Name}) != nil {
		return nil
	}
	unready := slices.DeleteFunc(list.Items, func(m clusterv1.Machine) bool {
		_, isServer := m.Labels[clusterv1.MachineControlPlaneLabel]
		return isServer || !m.Status.NodeRef.IsDefined() || !m.DeletionTimestamp.IsZero() || conditions.IsTrue(&m, clusterv1.MachineNodeReadyCondition)
	})
	if len(unready) == 0 {
		return nil
	}
	session, err := s.Connector.Open(ctx, v.scope)
	if err != nil {
		return nil
	}
	workers, err := session.Workload.Workers(ctx)
	if err != nil {
		return nil
	}
	nodes := map[string]*corev1.Node{}
	for i := range workers {
		nodes[workers[i].Name] = &workers[i]
	}
	var out []explain.Worker
	for _, m := range unready {
		w := explain.Worker{Machine: m.Name, Node: m.Status.NodeRef.Name, Drift: workload.DriftOfWorker(&m, nodes)}
		if w.Drift.Twin != "" || w.Drift.Address != "" {
			out = append(out, w)
		}
	}
	slices.SortFunc(out, func(a, b explain.Worker) int { return strings.Compare(a.Machine, b.Machine) })
	return out
}
