package bootstrapdata

import (
	"cmp"
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
)

// registration chooses the host at which a machine joins.
type registration struct {
	*Target
	controlPlane *controlplanev1.RKE2ControlPlane
	// servers are the Machines of the other servers.
	servers []clusterv1.Machine
}

// wanted returns the desired registration: for a server the record of its Machine, which Drover compares with the spec
// later, and for a worker the spec of the control plane.
func (r registration) wanted() desired.Registration {
	if r.IsServer() {
		if recorded, known := desired.RecordedRegistration(r.Machine); known {
			return recorded
		}
	}
	return desired.RegistrationOf(r.controlPlane)
}

// current returns the method that the machine joins with. After a change of the method or of the endpoint, a server uses
// the previous one until the certificates of all servers contain the new name, because a joining server does not trust a
// server without this name. A worker verifies only the address of its local load balancer (k3s-io/k3s: pkg/agent/proxy).
func (r registration) current() desired.Registration {
	wanted := r.wanted()
	if !r.IsServer() {
		return wanted
	}
	for i := range r.servers {
		server := &r.servers[i]
		previous, known := desired.RecordedRegistration(server)
		switch {
		case !known || r.certified(server, wanted):
		case r.certified(server, previous):
			return previous
		case len(desired.RecordedEndpoints(server)) > 0:
			return desired.Registration{Method: controlplanev1.RegistrationAddress, Address: desired.RecordedEndpoints(server)[0]}
		}
	}
	return wanted
}

// host returns the host at which the machine joins.
func (r registration) host() (string, error) { return r.through(r.current()) }

// directAddresses returns the addresses of servers that a joining server tries before the host. The host may be a load
// balancer, or a server that is gone when the machine boots. With the method "address" the user has chosen the host, which
// counts as long as a server stays: load balancers drop deleted Machines. A previous host may be gone. Workers need no
// answer from etcd.
func (r registration) directAddresses() []string {
	current := r.current()
	method := current.Method
	stays := func(m clusterv1.Machine) bool { return m.DeletionTimestamp.IsZero() }
	usesOnlyHost := method == controlplanev1.RegistrationAddress && current == r.wanted() && slices.ContainsFunc(r.servers, stays)
	if !r.IsServer() || usesOnlyHost {
		return nil
	}
	// The machine checks which servers respond. A server that joined a moment ago may not count as joined here.
	var hosts []string
	for _, address := range addressesOf(slices.DeleteFunc(slices.Clone(r.servers), isReleased), method) {
		if !r.hasAddress(address) && !slices.Contains(hosts, address) {
			hosts = append(hosts, address)
		}
	}
	return hosts
}

// hasServer reports whether a server exists at which the machine can join. With an external datastore no server is
// necessary: RKE2 then reads the certificates of the cluster from the datastore, like K3s
// (https://docs.k3s.io/datastore/ha).
func (r registration) hasServer() bool {
	_, err := r.host()
	return err == nil && slices.ContainsFunc(r.servers, func(m clusterv1.Machine) bool {
		return m.Status.NodeRef.IsDefined() && m.DeletionTimestamp.IsZero()
	})
}

// certified reports whether the certificate of a server contains the name that nodes use with this method. The
// certificate always contains the addresses of the server.
func (r registration) certified(server *clusterv1.Machine, wanted desired.Registration) bool {
	namesEndpoint := wanted.Address != "" && wanted.Address == desired.EndpointHost(r.Cluster)
	if wanted.Method == controlplanev1.RegistrationControlPlaneEndpoint || namesEndpoint {
		return !desired.LacksEndpoint(r.Cluster, server, nil)
	}
	return wanted.Method != controlplanev1.RegistrationAddress || desired.Certifies(server, nil, wanted.Address)
}

