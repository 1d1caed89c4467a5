package upkeep

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/client-go/tools/clientcmd"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
)

// Kubeconfigs tries kubeconfigs of workload clusters.
type Kubeconfigs interface {
	// Try returns nil if a kubeconfig works. The call has its own deadline.
	Try(ctx context.Context, kubeconfig []byte) error
}

const (
	// builtInName is in the certificate of every API server (k3s-io/k3s: pkg/daemons/control/deps). With this name, a
	// client verifies a server at an endpoint that the certificate lacks.
	builtInName = "kubernetes.default.svc"
	// lockOutInterval is the time between two attempts with the current kubeconfig of an unreachable cluster.
	lockOutInterval = 5 * time.Minute
)

// route is where a kubeconfig finds the API server.
type route struct {
	url string
	// serverName is the name that the certificate must have, empty for the host of the URL.
	serverName string
}

// routeOf returns the route of a kubeconfig, the zero value if the kubeconfig is invalid.
func routeOf(value []byte) route {
	config, err := clientcmd.Load(value)
	if err != nil || config.Contexts[config.CurrentContext] == nil {
		return route{}
	}
	cluster := config.Clusters[config.Contexts[config.CurrentContext].Cluster]
	if cluster == nil {
		return route{}
	}
	return route{cluster.Server, cluster.TLSServerName}
}

// choice chooses the content of the kubeconfig Secret. Drover and Cluster API have no other way into the cluster.
type choice struct {
	*Upkeep
	scope *scope.Scope
	// current is the content of the Secret, nil for none.
	current []byte
	server  []byte
	signer  ca
}

// choose returns the next kubeconfig, nil to keep the current one. The error says why the kubeconfig is not the desired
// one, unless a rollout is about to change that. Both results can be set.
func (c choice) choose(ctx context.Context) ([]byte, error) {
	final := route{url: endpointURL(c.scope.Cluster)}
	isFinal := c.isCurrent(final)
	switch canTry := c.canTry(final); {
	case !canTry && isFinal:
		return nil, nil
	case !canTry:
		return c.untried(final)
	case isFinal && !c.isLockedOut(ctx):
		return nil, nil
	}
	// Behind a load balancer, one answer says nothing about the other servers.
	var problem error
	if !c.awaitsCertificates() {
		value, err := c.try(ctx, final)
		if err == nil {
			return value, nil
		}
		problem = c.explain(final, err)
	}
	return c.meanwhile(ctx, final, problem)
}

// meanwhile chooses a kubeconfig while the desired one, with the route final, does not work. It prefers the current
// route, then the new URL with builtInName, then earlier endpoints. problem is why the desired kubeconfig fails, and nil
// while a rollout is still adding the endpoint to the certificates of the servers. The results are those of choose.
func (c choice) meanwhile(ctx context.Context, final route, problem error) ([]byte, error) {
	previous := routeOf(c.current)
	isValid := previous != route{}
	if isValid && previous != final && !c.isCurrent(previous) {
		if value, err := c.try(ctx, previous); err == nil {
			return value, problem
		}
	}
	var failure error
	if isValid {
		failure = c.Kubeconfigs.Try(ctx, c.current)
		if failure == nil {
			return nil, problem
		}
	}
	interim := route{final.url, builtInName}
	value, err := c.try(ctx, interim)
	if err == nil {
		return value, problem
	}
	if problem == nil {
		problem = c.explain(final, err)
	}
	for _, earlierRoute := range c.previousRoutes(final, previous, failure) {
		if value, err := c.try(ctx, earlierRoute); err == nil {
			return value, problem
		}
	}
	if isValid {
		return nil, problem
	}
	// Nothing is lost, and the cluster may come back. The next upkeep corrects the choice.
	if c.awaitsCertificates() {
		final = interim
	}
	return c.issue(final)
}

// previousRoutes returns the other routes that may have worked before. failure is the error of the previous route,
// whose host the certificate may have lost.
func (c choice) previousRoutes(final, previous route, failure error) []route {
	var routes []route
	for _, host := range desired.EndpointsOf(c.scope.Machines) {
		earlierRoute := route{url: "https://" + address.WithPort(host, int(c.scope.Cluster.Spec.ControlPlaneEndpoint.Port))}
		if earlierRoute != final && earlierRoute != previous {
			routes = append(routes, earlierRoute)
		}
	}
	if lacksName(failure) && previous.url != final.url {
		routes = append(routes, route{previous.url, builtInName})
	}
	return routes
}

// canTry reports whether a server exists that can show which kubeconfig works. A restore may bring other CAs, which no
// previous server has, so only another route is tried then.
func (c choice) canTry(final route) bool {
	if c.Kubeconfigs == nil || len(c.scope.Machines) == 0 {
		return false
	}
	return !c.restores() || c.hasOtherRoute(final)
}

