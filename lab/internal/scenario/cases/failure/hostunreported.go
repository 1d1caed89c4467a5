package failure

import (
	"context"
	"fmt"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// HostUnreported is the scenario host-unreported.
var HostUnreported = harness.Scenario{
	Name: "host-unreported",
	Purpose: "The second server joins and votes before the infrastructure provider reports the host, and a user deletes its " +
		"Machine at once. The user deletes the next such Machine after its Node has registered, and that server is drained. " +
		"Each host is released only after the etcd member is removed.",
	Play: playHostUnreported,
}

// unreportedFor is how long a host runs before the infrastructure provider reports the host. A server joins in less
// time.
const unreportedFor = 90 * time.Second

func playHostUnreported(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "unreported", Servers: 1, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30}, 0)
	first := c.Leader(ctx)
	useSlowHosts(ctx, c)
	victim := strangerOf(ctx, c, first.Name)
	c.DeleteMachine(ctx, victim)
	c.WaitServersGone(ctx, victim.Name)
	if !hadNode(r, victim.Name) {
		r.Note("%s has left before its Node registered", victim.Name)
		c.Hurt[victim.Name] = harness.DeadHost
	}
	registered := strangerOf(ctx, c, first.Name)
	r.WaitEvent(ctx, "the Node of "+registered.Name, timeline.Event{Kind: timeline.NodeReady, Node: registered.Name})
	c.PlacePod(ctx, registered.Name)
	c.DeleteMachine(ctx, registered)
	c.WaitServersGone(ctx, registered.Name)
	c.End(ctx, harness.VersionOld)
	checkMemberFirst(r, victim.Name)
	checkMemberFirst(r, registered.Name)
}

// hadNode reports whether a Node was ever seen. The registration of a new voter races with the deletion of its Machine.
func hadNode(r *harness.Run, name string) bool {
	return slices.ContainsFunc(r.Log.Events(), func(e timeline.Event) bool {
		return e.Node == name && (e.Kind == timeline.NodeReady || e.Kind == timeline.NodeNotReady)
	})
}

// useSlowHosts has the servers replaced by hosts that are reported late.
func useSlowHosts(ctx context.Context, c *harness.Cluster) {
	name := c.Spec.Name + "-slow"
	harness.Create(ctx, c.Run.Management, harness.Object(harness.LabMachineTemplateKind, name,
		harness.Fields{"template": harness.Fields{"spec": harness.Fields{"reportDelay": unreportedFor.String()}}}))
	c.Run.Note("the servers are to be hosts that are reported %s after they have come up", unreportedFor)
	c.PatchPlane(ctx, harness.Fields{"machineTemplate": harness.Fields{"spec": harness.Fields{
		"infrastructureRef": harness.Ref(harness.LabMachineTemplateKind, name), "deletion": c.Spec.Deletion(),
	}}})
}

// strangerOf waits for a second voter whose Machine has no addresses, and returns its Machine.
func strangerOf(ctx context.Context, c *harness.Cluster, first string) (found *clusterv1.Machine) {
	harness.Require(c.Run.WaitFor(ctx, "a voter whose Machine has no addresses", func(ctx context.Context) (bool, string, error) {
		machines, err := c.Servers(ctx)
		if err != nil {
			return false, "", err
		}
		voters := voters(c)
		for k := range machines {
			if m := &machines[k]; m.Name != first && len(m.Status.Addresses) == 0 && voters == 2 {
				found = m
			}
		}
		return found != nil, fmt.Sprintf("%d machines, %d voters", len(machines), voters), nil
	}))
	return found
}

// voters counts the members that vote.
func voters(c *harness.Cluster) int {
	members, _ := c.Members.Current()
	n := 0
	for _, m := range members {
		if !m.Learner {
			n++
		}
	}
	return n
}

// checkMemberFirst checks that a server's member was removed before its host was released.
func checkMemberFirst(r *harness.Run, machine string) {
	var member time.Time
	released := harness.ReleasedAt(r.Log.Events(), machine)
	for _, d := range timeline.Departures(r.Log.Events()) {
		if d.Machine == machine && len(d.Calls) > 0 {
			member = d.Calls[0].At
		}
	}
	ok := !member.IsZero() && member.Before(released)
	r.Check(machine, "its member went before its host was released", ok, "%s before", released.Sub(member).Round(time.Second))
}
