package fleet

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/util/retry"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/certs"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Annotations of Nodes by which RKE2 removes etcd members (pkg/etcd of k3s).
const (
	memberName    = "etcd.rke2.cattle.io/node-name"
	memberAddress = "etcd.rke2.cattle.io/node-address"
	removeMember  = "etcd.rke2.cattle.io/remove"
	removedMember = "etcd.rke2.cattle.io/removed-node-name"
)

// SupervisorPort is the port of RKE2's supervisor. The kubelets use the same port.
const SupervisorPort = 9345

// isKubeadm reports whether kubeadm, and not RKE2, starts the Node of a Machine.
func isKubeadm(m *clusterv1.Machine) bool { return m.Spec.Bootstrap.ConfigRef.Kind == "KubeadmConfig" }

// cluster is one workload cluster.
type cluster struct {
	name    string
	network netip.Prefix
	// started is true after the first server has started.
	started atomic.Bool
	// traffic is locked for writing while the cluster is unreachable.
	traffic sync.RWMutex
	cut     bool
	// silent are the ports of etcd while the cluster is unreachable.
	silent []net.Listener
	// real is the client of a real API server, nil for the in-memory one.
	real client.Client

	serving tls.Certificate
	etcdTLS *tls.Config
	members membership
	// kubelets has the tls.Certificate of each Node.
	kubelets sync.Map

	mu       sync.Mutex
	free     netip.Addr
	machines map[string]netip.Addr
	servers  []netip.Addr
}

// CAs are the certificate authorities of a cluster.
type CAs struct{ Server, Client, Etcd *certs.KeyPair }

// Boot starts the host of a Machine and returns the address. The host becomes a
// Node with the name of the Machine. For a host that runs, Boot only returns the address. A real API server ends with ctx.
func (f *Fleet) Boot(ctx context.Context, m *clusterv1.Machine, cas CAs) (netip.Addr, error) {
	name := m.Spec.ClusterName
	f.Endpoint(name)
	f.mu.RLock()
	c := f.clusters[name]
	f.mu.RUnlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	if address, ok := c.machines[m.Name]; ok {
		return address, nil
	}
	if !c.started.Load() {
		if err := f.start(ctx, c, cas); err != nil {
			return netip.Addr{}, fmt.Errorf("start cluster %s: %w", name, err)
		}
	}
	address := c.free
	c.free = c.free.Next()
	if !c.network.Contains(c.free) {
		c.free = c.network.Addr().Next().Next()
	}
	kubelet, err := issue(cas.Server, m.Name, address)
	if err != nil {
		return netip.Addr{}, err
	}
	c.kubelets.Store(m.Name, kubelet)
	if err := f.register(ctx, c, m, address); err != nil {
		return netip.Addr{}, fmt.Errorf("register Node %s: %w", m.Name, err)
	}
	f.mu.Lock()
	f.machines[m.Name] = c
	f.mu.Unlock()
	c.machines[m.Name] = address
	if util.IsControlPlaneMachine(m) {
		c.servers = append(c.servers, address)
	}
	c.started.Store(true)
	return address, nil
}

// start starts the API server and etcd of a cluster.
func (f *Fleet) start(ctx context.Context, c *cluster, cas CAs) (err error) {
	endpoint := c.network.Addr().Next()
	if c.serving, err = issue(cas.Server, "kube-apiserver", endpoint); err != nil {
		return err
	}
	member, err := issue(cas.Etcd, "etcd", endpoint)
	c.etcdTLS = &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{member}, NextProtos: []string{"h2"}}
	if err != nil || f.options.Real == nil || c.real != nil {
		return err
	}
	config, err := f.options.Real.start(ctx, endpoint, c.serving, cas.Client.Cert)
	if err != nil {
		return err
	}
	c.real, err = client.New(config, client.Options{})
	return err
}

// create creates an object with its status.
func (f *Fleet) create(ctx context.Context, c *cluster, object client.Object) error {
	if c.real == nil {
		object.SetUID(uuid.NewUUID())
		return f.objects.GetResourceGroup(c.name).GetClient().Create(ctx, object)
	}
	created := object.DeepCopyObject().(client.Object)
	if err := c.real.Create(ctx, created); err != nil {
		return err
	}
	if pod, ok := object.(*corev1.Pod); ok {
		created.(*corev1.Pod).Status = pod.Status
		return c.real.Status().Update(ctx, created)
	}
	return nil
}

func (f *Fleet) register(ctx context.Context, c *cluster, m *clusterv1.Machine, address netip.Addr) error {
	objects := append([]client.Object{node(m, address)}, staticPods(m)...)
	if util.IsControlPlaneMachine(m) {
		c.members.add(m.Name, etcdName(m), address)
	}
	if isKubeadm(m) {
		objects = append(objects, &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, Name: "kubeadm-config"}, Data: map[string]string{"ClusterConfiguration": ""},
		})
	}
	for _, object := range objects {
		if err := f.create(ctx, c, object); err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	return nil
}

// etcdName returns the name of the etcd member. Drover chooses the name of RKE2's
// members in the bootstrap data.
func etcdName(m *clusterv1.Machine) string {
	if isKubeadm(m) {
		return m.Name
	}
	hash := sha256.Sum256([]byte(m.Name))
	return fmt.Sprintf("%s-%x", m.Name, hash[:4])
}

