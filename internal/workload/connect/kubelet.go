package connect

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// defaultKubeletPort applies if a Node reports no port.
	defaultKubeletPort = 10250
	// mostOtherPods limits the port-forwards to a Node without kube-proxy.
	mostOtherPods = 2
)

// KubeletExpiry returns when the serving certificate of the kubelet of a Machine expires. That certificate stands for
// all certificates of an agent: at each start, and never later, RKE2 requests it together with the client certificates
// of the kubelet, kube-proxy and its own controller (k3s-io/k3s: pkg/agent/config).
//
// The first route is a port-forward, and the second a direct connection. Each has its own deadline. The error wraps
// workload.ErrNotConnected if there is no connection to the cluster.
func (c *Connector) KubeletExpiry(ctx context.Context, s *scope.Scope, m *clusterv1.Machine) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*workload.TimeoutsOf(ctx).Total())
	defer cancel()
	ca, err := secrets.LookupCA(ctx, c.Secrets, s.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return time.Time{}, err
	}
	w, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return time.Time{}, err
	}
	return kubelet{cluster: w, node: m.Status.NodeRef.Name, addresses: scope.Addresses(m), ca: ca.Cert}.expiry(ctx)
}

// kubelet is the kubelet of one Node.
type kubelet struct {
	cluster *workload.Cluster
	node    string
	// addresses are those of the Machine.
	addresses []string
	ca        []byte
}

func (k kubelet) expiry(ctx context.Context) (time.Time, error) {
	node, err := k.cluster.Node(ctx, k.node)
	if err != nil {
		return time.Time{}, err
	}
	if node == nil {
		return time.Time{}, fmt.Errorf("the Node %s does not exist", k.node)
	}
	port := cmp.Or(int(node.Status.DaemonEndpoints.KubeletEndpoint.Port), defaultKubeletPort)
	var problems []error
	for _, route := range []func(context.Context, int) (time.Time, error){k.throughPods, k.directly} {
		attempt, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Dial)
		expiry, err := route(attempt, port)
		cancel()
		if err == nil {
			return expiry, nil
		}
		problems = append(problems, err)
	}
	return time.Time{}, fmt.Errorf("failed to read the certificate of the kubelet on Node %s: %w", k.node, errors.Join(problems...))
}

// throughPods uses a pod in the network of the host. The static pod of kube-proxy has a known name, which saves the list.
func (k kubelet) throughPods(ctx context.Context, port int) (time.Time, error) {
	through := func(namespace, pod string) (time.Time, error) {
		conn, err := k.cluster.DialPod(ctx, namespace, pod, port)
		if err != nil {
			return time.Time{}, err
		}
		return k.read(ctx, conn)
	}
	expiry, err := through(workload.SystemNamespace, workload.KubeProxy+"-"+k.node)
	if err == nil {
		return expiry, nil
	}
	pods, listErr := k.cluster.HostNetworkPods(ctx, k.node)
	problems := []error{err, listErr}
	for _, pod := range pods[:min(len(pods), mostOtherPods)] {
		if expiry, err = through(pod.Namespace, pod.Name); err == nil {
			return expiry, nil
		}
		problems = append(problems, err)
	}
	return time.Time{}, errors.Join(problems...)
}

// directly also reaches a kubelet that does not listen on the loopback address, or whose certificate has expired.
func (k kubelet) directly(ctx context.Context, port int) (time.Time, error) {
	if len(k.addresses) == 0 {
		return time.Time{}, errors.New("the Machine has no IP address")
	}
	var problems []error
	for _, address := range k.addresses {
		conn, err := (&net.Dialer{Timeout: workload.TimeoutsOf(ctx).TCP()}).DialContext(ctx, "tcp", net.JoinHostPort(address, strconv.Itoa(port)))
		if err == nil {
			var expiry time.Time
			if expiry, err = k.read(ctx, conn); err == nil {
				return expiry, nil
			}
		}
		problems = append(problems, err)
	}
	return time.Time{}, errors.Join(problems...)
}

// read closes the connection. RKE2 issues the certificate with the name of the Node as common name. Another name means
// another host at this address, or a certificate that the kubelet has requested itself, which says nothing about RKE2's.
func (k kubelet) read(ctx context.Context, conn net.Conn) (time.Time, error) {
	defer func() { _ = conn.Close() }()
	return checkedExpiry(ctx, conn, k.ca, func(leaf *x509.Certificate) error {
		if !strings.EqualFold(leaf.Subject.CommonName, k.node) {
			return fmt.Errorf("the certificate has the name %q, and is not RKE2's certificate for this Node", leaf.Subject.CommonName)
		}
		return nil
	})
}
