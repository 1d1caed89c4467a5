package changes

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/ownrelease"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// The modes of changes in place.
const (
	Never          = "Never"
	Prefer         = "Prefer"
	RequireInPlace = "Require"
)

// ShortHealthSeconds is only for changes that never become healthy, so that a slow computer reverts no good change.
const ShortHealthSeconds = 45

// InPlaceMode returns the part of a control plane's spec that sets the mode of changes in place.
func InPlaceMode(mode string) harness.Fields {
	return harness.Fields{"rollout": harness.Fields{"inPlace": harness.InPlaceSettings(mode)}}
}

// Setting numbers the values of a flag of the API server and of a file. With 0, the spec contains neither.
type Setting int

// SettingPort is the last node port, without the number of the setting.
const SettingPort = 40000

var settingFlag = regexp.MustCompile(`--service-node-port-range=30000-(\d+)`)

// Spec returns the fields of a control plane's spec that ask for the setting.
func (s Setting) Spec() harness.Fields {
	return harness.Fields{
		"serverConfig": harness.Fields{"serviceNodePortRange": fmt.Sprintf("30000-%d", SettingPort+s)},
		"files":        []any{harness.Fields{"path": harness.SettingFile, "content": fmt.Sprintln(s)}},
	}
}

// HostState is what runs on a server.
type HostState struct {
	Version string
	Setting Setting
}

// Spec returns the fields of a control plane's spec that ask for the state.
func (s HostState) Spec() harness.Fields {
	spec := harness.Fields{}
	if s.Setting > 0 {
		spec = s.Setting.Spec()
	}
	spec["version"] = s.Version
	return spec
}

// Arguments returns the command line of a program on the host of a Machine, "" if the program does not run.
func Arguments(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine, program string) string {
	all := harness.Must(c.Run.Script(ctx, m.Spec.InfrastructureRef.Name, `for f in /proc/[0-9]*/cmdline; do cat "$f" 2>/dev/null; echo; done | tr '\0' ' '`))
	return regexp.MustCompile(`(?m)^(\S*/(kube )?)?` + program + ` .*`).FindString(all)
}

// HostFaults asks the programs and the disk of each server, and lists what differs from a state.
func HostFaults(ctx context.Context, c *harness.Cluster, want HostState) (out []string) {
	apiVersion := want.Version
	if strings.HasPrefix(apiVersion, ownrelease.NextMinor) && !harness.Published {
		// In the lab, only the kubelet reports the next minor version.
		apiVersion = ownrelease.Kubernetes
	}
	for _, m := range harness.Must(c.Servers(ctx)) {
		node := &corev1.Node{}
		harness.Require(c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node))
		config := rest.CopyConfig(c.Config)
		config.Host, config.Timeout = "https://"+net.JoinHostPort(harness.InternalIP(&m), "6443"), harness.LookTimeout
		api := harness.Must(discovery.NewDiscoveryClientForConfig(config))
		flag := 0
		if found := settingFlag.FindStringSubmatch(Arguments(ctx, c, &m, "kube-apiserver")); found != nil {
			flag = max(harness.Must(strconv.Atoi(found[1]))-SettingPort, 0)
		}
		file := harness.Must(c.Run.Script(ctx, m.Spec.InfrastructureRef.Name, "cat "+harness.SettingFile+" 2>/dev/null || echo 0"))
		const format = "kubelet %s, API server %s, flag %d, file %s"
		is := fmt.Sprintf(format, node.Status.NodeInfo.KubeletVersion, harness.Must(api.ServerVersion()).GitVersion, flag, strings.TrimSpace(file))
		if desired := fmt.Sprintf(format, want.Version, apiVersion, want.Setting, fmt.Sprint(want.Setting)); is != desired {
			out = append(out, fmt.Sprintf("%s has %s, not %s", m.Name, is, desired))
		}
	}
	return out
}

// UserCordon is the label of Nodes that the scenario has cordoned.
const UserCordon = "lab.cluster.x-k8s.io/cordoned"

// Marks lists what a change in place has left on Machines and Nodes, and its tasks.
func Marks(ctx context.Context, c *harness.Cluster) (out []string) {
	for _, m := range harness.Must(c.ListMachines(ctx)) {
		for _, key := range []string{controlplanev1.ChangeAnnotation, clusterv1.UpdateInProgressAnnotation, clusterv1.MachineSkipRemediationAnnotation} {
			remembered := key == controlplanev1.ChangeAnnotation && probe.ChangeOf(&m).Step == timeline.StepEnded
			if _, has := m.Annotations[key]; has && !remembered {
				out = append(out, "Machine "+m.Name+" has "+key)
			}
		}
	}
	nodes, pods, secrets := &corev1.NodeList{}, &corev1.PodList{}, &corev1.SecretList{}
	harness.Require(c.Workload.List(ctx, nodes))
	harness.Require(c.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem)))
	harness.Require(c.Workload.List(ctx, secrets, client.InNamespace(metav1.NamespaceSystem)))
	for _, n := range nodes.Items {
		_, excluded := n.Labels[corev1.LabelNodeExcludeBalancers]
		_, ours := n.Annotations[controlplanev1.CordonedAnnotation]
		if _, users := n.Labels[UserCordon]; excluded || ours || n.Spec.Unschedulable != users {
			out = append(out, fmt.Sprintf("Node %s: excluded %t, annotated %t, cordoned %t", n.Name, excluded, ours, n.Spec.Unschedulable))
		}
	}
	for _, p := range pods.Items {
		if p.Spec.HostPID {
			out = append(out, "pod "+p.Name+" is left")
		}
	}
	for _, s := range secrets.Items {
		if slices.ContainsFunc(s.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == "Pod" }) {
			out = append(out, "Secret "+s.Name+" is left")
		}
	}
	return out
}

