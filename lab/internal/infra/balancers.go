package infra

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
)

// entry is one load balancer.
type entry struct {
	owner    types.UID // of the LabCluster
	cluster  types.NamespacedName
	address  netip.Addr
	spec     labv1.LoadBalancer // at the start
	balancer *balancer.Balancer // without services for a virtual address
	nodes    *nodeWatch         // nil until there is a kubeconfig
}

// Balancer is a load balancer with its backends.
type Balancer struct {
	Cluster  types.NamespacedName
	Address  netip.Addr
	Backends []balancer.Status
}

func portsOf(spec labv1.LoadBalancer) []int32 {
	if len(spec.Ports) > 0 {
		return spec.Ports
	}
	return labv1.DefaultLoadBalancerPorts
}

// ensure returns the address of the LabCluster's load balancer, and starts the load balancer if necessary. After a move
// from another management cluster, the address in the spec identifies the existing load balancer.
func (c *Cloud) ensure(object *labv1.LabCluster, cluster types.NamespacedName) (netip.Addr, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e, ok := c.balancers[client.ObjectKeyFromObject(object)]; ok {
		switch {
		case !e.take(object):
			return netip.Addr{}, fmt.Errorf("another LabCluster %s exists in this lab, with a load balancer at %s; names of LabClusters are unique in a lab", client.ObjectKeyFromObject(object), e.address)
		case !slices.Equal(portsOf(e.spec), portsOf(object.Spec.LoadBalancer)):
			return netip.Addr{}, fmt.Errorf("the load balancer serves the ports %v; they cannot be changed to %v", portsOf(e.spec), portsOf(object.Spec.LoadBalancer))
		}
		return e.address, nil
	}
	return c.start(object, cluster)
}

// take reports whether the load balancer belongs to the LabCluster, and records the LabCluster as owner.
func (e *entry) take(object *labv1.LabCluster) bool {
	if e.owner != object.UID && e.address.String() != object.Spec.ControlPlaneEndpoint.Host {
		return false
	}
	e.owner = object.UID
	return true
}

// start starts a load balancer. The caller holds mu.
func (c *Cloud) start(object *labv1.LabCluster, cluster types.NamespacedName) (netip.Addr, error) {
	address, err := c.config.Machines.AddServiceAddress()
	if err != nil {
		return netip.Addr{}, fmt.Errorf("address of the load balancer: %w", err)
	}
	spec := *object.Spec.LoadBalancer.DeepCopy()
	if spec.VirtualAddress {
		// The address stays reserved, because no address is used twice.
		if err := c.config.Machines.RemoveServiceAddress(address); err != nil {
			return netip.Addr{}, fmt.Errorf("failed to leave the virtual address to the machines: %w", err)
		}
	}
	started, err := balancer.New(servicesOf(spec, address), c.config.Timing)
	if err != nil {
		return netip.Addr{}, errors.Join(err, c.config.Machines.RemoveServiceAddress(address))
	}
	e := &entry{owner: object.UID, cluster: cluster, address: address, spec: spec, balancer: started}
	c.balancers[client.ObjectKeyFromObject(object)] = e
	c.refresh(e)
	return address, nil
}

// remove ends the load balancer of the LabCluster. Load balancers of other owners remain.
func (c *Cloud) remove(object *labv1.LabCluster) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	key := client.ObjectKeyFromObject(object)
	e, ok := c.balancers[key]
	if !ok || !e.take(object) {
		return nil
	}
	if e.nodes != nil {
		e.nodes.stop()
	}
	e.balancer.Close()
	delete(c.balancers, key)
	if e.spec.VirtualAddress {
		return nil
	}
	return c.config.Machines.RemoveServiceAddress(e.address)
}

func (e *entry) readsLabels() bool { return !e.spec.CheckOnlyPort && !e.spec.VirtualAddress }

// followNodes starts a new watch on the cluster's Nodes with this kubeconfig.
func (c *Cloud) followNodes(key types.NamespacedName, kubeconfig []byte) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	e, ok := c.balancers[key]
	if !ok || !e.readsLabels() || (e.nodes != nil && e.nodes.uses(kubeconfig)) {
		return nil
	}
	// The result of the old watch applies until the new watch has listed all Nodes.
	var before excluded
	if e.nodes != nil {
		before = e.nodes.excluded()
	}
	watch, err := startNodeWatch(kubeconfig, e.balancer, before, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.refresh(e)
	})
	if err != nil {
		return fmt.Errorf("watch the Nodes of Cluster %s: %w", e.cluster, err)
	}
	if e.nodes != nil {
		e.nodes.stop()
	}
	e.nodes = watch
	return nil
}

// followMachines updates the backends after each change of a machine, until ctx ends.
func (c *Cloud) followMachines(ctx context.Context) {
	for range c.config.Machines.Watch(ctx) {
		c.refreshAll()
	}
}

func (c *Cloud) refreshAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.balancers {
		c.refresh(e)
	}
}

// refresh updates the backends. The caller holds mu.
func (c *Cloud) refresh(e *entry) {
	var out excluded
	if e.nodes != nil {
		out = e.nodes.excluded()
	}
	var backends []balancer.Backend
	for _, info := range c.config.Machines.List() {
		owner, ok := c.registry.ownerOfMachine(info.Name)
		if !ok || owner.cluster != e.cluster || info.Role != machine.ControlPlane || info.State != machine.Running {
			continue
		}
		if owner.deleting && e.spec.DropDeletedMachines {
			continue
		}
		backends = append(backends, balancer.Backend{Name: info.Name, IP: info.IP, Excluded: out.has(info)})
	}
	e.balancer.SetBackends(backends)
}

// Blackhole starts or ends the fault Blackhole of a Cluster's load balancers, and reports whether a load balancer
// exists.
func (c *Cloud) Blackhole(cluster types.NamespacedName, on bool) (found bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.balancers {
		if e.cluster == cluster && !e.spec.VirtualAddress {
			e.balancer.SetBlackhole(on)
			found = true
		}
	}
	return found
}

// Balancers returns all load balancers with their backends.
func (c *Cloud) Balancers() []Balancer {
	c.mu.Lock()
	defer c.mu.Unlock()
	var out []Balancer
	for _, e := range c.balancers {
		out = append(out, Balancer{Cluster: e.cluster, Address: e.address, Backends: e.balancer.Status()})
	}
	slices.SortFunc(out, func(a, b Balancer) int { return cmp.Compare(a.Cluster.String(), b.Cluster.String()) })
	return out
}
