package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/test/support/clustertest"
)

var partOfDrover = map[string]string{"app.kubernetes.io/part-of": "drover"}

// provider creates the available Deployment of a provider.
func (w *fixture) provider(name, provider, image string) *appsv1.Deployment {
	labels := map[string]string{clusterv1.ProviderNameLabel: provider}
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name, Labels: maps.Clone(labels)}}
	if strings.Contains(image, "drover") {
		maps.Copy(d.Labels, partOfDrover)
	}
	d.Spec.Selector, d.Spec.Template.Labels = &metav1.LabelSelector{MatchLabels: labels}, labels
	d.Spec.Template.Spec = corev1.PodSpec{ServiceAccountName: name, Containers: []corev1.Container{{Name: "manager", Image: image}}}
	w.create(d)
	d.Status = appsv1.DeploymentStatus{ObservedGeneration: 1, Replicas: 1, UpdatedReplicas: 1, ReadyReplicas: 1, AvailableReplicas: 1}
	w.status(d)
	return d
}

// grant gives rules in all namespaces to a ServiceAccount.
func (w *fixture) grant(account string, rules ...rbacv1.PolicyRule) {
	w.create(&rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: account}, Rules: rules})
	w.create(&rbacv1.ClusterRoleBinding{
		ObjectMeta: metav1.ObjectMeta{Name: account}, RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: account},
		Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: clustertest.Namespace, Name: account}},
	})
}

// doctor finds one fault after the other. The scenario quickstart runs the command on an installation that works.
func (w *fixture) doctor(t *testing.T) {
	g := NewWithT(t)
	config, err := clientcmd.BuildConfigFromFlags("", w.operator("doctor"))
	g.Expect(err).NotTo(HaveOccurred())
	finds := func(name check.Name, want check.Result, text string) {
		t.Helper()
		g.Eventually(func(g Gomega) {
			d, err := newDoctor(rest.CopyConfig(config), clustertest.Namespace)
			g.Expect(err).NotTo(HaveOccurred())
			d.Plugin, d.Patience = "v1.0.3", 0
			report, err := d.Examine(t.Context())
			g.Expect(err).NotTo(HaveOccurred())
			checks := slices.Concat(report.Checks, report.Sharing.Checks)
			found := checks[slices.IndexFunc(checks, func(c check.Check) bool { return c.Name == name })]
			g.Expect(found.Result).To(Equal(want), report.Text())
			g.Expect(fmt.Sprint(found.Findings)).To(ContainSubstring(text))
		}, time.Minute, 50*time.Millisecond).Should(Succeed())
	}
	finds("managers", check.Unknown, "you may not list Deployments")
	finds("cloud-role", check.Unknown, "you may not list Deployments")
	finds("user-roles", check.Unknown, "you may not list ClusterRoles")
	finds("kubeconfig", check.Unknown, "you may not get ValidatingAdmissionPolicies")
	w.grant("doctor", documentedRules(t, "doctor")...)
	finds("user-roles", check.Passed, "no rights")
	finds("kubeconfig", check.Warning, "kubeconfigPolicy.enabled")
	finds("cluster-api", check.Blocked, "no Deployment")
	finds("crds", check.Blocked, "not from Drover")
	finds("webhooks", check.Blocked, "no webhook of Drover validates rke2controlplanes")

	w.provider("core", "cluster-api", "registry.example.com:5000/capi:v1.13.6@sha256:"+strings.Repeat("0", 64))
	finds("cluster-api", check.Warning, "Cluster API is v1.13.6")
	w.provider("bootstrap", "bootstrap-rke2", "example.com/drover:v1.1.0")
	w.provider("theirs", "control-plane-rke2", "example.com/cluster-api-provider-rke2-controlplane:v0.26.0")
	finds("caprke2", check.Blocked, "Deployment demo/theirs runs")
	finds("managers", check.Blocked, "control-plane-rke2")
	ours := w.provider("control-plane", "control-plane-rke2", "example.com/drover:v1.1.0")
	finds("managers", check.Passed, "drover:v1.1.0")
	finds("plugin", check.Warning, "the plugin is v1.0.3, and the manager is v1.1.0")
	ours.Status.AvailableReplicas = 0
	w.status(ours)
	finds("managers", check.Blocked, "demo/control-plane has no available pod")

	w.provider("k0smotron", "infrastructure-k0sproject-k0smotron", "example.com/k0smotron:v2.1.0")
	finds("permissions", check.Blocked, "--serviceaccount=demo:k0smotron")
	w.grant("k0smotron", rbacv1.PolicyRule{APIGroups: []string{"*"}, Resources: []string{"customresourcedefinitions", "rke2controlplanes"}, Verbs: []string{"get", "list", "watch"}})
	finds("permissions", check.Passed, "k0smotron")
	w.provider("capm3", "infrastructure-metal3", "example.com/capm3:v1.13.2")
	finds("permissions", check.Blocked, "infrastructure-metal3 may not get rke2controlplanes")

	g.Expect(w.api.Delete(t.Context(), &apiextensionsv1.CustomResourceDefinition{ObjectMeta: metav1.ObjectMeta{Name: "rke2rotations.controlplane.cluster.x-k8s.io"}})).To(Succeed())
	finds("crds", check.Blocked, "missing: rke2rotations")
	w.create(&admissionv1.ValidatingWebhookConfiguration{ObjectMeta: metav1.ObjectMeta{Name: "down"}, Webhooks: []admissionv1.ValidatingWebhook{{
		Name: "down.example.com", ClientConfig: admissionv1.WebhookClientConfig{Service: &admissionv1.ServiceReference{Namespace: "demo", Name: "missing"}},
		SideEffects: new(admissionv1.SideEffectClassNone), AdmissionReviewVersions: []string{"v1"},
		Rules: []admissionv1.RuleWithOperations{{
			Operations: []admissionv1.OperationType{admissionv1.Create},
			Rule:       admissionv1.Rule{APIGroups: []string{"*"}, APIVersions: []string{"*"}, Resources: []string{"rke2configtemplates"}},
		}},
	}}})
	finds("webhooks", check.Blocked, "the dry run of an RKE2ConfigTemplate in v1beta2 fails")
}