// untried chooses while no server can be asked. A cluster with data keeps its route until a server responds at the new one.
func (c choice) untried(final route) ([]byte, error) {
	hasData := c.scope.InitializedOnRecord() || c.restores()
	switch previous := routeOf(c.current); {
	case c.Kubeconfigs == nil || !hasData || !c.hasOtherRoute(final):
		return c.issue(final)
	case c.isCurrent(previous):
		return nil, nil
	default:
		return c.issue(previous)
	}
}

func (c choice) restores() bool {
	return c.scope.Operation.Is(record.Restores) && c.scope.Operation.Phase() == record.Started
}

// hasOtherRoute reports whether the current kubeconfig is valid, and leads to another URL.
func (c choice) hasOtherRoute(final route) bool {
	url := routeOf(c.current).url
	return url != "" && url != final.url
}

// isCurrent reports whether the current kubeconfig has a route and the current CAs, and is not due for renewal.
func (c choice) isCurrent(r route) bool {
	return isCurrentKubeconfig(c.current, r, c.server, c.signer.certificate, c.Now())
}

// isLockedOut reports whether there is no connection because a certificate lacks the endpoint. Earlier releases wrote
// such kubeconfigs, and a file in config.yaml.d can replace the names of a first server.
func (c choice) isLockedOut(ctx context.Context) bool {
	s, now := c.scope, c.Now()
	if !s.InitializedOnRecord() && !c.lockOutTries.known(s.Cluster.UID) {
		c.lockOutTries.set(s.Cluster.UID, now, now.Add(lockOutInterval)) // the first server boots
	}
	if !c.lockOutTries.due(s.Cluster.UID, now) {
		return false
	}
	// In a large outage, the attempts would occupy all workers of the upkeep.
	if _, err := c.Nodes.GetUncachedClient(ctx, s.ClusterKey()); err == nil || errors.Is(err, workload.ErrNoAnswer) {
		return false
	}
	if lacksName(c.Kubeconfigs.Try(ctx, c.current)) {
		return true
	}
	c.lockOutTries.set(s.Cluster.UID, now, now.Add(lockOutInterval))
	return false
}

// awaitsCertificates reports whether a rollout has yet to bring the endpoint to a server.
func (c choice) awaitsCertificates() bool {
	s, host := c.scope, desired.EndpointHost(c.scope.Cluster)
	if routeOf(c.current) == (route{url: endpointURL(s.Cluster)}) {
		return false // the kubeconfig only gets new credentials
	}
	return slices.ContainsFunc(s.Names(), func(name string) bool {
		m, config := s.Machines[name], s.Configs[name]
		// The record of an earlier release or of an adoption is an assumption, which the user corrects with tlsSan.
		from, to := desired.ServerStates(s.ControlPlane, m, config)
		return desired.LacksEndpoint(s.Cluster, m, config) || (to.Certifies(host) && !from.Certifies(host))
	})
}

func (c choice) issue(r route) ([]byte, error) {
	value, err := newKubeconfig(c.scope.Cluster.Name, r.url, c.server, c.signer)
	if err == nil && r.serverName != "" {
		value, err = withServerName(value, r.serverName)
	}
	if err != nil {
		return nil, fmt.Errorf("failed to generate the kubeconfig: %w", err)
	}
	return value, nil
}

func withServerName(value []byte, name string) ([]byte, error) {
	config, err := clientcmd.Load(value)
	if err != nil {
		return nil, err
	}
	for _, cluster := range config.Clusters {
		cluster.TLSServerName = name
	}
	return clientcmd.Write(*config)
}

// try returns a new kubeconfig that works.
func (c choice) try(ctx context.Context, r route) ([]byte, error) {
	value, err := c.issue(r)
	if err != nil {
		return nil, err
	}
	return value, c.Kubeconfigs.Try(ctx, value)
}

// explain adds the way out to the failure of a new kubeconfig.
func (c choice) explain(r route, err error) error {
	advice := "let spec.controlPlaneEndpoint of the Cluster lead to the servers, or set the field back"
	switch {
	case desired.EndpointHost(c.scope.Cluster) == "":
		return fmt.Errorf("spec.controlPlaneEndpoint.host of the Cluster is %q: use a host name or an address, without a scheme, a port and spaces",
			c.scope.Cluster.Spec.ControlPlaneEndpoint.Host)
	case lacksName(err):
		return fmt.Errorf("the certificate at %s lacks the host: add %s to spec.serverConfig.tlsSan, and to any tls-san that replaces this field",
			r.url, desired.EndpointHost(c.scope.Cluster))
	case routeOf(c.current).url == r.url:
		advice = "check that the servers run, and that the Secrets of the CAs contain the CAs of the servers"
	}
	return fmt.Errorf("a new kubeconfig for %s does not work yet (%w): %s", r.url, err, advice)
}

func lacksName(err error) bool { return errors.As(err, &x509.HostnameError{}) }
