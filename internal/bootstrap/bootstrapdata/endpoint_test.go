package bootstrapdata

import (
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

func clusterAt(host string) *clusterv1.Cluster {
	return &clusterv1.Cluster{Spec: clusterv1.ClusterSpec{ControlPlaneEndpoint: clusterv1.APIEndpoint{Host: host, Port: 6443}}}
}

// A host adds only the names that the previous list lacks, and removes only those that the new list lacks.
func TestNamesThatChangeInPlace(t *testing.T) {
	for name, c := range map[string]struct{ recorded, from, to, want string }{
		"new endpoint":                      {"old", "", "endpoint: new", "[] [old new]"},
		"new endpoint and another name":     {"old", "", "endpoint: new, server: {tlsSan: [a]}", "[] [a old new]"},
		"the record is wrong":               {"new", "", "server: {tlsSan: [new]}", "[] [new]"},
		"the endpoint leaves tlsSan":        {"new", "server: {tlsSan: [a, new]}", "server: {tlsSan: [a]}", ""},
		"it leaves tlsSan without a record": {"", "server: {tlsSan: [new]}", "", ""},
		"no name changes":                   {"new,old", "server: {tlsSan: [a]}", "server: {tlsSan: [a]}", ""},
	} {
		m := madeWith("m", "control-plane-endpoint", "{}")
		m.Annotations[desired.EndpointHostsAnnotation] = c.recorded
		change, err := (&Renderer{}).Change(t.Context(), &Target{Machine: &m, Cluster: clusterAt("new")}, &controlplanev1.RKE2ControlPlane{}, stateOf(t, c.from), stateOf(t, c.to))
		g := NewWithT(t)
		g.Expect(err).NotTo(HaveOccurred())
		var got string
		for _, s := range change.Settings {
			got += fmt.Sprint(s.Old, s.New)
		}
		g.Expect(got).To(Equal(c.want), name)
	}
}

func TestJoinWhileServersLackTheNewName(t *testing.T) {
	for _, own := range []string{"control-plane-endpoint", "address=new"} {
		g := NewWithT(t)
		server := madeWith("a", "control-plane-endpoint", "{}", clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: "10.0.0.1"})
		server.Annotations[desired.EndpointHostsAnnotation] = "old"
		machine := madeWith("x", own, "{}")
		join := registration{Target: &Target{Machine: &machine, Cluster: clusterAt("new")}, controlPlane: &controlplanev1.RKE2ControlPlane{}, servers: []clusterv1.Machine{server}}
		g.Expect(join.host()).To(Equal("old"))
		g.Expect(join.directAddresses()).To(ConsistOf("10.0.0.1"), "the previous host may be gone")
		join.Machine = &clusterv1.Machine{}
		g.Expect(join.host()).To(Equal("new"), "a worker needs no name")
	}
}