func node(m *clusterv1.Machine, address netip.Addr) *corev1.Node {
	n := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: m.Name, Labels: map[string]string{corev1.LabelHostname: m.Name}, Annotations: map[string]string{}},
		Spec:       corev1.NodeSpec{ProviderID: ProviderID(m.Name)},
		Status: corev1.NodeStatus{
			DaemonEndpoints: corev1.NodeDaemonEndpoints{KubeletEndpoint: corev1.DaemonEndpoint{Port: SupervisorPort}},
			NodeInfo:        corev1.NodeSystemInfo{KubeletVersion: m.Spec.Version},
			Addresses:       []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address.String()}},
			Conditions: []corev1.NodeCondition{
				{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()},
				{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionFalse, LastTransitionTime: metav1.Now()},
				{Type: corev1.NodeDiskPressure, Status: corev1.ConditionFalse, LastTransitionTime: metav1.Now()},
				{Type: corev1.NodePIDPressure, Status: corev1.ConditionFalse, LastTransitionTime: metav1.Now()},
			},
		},
	}
	if util.IsControlPlaneMachine(m) {
		n.Labels["node-role.kubernetes.io/control-plane"] = "true"
		if isKubeadm(m) {
			n.Spec.Taints = []corev1.Taint{{Key: "node-role.kubernetes.io/control-plane", Effect: corev1.TaintEffectNoSchedule}}
		} else {
			n.Labels["node-role.kubernetes.io/etcd"] = "true"
			maps.Copy(n.Annotations, map[string]string{memberName: etcdName(m), memberAddress: address.String()})
		}
	}
	return n
}

// ProviderID returns the provider ID of a Machine's Node.
func ProviderID(machine string) string { return "bench://" + machine }

// staticPods returns the static Pods on a Machine. RKE2 also runs kube-proxy as one, on every Node.
func staticPods(m *clusterv1.Machine) (pods []client.Object) {
	components := []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"}
	if !util.IsControlPlaneMachine(m) {
		components = nil
	}
	if !isKubeadm(m) {
		components = append(components, "kube-proxy")
	}
	for _, component := range components {
		pods = append(pods, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{
				Namespace: metav1.NamespaceSystem, Name: component + "-" + m.Name,
				Labels:      map[string]string{"component": component, "tier": "control-plane"},
				Annotations: map[string]string{corev1.MirrorPodAnnotationKey: "bench"},
			},
			Spec:   corev1.PodSpec{NodeName: m.Name, Containers: []corev1.Container{{Name: component, Image: component + ":" + m.Spec.Version}}},
			Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}},
		})
	}
	return pods
}

// PowerOff removes a Machine with everything that runs on it. A Machine that does
// not exist is not an error.
func (f *Fleet) PowerOff(ctx context.Context, machine string) error {
	f.mu.Lock()
	c, ok := f.machines[machine]
	delete(f.machines, machine)
	exists := ok && f.clusters[c.name] == c
	f.mu.Unlock()
	if !exists {
		return nil
	}
	c.members.remove(machine)
	objects := []client.Object{&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: machine}}}
	// A server of RKE2 has all the Pods that a Machine can have.
	server := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: machine, Labels: map[string]string{clusterv1.MachineControlPlaneLabel: ""}}}
	var problems []error
	for _, object := range append(objects, staticPods(server)...) {
		problems = append(problems, client.IgnoreNotFound(f.objects.GetResourceGroup(c.name).GetClient().Delete(ctx, object)))
	}
	return errors.Join(problems...)
}

// removals removes the etcd members of Nodes, as RKE2 does: on request by an
// annotation, and when the Node is deleted.
type removals struct{ fleet *Fleet }

// OnCreate implements the in-memory server's event handler.
func (removals) OnCreate(string, client.Object) {}

// OnGeneric implements the in-memory server's event handler.
func (removals) OnGeneric(string, client.Object) {}

// OnDelete implements the in-memory server's event handler.
func (r removals) OnDelete(name string, node client.Object) {
	r.fleet.removeEtcdMember(name, node.GetName())
}

// OnUpdate implements the in-memory server's event handler.
func (r removals) OnUpdate(name string, _, node client.Object) {
	if strings.EqualFold(node.GetAnnotations()[removeMember], "true") {
		// The in-memory server holds a lock during the call.
		go r.fleet.leave(name, node.GetName())
	}
}

func (f *Fleet) removeEtcdMember(name, node string) {
	f.mu.RLock()
	c, ok := f.clusters[name]
	f.mu.RUnlock()
	if ok {
		c.members.remove(node)
	}
}

func (f *Fleet) leave(name, node string) {
	f.removeEtcdMember(name, node)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	// The Node may be deleted meanwhile.
	_ = retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		n, objects := &corev1.Node{}, f.objects.GetResourceGroup(name).GetClient()
		if err := objects.Get(ctx, client.ObjectKey{Name: node}, n); err != nil {
			return err
		}
		n.Annotations[removedMember] = n.Annotations[memberName]
		for _, annotation := range []string{memberName, memberAddress, removeMember} {
			delete(n.Annotations, annotation)
		}
		return objects.Update(ctx, n)
	})
}
