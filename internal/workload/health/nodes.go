package health

import (
	"cmp"
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/workload"
)

// mostSingleNodes is the number of Nodes up to which single requests cost less than the list of a large cluster.
const mostSingleNodes = 10

// readyNodes contains true for each Node that is ready, and is not being deleted.
type readyNodes map[string]bool

// readNodes reads at least the Nodes with the names.
func readNodes(ctx context.Context, c client.Reader, names []string) (readyNodes, error) {
	var nodes []corev1.Node
	errs := make([]error, len(names))
	if len(names) > mostSingleNodes {
		nodes, errs[0] = workload.List(ctx, c, &corev1.NodeList{}, keepReadiness)
	} else {
		nodes = make([]corev1.Node, len(names))
		inParallel(len(names), func(i int) {
			errs[i] = client.IgnoreNotFound(c.Get(ctx, client.ObjectKey{Name: names[i]}, &nodes[i]))
		})
	}
	ready := readyNodes{}
	for i := range nodes {
		// RKE2's finalizers can keep the Node of a deleted host, which stays Ready until its Lease is overdue.
		node := &nodes[i]
		ready[node.Name] = node.DeletionTimestamp == nil && workers.ReadyOf(node) == corev1.ConditionTrue
	}
	return ready, cmp.Or(errs...)
}

func keepReadiness(node *corev1.Node) bool {
	*node = corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: node.Name, DeletionTimestamp: node.DeletionTimestamp},
		Status:     corev1.NodeStatus{Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: workers.ReadyOf(node)}}},
	}
	return true
}

// inParallel exists because a far cluster has no time for one request after the other.
func inParallel(n int, do func(i int)) {
	var wg sync.WaitGroup
	for i := range n {
		wg.Go(func() { do(i) })
	}
	wg.Wait()
}
