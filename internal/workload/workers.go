package workload

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// nodePage is the number of Nodes in one response.
const nodePage = 250

// EachWorker calls visit for each Node that is no server. Each page of the list has its own deadline.
func (c *Cluster) EachWorker(ctx context.Context, visit func(*corev1.Node)) error {
	for next := ""; ; {
		list := &corev1.NodeList{}
		call, cancel := ForCalls(ctx, 1)
		err := c.client.List(call, list, client.Limit(nodePage), client.Continue(next))
		cancel()
		if err != nil {
			return fmt.Errorf("failed to list Nodes: %w", err)
		}
		for i := range list.Items {
			if !IsServer(&list.Items[i]) {
				visit(&list.Items[i])
			}
		}
		if next = list.Continue; next == "" {
			return nil
		}
	}
}
