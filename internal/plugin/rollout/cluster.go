// Package rollout upgrades, reboots, holds and resumes clusters for an operator. The package writes only versions, times,
// annotations and holds, as a user could with kubectl. The manager and Cluster API carry out every step.
package rollout

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plugin/operate"
)

// cluster contains the objects of one Cluster at one moment.
type cluster struct {
	key client.ObjectKey
	// object and plane are nil if they do not exist.
	object *clusterv1.Cluster
	plane  *controlplanev1.RKE2ControlPlane
	// groups are sorted by kind and name.
	groups []*workers.Group
	// machines are read on demand.
	machines []clusterv1.Machine
	// goesBack is true if the command ends an upgrade to a later version.
	goesBack bool
}

// missing returns why there is nothing to change, empty if both objects exist.
func (c *cluster) missing() string {
	switch {
	case c.object == nil:
		return "Cluster " + c.key.String() + " does not exist"
	case c.plane == nil:
		return "Cluster " + c.key.String() + " has no RKE2ControlPlane"
	case !c.object.DeletionTimestamp.IsZero() || !c.plane.DeletionTimestamp.IsZero():
		return "Cluster " + c.key.String() + " or its control plane is being deleted"
	default:
		return ""
	}
}

// command returns a command of the plugin for the cluster.
func (c *cluster) command(verb string) string {
	return fmt.Sprintf("kubectl drover %s %s -n %s", verb, c.key.Name, c.key.Namespace)
}

// sortByWave puts the earliest wave first. A later wave would not wait for a cluster that has yet to get its change.
func sortByWave(clusters []*cluster) {
	order := func(c *cluster) int64 {
		if c.plane == nil {
			return 0
		}
		return desired.Order(c.plane)
	}
	slices.SortStableFunc(clusters, func(a, b *cluster) int {
		return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(a.key.String(), b.key.String()))
	})
}

// read returns the Clusters with their control planes, in the order of the keys. Many clusters need no more requests
// than one.
func read(ctx context.Context, r client.Reader, keys []client.ObjectKey) ([]*cluster, error) {
	if len(keys) == 1 {
		c, err := readOne(ctx, r, keys[0])
		return []*cluster{c}, err
	}
	clusters, planes := &clusterv1.ClusterList{}, &controlplanev1.RKE2ControlPlaneList{}
	if err := r.List(ctx, clusters, covering(keys)...); err != nil {
		return nil, fmt.Errorf("failed to list Clusters: %w", err)
	}
	if err := r.List(ctx, planes, covering(keys)...); err != nil {
		return nil, fmt.Errorf("failed to list RKE2ControlPlanes: %w", err)
	}
	clusterOf, planeOf := byKey(clusters.Items), byKey(planes.Items)
	var out []*cluster
	for _, key := range keys {
		c := &cluster{key: key, object: clusterOf[key]}
		if c.object != nil {
			if plane, ok := scope.ControlPlaneOf(c.object); ok {
				c.plane = planeOf[plane]
			}
		}
		out = append(out, c)
	}
	return out, nil
}

func readOne(ctx context.Context, r client.Reader, key client.ObjectKey) (*cluster, error) {
	c, object, plane := &cluster{key: key}, &clusterv1.Cluster{}, &controlplanev1.RKE2ControlPlane{}
	if err := r.Get(ctx, key, object); err != nil {
		return c, unlessMissing(err, "Cluster", key)
	}
	c.object = object
	planeKey, ok := scope.ControlPlaneOf(object)
	if !ok {
		return c, nil
	}
	if err := r.Get(ctx, planeKey, plane); err != nil {
		return c, unlessMissing(err, "RKE2ControlPlane", planeKey)
	}
	c.plane = plane
	return c, nil
}

func unlessMissing(err error, kind string, key client.ObjectKey) error {
	if operate.IsMissing(err) {
		return nil
	}
	return fmt.Errorf("failed to read %s %s: %w", kind, key, err)
}

// readWithWorkers is read with the groups of workers.
func readWithWorkers(ctx context.Context, r client.Reader, keys []client.ObjectKey) ([]*cluster, error) {
	clusters, err := read(ctx, r, keys)
	if err != nil {
		return nil, err
	}
	all, err := workers.List(ctx, r, covering(keys)...)
	if err != nil {
		return nil, err
	}
	groups := map[client.ObjectKey][]*workers.Group{}
	for _, g := range all {
		key := client.ObjectKey{Namespace: g.GetNamespace(), Name: g.Cluster}
		groups[key] = append(groups[key], g)
	}
	for _, c := range clusters {
		c.groups = groups[c.key]
	}
	return clusters, nil
}

func (c *cluster) readMachines(ctx context.Context, r client.Reader) error {
	list := &clusterv1.MachineList{}
	if err := r.List(ctx, list, covering([]client.ObjectKey{c.key})...); err != nil {
		return fmt.Errorf("failed to list Machines: %w", err)
	}
	c.machines = list.Items
	return nil
}

// covering returns the options for the smallest list with the objects of all Clusters.
func covering(keys []client.ObjectKey) []client.ListOption {
	namespace := keys[0].Namespace
	switch {
	case len(keys) == 1:
		return []client.ListOption{client.InNamespace(namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: keys[0].Name}}
	case slices.ContainsFunc(keys, func(key client.ObjectKey) bool { return key.Namespace != namespace }):
		return nil
	default:
		return []client.ListOption{client.InNamespace(namespace)}
	}
}

func byKey[T any, P interface {
	*T
	client.Object
}](items []T) map[client.ObjectKey]P {
	out := map[client.ObjectKey]P{}
	for i := range items {
		out[client.ObjectKeyFromObject(P(&items[i]))] = &items[i]
	}
	return out
}