// InPlace is a cluster with pods and clients, and what must survive its changes.
type InPlace struct {
	*harness.Cluster
	machineIDs, nodeIDs, memberIDs, pods map[string]string
}

// Targets for the longest silence of a client during a change in place.
const (
	GapOfThree = 2 * time.Second
	GapOfOne   = 30 * time.Second
)

// StartInPlace creates a cluster as Run.incident does, by default at VersionOld, with a MachineHealthCheck.
func StartInPlace(ctx context.Context, r *harness.Run, s harness.Spec, podSeconds int) *InPlace {
	s.Version = cmp.Or(s.Version, harness.VersionOld)
	c := r.Incident(ctx, s, podSeconds)
	c.Clients.Gap = GapOfThree
	if s.Servers == 1 {
		c.Clients.Gap = GapOfOne
	}
	harness.Create(ctx, r.Management, c.HealthCheck())
	return WatchInPlace(ctx, c)
}

// WatchInPlace remembers what must survive the restarts of RKE2, and follows the restarts.
func WatchInPlace(ctx context.Context, c *harness.Cluster) *InPlace {
	c.Machines.FollowPorts(ctx, c.Run.Lab.DialContext)
	return &InPlace{
		Cluster: c, machineIDs: harness.Must(c.MachineIdentities(ctx)), nodeIDs: c.NodeIdentities(ctx), memberIDs: c.MemberIdentities(ctx),
		pods: harness.Must(c.Containers(ctx, harness.SlowLabels)),
	}
}

// Ask sets the spec to a state.
func (c *InPlace) Ask(ctx context.Context, to HostState) {
	c.ProvidePublished(ctx, to.Version)
	c.Run.Note("setting version %s and setting %d", to.Version, to.Setting)
	c.PatchPlane(ctx, to.Spec())
}

// Reach waits until the cluster is complete, records that every server has a state, and returns the time of the wait.
func (c *InPlace) Reach(ctx context.Context, to HostState) time.Duration {
	began := time.Now()
	c.WaitNone(ctx, "the status of the current spec", func(ctx context.Context) []string {
		if plane := c.TypedPlane(ctx); plane.Status.ObservedGeneration != plane.Generation {
			return []string{"the status is older"}
		}
		return nil
	})
	c.WaitComplete(ctx, c.Spec.Servers, to.Version)
	took := time.Since(began)
	// No wait: a server that is reported as up-to-date must have the state.
	c.Run.CheckNone("servers", "processes and file have the desired state", HostFaults(ctx, c.Cluster, to), "%s, setting %d", to.Version, to.Setting)
	return took
}

// CheckNothingLeft records that the changes so far have replaced nothing, and have left no mark.
func (c *InPlace) CheckNothingLeft(ctx context.Context) {
	r := c.Run
	err := harness.Attempt(func() {
		c.WaitNone(ctx, "the marks of the change to go", func(ctx context.Context) []string { return Marks(ctx, c.Cluster) })
	})
	r.Check("cluster", "no mark, cordon or task is left", err == nil, "%v", err)
	c.CheckMachines(ctx, "are the same", c.machineIDs)
	r.CheckNone("cluster", "has the same Nodes and etcd members",
		slices.Concat(harness.Diff(c.nodeIDs, c.NodeIdentities(ctx)), harness.Diff(c.memberIDs, c.MemberIdentities(ctx))), "%d Nodes", len(c.nodeIDs))
	created := timeline.Count(r.Log.Events(), c.Began, func(e timeline.Event) bool { return e.Kind == timeline.MachineCreated })
	r.Check("machines", "none was created", created == 0, "%d created", created)
}

// EndReset takes the member of the only server, which has replaced its data, as the one that must survive.
func (c *InPlace) EndReset(ctx context.Context) {
	c.WaitComplete(ctx, 1, c.Spec.Version)
	c.memberIDs = c.MemberIdentities(ctx)
	c.Members.AllowReset(false)
}

// CheckPods checks that the slow pods still have the same containers.
func (c *InPlace) CheckPods(ctx context.Context) {
	c.Run.CheckNone("pods", "none was restarted", harness.Diff(c.pods, harness.Must(c.Containers(ctx, harness.SlowLabels))), "%d pods", len(c.pods))
}

// CheckRestarts records that one Node at a time was down, and how often RKE2 has restarted on each server.
func (c *InPlace) CheckRestarts(ctx context.Context, restarts int) {
	c.CheckRestartsOf(ctx, probe.Supervisor, restarts)
}

// CheckRestartsOf is CheckRestarts by the restarts of one program.
func (c *InPlace) CheckRestartsOf(ctx context.Context, program string, restarts int) {
	r, events := c.Run, c.Run.Log.Events()
	most := timeline.MostDown(events)
	r.Check("cluster", "one Node at a time was down", most == 1, "at most %d at once", most)
	for _, m := range harness.Must(c.Servers(ctx)) {
		n := timeline.Count(events, c.Began, func(e timeline.Event) bool {
			return e.Kind == timeline.ProgramDown && e.Object == program && e.Machine == m.Name
		})
		r.Check(m.Name, "RKE2 restarted once for each change", n == restarts, "%d restarts, %d changes", n, restarts)
	}
}

// Stops reports whether the event is the end of RKE2 on a server.
func Stops(e timeline.Event) bool {
	return e.Kind == timeline.ProgramDown && e.Object == probe.Supervisor
}

// End records what every scenario promises, and the findings of the judge.
func (c *InPlace) End(ctx context.Context, title string) {
	c.Conclude(ctx, title)
	c.Run.Add(judge.Final(c.Run.Log.Events())...)
}
