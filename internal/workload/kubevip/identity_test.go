package kubevip

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestIdentities(t *testing.T) {
	servers := map[string]Names{
		"a": {"node-a.cluster", "Host-A", "metal-1"},
		"b": {"node-b.cluster", "Host-B", "metal-10"},
		"c": {"node-c.cluster"},
		"d": {"node-d", "twin"},
		"e": {"node-e", "twin"},
	}
	for identity, want := range map[string]struct{ holder, ofA, ofC string }{
		"node-b.cluster":       {"b", "node-a.cluster", "node-c.cluster"},
		"node-b":               {"b", "node-a", "node-c"},
		"Host-B":               {"b", "Host-A", ""},
		"metal-10":             {"b", "metal-1", ""},
		"metal-10.example.com": {"b", "metal-1.example.com", ""},
		"host-b":               {"b", "host-a", ""},
		"Node-D":               {"d", "node-a.cluster", "node-c.cluster"},
		"twin":                 {},
		"metal":                {},
		"":                     {},
	} {
		l := &Lease{}
		l.Spec.HolderIdentity = &identity
		holder, identities := l.Holder(servers)
		NewWithT(t).Expect([]string{holder, identities["a"], identities["c"]}).To(Equal([]string{want.holder, want.ofA, want.ofC}), identity)
	}
}
