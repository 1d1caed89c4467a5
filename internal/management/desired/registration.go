package desired

import (
	"fmt"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// Registration is how nodes find the servers that they join: the registration of
// the spec, or the registration that a Machine was created with.
//
// On a node, the registration is the entry "server" of RKE2's configuration and,
// for the method address, a name in the server's certificate. A running server
// needs neither to change. It starts from its own data if "server" does not
// respond (k3s-io/k3s: pkg/cluster). A worker verifies servers at its local load
// balancer, and so needs no name, and a new server joins at the address of a
// server.
type Registration struct {
	// Method is never empty.
	Method controlplanev1.RegistrationMethod
	// Address is set for the method address only. For the other methods,
	// spec.registrationAddress has no effect.
	Address string
}

// RegistrationOf returns the registration of the spec. The default method is the
// control-plane endpoint.
func RegistrationOf(cp *controlplanev1.RKE2ControlPlane) Registration {
	r := Registration{Method: cp.Spec.RegistrationMethodOrDefault()}
	if r.Method == controlplanev1.RegistrationAddress {
		r.Address = address.Bare(cp.Spec.RegistrationAddress)
	}
	return r
}

// RecordedRegistration returns the registration that a Machine was created with.
// The second result is false if the registration is unknown, for example for an
// adopted Machine.
func RecordedRegistration(m *clusterv1.Machine) (Registration, bool) {
	text := m.Annotations[controlplanev1.RegistrationAnnotation]
	if text == "" {
		return Registration{}, false
	}
	method, host, _ := strings.Cut(text, "=")
	return Registration{Method: controlplanev1.RegistrationMethod(method), Address: address.Bare(host)}, true
}

// String returns the value of the annotation.
func (r Registration) String() string {
	if r.Address == "" {
		return string(r.Method)
	}
	return string(r.Method) + "=" + r.Address
}

// describe returns the registration for messages.
func (r Registration) describe() string {
	if r.Address == "" {
		return string(r.Method)
	}
	return string(r.Method) + " " + r.Address
}

func registrationDiffers(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) string {
	recorded, known := RecordedRegistration(m)
	wanted := RegistrationOf(cp)
	if !known || recorded == wanted {
		return ""
	}
	return fmt.Sprintf("registration through %s, desired %s", recorded.describe(), wanted.describe())
}
