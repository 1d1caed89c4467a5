package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/metrics"
)

const (
	// atOnce is the number of clusters that are created simultaneously. With more, most
	// writes of Cluster API fail because of conflicts.
	atOnce = 15
	// deletedAtOnce is the number of clusters that are deleted simultaneously. Cluster API
	// checks each of these clusters every 5 seconds.
	deletedAtOnce = 50
	// poll is the interval at which the end of a phase is checked.
	poll = time.Second
)

func (r *run) create(ctx context.Context) error {
	for i := range r.options.created() {
		if err := r.awaitReady(ctx, 0, i, r.program.from, atOnce); err != nil {
			return err
		}
		for _, object := range r.program.objects(clusterName(i), r.options.Workers) {
			if err := r.client.Create(ctx, object); err != nil {
				return fmt.Errorf("create %T %s: %w", object, object.GetName(), err)
			}
		}
	}
	return r.awaitAll(ctx, r.options.created())
}

// awaitAll returns when all servers and workers of a number of clusters are ready.
func (r *run) awaitAll(ctx context.Context, clusters int) error {
	if err := r.awaitReady(ctx, 0, clusters, r.program.from, 0); err != nil {
		return err
	}
	return until(ctx, func() (string, error) {
		list := &clusterv1.MachineDeploymentList{}
		if err := r.client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return "", err
		}
		missing := clusters * r.options.Workers
		for i := range list.Items {
			missing -= int(ptr.Deref(list.Items[i].Status.ReadyReplicas, 0))
		}
		if missing == 0 {
			return "", nil
		}
		return fmt.Sprintf("%d workers are not ready", missing), nil
	})
}

func (r *run) restart(ctx context.Context) error {
	if err := r.startProgram(context.WithoutCancel(ctx)); err != nil {
		return err
	}
	return r.awaitIdle(ctx)
}

// awaitIdle returns when the program is connected to all clusters and has had no
// work for two polls.
func (r *run) awaitIdle(ctx context.Context) error {
	idle := 0
	return until(ctx, func() (string, error) {
		_, connected, busy, err := r.scrape(ctx)
		idle++
		if connected < r.options.Clusters || busy > 0 {
			idle = 0
		}
		if idle == 2 {
			return "", err
		}
		return fmt.Sprintf("connected to %d clusters, %.0f reconciles are queued", connected, busy), err
	})
}

// awaitIdleCore returns when Cluster API is connected to all clusters, and has had an empty queue for some polls.
func (r *run) awaitIdleCore(ctx context.Context) error {
	idle := 0
	return until(ctx, func() (string, error) {
		m, err := metrics.Read(ctx, nil, fmt.Sprintf("%s:%d", address, coreMetricsPort), time.Minute)
		connected, queued := int(m.Sum("capi_cluster_cache_connection_up")), m.Sum("workqueue_depth")
		idle++
		if connected < r.options.Clusters || queued > 0 {
			idle = 0
		}
		if idle == 3 {
			return "", err
		}
		return fmt.Sprintf("Cluster API is connected to %d clusters, %.0f reconciles are queued", connected, queued), err
	})
}

func (r *run) upgrade(ctx context.Context, first, number int) error {
	r.machines.bootTime.Store(int64(r.options.Boot))
	for i := first; i < first+number; i++ {
		patch := client.RawPatch("application/merge-patch+json", []byte(`{"spec":{"version":"`+r.program.to+`"}}`))
		if err := r.client.Patch(ctx, r.program.object(controlPlaneGroup, r.program.controlPlane, clusterName(i), nil), patch); err != nil {
			return fmt.Errorf("upgrade %s: %w", clusterName(i), err)
		}
		// Real rollouts do not begin at the same moment. Otherwise all servers would join at once.
		if err := await.Duration(ctx, r.options.Boot/time.Duration(number)); err != nil {
			return err
		}
	}
	return r.awaitReady(ctx, first, number, r.program.to, 0)
}

