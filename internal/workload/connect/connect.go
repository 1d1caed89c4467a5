// Package connect provides access to the API server and the etcd members of a
// workload cluster for one reconcile.
package connect

import (
	"context"
	"errors"
	"net"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// Connector opens Sessions. A Connector is safe for concurrent use.
type Connector struct {
	// Secrets reads Secrets of the management cluster.
	Secrets client.Reader
	// Clusters connects to workload API servers.
	Clusters *workload.Clusters
	// Kubeconfigs provides the credentials for detours. Nil means that there are no detours.
	Kubeconfigs *workload.Kubeconfigs
	// Members contains the connections to etcd members.
	Members *etcd.Pool
	// Routes replace the default routes to etcd in tests.
	Routes []etcd.Route
	// SupervisorRoutes replaces the default routes to the supervisor of a Machine in tests.
	SupervisorRoutes func(machine string) []supervisor.Route
	// APIServerRoutes replaces the default routes to the API server of a Machine in tests.
	APIServerRoutes func(machine string) []supervisor.Route
}

// Session provides access to one workload cluster during one reconcile.
type Session struct {
	Workload *workload.Cluster

	connector *Connector
	scope     *scope.Scope
}

// Open returns a Session. The error wraps workload.ErrNotConnected if the
// workload cluster is unreachable.
func (c *Connector) Open(ctx context.Context, s *scope.Scope) (*Session, error) {
	w, err := c.Clusters.Connect(ctx, s.ClusterKey())
	if err != nil {
		return nil, err
	}
	return &Session{Workload: w, connector: c, scope: s}, nil
}

// Etcd returns access to the etcd members.
func (s *Session) Etcd(ctx context.Context) (*etcd.Cluster, error) {
	// The tunnels through an endpoint that has failed would hang.
	return s.connector.members(ctx, s.scope, s.Workload.Via(), s.routes())
}

// Rest closes the connections to the etcd members of a control plane that is at
// rest.
func (c *Connector) Rest(s *scope.Scope) { c.Members.CloseUnused(string(s.Cluster.UID)) }

// Direct returns access to the etcd members that does not use the API server of
// the workload cluster, so that the data of a cluster without quorum can be read.
// The network must permit connections to port 2379 of the servers.
func (c *Connector) Direct(ctx context.Context, s *scope.Scope) (*etcd.Cluster, error) {
	routes := c.Routes
	if len(routes) == 0 {
		routes = []etcd.Route{clientPort(s)}
	}
	return c.members(ctx, s, "/direct", routes)
}

// members returns access to the etcd members. Accesses with different routes need
// different suffixes.
func (c *Connector) members(ctx context.Context, s *scope.Scope, suffix string, routes []etcd.Route) (*etcd.Cluster, error) {
	ca, err := secrets.LookupCA(ctx, c.Secrets, s.ClusterKey(), secrets.EtcdCA)
	if err != nil {
		return nil, err
	}
	etcdCA := etcd.CA{Certificate: ca.Cert, Key: ca.Key}
	return c.Members.Cluster(string(s.Cluster.UID)+suffix, etcdCA, routes...)
}

// routes returns the routes to a member. The route that works in most networks
// comes first. The pool keeps the routes for minutes, so they do not contain the Scope.
func (s *Session) routes() []etcd.Route {
	if len(s.connector.Routes) > 0 {
		return s.connector.Routes
	}
	return []etcd.Route{{Path: model.PortForward, Dial: portForward(s.Workload)}, clientPort(s.scope)}
}

// portForward connects through the member's static pod. The kubelet derives the
// name of the pod from the manifest and the node.
func portForward(w *workload.Cluster) etcd.Dialer {
	return func(ctx context.Context, node string) (net.Conn, error) {
		if etcd.IsMachineTarget(node) {
			return nil, etcd.ErrNoRoute
		}
		return w.DialPod(ctx, workload.SystemNamespace, "etcd-"+node, etcd.Port)
	}
}

// clientPort connects directly to the addresses of the node's Machine, in order.
// RKE2's etcd also listens for clients on the node's own address.
func clientPort(s *scope.Scope) etcd.Route {
	addresses := map[string][]string{}
	for _, node := range s.NodeNames() {
		addresses[node] = s.AddressesOf(node)
	}
	for name, m := range s.Machines {
		addresses[etcd.MachineTarget(name)] = scope.Addresses(m)
	}
	return etcd.Route{Path: model.ClientPort, Dial: func(ctx context.Context, node string) (net.Conn, error) {
		var problems []error
		for _, address := range addresses[node] {
			conn, err := (&net.Dialer{Timeout: workload.TimeoutsOf(ctx).TCP()}).DialContext(ctx, "tcp", net.JoinHostPort(address, strconv.Itoa(etcd.Port)))
			if err == nil {
				return conn, nil
			}
			problems = append(problems, err)
		}
		if len(problems) == 0 {
			return nil, etcd.ErrNoRoute
		}
		return nil, errors.Join(problems...)
	}}
}
