package restart

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/nodetask"
)

// ReleaseWorkers removes Drover's cordon and tasks from the workers that do not restart. Restored data contain them if a
// worker restarted at the time of the snapshot.
func ReleaseWorkers(ctx context.Context, cluster *workload.Cluster, machines []clusterv1.Machine) error {
	workers := workersOf(machines)
	nodes, err := workload.List(ctx, cluster.Client(), &corev1.NodeList{}, func(node *corev1.Node) bool {
		return metav1.HasAnnotation(node.ObjectMeta, controlplanev1.CordonedAnnotation)
	})
	if err != nil {
		return fmt.Errorf("failed to list Nodes: %w", err)
	}
	var errs []error
	for i := range nodes {
		node := &nodes[i]
		rests := func(m *clusterv1.Machine) bool {
			_, restarts := RecordOf(m)
			return m.Status.NodeRef.Name == node.Name && !restarts
		}
		if slices.ContainsFunc(workers, rests) {
			errs = append(errs, nodetask.Remove(ctx, cluster.Client(), node.Name), cluster.PatchNode(ctx, node, RemoveMarks))
		}
	}
	return errors.Join(errs...)
}
