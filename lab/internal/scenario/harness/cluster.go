package harness

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/baremetal"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
)

// resetTimeout bounds one step of an administrator on one server.
const resetTimeout = 4 * time.Minute

// Cluster is a workload cluster of a scenario, with its probes.
type Cluster struct {
	Run      *Run
	Spec     Spec
	Config   *rest.Config
	Workload client.WithWatch
	Machines *probe.Machines
	// Etcd and the probes of its members; nil where the servers run none.
	Etcd     *probe.Etcd
	Members  *probe.Membership
	Removals *probe.Removals
	EtcdLogs *probe.EtcdLogs

	// Clients use the cluster since Began; nil before.
	Clients *Clients
	Began   time.Time
	// Hurt contains the Machines that can't leave in order, with the checks that they can't pass.
	Hurt map[string][]string

	// Source is the management cluster from which the cluster was moved; nil before.
	Source client.WithWatch
	// Stop ends the probes, and Unfollow only what follows the machines in the management cluster.
	Stop, Unfollow context.CancelFunc
}

// Key returns the namespace and name of the Cluster.
func (s Spec) Key() client.ObjectKey {
	return client.ObjectKey{Namespace: cmp.Or(s.Namespace, Namespace), Name: s.Name}
}

// Create creates the cluster, records events in the timeline, and returns when the cluster is complete.
func (r *Run) Create(ctx context.Context, s Spec) *Cluster {
	// Other providers may join servers through the load balancer.
	s.APICheck = s.APICheck || r.Installed != nil
	return r.CreateFrom(ctx, s, s.Objects())
}

// CreateFrom makes the cluster that s describes from the given objects.
func (r *Run) CreateFrom(ctx context.Context, s Spec, objects []client.Object) *Cluster {
	r.Note("creating cluster %s: servers %d, workers %d, %s", s.Name, s.Servers, s.Workers, s.Version)
	ctx, stop := context.WithCancel(ctx)
	c := &Cluster{Run: r, Spec: s, Stop: stop, Hurt: map[string][]string{}}
	Create(ctx, r.Management, objects...)
	// The probes start while the cluster starts.
	machines, unfollow := context.WithCancel(ctx)
	c.Unfollow = unfollow
	c.Machines = probe.FollowMachines(machines, r.Management, s.Key(), ControlPlaneKind, r.Log)
	Require(r.WaitFor(ctx, "an API server of "+s.Name, func(ctx context.Context) (bool, string, error) {
		// A restore replaces the CAs, and the kubeconfig changes.
		if err := c.connect(ctx); err != nil {
			return false, "", err
		}
		return true, "", c.Workload.Get(ctx, client.ObjectKey{Name: "kube-system"}, &corev1.Namespace{})
	}))
	if s.Datastore == "" {
		c.followEtcd(ctx)
	}
	probe.FollowWorkload(ctx, c.Workload, Namespace, SlowLabels, r.Log)
	c.WaitComplete(ctx, s.Servers, s.Version)
	return c
}

// connect reads the kubeconfig that the control plane provider publishes.
func (c *Cluster) connect(ctx context.Context) error {
	secret := &corev1.Secret{}
	if err := c.Run.Management.Get(ctx, client.ObjectKey{Namespace: c.Spec.Key().Namespace, Name: c.Spec.Name + "-kubeconfig"}, secret); err != nil {
		return err
	}
	config, err := clientcmd.RESTConfigFromKubeConfig(secret.Data["value"])
	if err != nil {
		return fmt.Errorf("secret %s: %w", secret.Name, err)
	}
	config.Dial = c.Run.Lab.DialContext
	config.QPS, config.Burst = -1, -1
	c.Config = config
	c.Workload, err = client.NewWithWatch(config, client.Options{Scheme: Scheme})
	return err
}

// ListMachines returns the Machines of the cluster.
func (c *Cluster) ListMachines(ctx context.Context, opts ...client.ListOption) ([]clusterv1.Machine, error) {
	list := &clusterv1.MachineList{}
	opts = append(opts, client.InNamespace(c.Spec.Key().Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: c.Spec.Name})
	if err := c.Run.Management.List(ctx, list, opts...); err != nil {
		return nil, fmt.Errorf("list machines: %w", err)
	}
	return list.Items, nil
}

