package upkeep

import (
	"context"
	"errors"
	"fmt"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
)

// nodes applies the node annotations of the spec to the existing Nodes of
// servers. Without a connection nothing happens, because the upkeep after the
// next connection does the same.
func (u *Upkeep) nodes(ctx context.Context, s *scope.Scope) error {
	wanted := s.ControlPlane.Spec.AgentConfig.NodeAnnotations
	if len(wanted) == 0 {
		return nil
	}
	c, err := u.connected(ctx, s)
	if c == nil {
		return err
	}
	var nodes []string
	for _, name := range unpaused(s) {
		if ref := s.Machines[name].Status.NodeRef; ref.IsDefined() {
			nodes = append(nodes, ref.Name)
		}
	}
	changed := false
	err = each(nodes, "Node", func(name string) error {
		annotated, err := annotateNode(ctx, c, name, wanted)
		changed = changed || annotated
		return err
	})
	if changed && u.NodesChanged != nil {
		u.NodesChanged(ctx, s.ClusterKey())
	}
	return err
}

// connected returns a client of the workload cluster. Without a connection, both
// results are nil, because the upkeep after the next connection does the same.
func (u *Upkeep) connected(ctx context.Context, s *scope.Scope) (client.Client, error) {
	c, err := u.Nodes.GetUncachedClient(ctx, s.ClusterKey())
	if errors.Is(err, workload.ErrNotConnected) {
		return nil, nil //nolint:nilnil // a missing connection is not a failure
	}
	if err != nil {
		return nil, fmt.Errorf("failed to connect to cluster %s: %w", s.ClusterKey(), err)
	}
	return c, nil
}

func annotateNode(ctx context.Context, c client.Client, name string, wanted map[string]string) (changed bool, err error) {
	ctx, cancel := workload.ForCalls(ctx, 2)
	defer cancel()
	node := &corev1.Node{}
	err = c.Get(ctx, client.ObjectKey{Name: name}, node)
	if apierrors.IsNotFound(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("failed to read: %w", err)
	}
	if includes(node.Annotations, wanted) {
		return false, nil
	}
	updated := node.DeepCopy()
	if updated.Annotations == nil {
		updated.Annotations = map[string]string{}
	}
	maps.Copy(updated.Annotations, wanted)
	if err := c.Patch(ctx, updated, client.MergeFrom(node)); err != nil {
		return false, fmt.Errorf("failed to annotate: %w", err)
	}
	return true, nil
}
