package connect

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	corev1 "k8s.io/api/core/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// Supervisor returns a client for the supervisor of a Machine.
func (c *Connector) Supervisor(ctx context.Context, s *scope.Scope, machine string) (supervisor.Client, error) {
	m := s.Machines[machine]
	if m == nil {
		return supervisor.Client{}, fmt.Errorf("the control plane has no Machine %s", machine)
	}
	return c.supervisorOf(ctx, s, m)
}

// SupervisorOnNode is Supervisor for a server that may have no Machine.
func (c *Connector) SupervisorOnNode(ctx context.Context, s *scope.Scope, node *corev1.Node) (supervisor.Client, error) {
	m := &clusterv1.Machine{}
	m.Name = node.Annotations[clusterv1.MachineAnnotation]
	m.Status.NodeRef.Name = node.Name
	// The workload cluster chooses the addresses of a Node, so the token goes only to those of a Machine.
	if own := s.Machines[m.Name]; own != nil {
		m.Status.Addresses = own.Status.Addresses
	}
	return c.supervisorOf(ctx, s, m)
}

func (c *Connector) supervisorOf(ctx context.Context, s *scope.Scope, m *clusterv1.Machine) (supervisor.Client, error) {
	ca, err := secrets.LookupCA(ctx, c.Secrets, s.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return supervisor.Client{}, err
	}
	tokens, err := tokensOf(ctx, c.Secrets, s)
	out := supervisor.Client{CA: ca.Cert, Tokens: tokens}
	if c.SupervisorRoutes != nil {
		out.Routes = c.SupervisorRoutes(m.Name)
		return out, err
	}
	out.Routes = c.hostRoutes(s, m, scope.RegistrationPort)
	return out, err
}

// APIServer returns a client whose requests go to the API server of one Machine of the scope.
func (c *Connector) APIServer(ctx context.Context, s *scope.Scope, machine string) (corev1client.CoreV1Interface, error) {
	w, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return nil, err
	}
	routes, timeout := c.hostRoutes(s, s.Machines[machine], apiServerPort), workload.TimeoutsOf(ctx).Dial
	if c.APIServerRoutes != nil {
		routes = c.APIServerRoutes(machine)
	}
	return w.Through(func(ctx context.Context) (net.Conn, error) {
		problems := []error{errors.New("no route works")}
		for _, route := range routes {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			conn, err := route(ctx)
			cancel()
			if err == nil {
				return conn, nil
			}
			problems = append(problems, err)
		}
		return nil, errors.Join(problems...)
	})
}

// hostRoutes returns the routes to a port on the host of a Machine.
func (c *Connector) hostRoutes(s *scope.Scope, m *clusterv1.Machine, port int) (routes []supervisor.Route) {
	node := m.Status.NodeRef.Name
	if node != "" {
		// The pod uses the network of the host.
		routes = append(routes, func(ctx context.Context) (net.Conn, error) {
			w, err := c.Clusters.Connect(ctx, s.ClusterKey())
			if err != nil {
				return nil, err
			}
			return w.DialPod(ctx, workload.SystemNamespace, "kube-apiserver-"+node, port)
		})
	}
	for _, host := range scope.Addresses(m) {
		routes = append(routes, func(ctx context.Context) (net.Conn, error) {
			return (&net.Dialer{Timeout: workload.TimeoutsOf(ctx).TCP()}).DialContext(ctx, "tcp", address.WithPort(host, port))
		})
	}
	return routes
}

// tokensOf returns the tokens that a supervisor may accept. During a rotation of the token, each supervisor accepts
// only the token with which RKE2 has started.
func tokensOf(ctx context.Context, r client.Reader, s *scope.Scope) ([]string, error) {
	var tokens []string
	token, err := secrets.LookupToken(ctx, r, s.ClusterKey())
	if err == nil {
		tokens = append(tokens, token)
	}
	if rotation := s.Operation.Rotating(); rotation != nil {
		for _, hash := range []string{rotation.FromToken, rotation.ToToken} {
			if hash == "" || slices.ContainsFunc(tokens, func(t string) bool { return secrets.TokenHash(t) == hash }) {
				continue
			}
			// The other tokens may be enough.
			if kept, _, err := secrets.LookupKeptToken(ctx, r, s.Cluster.Namespace, hash); err == nil {
				tokens = append(tokens, kept)
			}
		}
	}
	if len(tokens) == 0 {
		return nil, err
	}
	return tokens, nil
}
