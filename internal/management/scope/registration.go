package scope

import (
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// RegistrationPort is the port of RKE2's supervisor, which nodes join through.
// The port is fixed.
const RegistrationPort = 9345

// RegistrationHosts returns the hosts that nodes can join through, without a
// port. spec.registrationMethod selects the hosts. The preferred host comes
// first.
func (s *Scope) RegistrationHosts() []string {
	switch s.ControlPlane.Spec.RegistrationMethodOrDefault() {
	case controlplanev1.RegistrationAddress:
		return nonEmpty(s.ControlPlane.Spec.RegistrationAddress)
	case controlplanev1.RegistrationControlPlaneEndpoint:
		return nonEmpty(s.Cluster.Spec.ControlPlaneEndpoint.Host)
	default:
		// Joining nodes receive the addresses that the status reports.
		return s.ControlPlane.Status.AvailableServerIPs
	}
}

// RegistrationAddresses returns RegistrationHosts with the port.
func (s *Scope) RegistrationAddresses() []string {
	var out []string
	for _, host := range s.RegistrationHosts() {
		out = append(out, address.WithPort(host, RegistrationPort))
	}
	return out
}

func nonEmpty(host string) []string {
	if host == "" {
		return nil
	}
	return []string{address.Bare(host)}
}
