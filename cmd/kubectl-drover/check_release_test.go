package main

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plugin/check"
)

// install creates a CRD without a schema. chart is the Helm release that has installed the CRD.
func (w *checked) install(group, kind, chart string) {
	plural := strings.ToLower(kind) + "s"
	annotations := map[string]string{"api-approved.kubernetes.io": "unapproved", "meta.helm.sh/release-name": chart}
	_, err := envtest.InstallCRDs(w.config, envtest.CRDInstallOptions{CRDs: []*apiextensionsv1.CustomResourceDefinition{{
		ObjectMeta: metav1.ObjectMeta{Name: plural + "." + group, Annotations: annotations},
		Spec: apiextensionsv1.CustomResourceDefinitionSpec{
			Group: group, Scope: apiextensionsv1.NamespaceScoped, Names: apiextensionsv1.CustomResourceDefinitionNames{Kind: kind, Plural: plural},
			Versions: []apiextensionsv1.CustomResourceDefinitionVersion{{
				Name: "v1", Served: true, Storage: true,
				Schema: &apiextensionsv1.CustomResourceValidation{OpenAPIV3Schema: &apiextensionsv1.JSONSchemaProps{Type: "object"}},
			}},
		},
	}}})
	w.g.Expect(err).NotTo(HaveOccurred())
}

func (w *checked) chartsAndHosts(t *testing.T) {
	g := NewWithT(t)
	disable := func(charts ...controlplanev1.DisabledPluginComponent) {
		w.edit(w.cp, func() { w.cp.Spec.ServerConfig.DisableComponents.PluginComponents = charts })
	}
	disable("rke2-security-responder")
	defer disable()
	a := w.check(t, nextMinor)
	g.Expect(a.of(check.Charts)).To(HavePrefix("passed"))
	g.Expect(a.Text()).NotTo(ContainSubstring("nginx"), "the cluster has no such chart")

	w.install("helm.cattle.io", "HelmChart", "")
	w.install("gateway.networking.k8s.io", "Gateway", "istio-base")
	w.install("gateway.networking.k8s.io", "HTTPRoute", "rke2-traefik-crd")
	w.create(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "helm.cattle.io/v1", "kind": "HelmChart", "metadata": map[string]any{"namespace": "kube-system", "name": "rke2-ingress-nginx"},
	}})
	g.Expect(strings.Split(w.check(t, nextMinor).of(check.Charts), "\n")).To(HaveExactElements(
		HavePrefix("warning: RKE2 1.37 supports ingress-nginx only beside Traefik"),
		HaveSuffix("the CRDs of the Gateway API: gateways.gateway.networking.k8s.io"),
	))
	disable("rke2-security-responder", "rke2-gateway-api-crd")
	g.Expect(w.check(t, nextMinor).of(check.Charts)).NotTo(ContainSubstring("Gateway"))
	g.Expect(w.check(t, "v1.38.0+rke2r1").of(check.Charts)).To(HavePrefix("blocked: RKE2 1.38 is to remove ingress-nginx\nunknown: "))

	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w0"}}
	reports := func(arguments string) {
		w.edit(node, func() { node.Annotations = map[string]string{"rke2.io/node-args": `["agent", ` + arguments + `]`} })
	}
	reports(`"--selinux", "--kubelet-arg", "--containerd=/a"`)
	g.Expect(w.check(t, nextMinor).of(check.Hosts)).To(HavePrefix("warning: Node w0: RKE2 runs with a value of kubelet-arg that the spec does not have"))
	w.g.Expect(w.api.Get(t.Context(), client.ObjectKeyFromObject(w.worker), w.worker)).To(Succeed())
	conditions.Set(w.worker, metav1.Condition{Type: clusterv1.MachineUpToDateCondition, Status: metav1.ConditionTrue, Reason: clusterv1.MachineUpToDateReason})
	w.status(w.worker)
	g.Expect(w.check(t, nextMinor).of(check.Hosts)).To(HavePrefix("blocked: Node w0: RKE2 runs with"), "no change of the spec removes the flag")

	// No kubelet answers here.
	const withCgroupV2 = "v1.35.7+rke2r1"
	w.kubelet("w0", "v1.34.9+rke2r1")
	defer w.kubelet("w0", oldVersion)
	g.Expect(w.check(t, withCgroupV2).of(check.Hosts)).To(HavePrefix("unknown: Node w0: failed to read the metrics of the kubelet"))
	reports(`"--kubelet-arg", "fail-cgroupv1=false"`)
	g.Expect(w.check(t, withCgroupV2).of(check.Hosts)).To(HavePrefix("passed"))
	reports(`"--debug"`)
	before := w.template.Spec.Template.Spec.AgentConfig.Kubelet
	w.edit(w.template, func() {
		w.template.Spec.Template.Spec.AgentConfig.Kubelet = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"fail-cgroupv1=false"}}
	})
	g.Expect(w.check(t, withCgroupV2).of(check.Hosts)).To(HavePrefix("passed"))
	w.edit(w.template, func() { w.template.Spec.Template.Spec.AgentConfig.Kubelet = before })
}
