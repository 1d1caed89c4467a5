package scenario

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
	"github.com/drover-project/drover/lab/internal/scenario/judge"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// The modes of changes in place.
const (
	never          = "Never"
	prefer         = "Prefer"
	requireInPlace = "Require"
)

// shortHealthSeconds is only for changes that never become healthy, so that a slow computer reverts no good change.
const shortHealthSeconds = 45

func inPlaceMode(mode string) fields {
	return fields{"rollout": fields{"inPlace": inPlaceSettings(mode)}}
}

func inPlaceSettings(mode string) fields {
	return fields{"mode": mode, "extraPaths": []any{settingFile}}
}

// healthTimeout returns the fields of the spec with a number of seconds, nil for the default.
func healthTimeout(seconds any) fields {
	return fields{"rollout": fields{"inPlace": fields{"healthTimeoutSeconds": seconds}}}
}

// setting numbers the values of a flag of the API server and of a file. With 0, the spec contains neither.
type setting int

const (
	settingFile = "/etc/scenario-setting"
	// settingPort is the last node port, without the number of the setting.
	settingPort = 40000
)

var settingFlag = regexp.MustCompile(`--service-node-port-range=30000-(\d+)`)

func (s setting) spec() fields {
	return fields{
		"serverConfig": fields{"serviceNodePortRange": fmt.Sprintf("30000-%d", settingPort+s)},
		"files":        []any{fields{"path": settingFile, "content": fmt.Sprintln(s)}},
	}
}

// hostState is what runs on a server.
type hostState struct {
	version string
	setting setting
}

func (s hostState) spec() fields {
	spec := fields{}
	if s.setting > 0 {
		spec = s.setting.spec()
	}
	spec["version"] = s.version
	return spec
}

// arguments returns the command line of a program on the host of a Machine, "" if the program does not run.
func (c *Cluster) arguments(ctx context.Context, m *clusterv1.Machine, program string) string {
	all := must(c.r.script(ctx, m.Spec.InfrastructureRef.Name, `for f in /proc/[0-9]*/cmdline; do cat "$f" 2>/dev/null; echo; done | tr '\0' ' '`))
	return regexp.MustCompile(`(?m)^(\S*/(kube )?)?` + program + ` .*`).FindString(all)
}

// hostFaults asks the programs and the disk of each server, and lists what differs from a state.
func (c *Cluster) hostFaults(ctx context.Context, want hostState) (out []string) {
	apiVersion := want.version
	if apiVersion == versionMinor && !published {
		// In the laboratory, only the kubelet reports the next minor version.
		apiVersion = ownrelease.Kubernetes
	}
	for _, m := range must(c.servers(ctx)) {
		node := &corev1.Node{}
		require(c.Workload.Get(ctx, client.ObjectKey{Name: m.Status.NodeRef.Name}, node))
		config := rest.CopyConfig(c.Config)
		config.Host, config.Timeout = "https://"+net.JoinHostPort(internalIP(&m), "6443"), lookTimeout
		api := must(discovery.NewDiscoveryClientForConfig(config))
		flag := 0
		if found := settingFlag.FindStringSubmatch(c.arguments(ctx, &m, "kube-apiserver")); found != nil {
			flag = max(must(strconv.Atoi(found[1]))-settingPort, 0)
		}
		file := must(c.r.script(ctx, m.Spec.InfrastructureRef.Name, "cat "+settingFile+" 2>/dev/null || echo 0"))
		const format = "kubelet %s, API server %s, flag %d, file %s"
		is := fmt.Sprintf(format, node.Status.NodeInfo.KubeletVersion, must(api.ServerVersion()).GitVersion, flag, strings.TrimSpace(file))
		if desired := fmt.Sprintf(format, want.version, apiVersion, want.setting, fmt.Sprint(want.setting)); is != desired {
			out = append(out, fmt.Sprintf("%s has %s, not %s", m.Name, is, desired))
		}
	}
	return out
}

// userCordon is the label of Nodes that the scenario has cordoned.
const userCordon = "lab.cluster.x-k8s.io/cordoned"

// cordon cordons a Node as a user does, and returns the check that the Node is still cordoned.
func (c *Cluster) cordon(ctx context.Context) (check func()) {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: c.follower(ctx).Status.NodeRef.Name}}
	patch(ctx, c.Workload, node, fields{"metadata": fields{"labels": fields{userCordon: "true"}}, "spec": fields{"unschedulable": true}})
	return func() {
		require(c.Workload.Get(ctx, client.ObjectKeyFromObject(node), node))
		c.r.Check("Node "+node.Name, "keeps the user's cordon", node.Spec.Unschedulable, "cordoned %t", node.Spec.Unschedulable)
	}
}

