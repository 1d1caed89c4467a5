package harness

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

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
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

// DeadHost contains the checks that a server without its host or Node can't pass.
var DeadHost = []string{timeline.RuleExcluded, timeline.RulePodsFirst, timeline.RuleNodeReady}

// Incident makes a cluster, with pods that need some seconds to stop on its servers (0 for quick pods), and starts
// clients.
func (r *Run) Incident(ctx context.Context, s Spec, podSeconds int) *Cluster {
	c := r.Create(ctx, s)
	c.WaitNodesSettled(ctx)
	if s.Profile != "" {
		c.allowHostNetwork(ctx)
	}
	if podSeconds > 0 {
		c.RunPods(ctx, podSeconds)
	} else {
		c.CoverServers(ctx)
	}
	c.StartClients(ctx)
	return c
}

// WaitNodesSettled waits until RKE2 has set its annotations and finalizers on every Node. This happens after a Node is Ready.
func (c *Cluster) WaitNodesSettled(ctx context.Context) {
	Require(c.Run.WaitFor(ctx, "RKE2 to have settled on every Node", func(ctx context.Context) (bool, string, error) {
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
	// On a host of a pool, a Node does not have the name of its Machine.
	if strings.HasPrefix(cmp.Or(n.Annotations[clusterv1.MachineAnnotation], n.Name), c.Spec.Name+"-workers-") {
		return true
	}
	if c.Spec.Datastore != "" {
		return slices.Contains(n.Finalizers, nodeFinalizer)
	}
	return n.Annotations[memberAnnotation] != "" && slices.Contains(n.Finalizers, memberFinalizer)
}

// Follower returns a server with its Node whose member does not lead: without its leader, etcd cannot write for an
// election, 5 to 10 s with RKE2's timing, and no control plane can change that.
func (c *Cluster) Follower(ctx context.Context) *clusterv1.Machine {
	return c.serverThat(ctx, "follows", func(m probe.Member) bool { return !m.Leader })
}

// Leader returns the server whose member leads.
func (c *Cluster) Leader(ctx context.Context) *clusterv1.Machine {
	return c.serverThat(ctx, "leads", func(m probe.Member) bool { return m.Leader })
}

// serverThat returns a server with a Node whose member is a voter of some kind.
func (c *Cluster) serverThat(ctx context.Context, does string, is func(probe.Member) bool) *clusterv1.Machine {
	members, _ := c.Members.Current()
	for _, server := range Must(c.Servers(ctx)) {
		node := server.Status.NodeRef.Name
		if node != "" && slices.ContainsFunc(members, func(m probe.Member) bool { return m.Node == node && !m.Learner && is(m) }) {
			return &server
		}
	}
	panic(FailedStep{fmt.Errorf("no server of %s %s", c.Spec.Name, does)})
}

// DeleteMachine deletes a Machine, like a user with kubectl.
func (c *Cluster) DeleteMachine(ctx context.Context, m *clusterv1.Machine) {
	c.Run.Note("deleting Machine %s", m.Name)
	c.Run.Log.Append(timeline.Event{Kind: timeline.DeletionAsked, Machine: m.Name})
	Require(c.Run.Management.Delete(ctx, m), "delete machine", m.Name)
}

// Disturb causes a fault of a server's host, or ends the fault.
func (c *Cluster) Disturb(ctx context.Context, m *clusterv1.Machine, fault control.Fault) {
	Require(c.Run.Lab.Disturb(ctx, m.Spec.InfrastructureRef.Name, fault), string(fault), "the host of Machine", m.Name)
	if fault == control.Kill && c.Run.Setup.PowerLosses {
		c.Run.reportPowerLoss(ctx, m.Spec.InfrastructureRef.Name)
	}
}

// WaitServersGone waits until none of the named servers exists.
func (c *Cluster) WaitServersGone(ctx context.Context, names ...string) {
	Require(c.Run.WaitFor(ctx, "the deleted servers to go", func(ctx context.Context) (bool, string, error) {
		left, err := c.Remaining(ctx, names)
		return err == nil && len(left) == 0, fmt.Sprintf("%d are there", len(left)), err
	}))
}

// Remaining returns those of the named servers that still exist.
func (c *Cluster) Remaining(ctx context.Context, names []string) ([]string, error) {
	machines, err := c.Servers(ctx)
	return slices.DeleteFunc(MachineNames(machines), func(name string) bool { return !slices.Contains(names, name) }), err
}

// MachineNames returns the names of Machines.
func MachineNames(machines []clusterv1.Machine) []string {
	var out []string
	for _, m := range machines {
		out = append(out, m.Name)
	}
	return out
}

// WaitEvent waits until the run's log has an event after want.At with the other fields that want sets. Detail is a part of
// the event's text.
func (r *Run) WaitEvent(ctx context.Context, what string, want timeline.Event) {
	is := func(e timeline.Event) bool {
		return e.At.After(want.At) && e.Kind == want.Kind && strings.Contains(e.Detail, want.Detail) &&
			e.Machine == cmp.Or(want.Machine, e.Machine) && e.Node == cmp.Or(want.Node, e.Node) &&
			e.Object == cmp.Or(want.Object, e.Object) && e.Version == cmp.Or(want.Version, e.Version)
	}
	Require(r.WaitFor(ctx, what, func(context.Context) (bool, string, error) {
		return slices.ContainsFunc(r.Log.Events(), is), "not yet", nil
	}))
}

// interventionKinds are the events that the control plane provider causes where no user deletes or creates servers.
var interventionKinds = []timeline.Kind{
	timeline.MachineCreated, timeline.MachineDeleting, timeline.MachineGone, timeline.HookReleased,
	timeline.NodeExcluded, timeline.NodeRemoveAsked, timeline.MemberGone,
}

// Interventions returns the interventions after some moment for which about is true, in words.
func (r *Run) Interventions(since time.Time, about func(timeline.Event) bool) []string {
	var out []string
	for _, e := range r.Log.Events() {
		if e.At.After(since) && slices.Contains(interventionKinds, e.Kind) && about(e) {
			out = append(out, strings.TrimSpace(fmt.Sprintf("%s %s%s %s", e.Kind, e.Machine, e.Node, e.Object)))
		}
	}
	return out
}

// End waits until the cluster is complete again, and holds the run to what each incident promises.
func (c *Cluster) End(ctx context.Context, version string) {
	c.WaitComplete(ctx, c.Spec.Servers, version)
	c.Run.Figure(timeline.Took("from the first change to a complete cluster", time.Since(c.Began)))
	c.Conclude(ctx, c.Spec.Name)
}

// Conclude finishes a complete cluster, records in which order servers have left, and draws the page.
func (c *Cluster) Conclude(ctx context.Context, title string) {
	c.Finish(ctx)
	c.Run.Add(c.Leaving(ctx)...)
	c.DrawPage(title)
}

// Finish ends the clients of a complete cluster, and records what every scenario promises.
func (c *Cluster) Finish(ctx context.Context) {
	c.WaitNodesGone(ctx)
	c.Clients.Finish(ctx, c.Run)
	c.CheckMembers(ctx)
	c.CheckVoters(ctx)
}

// Leaving returns the findings about servers that left, without those that a hurt server can't pass.
func (c *Cluster) Leaving(ctx context.Context) []timeline.Finding {
	if c.EtcdLogs != nil {
		c.EtcdLogs.Read(ctx)
	}
	return slices.DeleteFunc(timeline.CheckLeaving(c.Run.Log.Events()), func(f timeline.Finding) bool {
		return slices.Contains(c.Hurt[f.Subject], f.Rule)
	})
}

// Annotate sets an annotation in the management cluster. nil removes the annotation.
func (c *Cluster) Annotate(ctx context.Context, o client.Object, key string, value any) {
	Patch(ctx, c.Run.Management, o, Annotation(key, value))
}

// Annotation returns a patch that sets an annotation. A nil value removes the annotation.
func Annotation(key string, value any) Fields {
	return Fields{"metadata": Fields{"annotations": Fields{key: value}}}
}

// WaitNone waits until steps succeed and find no fault.
func (c *Cluster) WaitNone(ctx context.Context, what string, faults func(context.Context) []string) {
	Require(c.Run.WaitFor(ctx, what, func(ctx context.Context) (bool, string, error) {
		var found []string
		err := Attempt(func() { found = faults(ctx) })
		return len(found) == 0, strings.Join(found, "; "), err
	}))
}

// WaitOnHost waits until a script succeeds on a host, which may still be booting.
func (c *Cluster) WaitOnHost(ctx context.Context, m *clusterv1.Machine, what, script string) {
	c.WaitNone(ctx, what+" on "+m.Name, func(ctx context.Context) []string {
		c.OnServer(ctx, m, script)
		return nil
	})
}

// AwaitWait waits until the status of the current spec has a wait of a rule.
func (c *Cluster) AwaitWait(ctx context.Context, rule string) (found controlplanev1.Wait) {
	c.WaitNone(ctx, "the rule "+rule+" of "+c.Spec.Name, func(ctx context.Context) []string {
		plane, others := c.TypedPlane(ctx), []string{"no such wait"}
		for _, found = range plane.Status.Waits {
			if found.Rule == rule && plane.Status.ObservedGeneration == plane.Generation {
				return nil
			}
			others = append(others, found.Message)
		}
		return others
	})
	return found
}
