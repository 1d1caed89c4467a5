package scenario

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/address"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// virtualAddress is the endpoint of the only cluster of a laboratory. Manifests contain the address before it is reserved.
var virtualAddress = machine.FirstServiceAddress.String()

const (
	// takeoverTime is how long keepalived waits for the holder by default.
	takeoverTime = 3 * time.Second
	// longestRun is longer than any soak test.
	longestRun = 30 * 24 * time.Hour
)

var addressStays = Scenario{
	Name: "address-stays",
	Purpose: "A virtual address moves only when its host is gone, as with keepalived without a check. The holder is deleted. " +
		"Drover confirms the removal of the member without the endpoint, and releases the host.",
	play: playAddressStays,
}

func playAddressStays(ctx context.Context, r *Run) {
	go r.keepAddress(ctx)
	c := r.incident(ctx, Spec{Name: "stays", Servers: 3, Version: versionOld, MaxSurge: 1}.behindVirtualAddress(), 0)
	c.followAddress(ctx)
	holder := c.deleteHolder(ctx)
	c.end(ctx, versionOld)
	// Otherwise, Drover would have had an endpoint all the time.
	kept := timeline.Violations(timeline.CheckAddress(r.Log.Events(), ""))
	r.Check(holder.Name, "kept the address beyond the removal of its member", len(kept) == 1 && kept[0].Subject == holder.Name, "%v", kept)
}

func (s Spec) behindVirtualAddress() Spec {
	s.Balancer, s.Endpoint = VirtualAddress, virtualAddress
	return s
}

// keepAddress gives the address to the oldest host, until ctx ends. The state of RKE2 does not count.
func (r *Run) keepAddress(ctx context.Context) {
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
		if _, err := r.onAddress(ctx, hosts[0], address.Take); err == nil {
			holder = hosts[0]
		}
	}, pollPeriod)
}

// onAddress runs a verb of package address on a host, and returns the time of its success.
func (r *Run) onAddress(ctx context.Context, host, verb string) (time.Time, error) {
	output, err := r.script(ctx, host, fmt.Sprintf("exec %s %s %s", address.Applet, verb, virtualAddress))
	if err != nil {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339Nano, output)
}

// followAddress records until ctx ends when a server takes or drops the address.
func (c *Cluster) followAddress(ctx context.Context) {
	followed := map[string]bool{}
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		servers, _ := c.servers(ctx) // after an error, the next look finds them
		for _, m := range servers {
			if !followed[m.Name] {
				followed[m.Name] = true
				go c.followAddressOn(ctx, &m)
			}
		}
	}, pollPeriod)
}

// followAddressOn returns when the Machine is gone. A host that does not run has no address.
func (c *Cluster) followAddressOn(ctx context.Context, m *clusterv1.Machine) {
	// Without a deadline, a command ends after 30 s, which would look like a host that is off.
	ctx, cancel := context.WithTimeout(ctx, longestRun)
	defer cancel()
	host, log := m.Spec.InfrastructureRef.Name, c.r.Log
	gone := func(e timeline.Event) bool { return e.Kind == timeline.MachineGone && e.Machine == m.Name }
	for ctx.Err() == nil && !slices.ContainsFunc(log.Events(), gone) {
		taken, err := c.r.onAddress(ctx, host, address.AwaitTaken)
		if err != nil {
			_ = await.Duration(ctx, pollPeriod)
			continue
		}
		log.Append(timeline.Event{Kind: timeline.AddressTaken, Machine: m.Name, At: taken})
		dropped, _ := c.r.onAddress(ctx, host, address.AwaitDropped)
		log.Append(timeline.Event{Kind: timeline.AddressDropped, Machine: m.Name, At: dropped})
	}
}

// holder waits until exactly one server has the address, and returns this server.
func (c *Cluster) holder(ctx context.Context) *clusterv1.Machine {
	m := &clusterv1.Machine{}
	require(c.r.WaitFor(ctx, "one holder of the address", func(ctx context.Context) (bool, string, error) {
		holders := timeline.Holders(c.r.Log.Events(), time.Now())
		if len(holders) != 1 {
			return false, fmt.Sprint("holders: ", holders), nil
		}
		return true, "", c.r.Management.Get(ctx, client.ObjectKey{Namespace: namespace, Name: holders[0]}, m)
	}))
	return m
}

// deleteHolder deletes the Machine with the address, and returns when the Machine is gone.
func (c *Cluster) deleteHolder(ctx context.Context) *clusterv1.Machine {
	holder, began := c.holder(ctx), time.Now()
	c.deleteMachine(ctx, holder)
	c.waitServersGone(ctx, holder.Name)
	c.r.Figure(timeline.Took("deletion of the holder", time.Since(began)))
	return holder
}
