package scenario

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// An incident is a cluster with clients in which a failure happens. The file of the scenario contains the failure. This
// file contains the common parts.

// Annotations and finalizers that RKE2 sets on the Node of a server that has joined. The annotation about the member
// exists only with embedded etcd.
const (
	nodeFinalizer    = "wrangler.cattle.io/node"
	memberAnnotation = "etcd.rke2.cattle.io/node-name"
	memberFinalizer  = "wrangler.cattle.io/managed-etcd-controller"
)

// deadHost contains the checks that a server without its host or Node can't pass.
var deadHost = []string{timeline.RuleExcluded, timeline.RulePodsFirst, timeline.RuleNodeReady}

// incident makes a cluster, with pods that need some seconds to stop on its servers (0 for quick pods), and starts
// clients.
func (r *Run) incident(ctx context.Context, s Spec, podSeconds int) *Cluster {
	c := r.Create(ctx, s)
	c.waitNodesSettled(ctx)
	if s.Profile != "" {
		c.allowHostNetwork(ctx)
	}
	if podSeconds > 0 {
		c.runPods(ctx, podSeconds)
	} else {
		c.coverServers(ctx)
	}
	c.startClients(ctx)
	return c
}

// waitNodesSettled waits until RKE2 has set its annotations and finalizers on every Node. This happens after a Node is Ready.
func (c *Cluster) waitNodesSettled(ctx context.Context) {
	require(c.r.WaitFor(ctx, "RKE2 to have settled on every Node", func(ctx context.Context) (bool, string, error) {
		nodes := &corev1.NodeList{}
		err := c.Workload.List(ctx, nodes)
		var rest []string
		for _, n := range nodes.Items {
			if !c.settledOn(&n) {
				rest = append(rest, n.Name)
			}
		}
		return len(rest) == 0, "not yet on " + strings.Join(rest, ", "), err
	}))
}

func (c *Cluster) settledOn(n *corev1.Node) bool {
	if strings.HasPrefix(n.Name, c.Spec.Name+"-workers-") {
		return true
	}
	if c.Spec.Datastore != "" {
		return slices.Contains(n.Finalizers, nodeFinalizer)
	}
	return n.Annotations[memberAnnotation] != "" && slices.Contains(n.Finalizers, memberFinalizer)
}

// follower returns a server with its Node whose member does not lead: without its leader, etcd cannot write for an
// election, 5 to 10 s with RKE2's timing, and no control plane can change that.
func (c *Cluster) follower(ctx context.Context) *clusterv1.Machine {
	return c.serverThat(ctx, "follows", func(m probe.Member) bool { return !m.Leader })
}

// leader returns the server whose member leads.
func (c *Cluster) leader(ctx context.Context) *clusterv1.Machine {
	return c.serverThat(ctx, "leads", func(m probe.Member) bool { return m.Leader })
}

// serverThat returns a server with a Node whose member is a voter of some kind.
func (c *Cluster) serverThat(ctx context.Context, does string, is func(probe.Member) bool) *clusterv1.Machine {
	members, _ := c.Members.Current()
	for _, server := range must(c.servers(ctx)) {
		node := server.Status.NodeRef.Name
		if node != "" && slices.ContainsFunc(members, func(m probe.Member) bool { return m.Node == node && !m.Learner && is(m) }) {
			return &server
		}
	}
	panic(failedStep{fmt.Errorf("no server of %s %s", c.Spec.Name, does)})
}

// deleteMachine deletes a Machine, like a user with kubectl.
func (c *Cluster) deleteMachine(ctx context.Context, m *clusterv1.Machine) {
	c.r.Note("deleting Machine %s", m.Name)
	c.r.Log.Append(timeline.Event{Kind: timeline.DeletionAsked, Machine: m.Name})
	require(c.r.Management.Delete(ctx, m), "delete machine", m.Name)
}

// disturb causes a fault of a server's host, or ends the fault.
func (c *Cluster) disturb(ctx context.Context, m *clusterv1.Machine, fault control.Fault) {
	require(c.r.Lab.Disturb(ctx, m.Spec.InfrastructureRef.Name, fault), string(fault), "the host of Machine", m.Name)
}

// drainFollower deletes a follower, and returns when Cluster API drains its Node and one of its pods has received SIGTERM.
func (c *Cluster) drainFollower(ctx context.Context) *clusterv1.Machine {
	victim := c.follower(ctx)
	c.deleteMachine(ctx, victim)
	c.r.waitEvent(ctx, "a pod of "+victim.Name+" to be evicted", timeline.Event{Kind: timeline.PodTerminating, Node: victim.Status.NodeRef.Name})
	return victim
}