// through returns the host for a method. If the host is the address of a server, the server must be in the list of the
// control plane. After a change of the method, a server with a Node and without an unhealthy member is enough. A worker
// gets only one address, and therefore waits for a server that stays.
func (r registration) through(method desired.Registration) (string, error) {
	switch method.Method {
	case controlplanev1.RegistrationControlPlaneEndpoint:
		if host := address.Bare(r.Cluster.Spec.ControlPlaneEndpoint.Host); host != "" {
			return host, nil
		}
		return "", WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"waiting for Cluster %s to have a control-plane endpoint", r.Cluster.Name)
	case controlplanev1.RegistrationAddress:
		if method.Address != "" {
			return method.Address, nil
		}
		return "", WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"RKE2ControlPlane %s: registrationMethod is address, but registrationAddress is empty", r.controlPlane.Name)
	default:
		if r.Joined != "" && r.stillServes(method, r.Joined) {
			return r.Joined, nil
		}
		for _, address := range r.serverAddresses(method) {
			if address == "" || r.hasAddress(address) {
				continue
			}
			if r.IsServer() || !r.leaves(address) {
				return address, nil
			}
		}
		return "", WaitFor(bootstrapv1.DataSecretNotAvailableReason,
			"waiting for RKE2ControlPlane %s to list a server that can be joined through (status.availableServerIPs, "+
				"registrationMethod %s)", r.controlPlane.Name, method.Method)
	}
}

func (r registration) serverAddresses(method desired.Registration) []string {
	if method == desired.RegistrationOf(r.controlPlane) {
		return r.controlPlane.Status.AvailableServerIPs
	}
	return addressesOf(slices.DeleteFunc(slices.Clone(r.servers), func(m clusterv1.Machine) bool {
		return isReleased(m) || !hasJoined(&m)
	}), method.Method)
}

// leaves reports whether an address belongs to a server that is being deleted.
func (r registration) leaves(host string) bool {
	return slices.ContainsFunc(r.servers, func(m clusterv1.Machine) bool {
		return !m.DeletionTimestamp.IsZero() && address.Belongs(host, &m)
	})
}

// isReleased reports whether the host of a server may be deleted at any moment. Until then a leaving server accepts
// joins, also after the drain.
func isReleased(m clusterv1.Machine) bool {
	_, held := m.Annotations[controlplanev1.PreTerminateHookCleanupAnnotation]
	return !m.DeletionTimestamp.IsZero() && !held
}

// hasJoined reports whether a server has a Node and no member known to be unhealthy.
func hasJoined(m *clusterv1.Machine) bool {
	return m.Status.NodeRef.IsDefined() && !conditions.IsFalse(m, controlplanev1.MachineEtcdMemberHealthyCondition)
}

// addressesOf returns the addresses of servers. Working servers come first, and of these the ones that stay the longest.
// The further addresses of a server follow the best addresses of all servers.
func addressesOf(servers []clusterv1.Machine, method controlplanev1.RegistrationMethod) []string {
	rank := func(m *clusterv1.Machine) (rank int) {
		if !hasJoined(m) || conditions.IsFalse(m, controlplanev1.MachineAPIServerPodHealthyCondition) {
			rank += 8
		}
		if !m.DeletionTimestamp.IsZero() {
			rank += 2
			if _, queued := m.Annotations[controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation]; !queued {
				rank += 2
			}
		}
		if conditions.IsFalse(m, controlplanev1.MachineUpToDateCondition) {
			rank++
		}
		return rank
	}
	slices.SortStableFunc(servers, func(a, b clusterv1.Machine) int { return cmp.Compare(rank(&a), rank(&b)) })
	var best, further []string
	for i := range servers {
		if all := desired.AddressesFor(&servers[i], method); len(all) > 0 {
			best = append(best, all[0])
			further = append(further, all[1:]...)
		}
	}
	return append(best, further...)
}

// stillServes reports whether a pool can keep the address in its data. Infrastructure providers replace machines if the
// data changes, so the address is kept while a remaining server has this address. The list of the control plane is not
// used, because a server may be unhealthy for only a moment.
func (r registration) stillServes(method desired.Registration, host string) bool {
	return slices.Contains(r.serverAddresses(method), host) ||
		slices.ContainsFunc(r.servers, func(m clusterv1.Machine) bool {
			return m.DeletionTimestamp.IsZero() && slices.Contains(desired.AddressesFor(&m, method.Method), address.Shortest(host))
		})
}
