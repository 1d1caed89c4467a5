package desired_test

import (
	"strings"
	"testing"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
)

// addressList reads addresses such as "i=10.0.0.1 e=192.0.2.1 h=name".
func addressList(text string) (out []clusterv1.MachineAddress) {
	kinds := map[string]clusterv1.MachineAddressType{"i": clusterv1.MachineInternalIP, "e": clusterv1.MachineExternalIP, "h": clusterv1.MachineHostName}
	for item := range strings.FieldsSeq(text) {
		kind, host, _ := strings.Cut(item, "=")
		out = append(out, clusterv1.MachineAddress{Type: kinds[kind], Address: host})
	}
	return out
}

func TestAddressesOfAServer(t *testing.T) {
	for name, c := range map[string]struct {
		method             controlplanev1.RegistrationMethod
		listed, node, want string
		recorded           bool
	}{
		"one network card":            {"", "h=a i=10.0.0.1", "i=10.0.0.1 h=a", "10.0.0.1", false},
		"a provisioning network":      {"", "i=172.22.0.1 i=10.0.0.1", "i=10.0.0.1", "10.0.0.1 172.22.0.1", true},
		"a static address":            {"internal-first", "i=172.22.0.1", "i=10.0.0.1", "10.0.0.1 172.22.0.1", true},
		"addresses that can't work":   {"", "i= i=fe80::1%eth0 i=169.254.0.9 i=0.0.0.0 i=[fd00::1]", "", "fd00::1", false},
		"another notation":            {"", "i=10.0.0.1 i=fd00:0::1", "i=fd00::1", "fd00::1 10.0.0.1", true},
		"only an external address":    {"", "e=a.example.org", "", "a.example.org", false},
		"external, but the Node's":    {"internal-only-ips", "e=10.0.0.1", "i=10.0.0.1", "10.0.0.1", true},
		"the Node knows it":           {"internal-first", "e=192.0.2.1", "i=10.0.0.1 e=192.0.2.1", "192.0.2.1 10.0.0.1", true},
		"external addresses only":     {"external-only-ips", "i=10.0.0.1 e=192.0.2.1", "i=10.0.0.2", "192.0.2.1", true},
		"a Node leads to no own host": {"", "i=10.0.0.1", "i=127.0.0.1 i=169.254.0.9 i=name", "10.0.0.1", false},
	} {
		m := &clusterv1.Machine{Status: clusterv1.MachineStatus{Addresses: addressList(c.listed)}}
		record := address.Record(m, addressList(c.node))
		m.Annotations = map[string]string{address.NodeAddressesAnnotation: record}
		if got := strings.Join(desired.AddressesFor(m, c.method), " "); got != c.want || (record != "") != c.recorded {
			t.Errorf("%s: %q with the record %q, want %q", name, got, record, c.want)
		}
	}
}
