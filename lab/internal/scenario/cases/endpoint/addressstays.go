package endpoint

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/machine/address"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// takeoverTime is how long keepalived waits for the holder by default.
const takeoverTime = 3 * time.Second

// AddressStays is the scenario address-stays.
var AddressStays = harness.Scenario{
	Name: "address-stays",
	Purpose: "A virtual address moves only when its host is gone, as with keepalived without a check. The holder is deleted. " +
		"Drover confirms the removal of the member without the endpoint, and releases the host.",
	Play: playAddressStays,
}

func playAddressStays(ctx context.Context, r *harness.Run) {
	go keepAddress(ctx, r)
	c := r.Incident(ctx, vip.BehindVirtualAddress(harness.Spec{Name: "stays", Servers: 3, Version: harness.VersionOld, MaxSurge: 1}), 0)
	vip.FollowAddress(ctx, c)
	holder := deleteHolder(ctx, c)
	c.End(ctx, harness.VersionOld)
	// Otherwise, Drover would have had an endpoint all the time.
	kept := timeline.Violations(timeline.CheckAddress(r.Log.Events(), ""))
	r.Check(holder.Name, "kept the address beyond the removal of its member", len(kept) == 1 && kept[0].Subject == holder.Name, "%v", kept)
}

// keepAddress gives the address to the oldest host, until ctx ends. The state of RKE2 does not count.
func keepAddress(ctx context.Context, r *harness.Run) {
	var hosts []string // oldest first
	var holder string
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		current, err := r.Lab.MachineNames(ctx)
		if err != nil {
			return
		}
		hosts = slices.DeleteFunc(hosts, func(host string) bool { return !slices.Contains(current, host) })
		hosts = append(hosts, slices.DeleteFunc(current, func(host string) bool { return slices.Contains(hosts, host) })...)
		if len(hosts) == 0 || hosts[0] == holder || await.Duration(ctx, takeoverTime) != nil {
			return
		}
		if _, err := vip.OnAddress(ctx, r, hosts[0], address.Take); err == nil {
			holder = hosts[0]
		}
	}, harness.PollPeriod)
}

// deleteHolder deletes the Machine with the address, and returns when the Machine is gone.
func deleteHolder(ctx context.Context, c *harness.Cluster) *clusterv1.Machine {
	holder, began := holder(ctx, c), time.Now()
	c.DeleteMachine(ctx, holder)
	c.WaitServersGone(ctx, holder.Name)
	c.Run.Figure(timeline.Took("deletion of the holder", time.Since(began)))
	return holder
}

// holder waits until exactly one server has the address, and returns this server.
func holder(ctx context.Context, c *harness.Cluster) *clusterv1.Machine {
	m := &clusterv1.Machine{}
	harness.Require(c.Run.WaitFor(ctx, "one holder of the address", func(ctx context.Context) (bool, string, error) {
		holders := timeline.Holders(c.Run.Log.Events(), time.Now())
		if len(holders) != 1 {
			return false, fmt.Sprint("holders: ", holders), nil
		}
		return true, "", c.Run.Management.Get(ctx, client.ObjectKey{Namespace: harness.Namespace, Name: holders[0]}, m)
	}))
	return m
}