// Servers returns the Machines of the control plane.
func (c *Cluster) Servers(ctx context.Context) ([]clusterv1.Machine, error) {
	return c.ListMachines(ctx, client.HasLabels{clusterv1.MachineControlPlaneLabel})
}

// InternalIP returns the address of a Machine, "" if unknown.
func InternalIP(m *clusterv1.Machine) string {
	for _, a := range m.Status.Addresses {
		if a.Type == clusterv1.MachineInternalIP && !baremetal.OnProvisioningNetwork(a.Address) {
			return a.Address
		}
	}
	return ""
}

// WaitComplete waits until exactly this number of servers exists, all with this version, ready Nodes and voting
// members, the workers' Nodes are ready, and the control plane is settled. Nodes of removed servers may still exist: a
// finalizer of RKE2 keeps them until another server holds the lease (WaitNodesGone).
func (c *Cluster) WaitComplete(ctx context.Context, servers int, version string) {
	what := fmt.Sprintf("%d servers at %s", servers, version)
	err := c.Run.WaitFor(ctx, what, func(ctx context.Context) (bool, string, error) {
		missing, err := c.Missing(ctx, servers, version)
		return len(missing) == 0, strings.Join(missing, "; "), err
	})
	if err != nil {
		// The servers that have left may show the cause.
		c.Run.Add(c.Leaving(ctx)...)
		c.DrawPage(c.Spec.Name + " did not become complete")
	}
	Require(err)
}

// Missing lists everything that differs from a complete cluster.
func (c *Cluster) Missing(ctx context.Context, servers int, version string) ([]string, error) {
	var out []string
	machines, err := c.Servers(ctx)
	if err != nil {
		return nil, err
	}
	if len(machines) != servers {
		out = append(out, Count("servers", len(machines), servers))
	}
	for _, m := range machines {
		switch {
		case !m.DeletionTimestamp.IsZero():
			out = append(out, m.Name+" is leaving")
		case m.Spec.Version != version:
			out = append(out, m.Name+" is at "+m.Spec.Version)
		case !m.Status.NodeRef.IsDefined():
			out = append(out, m.Name+" has no Node")
		}
	}
	ready, _, err := c.nodes(ctx)
	if err != nil {
		return nil, err
	}
	if want := servers + c.Spec.Workers; ready != want {
		out = append(out, Count("ready Nodes", ready, want))
	}
	if c.Members != nil {
		out = append(out, c.memberFaults(machines)...)
	}
	return append(out, c.planeFaults(ctx, servers)...), nil
}

// Count describes a number that differs from the desired number. A desired number is no total: while a server is
// replaced, there is one more.
func Count(what string, current, desired int) string {
	return fmt.Sprintf("%s: %d current, %d desired", what, current, desired)
}

// nodes returns the number of ready Nodes with a machine, and the names of the Nodes without a machine.
func (c *Cluster) nodes(ctx context.Context) (ready int, leftover []string, err error) {
	machines, err := c.ListMachines(ctx)
	if err != nil {
		return 0, nil, err
	}
	nodes := &corev1.NodeList{}
	if err := c.Workload.List(ctx, nodes); err != nil {
		return 0, nil, err
	}
	for _, n := range nodes.Items {
		owned := slices.ContainsFunc(machines, func(m clusterv1.Machine) bool { return m.Status.NodeRef.Name == n.Name })
		switch {
		case !owned:
			leftover = append(leftover, n.Name)
		case ReadyCondition(&n).Status == corev1.ConditionTrue:
			ready++
		}
	}
	return ready, leftover, nil
}

// ReadyCondition returns the condition Ready of a Node, empty if the Node has none.
func ReadyCondition(n *corev1.Node) corev1.NodeCondition {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c
		}
	}
	return corev1.NodeCondition{}
}

