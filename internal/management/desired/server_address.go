package desired

import (
	"cmp"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// AddressFor returns the best of AddressesFor, empty if there is none.
func AddressFor(m *clusterv1.Machine, method controlplanev1.RegistrationMethod, peers ...string) string {
	return cmp.Or(AddressesFor(m, method, peers...)...)
}

// AddressesFor returns the addresses of a server that the registration method allows, the best first. peers are the
// hosts of the server's etcd peer URLs, if known.
func AddressesFor(m *clusterv1.Machine, method controlplanev1.RegistrationMethod, peers ...string) []string {
	all := address.OfMachine(m, peers...)
	switch method {
	case controlplanev1.RegistrationInternalOnlyIPs:
		return address.Hosts(all, clusterv1.MachineInternalIP)
	case controlplanev1.RegistrationExternalOnlyIPs:
		return address.Hosts(all, clusterv1.MachineExternalIP)
	default:
		return address.Hosts(all, clusterv1.MachineInternalIP, clusterv1.MachineExternalIP)
	}
}