// marks lists what a change in place has left on Machines and Nodes, and its tasks.
func (c *Cluster) marks(ctx context.Context) (out []string) {
	for _, m := range must(c.machines(ctx)) {
		for _, key := range []string{controlplanev1.ChangeAnnotation, clusterv1.UpdateInProgressAnnotation, clusterv1.MachineSkipRemediationAnnotation} {
			remembered := key == controlplanev1.ChangeAnnotation && probe.ChangeOf(&m).Step == timeline.StepEnded
			if _, has := m.Annotations[key]; has && !remembered {
				out = append(out, "Machine "+m.Name+" has "+key)
			}
		}
	}
	nodes, pods, secrets := &corev1.NodeList{}, &corev1.PodList{}, &corev1.SecretList{}
	require(c.Workload.List(ctx, nodes))
	require(c.Workload.List(ctx, pods, client.InNamespace(metav1.NamespaceSystem)))
	require(c.Workload.List(ctx, secrets, client.InNamespace(metav1.NamespaceSystem)))
	for _, n := range nodes.Items {
		_, excluded := n.Labels[corev1.LabelNodeExcludeBalancers]
		_, ours := n.Annotations[controlplanev1.CordonedAnnotation]
		if _, users := n.Labels[userCordon]; excluded || ours || n.Spec.Unschedulable != users {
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

// inPlace is a cluster with pods and clients, and what must survive its changes.
type inPlace struct {
	*Cluster
	machineIDs, nodeIDs, memberIDs, pods map[string]string
}

// Targets for the longest silence of a client during a change in place.
const (
	gapOfThree = 2 * time.Second
	gapOfOne   = 30 * time.Second
)

// startInPlace creates a cluster as Run.incident does, by default at versionOld, with a MachineHealthCheck.
func (r *Run) startInPlace(ctx context.Context, s Spec, podSeconds int) *inPlace {
	s.Version = cmp.Or(s.Version, versionOld)
	c := r.incident(ctx, s, podSeconds)
	if c.clients.gap = gapOfThree; s.Servers == 1 {
		c.clients.gap = gapOfOne
	}
	create(ctx, r.Management, c.healthCheck())
	return c.watchInPlace(ctx)
}

// watchInPlace remembers what must survive the restarts of RKE2, and follows the restarts.
func (c *Cluster) watchInPlace(ctx context.Context) *inPlace {
	c.Machines.FollowPorts(ctx, c.r.Lab.DialContext)
	return &inPlace{
		Cluster: c, machineIDs: must(c.machineIdentities(ctx)), nodeIDs: c.nodeIdentities(ctx), memberIDs: c.memberIdentities(ctx),
		pods: must(c.containers(ctx, slowLabels)),
	}
}

// ask sets the spec to a state.
func (c *inPlace) ask(ctx context.Context, to hostState) {
	c.providePublished(ctx, to.version)
	c.r.Note("setting version %s and setting %d", to.version, to.setting)
	c.PatchPlane(ctx, to.spec())
}

// reach waits until the cluster is complete, records that every server has a state, and returns the time of the wait.
func (c *inPlace) reach(ctx context.Context, to hostState) time.Duration {
	began := time.Now()
	c.waitNone(ctx, "the status of the current spec", func(ctx context.Context) []string {
		if plane := c.typedPlane(ctx); plane.Status.ObservedGeneration != plane.Generation {
			return []string{"the status is older"}
		}
		return nil
	})
	c.WaitComplete(ctx, c.Spec.Servers, to.version)
	took := time.Since(began)
	// No wait: a server that is reported as up-to-date must have the state.
	c.r.checkNone("servers", "programs and file have the desired state", c.hostFaults(ctx, to), "%s, setting %d", to.version, to.setting)
	return took
}

func (c *Cluster) typedPlane(ctx context.Context) *controlplanev1.RKE2ControlPlane {
	plane := &controlplanev1.RKE2ControlPlane{}
	require(c.r.Management.Get(ctx, c.Spec.key(), plane))
	return plane
}

// waitNone waits until steps succeed and find no fault.
func (c *Cluster) waitNone(ctx context.Context, what string, faults func(context.Context) []string) {
	require(c.r.WaitFor(ctx, what, func(ctx context.Context) (bool, string, error) {
		var found []string
		err := attempt(func() { found = faults(ctx) })
		return len(found) == 0, strings.Join(found, "; "), err
	}))
}

// checkNothingLeft records that the changes so far have replaced nothing, and have left no mark.
func (c *inPlace) checkNothingLeft(ctx context.Context) {
	r := c.r
	err := attempt(func() { c.waitNone(ctx, "the marks of the change to go", c.marks) })
	r.Check("cluster", "no mark, cordon or task is left", err == nil, "%v", err)
	c.checkMachines(ctx, "are the same", c.machineIDs)
	r.checkNone("cluster", "has the same Nodes and etcd members",
		slices.Concat(diff(c.nodeIDs, c.nodeIdentities(ctx)), diff(c.memberIDs, c.memberIdentities(ctx))), "%d Nodes", len(c.nodeIDs))
	created := timeline.Count(r.Log.Events(), c.began, func(e timeline.Event) bool { return e.Kind == timeline.MachineCreated })
	r.Check("machines", "none was created", created == 0, "%d created", created)
}

func (c *inPlace) checkPods(ctx context.Context) {
	c.r.checkNone("pods", "none was restarted", diff(c.pods, must(c.containers(ctx, slowLabels))), "%d pods", len(c.pods))
}

// checkRestarts records that one Node at a time was down, and how often RKE2 has restarted on each server.
func (c *inPlace) checkRestarts(ctx context.Context, restarts int) {
	c.checkRestartsOf(ctx, probe.Supervisor, restarts)
}

// checkRestartsOf is checkRestarts by the restarts of one program.
func (c *inPlace) checkRestartsOf(ctx context.Context, program string, restarts int) {
	r, events := c.r, c.r.Log.Events()
	most := timeline.MostDown(events)
	r.Check("cluster", "one Node at a time was down", most == 1, "at most %d at once", most)
	for _, m := range must(c.servers(ctx)) {
		n := timeline.Count(events, c.began, func(e timeline.Event) bool {
			return e.Kind == timeline.ProgramDown && e.Object == program && e.Machine == m.Name
		})
		r.Check(m.Name, "RKE2 restarted once for each change", n == restarts, "%d restarts, %d changes", n, restarts)
	}
}

// stops reports whether the event is the end of RKE2 on a server.
func stops(e timeline.Event) bool {
	return e.Kind == timeline.ProgramDown && e.Object == probe.Supervisor
}

// end records what every scenario promises, and the findings of the judge.
func (c *inPlace) end(ctx context.Context, title string) {
	c.conclude(ctx, title)
	c.r.Add(judge.Final(c.r.Log.Events())...)
}
