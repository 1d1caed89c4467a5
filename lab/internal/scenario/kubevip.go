package scenario

import (
	"context"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// gapOfVirtualAddress is the target for the longest silence of a client behind kube-vip.
const gapOfVirtualAddress = 10 * time.Second

var kubeVIP = Scenario{
	Name: "kube-vip",
	Purpose: "The real kube-vip of the template reaches the API through another server. The holder of the address is deleted, " +
		"and its host is slow to go. Then three servers become one, and the holder is the last to leave.",
	Image: kubeVIPImage,
	play:  playKubeVIP,
}

func playKubeVIP(ctx context.Context, r *Run) {
	c := r.incident(ctx, Spec{Name: "vip", Servers: 3, Version: versionOld, MaxSurge: 1}.withKubeVIP(), 0)
	defer c.watchKubeVIP(ctx)()
	c.deleteHolderWithSlowHost(ctx)
	c.WaitComplete(ctx, 3, versionOld)
	c.waitKubeVIP(ctx)

	// Drover removes marked servers first. No kube-vip goes through the newest server, so the address stays meanwhile.
	holder := c.holder(ctx)
	others := slices.DeleteFunc(c.oldestFirst(ctx), func(m clusterv1.Machine) bool { return m.Name == holder.Name })
	first := &others[len(others)-1]
	c.annotate(ctx, first, clusterv1.DeleteMachineAnnotation, "")
	r.Note("setting the number of servers to 1")
	c.PatchPlane(ctx, fields{"replicas": int64(1)})
	r.waitEvent(ctx, "the deletion of "+first.Name, timeline.Event{Kind: timeline.MachineDeleting, Machine: first.Name})
	c.annotate(ctx, holder, clusterv1.DeleteMachineAnnotation, "")
	c.Spec.Servers = 1
	c.end(ctx, versionOld)
	left := timeline.Departures(r.Log.Events())
	r.Check(holder.Name, "left when two servers became one", left[len(left)-1].Machine == holder.Name, "the last was %s", left[len(left)-1].Machine)
}

// slowHost is how long a host runs after the removal of its member. Real providers need minutes.
const slowHost = 45 * time.Second

// deleteHolderWithSlowHost deletes the Machine with the address. Its kube-vip takes part in elections as long as the host runs.
func (c *Cluster) deleteHolderWithSlowHost(ctx context.Context) {
	leaver := c.holder(ctx)
	host := object(labMachineKind, leaver.Spec.InfrastructureRef.Name, nil)
	c.annotate(ctx, host, clusterv1.PausedAnnotation, "")
	c.deleteMachine(ctx, leaver)
	c.r.waitEvent(ctx, "the member to leave", timeline.Event{Kind: timeline.MemberGone, Node: leaver.Status.NodeRef.Name})
	require(await.Duration(ctx, slowHost))
	c.waitNone(ctx, "the address to be on a server that stays", func(context.Context) []string {
		if holders := timeline.Holders(c.r.Log.Events(), time.Now()); len(holders) != 1 || holders[0] == leaver.Name {
			return []string{fmt.Sprint("holders: ", holders)}
		}
		return nil
	})
	c.annotate(ctx, host, clusterv1.PausedAnnotation, nil)
	c.waitServersGone(ctx, leaver.Name)
}

var kubeVIPStatic = Scenario{
	Name: "kube-vip-static",
	Purpose: "The real kube-vip runs as a static pod, with slow timings, its own name of the Lease, and Nodes that are not named " +
		"like their hosts. The holder of the address is deleted.",
	Image: kubeVIPImage,
	play: func(ctx context.Context, r *Run) {
		c := r.incident(ctx, Spec{Name: "static", Servers: 3, Version: versionOld, MaxSurge: 1}.withStaticKubeVIP(), 0)
		defer c.watchKubeVIP(ctx)()
		c.deleteHolder(ctx)
		c.end(ctx, versionOld)
	},
}

var kubeVIPInPlace = Scenario{
	Name: "kube-vip-in-place",
	Purpose: "The holder of the address of the real kube-vip restarts in place: first with a bad flag, which keeps its API server " +
		"away until the revert, and then with a good one.",
	Image: kubeVIPImage,
	play:  playKubeVIPInPlace,
}

func playKubeVIPInPlace(ctx context.Context, r *Run) {
	c := r.startInPlace(ctx, Spec{Name: "vip", Servers: 3, MaxSurge: 1, InPlace: requireInPlace}.withKubeVIP(), 0)
	defer c.watchKubeVIP(ctx)()
	// A bad change reaches only the first server, which is the oldest follower.
	leader := c.leader(ctx)
	first := &slices.DeleteFunc(c.oldestFirst(ctx), func(m clusterv1.Machine) bool { return m.Name == leader.Name })[0]
	c.moveAddress(ctx, first)
	state, began := hostState{versionOld, 1}, time.Now()
	c.askWithFlag(ctx, state, mistakes["apiserver"].value, shortHealthSeconds)
	c.waitAPIDown(ctx, began)
	c.waitHost(ctx, hostState{version: versionOld})
	c.checkWaits(ctx, "revert")
	restarts := timeline.Count(r.Log.Events(), began, func(e timeline.Event) bool { return stops(e) && e.Machine == first.Name })
	r.Check(first.Name, "the holder got the bad flag", restarts > 0, "%d restarts", restarts)

	c.askWithFlag(ctx, state, "audit-log-maxage=31", nil)
	r.Figure(timeline.Took("corrected change", c.reach(ctx, state)))
	c.checkNothingLeft(ctx)
	c.end(ctx, "The holder of the address restarts in place")
}

func (c *Cluster) oldestFirst(ctx context.Context) []clusterv1.Machine {
	return slices.SortedFunc(slices.Values(must(c.servers(ctx))), func(a, b clusterv1.Machine) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
}

// watchKubeVIP follows the address, and returns the check of the order. Defer the check: it explains a run that is stuck.
func (c *Cluster) watchKubeVIP(ctx context.Context) (check func()) {
	c.clients.gap = gapOfVirtualAddress
	c.followAddress(ctx)
	c.waitKubeVIP(ctx)
	return func() { c.r.Add(timeline.CheckAddress(c.r.Log.Events(), probe.Supervisor)...) }
}

// waitKubeVIP waits until kube-vip runs on every server.
func (c *Cluster) waitKubeVIP(ctx context.Context) {
	c.waitNone(ctx, "kube-vip on every server", func(ctx context.Context) (missing []string) {
		pods := &corev1.PodList{}
		require(c.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem), client.MatchingLabels(kubeVIPLabels)))
		for _, m := range must(c.servers(ctx)) {
			if !slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool {
				containers := p.Status.ContainerStatuses
				return p.Spec.NodeName == m.Status.NodeRef.Name && len(containers) > 0 && containers[0].State.Running != nil
			}) {
				missing = append(missing, "not on "+m.Name)
			}
		}
		return missing
	})
}

// moveAddress makes a server the holder of the Lease, and returns when only this server has the address.
func (c *Cluster) moveAddress(ctx context.Context, to *clusterv1.Machine) {
	c.r.Note("giving the address to %s", to.Name)
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: kubeVIPLease}}
	c.waitNone(ctx, "the address to move", func(ctx context.Context) []string {
		holders := timeline.Holders(c.r.Log.Events(), time.Now())
		if slices.Equal(holders, []string{to.Name}) {
			return nil
		}
		patch(ctx, c.Workload, lease, fields{"spec": fields{"holderIdentity": to.Status.NodeRef.Name}})
		return []string{fmt.Sprint("holders: ", holders)}
	})
	c.waitKubeVIP(ctx)
}
