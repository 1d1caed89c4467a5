package endpoint

import (
	"context"
	"fmt"
	"slices"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	sigsyaml "sigs.k8s.io/yaml"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/harness/vip"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// kubeVIPLease is the default Lease of kube-vip.
const kubeVIPLease = "plndr-cp-lock"

// gapOfVirtualAddress is the target for the longest silence of a client behind kube-vip.
const gapOfVirtualAddress = 10 * time.Second

// KubeVIP is the scenario kube-vip.
var KubeVIP = harness.Scenario{
	Name: "kube-vip",
	Purpose: "The real kube-vip of the template reaches the API through another server. The holder of the address is deleted, and its " +
		"host runs for 45 more seconds. Then three servers become one, and the holder is the last to leave.",
	Image: vip.KubeVIPImage,
	Play:  playKubeVIP,
}

func playKubeVIP(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, vip.WithKubeVIP(harness.Spec{Name: "vip", Servers: 3, Version: harness.VersionOld, MaxSurge: 1}), 0)
	defer watchKubeVIP(ctx, c)()
	deleteHolderWithSlowHost(ctx, c)
	c.WaitComplete(ctx, 3, harness.VersionOld)
	waitKubeVIP(ctx, c)

	// Drover removes marked servers first. No kube-vip goes through the newest server, so the address stays meanwhile.
	holder := holder(ctx, c)
	others := slices.DeleteFunc(oldestFirst(ctx, c), func(m clusterv1.Machine) bool { return m.Name == holder.Name })
	first := &others[len(others)-1]
	c.Annotate(ctx, first, clusterv1.DeleteMachineAnnotation, "")
	r.Note("setting the number of servers to 1")
	c.PatchPlane(ctx, harness.Fields{"replicas": int64(1)})
	r.WaitEvent(ctx, "the deletion of "+first.Name, timeline.Event{Kind: timeline.MachineDeleting, Machine: first.Name})
	c.Annotate(ctx, holder, clusterv1.DeleteMachineAnnotation, "")
	c.Spec.Servers = 1
	c.End(ctx, harness.VersionOld)
	left := timeline.Departures(r.Log.Events())
	r.Check(holder.Name, "left when two servers became one", left[len(left)-1].Machine == holder.Name, "the last was %s", left[len(left)-1].Machine)
}

// slowHost is how long a host runs after the removal of its member. Real providers need minutes.
const slowHost = 45 * time.Second

// deleteHolderWithSlowHost deletes the Machine with the address. Its kube-vip takes part in elections as long as the host runs.
func deleteHolderWithSlowHost(ctx context.Context, c *harness.Cluster) {
	leaver := holder(ctx, c)
	host := harness.Object(harness.LabMachineKind, leaver.Spec.InfrastructureRef.Name, nil)
	c.Annotate(ctx, host, clusterv1.PausedAnnotation, "")
	c.DeleteMachine(ctx, leaver)
	c.Run.WaitEvent(ctx, "the member to leave", timeline.Event{Kind: timeline.MemberGone, Node: leaver.Status.NodeRef.Name})
	harness.Require(await.Duration(ctx, slowHost))
	c.WaitNone(ctx, "the address to be on a server that stays", func(context.Context) []string {
		if holders := timeline.Holders(c.Run.Log.Events(), time.Now()); len(holders) != 1 || holders[0] == leaver.Name {
			return []string{fmt.Sprint("holders: ", holders)}
		}
		return nil
	})
	c.Annotate(ctx, host, clusterv1.PausedAnnotation, nil)
	c.WaitServersGone(ctx, leaver.Name)
}

// KubeVIPStatic is the scenario kube-vip-static.
var KubeVIPStatic = harness.Scenario{
	Name: "kube-vip-static",
	Purpose: "The real kube-vip runs as a static pod that uses its own API server. Its Lease has another name and lasts 15 seconds, " +
		"and Nodes are not named like their hosts. The holder of the address is deleted.",
	Image: vip.KubeVIPImage,
	Play: func(ctx context.Context, r *harness.Run) {
		c := r.Incident(ctx, withStaticKubeVIP(harness.Spec{Name: "static", Servers: 3, Version: harness.VersionOld, MaxSurge: 1}), 0)
		defer watchKubeVIP(ctx, c)()
		deleteHolder(ctx, c)
		c.End(ctx, harness.VersionOld)
	},
}

// KubeVIPInPlace is the scenario kube-vip-in-place.
var KubeVIPInPlace = harness.Scenario{
	Name: "kube-vip-in-place",
	Purpose: "The holder of the address of the real kube-vip restarts in place: first with a bad flag, which keeps its API server " +
		"away until the revert, and then with a good one.",
	Image: vip.KubeVIPImage,
	Play:  playKubeVIPInPlace,
}