// waitNodeLost waits until Kubernetes reports that the Node of a server is not ready any more.
func (c *Cluster) waitNodeLost(ctx context.Context, m *clusterv1.Machine, since time.Time) {
	c.r.waitEvent(ctx, "the Node of "+m.Name+" to be lost", timeline.Event{At: since, Kind: timeline.NodeNotReady, Node: m.Status.NodeRef.Name})
}

// waitServersGone waits until none of the named servers exists.
func (c *Cluster) waitServersGone(ctx context.Context, names ...string) {
	require(c.r.WaitFor(ctx, "the deleted servers to go", func(ctx context.Context) (bool, string, error) {
		left, err := c.remaining(ctx, names)
		return err == nil && len(left) == 0, fmt.Sprintf("%d are there", len(left)), err
	}))
}

// remaining returns those of the named servers that still exist.
func (c *Cluster) remaining(ctx context.Context, names []string) ([]string, error) {
	machines, err := c.servers(ctx)
	return slices.DeleteFunc(machineNames(machines), func(name string) bool { return !slices.Contains(names, name) }), err
}

// machineNames returns the names of Machines.
func machineNames(machines []clusterv1.Machine) []string {
	var out []string
	for _, m := range machines {
		out = append(out, m.Name)
	}
	return out
}

// waitEvent waits until the run's log has an event after want.At with the other fields that want sets. Detail is a part of
// the event's text.
func (r *Run) waitEvent(ctx context.Context, what string, want timeline.Event) {
	is := func(e timeline.Event) bool {
		return e.At.After(want.At) && e.Kind == want.Kind && strings.Contains(e.Detail, want.Detail) &&
			e.Machine == cmp.Or(want.Machine, e.Machine) && e.Node == cmp.Or(want.Node, e.Node) &&
			e.Object == cmp.Or(want.Object, e.Object) && e.Version == cmp.Or(want.Version, e.Version)
	}
	require(r.WaitFor(ctx, what, func(context.Context) (bool, string, error) {
		return slices.ContainsFunc(r.Log.Events(), is), "not yet", nil
	}))
}

// waitRollout waits until the first server of the newer version has been created.
func (r *Run) waitRollout(ctx context.Context) {
	r.waitEvent(ctx, "a replacement to be created", timeline.Event{Kind: timeline.MachineCreated, Version: versionNew})
}

// interventionKinds are the events that the control plane provider causes where no user deletes or creates servers.
var interventionKinds = []timeline.Kind{
	timeline.MachineCreated, timeline.MachineDeleting, timeline.MachineGone, timeline.HookReleased,
	timeline.NodeExcluded, timeline.NodeRemoveAsked, timeline.MemberGone,
}

// interventions returns the interventions after some moment for which about is true, in words.
func (r *Run) interventions(since time.Time, about func(timeline.Event) bool) []string {
	var out []string
	for _, e := range r.Log.Events() {
		if e.At.After(since) && slices.Contains(interventionKinds, e.Kind) && about(e) {
			out = append(out, strings.TrimSpace(fmt.Sprintf("%s %s%s %s", e.Kind, e.Machine, e.Node, e.Object)))
		}
	}
	return out
}

// end waits until the cluster is complete again, and holds the run to what each incident promises.
func (c *Cluster) end(ctx context.Context, version string) {
	c.WaitComplete(ctx, c.Spec.Servers, version)
	c.r.Figure(timeline.Took("from the first change to a complete cluster", time.Since(c.began)))
	c.conclude(ctx, c.Spec.Name)
}

// conclude finishes a complete cluster, records in which order servers have left, and draws the page.
func (c *Cluster) conclude(ctx context.Context, title string) {
	c.finish(ctx)
	c.r.Add(c.leaving(ctx)...)
	c.drawPage(title)
}

// finish ends the clients of a complete cluster, and records what every scenario promises.
func (c *Cluster) finish(ctx context.Context) {
	c.WaitNodesGone(ctx)
	c.clients.finish(ctx, c.r)
	c.CheckMembers(ctx)
	c.checkVoters(ctx)
}

// leaving returns the findings about servers that left, without those that a hurt server can't pass.
func (c *Cluster) leaving(ctx context.Context) []timeline.Finding {
	if c.EtcdLogs != nil {
		c.EtcdLogs.Read(ctx)
	}
	return slices.DeleteFunc(timeline.CheckLeaving(c.r.Log.Events()), func(f timeline.Finding) bool {
		return slices.Contains(c.hurt[f.Subject], f.Rule)
	})
}

// annotate sets an annotation in the management cluster. nil removes the annotation.
func (c *Cluster) annotate(ctx context.Context, o client.Object, key string, value any) {
	patch(ctx, c.r.Management, o, annotation(key, value))
}

func annotation(key string, value any) fields {
	return fields{"metadata": fields{"annotations": fields{key: value}}}
}