// reach makes the first clusters reachable or unreachable, and returns when all control planes show that.
func (r *run) reach(ctx context.Context, reachable bool) error {
	for i := range r.options.Unreachable {
		if err := r.fleet.Reach(clusterName(i), reachable); err != nil {
			return err
		}
	}
	return r.awaitControlPlanes(ctx, 0, r.options.Unreachable, 0, func(controlPlane map[string]any) bool { return showsOutage(controlPlane) != reachable })
}

// showsOutage reports whether the verdict or a condition of a control plane says that the cluster is unreachable.
func showsOutage(controlPlane map[string]any) bool {
	cause, _, _ := unstructured.NestedString(controlPlane, "status", "verdict", "cause")
	field, _, _ := unstructured.NestedFieldNoCopy(controlPlane, "status", "conditions")
	conditions, _ := field.([]any)
	return cause == "Unreachable" || slices.ContainsFunc(conditions, func(c any) bool { return c.(map[string]any)["reason"] == "ConnectionDown" })
}

// awaitReady returns when all servers of the given control planes run a version, except
// of some control planes.
func (r *run) awaitReady(ctx context.Context, first, number int, version string, except int) error {
	return r.awaitControlPlanes(ctx, first, number, except, func(controlPlane map[string]any) bool { return upToDate(controlPlane, version) })
}

func (r *run) awaitControlPlanes(ctx context.Context, first, number, except int, isDone func(controlPlane map[string]any) bool) error {
	if number <= except {
		return nil
	}
	return until(ctx, func() (string, error) {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(r.program.kind())
		// A copy of all control planes at each poll would need much of the computer's CPU time.
		if err := r.client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
			return "", err
		}
		ready := map[string]bool{}
		for _, item := range list.Items {
			ready[item.GetName()] = isDone(item.Object)
		}
		var pending []string
		for i := first; i < first+number; i++ {
			if name := clusterName(i); !ready[name] {
				pending = append(pending, name)
			}
		}
		if len(pending) <= except {
			return "", nil
		}
		return fmt.Sprintf("%d control planes are not done, such as %s", len(pending), pending[0]), nil
	})
}

// upToDate reports whether all servers run a version. The control plane comes from a
// cache and may be older than the last upgrade.
func upToDate(controlPlane map[string]any, version string) bool {
	desired, _, _ := unstructured.NestedString(controlPlane, "spec", "version")
	generation, _, _ := unstructured.NestedInt64(controlPlane, "metadata", "generation")
	observed, _, _ := unstructured.NestedInt64(controlPlane, "status", "observedGeneration")
	for _, field := range []string{"replicas", "upToDateReplicas", "readyReplicas"} {
		if n, _, _ := unstructured.NestedInt64(controlPlane, "status", field); n != Servers {
			return false
		}
	}
	return observed >= generation && desired == version
}

func (r *run) delete(ctx context.Context) error {
	return until(ctx, func() (string, error) {
		list := &clusterv1.ClusterList{}
		if err := r.client.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil || len(list.Items) == 0 {
			return "", err
		}
		slices.SortFunc(list.Items, func(a, b clusterv1.Cluster) int { return strings.Compare(a.Name, b.Name) })
		for i := range min(len(list.Items), deletedAtOnce) {
			if !list.Items[i].DeletionTimestamp.IsZero() {
				continue
			}
			if err := r.client.Delete(ctx, list.Items[i].DeepCopy()); client.IgnoreNotFound(err) != nil {
				return err.Error(), nil //nolint:nilerr // requests can time out while many clusters are deleted
			}
		}
		return fmt.Sprintf("%d clusters exist, such as %s", len(list.Items), list.Items[0].Name), nil
	})
}

// until calls check until check returns neither a missing condition nor an error.
func until(ctx context.Context, check func() (missing string, err error)) error {
	for {
		missing, err := check()
		if err != nil || missing == "" {
			return err
		}
		if err := await.Duration(ctx, poll); err != nil {
			return errors.Join(errors.New(missing), err)
		}
	}
}
