package templates

import (
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/intstr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// spareUnreachableHosts matches a health check for fixed hosts. The provider can't clean a host that is off, and gives
// the same host to the next Machine.
func spareUnreachableHosts() OmegaMatcher {
	return And(
		HaveField("Checks.NodeStartupTimeoutSeconds", HaveValue(BeZero())),
		HaveField("Checks.UnhealthyNodeConditions", ConsistOf(And(HaveField("Type", BeEquivalentTo("Ready")),
			HaveField("Status", BeEquivalentTo("False")), HaveField("TimeoutSeconds", HaveValue(BeNumerically(">=", 600)))))),
		HaveField("Remediation.TriggerIf.UnhealthyLessThanOrEqualTo", HaveValue(Equal(intstr.FromInt32(1)))),
		HaveField("Remediation.TemplateRef", BeZero()))
}

// Package host runs the cleanup commands of the first host.
func TestHostsWithSSHDifferOnlyInTheirAddresses(t *testing.T) {
	g, all := NewWithT(t), read(t, ssh)
	hosts := all.ofKind("PooledRemoteMachine")
	var addresses []any
	for _, host := range hosts {
		addresses = append(addresses, field(host.Object, "spec", "machine", "address"))
		unstructured.RemoveNestedField(host.Object, "spec", "machine", "address")
		g.Expect(host.Object["spec"]).To(Equal(hosts[0].Object["spec"]))
	}
	g.Expect(addresses).To(ConsistOf(values["SSH_HOST_1_IP"], values["SSH_HOST_2_IP"], values["SSH_HOST_3_IP"]))
}

// The provider can't delete a Machine that has never had a host.
func TestRolloutsWithSSHNeedNoSpareHost(t *testing.T) {
	g, all := NewWithT(t), read(t, ssh)
	g.Expect(field(all.ofKind("RKE2ControlPlane")[0].Object, "spec", "rolloutStrategy", "rollingUpdate", "maxSurge")).To(BeEquivalentTo(0))
	workers := only[clusterv1.MachineDeployment](t, all, "MachineDeployment").Spec.Rollout.Strategy
	g.Expect(workers.RollingUpdate.MaxSurge).To(HaveValue(Equal(intstr.FromInt32(0))))
}
