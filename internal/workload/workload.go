package workload

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/optimistic"
)

// Labels that RKE2 sets on Nodes. Only the keys are relevant, because the values
// differ between releases.
const (
	// ControlPlaneRoleLabel is a label on the Nodes of servers with an API server.
	ControlPlaneRoleLabel = "node-role.kubernetes.io/control-plane"
	// EtcdRoleLabel is a label on the Nodes of servers with an etcd member.
	EtcdRoleLabel = "node-role.kubernetes.io/etcd"
)

// Names of the components that RKE2 runs on a server as static pods.
const (
	APIServer         = "kube-apiserver"
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"
	Etcd              = "etcd"
	// A server may lack these two.
	CloudControllerManager = "cloud-controller-manager"
	KubeProxy              = "kube-proxy"
)

// ComponentLabel is the label of a static pod with the name of its component.
const ComponentLabel = "component"

// ServerPods returns a selector for the static pods of servers. The label "tier" is
// not sufficient: RKE2 also sets it on the kube-proxy pod of every worker.
func ServerPods() labels.Selector { return staticPods(serverComponents...) }

// serverComponents are the components that only servers run.
var serverComponents = []string{APIServer, ControllerManager, Scheduler, Etcd, CloudControllerManager}

func staticPods(components ...string) labels.Selector {
	tier := labels.SelectorFromValidatedSet(labels.Set{"tier": "control-plane"})
	component, err := labels.NewRequirement(ComponentLabel, selection.In, components)
	if err != nil {
		panic(err) // the names are constants
	}
	return tier.Add(*component)
}

// SystemNamespace is the namespace of RKE2's static pods.
const SystemNamespace = metav1.NamespaceSystem

// MostServers limits the Nodes of servers and the members of etcd, because Drover connects to all of them at the same time.
const MostServers = 100

// ErrNotConnected means that there is no connection to the workload cluster.
var ErrNotConnected = errors.New("no connection to the workload cluster")

// ErrNoAnswer is an ErrNotConnected whose last attempt has reached no server. Another attempt would wait for its timeout.
var ErrNoAnswer = fmt.Errorf("%w", ErrNotConnected)

// Probes are the results of the health probes of a workload cluster. An attempt to connect counts as a probe.
type Probes struct {
	// Last and LastSuccess are zero for never.
	Last, LastSuccess time.Time
	// Failures is the number of probes that have failed since the last success.
	Failures int
}

// Connections provides clients of workload clusters.
type Connections interface {
	GetUncachedClient(ctx context.Context, cluster client.ObjectKey) (client.Client, error)
	GetRESTConfig(ctx context.Context, cluster client.ObjectKey) (*rest.Config, error)
}

// Clusters provides access to workload clusters.
type Clusters struct {
	connections Connections
	detours     detours
}

// New returns Clusters that use the connections.
func New(connections Connections) *Clusters {
	return &Clusters{connections: connections, detours: detours{all: map[client.ObjectKey]detour{}}}
}

// Cluster is a workload cluster. Use a Cluster for one reconcile only, because
// the connection may be replaced.
type Cluster struct {
	key    client.ObjectKey
	client client.Client
	config *rest.Config
	via    string
}

// Connect returns the workload cluster of a Cluster, through its Detour if there is one. The error wraps
// ErrNotConnected if there is no connection.
func (c *Clusters) Connect(ctx context.Context, key client.ObjectKey) (*Cluster, error) {
	if cluster, found := c.detours.of(key); found {
		return cluster, nil
	}
	return c.Endpoint(ctx, key)
}

// Endpoint is Connect through the control-plane endpoint.
func (c *Clusters) Endpoint(ctx context.Context, key client.ObjectKey) (*Cluster, error) {
	wc, err := c.connections.GetUncachedClient(ctx, key)
	if err != nil {
		return nil, notConnected(key, err)
	}
	config, err := c.connections.GetRESTConfig(ctx, key)
	if err != nil {
		return nil, notConnected(key, err)
	}
	return &Cluster{key: key, client: wc, config: config}, nil
}

func notConnected(key client.ObjectKey, cause error) error {
	if errors.Is(cause, ErrNotConnected) {
		return fmt.Errorf("cluster %s: %w", key, cause)
	}
	return fmt.Errorf("cluster %s: %w (%w)", key, ErrNotConnected, cause)
}

// Client returns the client of the cluster. The caller sets the deadlines.
func (c *Cluster) Client() client.Client { return c.client }

// Node returns a Node. The result is nil without an error if the Node does not
// exist.
func (c *Cluster) Node(ctx context.Context, name string) (*corev1.Node, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	node := &corev1.Node{}
	err := c.client.Get(ctx, client.ObjectKey{Name: name}, node)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("failed to read Node %s: %w", name, err)
	}
	return node, nil
}