// WaitNodesGone waits until every Node has a machine, and records the result.
func (c *Cluster) WaitNodesGone(ctx context.Context) {
	began := time.Now()
	var left []string
	err := c.Run.WaitFor(ctx, "the Nodes of departed servers to go", func(ctx context.Context) (bool, string, error) {
		_, names, err := c.nodes(ctx)
		left = names
		return err == nil && len(left) == 0, strings.Join(left, ", "), err
	})
	c.Run.Check("control plane", "no Node of a departed server is left", err == nil, "gone after another %s %s",
		time.Since(began).Round(time.Second), strings.Join(left, ", "))
}

// planeFaults reads the control plane's own counters.
func (c *Cluster) planeFaults(ctx context.Context, servers int) []string {
	plane, err := c.Plane(ctx, ControlPlaneKind.Version)
	if err != nil {
		return []string{err.Error()}
	}
	var out []string
	for _, counter := range []string{"replicas", "readyReplicas", "upToDateReplicas"} {
		n, _, err := unstructured.NestedInt64(plane.Object, "status", counter)
		if err != nil || int(n) != servers {
			out = append(out, Count("status."+counter, int(n), servers))
		}
	}
	return out
}

// PlaneAt names the control plane object in a version of the API.
func (c *Cluster) PlaneAt(version string) *unstructured.Unstructured {
	plane := Object(ControlPlaneKind.GroupKind().WithVersion(version), cmp.Or(c.Spec.ControlPlane, c.Spec.Name), nil)
	plane.SetNamespace(c.Spec.Key().Namespace)
	return plane
}

// Plane reads the control plane object in a version of the API.
func (c *Cluster) Plane(ctx context.Context, version string) (*unstructured.Unstructured, error) {
	plane := c.PlaneAt(version)
	if err := c.Run.Management.Get(ctx, client.ObjectKeyFromObject(plane), plane); err != nil {
		return nil, fmt.Errorf("read control plane %s in %s: %w", c.Spec.Name, version, err)
	}
	return plane, nil
}

// PatchPlane merges spec fields into the control plane object.
func (c *Cluster) PatchPlane(ctx context.Context, spec Fields) {
	Patch(ctx, c.Run.Management, c.PlaneAt(ControlPlaneKind.Version), Fields{"spec": spec})
}

// Workers returns the Machines of the cluster's MachineDeployments.
func (c *Cluster) Workers(ctx context.Context) []clusterv1.Machine {
	return Must(c.ListMachines(ctx, client.HasLabels{clusterv1.MachineDeploymentNameLabel}))
}

// TypedPlane reads the control plane that has the name of the cluster.
func (c *Cluster) TypedPlane(ctx context.Context) *controlplanev1.RKE2ControlPlane {
	plane := &controlplanev1.RKE2ControlPlane{}
	Require(c.Run.Management.Get(ctx, c.Spec.Key(), plane))
	return plane
}

// ServersAt returns the servers with a version.
func (c *Cluster) ServersAt(ctx context.Context, version string) []clusterv1.Machine {
	return slices.DeleteFunc(Must(c.Servers(ctx)), func(m clusterv1.Machine) bool { return m.Spec.Version != version })
}

// SetPaused pauses the Cluster, or ends that, and returns when Cluster API has noticed.
func (c *Cluster) SetPaused(ctx context.Context, paused bool) {
	c.Run.Note("setting spec.paused of Cluster %s to %t", c.Spec.Name, paused)
	Patch(ctx, c.Run.Management, Object(ClusterKind, c.Spec.Name, nil), Fields{"spec": Fields{"paused": paused}})
	Require(c.Run.WaitFor(ctx, "the Cluster's condition Paused", func(ctx context.Context) (bool, string, error) {
		cluster := &clusterv1.Cluster{}
		err := c.Run.Management.Get(ctx, c.Spec.Key(), cluster)
		return conditions.IsTrue(cluster, clusterv1.PausedCondition) == paused, "not yet", err
	}))
}

// OnServer runs a shell script as an administrator would.
func (c *Cluster) OnServer(ctx context.Context, m *clusterv1.Machine, script string) {
	ctx, cancel := context.WithTimeout(ctx, resetTimeout)
	defer cancel()
	Must(c.Run.Script(ctx, m.Spec.InfrastructureRef.Name, script))
}
