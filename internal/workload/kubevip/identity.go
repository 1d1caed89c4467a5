package kubevip

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// hostnameAnnotation is the host name on a Node, if RKE2 runs its own cloud controller.
const hostnameAnnotation = "rke2.io/hostname"

// Names are the names of one server that kube-vip may use as its identity, the most likely first, each empty if unknown.
type Names [4]string

// NamesOf returns the Names of a server whose kube-vip has the settings of the pod. The host name may differ from the
// name of the Node.
func (p *Pod) NamesOf(m *clusterv1.Machine, node *corev1.Node) Names {
	address := func(kind clusterv1.MachineAddressType) string {
		if i := slices.IndexFunc(m.Status.Addresses, func(a clusterv1.MachineAddress) bool { return a.Type == kind }); i >= 0 {
			return m.Status.Addresses[i].Address
		}
		return ""
	}
	if node == nil {
		node = &corev1.Node{}
	}
	host, dns := address(clusterv1.MachineHostName), address(clusterv1.MachineInternalDNS)
	if p.namedByHost {
		return Names{node.Annotations[hostnameAnnotation], host, node.Name, dns}
	}
	return Names{node.Name, node.Annotations[hostnameAnnotation], host, dns}
}

// Holder returns the server that holds the Lease, empty if the identity fits none or several. The identities are those
// that the servers would write, judged by the form of the holder's identity.
func (l *Lease) Holder(servers map[string]Names) (holder string, identities map[string]string) {
	for _, formOf := range []func(name, identity string) form{sameName, otherCase, withDomain, withoutDomain} {
		for kind := range len(Names{}) {
			var fitting []string
			for server, names := range servers {
				if names[kind] != "" && formOf(names[kind], l.Identity()) != nil {
					fitting = append(fitting, server)
				}
			}
			if len(fitting) == 1 {
				return fitting[0], identitiesOf(servers, kind, formOf(servers[fitting[0]][kind], l.Identity()))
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

// otherCase is for host names with capitals: RKE2 and kube-vip 1.x write them in lower case.
func otherCase(name, identity string) form {
	if !strings.EqualFold(name, identity) {
		return nil
	}
	return strings.ToLower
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
