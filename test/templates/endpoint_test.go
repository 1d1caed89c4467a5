package templates

import (
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// RKE2 opens port 9345 before a server has joined, and answers 401 to a check of /readyz. The provider's default rule
// admits only port 6443 to the load balancer, and any other rule replaces the default.
func TestLoadBalancerOfAWS(t *testing.T) {
	g := NewWithT(t)
	balancer := field(read(t, aws).ofKind("AWSCluster")[0].Object, "spec", "controlPlaneLoadBalancer")
	port := func(key string, number int) OmegaMatcher { return HaveKeyWithValue(key, BeEquivalentTo(number)) }
	g.Expect(balancer).NotTo(HaveKey("healthCheckProtocol"), "the default is TCP")
	g.Expect(balancer).To(HaveKeyWithValue("additionalListeners", ConsistOf(And(
		port("port", 9345), HaveKeyWithValue("healthCheck", map[string]any{"protocol": "TCP", "port": "6443"})))))
	g.Expect(balancer).To(HaveKeyWithValue("ingressRules", ConsistOf(
		And(port("fromPort", 6443), port("toPort", 6443), HaveKey("cidrBlocks")),
		And(port("fromPort", 9345), port("toPort", 9345), HaveKeyWithValue("natGatewaysIPsSource", true)))))
}

// Docker's load balancer does not forward port 9345, and OpenStack's can't check port 6443 for it.
func TestNodesJoinAtAServerWithoutASuitableLoadBalancer(t *testing.T) {
	for _, name := range []string{docker, openStack} {
		cp := only[controlplanev1.RKE2ControlPlane](t, read(t, name), "RKE2ControlPlane")
		NewWithT(t).Expect(cp.Spec.RegistrationMethod).To(Equal(controlplanev1.RegistrationInternalFirst), name)
	}
}

// Docker's load balancer asks for /healthz without credentials.
func TestAPIServersAnswerTheLoadBalancerOfDocker(t *testing.T) {
	server := read(t, docker).ofKind("RKE2ControlPlane")[0].Object["spec"]
	class := field(read(t, "clusterclass-rke2-example.yaml").ofKind("RKE2ControlPlaneTemplate")[0].Object, "spec", "template", "spec")
	for _, spec := range []any{server, class} {
		NewWithT(t).Expect(field(spec.(map[string]any), "serverConfig", "kubeAPIServer", "extraArgs")).To(ContainElement("anonymous-auth=true"))
	}
}

// The address has to leave a server without an API within seconds, with every version of kube-vip.
func TestKubeVIP(t *testing.T) {
	for _, name := range []string{metal3, ssh, vSphere} {
		pod := only[appsv1.DaemonSet](t, read(t, name).manifests(t), "DaemonSet").Spec.Template.Spec
		NewWithT(t).Expect(pod.Containers[0].Env).To(ContainElements([]corev1.EnvVar{
			{Name: "vip_nodename", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "spec.nodeName"}}},
			{Name: "vip_leaseduration", Value: "5"}, {Name: "vip_renewdeadline", Value: "3"}, {Name: "vip_retryperiod", Value: "1"},
			{Name: "KUBERNETES_SERVICE_HOST", Value: "127.0.0.1"}, {Name: "KUBERNETES_SERVICE_PORT", Value: "6443"},
		}), name)
	}
}