func playKubeVIPInPlace(ctx context.Context, r *harness.Run) {
	c := changes.StartInPlace(ctx, r, vip.WithKubeVIP(harness.Spec{Name: "vip", Servers: 3, MaxSurge: 1, InPlace: changes.RequireInPlace}), 0)
	defer watchKubeVIP(ctx, c.Cluster)()
	// A bad change reaches only the first server, which is the oldest follower.
	leader := c.Leader(ctx)
	first := &slices.DeleteFunc(oldestFirst(ctx, c.Cluster), func(m clusterv1.Machine) bool { return m.Name == leader.Name })[0]
	moveAddress(ctx, c.Cluster, first)
	state, began := changes.HostState{Version: harness.VersionOld, Setting: 1}, time.Now()
	c.AskWithFlag(ctx, state, harness.Mistakes["apiserver"].Value, changes.ShortHealthSeconds)
	c.WaitAPIDown(ctx, began)
	c.WaitHost(ctx, changes.HostState{Version: harness.VersionOld})
	c.CheckWaits(ctx, "revert")
	restarts := timeline.Count(r.Log.Events(), began, func(e timeline.Event) bool { return changes.Stops(e) && e.Machine == first.Name })
	r.Check(first.Name, "the holder got the bad flag", restarts > 0, "%d restarts", restarts)

	c.AskWithFlag(ctx, state, "audit-log-maxage=31", nil)
	r.Figure(timeline.Took("corrected change", c.Reach(ctx, state)))
	c.CheckNothingLeft(ctx)
	c.End(ctx, "The holder of the address restarts in place")
}

func oldestFirst(ctx context.Context, c *harness.Cluster) []clusterv1.Machine {
	return slices.SortedFunc(slices.Values(harness.Must(c.Servers(ctx))), func(a, b clusterv1.Machine) int {
		return a.CreationTimestamp.Compare(b.CreationTimestamp.Time)
	})
}

// watchKubeVIP follows the address, and returns the check of the order. Defer the check: it explains a run that is stuck.
func watchKubeVIP(ctx context.Context, c *harness.Cluster) (check func()) {
	c.Clients.Gap = gapOfVirtualAddress
	vip.FollowAddress(ctx, c)
	waitKubeVIP(ctx, c)
	return func() { c.Run.Add(timeline.CheckAddress(c.Run.Log.Events(), probe.Supervisor)...) }
}

// waitKubeVIP waits until kube-vip runs on every server.
func waitKubeVIP(ctx context.Context, c *harness.Cluster) {
	c.WaitNone(ctx, "kube-vip on every server", func(ctx context.Context) (missing []string) {
		pods := &corev1.PodList{}
		harness.Require(c.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem), client.MatchingLabels(kubeVIPLabels)))
		for _, m := range harness.Must(c.Servers(ctx)) {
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
func moveAddress(ctx context.Context, c *harness.Cluster, to *clusterv1.Machine) {
	c.Run.Note("giving the address to %s", to.Name)
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: kubeVIPLease}}
	c.WaitNone(ctx, "the address to move", func(ctx context.Context) []string {
		holders := timeline.Holders(c.Run.Log.Events(), time.Now())
		if slices.Equal(holders, []string{to.Name}) {
			return nil
		}
		harness.Patch(ctx, c.Workload, lease, harness.Fields{"spec": harness.Fields{"holderIdentity": to.Status.NodeRef.Name}})
		return []string{fmt.Sprint("holders: ", holders)}
	})
	waitKubeVIP(ctx, c)
}

// withStaticKubeVIP adds kube-vip as a static pod that uses its own API server. Unlike in the template, the timings are
// those of client-go, the Lease has another name, and the holder's identity is not the name of its Node.
func withStaticKubeVIP(s harness.Spec) harness.Spec {
	container := corev1.Container{
		Name: "kube-vip", Image: vip.KubeVIPImage + ":v0.8.9", Args: []string{"manager"},
		VolumeMounts: []corev1.VolumeMount{{Name: "kubeconfig", MountPath: "/etc/kubernetes/admin.conf"}},
	}
	for _, env := range [][2]string{
		{"address", vip.Address}, {"vip_interface", guest.Interface}, {"cp_enable", "true"}, {"vip_arp", "true"},
		{"vip_leaderelection", "true"}, {"vip_leasename", "api-lock"},
		{"vip_leaseduration", "15"}, {"vip_renewdeadline", "10"}, {"vip_retryperiod", "2"},
	} {
		container.Env = append(container.Env, corev1.EnvVar{Name: env[0], Value: env[1]})
	}
	kubeconfig := &corev1.HostPathVolumeSource{Path: "/etc/rancher/rke2/rke2.yaml", Type: ptr.To(corev1.HostPathFile)}
	pod := corev1.Pod{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{Name: "kube-vip", Namespace: metav1.NamespaceSystem, Labels: kubeVIPLabels},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{container}, HostNetwork: true,
			HostAliases: []corev1.HostAlias{{IP: "127.0.0.1", Hostnames: []string{"kubernetes"}}},
			Volumes:     []corev1.Volume{{Name: "kubeconfig", VolumeSource: corev1.VolumeSource{HostPath: kubeconfig}}},
		},
	}
	s.Files = append(s.Files, harness.Fields{"path": "/var/lib/rancher/rke2/agent/pod-manifests/kube-vip.yaml",
		"content": string(harness.Must(sigsyaml.Marshal(pod)))})
	s.Commands = append(s.Commands, `echo "node-name: node-$(hostname)" >>/etc/rancher/rke2/config.yaml`)
	return vip.BehindVirtualAddress(s)
}

// kubeVIPLabels select the pods of kube-vip.
var kubeVIPLabels = map[string]string{"app.kubernetes.io/name": "kube-vip"}
