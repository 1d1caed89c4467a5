package kubevip

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// hostnameAnnotation is the host name on a Node, if RKE2 runs its own cloud controller.
const hostnameAnnotation = "rke2.io/hostname"

// Names are the names of one server that kube-vip may use as its identity, each empty if unknown. Without the setting
// vip_nodename, the identity is the host name, which may differ from the name of the Node.
type Names [4]string

// NamesOf returns the Names of a server.
func NamesOf(m *clusterv1.Machine, node *corev1.Node) Names {
	address := func(kind clusterv1.MachineAddressType) string {
		if i := slices.IndexFunc(m.Status.Addresses, func(a clusterv1.MachineAddress) bool { return a.Type == kind }); i >= 0 {
			return m.Status.Addresses[i].Address
		}
		return ""
	}
	names := Names{2: address(clusterv1.MachineHostName), 3: address(clusterv1.MachineInternalDNS)}
	if node != nil {
		names[0], names[1] = node.Name, node.Annotations[hostnameAnnotation]
	}
	return names
}

// Holder returns the server that holds the Lease, empty for none. The identities are those that the servers would
// write, judged by the form of the holder's identity.
func (l *Lease) Holder(servers map[string]Names) (holder string, identities map[string]string) {
	for _, formOf := range []func(name, identity string) form{sameName, withDomain, withoutDomain} {
		for kind := range len(Names{}) {
			for _, server := range slices.Sorted(maps.Keys(servers)) {
				if name := servers[server][kind]; name != "" && formOf(name, l.holder()) != nil {
					return server, identitiesOf(servers, kind, formOf(name, l.holder()))
				}
			}
		}
	}
	return "", nil
}

func identitiesOf(servers map[string]Names, kind int, f form) map[string]string {
	out := map[string]string{}
	for server, names := range servers {
		if names[kind] != "" {
			out[server] = f(names[kind])
		}
	}
	return out
}

// form turns a name into an identity. Nil means that the identity is no form of the name.
type form func(name string) string

func sameName(name, identity string) form {
	if name != identity {
		return nil
	}
	return func(other string) string { return other }
}

func withDomain(name, identity string) form {
	domain, found := strings.CutPrefix(identity, name+".")
	if !found {
		return nil
	}
	return func(other string) string { return other + "." + domain }
}

func withoutDomain(name, identity string) form {
	domain, found := strings.CutPrefix(name, identity+".")
	if !found {
		return nil
	}
	return func(other string) string { return strings.TrimSuffix(other, "."+domain) }
}
