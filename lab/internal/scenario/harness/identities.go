package harness

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// MachineIdentities are the Machine objects of a cluster, by name.
func (c *Cluster) MachineIdentities(ctx context.Context) (map[string]string, error) {
	machines, err := c.ListMachines(ctx)
	out := map[string]string{}
	for _, m := range machines {
		out[m.Name] = string(m.UID)
		if !m.DeletionTimestamp.IsZero() {
			out[m.Name] += " leaving"
		}
	}
	return out, err
}

// CheckMachines records that the Machines of the cluster are those from before.
func (c *Cluster) CheckMachines(ctx context.Context, rule string, before map[string]string) {
	after := Must(c.MachineIdentities(ctx))
	c.Run.CheckNone("machines", rule, Diff(before, after), "%d machines", len(after))
}

// bootTimes reads inside each machine when its first process started, in clock ticks since the computer did.
func (r *Run) bootTimes(ctx context.Context) map[string]string {
	out := map[string]string{}
	for _, name := range Must(r.Lab.MachineNames(ctx)) {
		stat := Must(r.Script(ctx, name, "cat /proc/1/stat"))
		// The second field, the program's name in parentheses, may hold anything; the 22nd is the start (proc(5)).
		fields := strings.Fields(stat[strings.LastIndex(stat, ")")+1:])
		const started = 22 - 3
		if len(fields) <= started {
			Require(fmt.Errorf("look into machine %s: unreadable %q", name, OneLine(stat)))
		}
		out[name] = fields[started]
	}
	return out
}

// NodeIdentities returns the UID of each Node, by name.
func (c *Cluster) NodeIdentities(ctx context.Context) map[string]string {
	list := &corev1.NodeList{}
	Require(c.Workload.List(ctx, list), "list Nodes")
	out := map[string]string{}
	for _, n := range list.Items {
		out[n.Name] = string(n.UID)
	}
	return out
}

// MemberIdentities describes each etcd member, by name: its ID, its address, and whether it is a learner.
func (c *Cluster) MemberIdentities(ctx context.Context) map[string]string {
	out := map[string]string{}
	for _, m := range Must(c.Etcd.Members(ctx, c.Machines.Addresses())) {
		out[m.Name] = fmt.Sprintf("%x at %s, learner %t", m.ID, m.Address, m.Learner)
	}
	return out
}
