package vip

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/address"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Address is the endpoint of the only cluster of a lab. Manifests contain the address before it is reserved.
var Address = machine.FirstServiceAddress.String()

// longestRun is longer than any soak test.
const longestRun = 30 * 24 * time.Hour

// BehindVirtualAddress returns the spec with Address as its endpoint, and without a load balancer.
func BehindVirtualAddress(s harness.Spec) harness.Spec {
	s.Balancer, s.Endpoint = harness.VirtualAddress, Address
	return s
}

// OnAddress runs a verb of package address on a host, and returns the time of its success.
func OnAddress(ctx context.Context, r *harness.Run, host, verb string) (time.Time, error) {
	output, err := r.Script(ctx, host, fmt.Sprintf("exec %s %s %s", address.Applet, verb, Address))
	if err != nil {
		return time.Time{}, err
	}
	return time.Parse(time.RFC3339Nano, output)
}

// FollowAddress records until ctx ends when a server takes or drops the address.
func FollowAddress(ctx context.Context, c *harness.Cluster) {
	followed := map[string]bool{}
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		servers, _ := c.Servers(ctx) // after an error, the next look finds them
		for _, m := range servers {
			if !followed[m.Name] {
				followed[m.Name] = true
				go followAddressOn(ctx, c, &m)
			}
		}
	}, harness.PollPeriod)
}

// followAddressOn returns when the Machine is gone. A host that does not run has no address.
func followAddressOn(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine) {
	// Without a deadline, a command ends after 30 s, which would look like a host that is off.
	ctx, cancel := context.WithTimeout(ctx, longestRun)
	defer cancel()
	host, log := m.Spec.InfrastructureRef.Name, c.Run.Log
	gone := func(e timeline.Event) bool { return e.Kind == timeline.MachineGone && e.Machine == m.Name }
	for ctx.Err() == nil && !slices.ContainsFunc(log.Events(), gone) {
		taken, err := OnAddress(ctx, c.Run, host, address.AwaitTaken)
		if err != nil {
			_ = await.Duration(ctx, harness.PollPeriod)
			continue
		}
		log.Append(timeline.Event{Kind: timeline.AddressTaken, Machine: m.Name, At: taken})
		dropped, _ := OnAddress(ctx, c.Run, host, address.AwaitDropped)
		log.Append(timeline.Event{Kind: timeline.AddressDropped, Machine: m.Name, At: dropped})
	}
}
