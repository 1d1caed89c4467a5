package desired

import (
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// AddressFor returns the address of a server that the registration method
// selects, empty if there is none.
func AddressFor(m *clusterv1.Machine, method controlplanev1.RegistrationMethod) string {
	internal := addressOf(m, clusterv1.MachineInternalIP)
	external := addressOf(m, clusterv1.MachineExternalIP)
	switch {
	case method == controlplanev1.RegistrationInternalOnlyIPs:
		return internal
	case method == controlplanev1.RegistrationExternalOnlyIPs:
		return external
	case internal != "":
		return internal
	default:
		return external
	}
}

func addressOf(m *clusterv1.Machine, kind clusterv1.MachineAddressType) string {
	for _, a := range m.Status.Addresses {
		if a.Type == kind {
			return address.Bare(a.Address)
		}
	}
	return ""
}
