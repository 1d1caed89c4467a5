package metal3

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// reuseLabel is the label with which Metal3's provider reserves a released host.
const reuseLabel = "infrastructure.cluster.x-k8s.io/node-reuse"

// Upgrade is the scenario metal3-upgrade.
var Upgrade = harness.Scenario{
	Name: "metal3-upgrade",
	Purpose: "Metal3's real provider creates three servers and a worker from the Metal3 template. An upgrade with `maxSurge: 0` reuses " +
		"the hosts, although another host is free. Then a host hangs, the template's MachineHealthCheck has its server replaced, and the " +
		"cluster is deleted.",
	Setup: harness.Setup{Metal3: true},
	Play: func(ctx context.Context, r *harness.Run) {
		c := create(ctx, r, harness.Spec{Name: "metal", Servers: 3, Workers: 1, Version: harness.VersionOld}, 1,
			clusterctl.Config{"CONTROL_PLANE_MAX_SURGE": "0", "NODE_REUSE": "true"})
		upgradeOnSameHosts(ctx, c)
		remediate(ctx, c)
		checkIdentities(ctx, c)
		c.CheckReplaced(c.Spec.Servers + 1)
		c.Conclude(ctx, "Servers of Metal3 are replaced on their hosts")
		deleteCluster(ctx, c)
	},
}

func upgradeOnSameHosts(ctx context.Context, c *harness.Cluster) {
	r, began := c.Run, time.Now()
	before := slices.Sorted(maps.Keys(hostsInUse(ctx, r)))
	reserved := followReservations(ctx, c)
	c.Upgrade(ctx)
	r.Figure(timeline.Took("upgrade of three servers", time.Since(began)))
	after := slices.Sorted(maps.Keys(hostsInUse(ctx, r)))
	r.Check("hosts", "the new servers have the hosts of the old ones", slices.Equal(before, after), "before %v, after %v", before, after)
	// Without a reservation, the provider chooses at random, and may choose the same hosts.
	hosts := reserved()
	r.Check("hosts", "the provider could read nodeReuse, and reserved each host", len(hosts) == c.Spec.Servers, "reserved %v", hosts)
	most := timeline.MostServers(r.Log.Events())
	r.Check("control plane", "never more servers than desired", most == c.Spec.Servers, "at most %d servers at once", most)
}

// followReservations watches the hosts until stop is called. stop returns those that were reserved for the control plane.
func followReservations(ctx context.Context, c *harness.Cluster) (stop func() []string) {
	ctx, cancel := context.WithCancel(ctx)
	reserved := map[string]bool{}
	var watch sync.WaitGroup
	watch.Go(func() {
		// If the watch fails, reservations are missing.
		_ = await.Object(ctx, c.Run.Management, hostList(), func(host *unstructured.Unstructured) bool {
			if host.GetLabels()[reuseLabel] == "cp-"+c.Spec.Name {
				reserved[host.GetName()] = true
			}
			return false
		}, client.InNamespace(harness.Namespace))
	})
	return func() []string {
		cancel()
		watch.Wait()
		return slices.Sorted(maps.Keys(reserved))
	}
}

// remediate freezes a host, because the operator would switch on a host without power. Only the timeouts of the
// template's MachineHealthCheck change, and only until the Machine is replaced.
func remediate(ctx context.Context, c *harness.Cluster) {
	r, victim := c.Run, c.Follower(ctx)
	check := &clusterv1.MachineHealthCheck{}
	harness.Require(r.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: c.Spec.Name + "-servers"}, check))
	setConditions := func(to []clusterv1.UnhealthyNodeCondition) {
		harness.Patch(ctx, r.Management, check, harness.Fields{"spec": harness.Fields{"checks": harness.Fields{"unhealthyNodeConditions": to}}})
	}
	original, short := check.DeepCopy().Spec.Checks.UnhealthyNodeConditions, check.DeepCopy().Spec.Checks.UnhealthyNodeConditions
	for _, condition := range short {
		*condition.TimeoutSeconds = 20
	}
	setConditions(short)

	r.Note("the host of %s hangs", victim.Name)
	c.Disturb(ctx, victim, control.Freeze)
	c.Hurt[victim.Name] = append(slices.Clone(harness.DeadHost), timeline.RuleStep)
	c.WaitRemediated(ctx, victim)
	setConditions(original)
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionNew)
	c.CheckRecord(ctx, victim.Name)
}