// Nodes returns the Nodes with a role, which is one of the labels above, and the
// Nodes with the given names. A name that is not in the result does not exist.
func (c *Cluster) Nodes(ctx context.Context, role string, names []string) (map[string]*corev1.Node, error) {
	out, err := c.withRole(ctx, role)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if _, known := out[name]; known || name == "" {
			continue
		}
		node, err := c.Node(ctx, name)
		if err != nil {
			return nil, err
		}
		if node != nil {
			out[name] = node
		}
	}
	return out, nil
}

func (c *Cluster) withRole(ctx context.Context, role string) (map[string]*corev1.Node, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	list := &corev1.NodeList{}
	if err := c.client.List(ctx, list, client.HasLabels{role}); err != nil {
		return nil, fmt.Errorf("failed to list Nodes with label %s: %w", role, err)
	}
	out := map[string]*corev1.Node{}
	for i := range list.Items {
		if IsServer(&list.Items[i]) {
			out[list.Items[i].Name] = &list.Items[i]
		}
	}
	if len(out) > MostServers {
		return nil, Refuse("Drover refuses a workload cluster in which more than %d Nodes have the label %s", MostServers, role)
	}
	return out, nil
}

// IsServer reports whether the Node has one of RKE2's server labels.
func IsServer(node *corev1.Node) bool {
	_, controlPlane := node.Labels[ControlPlaneRoleLabel]
	_, etcd := node.Labels[EtcdRoleLabel]
	return controlPlane || etcd
}

// ControlPlanePods lists the static pods of all servers.
func (c *Cluster) ControlPlanePods(ctx context.Context) ([]corev1.Pod, error) {
	list, err := c.systemPods(ctx, client.MatchingLabelsSelector{Selector: ServerPods()})
	return list.Items, err
}

// mostStaticPods is enough for five servers and 20 workers. Beyond that, the pods of workers cost more than a request for
// each server.
const mostStaticPods = 50

// AllStaticPods lists the static pods of all servers, and the kube-proxy of all Nodes. If the cluster has too many of
// them, the list is not complete, and must not be used.
func (c *Cluster) AllStaticPods(ctx context.Context) (pods []corev1.Pod, complete bool, err error) {
	selector := staticPods(slices.Concat(serverComponents, []string{KubeProxy})...)
	list, err := c.systemPods(ctx, client.MatchingLabelsSelector{Selector: selector}, client.Limit(mostStaticPods))
	return list.Items, err == nil && list.Continue == "", err
}

func (c *Cluster) systemPods(ctx context.Context, options ...client.ListOption) (corev1.PodList, error) {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	var list corev1.PodList
	if err := c.client.List(ctx, &list, append(options, client.InNamespace(SystemNamespace))...); err != nil {
		return corev1.PodList{}, fmt.Errorf("failed to list control-plane pods in %s: %w", SystemNamespace, err)
	}
	return list, nil
}

// KubeProxyPod returns the static pod of kube-proxy on a Node, nil for none. No label separates the pods of servers from
// those of thousands of workers.
func (c *Cluster) KubeProxyPod(ctx context.Context, node string) (*corev1.Pod, error) {
	list, err := c.systemPods(ctx, client.MatchingLabelsSelector{Selector: staticPods(KubeProxy)}, client.MatchingFields{"spec.nodeName": node})
	if err != nil {
		return nil, fmt.Errorf("failed to find %s on Node %s: %w", KubeProxy, node, err)
	}
	if len(list.Items) == 0 {
		return nil, nil
	}
	return &list.Items[0], nil
}

// PatchNode updates labels, annotations and the cordon of a Node in one request. If
// nothing changes, no request is sent. The patch fails if the Node has changed since the
// read.
func (c *Cluster) PatchNode(ctx context.Context, node *corev1.Node, change func(*corev1.Node)) error {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	updated := node.DeepCopy()
	change(updated)
	if maps.Equal(updated.Labels, node.Labels) && maps.Equal(updated.Annotations, node.Annotations) && updated.Spec.Unschedulable == node.Spec.Unschedulable {
		return nil
	}
	if err := c.client.Patch(ctx, updated, optimistic.From(node)); err != nil {
		return fmt.Errorf("failed to patch Node %s: %w", node.Name, err)
	}
	return nil
}

// DeleteNode deletes a Node. A Node that does not exist is not an error.
func (c *Cluster) DeleteNode(ctx context.Context, name string, options ...client.DeleteOption) error {
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
	if err := client.IgnoreNotFound(c.client.Delete(ctx, node, options...)); err != nil {
		return fmt.Errorf("failed to delete Node %s: %w", name, err)
	}
	return nil
}
