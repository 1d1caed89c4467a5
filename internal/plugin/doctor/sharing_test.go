package doctor

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/internal/plugin/check"
)

func managerWith(provider, args string) appsv1.Deployment {
	d := appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: provider, Labels: map[string]string{
		clusterv1.ProviderNameLabel: provider, "app.kubernetes.io/part-of": "drover",
	}}}
	d.Spec.Template.Spec.Containers = []corev1.Container{{Name: "proxy", Args: []string{"--allow-cloud-role=*"}}, {
		Name: "manager", Command: []string{"/manager"}, Args: strings.Fields("--leader-elect --v 2 " + args),
		Env: []corev1.EnvVar{{Name: "ALL", Value: "*"}, {Name: "HIDDEN", ValueFrom: &corev1.EnvVarSource{}}},
	}}
	return d
}

// sharing returns the result and the findings of each check for sharing.
func sharing(t *testing.T, managers []appsv1.Deployment, objects ...client.Object) map[check.Name]string {
	i := &installation{Doctor: Doctor{Client: fake.NewClientBuilder().WithObjects(objects...).Build()}, providers: managers}
	out := map[check.Name]string{}
	for _, c := range i.run(t.Context(), sharingChecks).Checks {
		out[c.Name] = fmt.Sprint(c.Result, c.Findings)
		if c.Result == check.Warning && c.Findings[0].Advice == "" {
			t.Errorf("%s names no remedy", c.Name)
		}
	}
	return out
}

func TestOpenFlags(t *testing.T) {
	for _, c := range []struct {
		args string
		name check.Name
		want check.Result
	}{
		{"", "cloud-role", check.Warning},
		{"--allow-cloud-role=none", "cloud-role", check.Passed},
		{"--allow-cloud-role=", "cloud-role", check.Passed},
		{"--allow-cloud-role team-a/s3.*.example.com/a", "cloud-role", check.Passed},
		{"--allow-cloud-role=platform,team-*", "cloud-role", check.Warning},
		{"--allow-cloud-role=*/*/* --allow-cloud-role=platform", "cloud-role", check.Warning},
		{"--allow-cloud-role=$(ALL)", "cloud-role", check.Warning},
		{"--allow-cloud-role=$(HIDDEN)", "cloud-role", check.Unknown},
		{"--allow-cloud-role=none --watch-filter=$(HIDDEN)", "cloud-role", check.Passed},
		{"", "references", check.Passed},
		{"--allow-cross-namespace-references", "references", check.Warning},
		{"--allow-cross-namespace-references=1", "references", check.Warning},
		{"--allow-cross-namespace-references=shared", "references", check.Passed},
		{"--max-concurrent-rollouts=0 --wave-soak-time=0 --fleet-label=", "fleets", check.Passed},
		{"--max-concurrent-rollouts=0 --max-concurrent-rollouts=5", "fleets", check.Warning},
		{"--wave-soak-time=1d --fleet-label=", "fleets", check.Warning},
		{"--wave-soak-time=1d --fleet-label=fleet", "fleets", check.Passed},
		{"--wave-soak-time=1d --namespace=team-a", "fleets", check.Passed},
		{"--wave-soak-time=soon", "fleets", check.Unknown},
		{"--runtime-extension", "extension", check.Warning},
		{"--runtime-extension --runtime-extension=false", "extension", check.Passed},
		{"--runtime-extension --webhook-port=0", "extension", check.Passed},
		{"--runtime-extension --runtime-extension-client-ca-file=/ca", "extension", check.Passed},
		{"--runtime-extension --runtime-extension-client-cert-file=/ca", "extension", check.Warning},
	} {
		got := sharing(t, []appsv1.Deployment{managerWith(ourProviders[0], ""), managerWith(ourProviders[1], c.args)})
		NewWithT(t).Expect(got[c.name]).To(HavePrefix(string(c.want)), c.args)
	}
}

func TestOneOpenManagerIsEnough(t *testing.T) {
	g := NewWithT(t)
	closed := managerWith(ourProviders[1], "--allow-cloud-role=none")
	got := sharing(t, []appsv1.Deployment{managerWith(ourProviders[0], "--allow-cross-namespace-references"), closed, managerWith(ourProviders[1], "")})
	for _, name := range []check.Name{"references", "cloud-role"} {
		g.Expect(got[name]).To(And(HavePrefix("warning"), Not(ContainSubstring("passed"))))
	}
	g.Expect(sharing(t, []appsv1.Deployment{closed})["references"]).To(HavePrefix("unknown"), "the bootstrap manager is not found")
}

func TestMistypedFleetLabelShows(t *testing.T) {
	namespace := func(name, fleet string) client.Object {
		return &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{"fleet": fleet}}}
	}
	fleets := func(label string) string {
		managers := []appsv1.Deployment{managerWith(ourProviders[1], "--wave-soak-time=1d --fleet-label="+label)}
		return sharing(t, managers, namespace("test", "shop"), namespace("production", "shop"), namespace("alone", ""))["fleets"]
	}
	g := NewWithT(t)
	g.Expect(fleets("fleet")).To(ContainSubstring("names the fleet of 2 Namespaces"))
	g.Expect(fleets("flet")).To(ContainSubstring("no Namespace has the label flet"))
}

func TestOpenRoles(t *testing.T) {
	role := func(partOf, to, value string) client.Object {
		return &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: partOf + to, Labels: map[string]string{
			"app.kubernetes.io/part-of": partOf, "rbac.authorization.k8s.io/aggregate-to-" + to: value,
		}}}
	}
	g := NewWithT(t)
	g.Expect(sharing(t, nil, role("drover", "edit", "false"), role("other", "edit", "true"))["user-roles"]).To(HavePrefix("passed"))
	g.Expect(sharing(t, nil, role("drover", "edit", "false"), role("drover", "view", "true"))["user-roles"]).To(MatchRegexp("^warning.*kinds: view set"))
}

func TestKubeconfigPolicyMustDeny(t *testing.T) {
	meta := metav1.ObjectMeta{Name: kubeconfigPolicy}
	binding := func(action admissionv1.ValidationAction, match *admissionv1.MatchResources) client.Object {
		return &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: meta, Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
			PolicyName: kubeconfigPolicy, ValidationActions: []admissionv1.ValidationAction{action}, MatchResources: match,
		}}
	}
	g, policy := NewWithT(t), &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: meta}
	result := func(objects ...client.Object) string { return sharing(t, nil, objects...)["kubeconfig"] }
	g.Expect(result(policy)).To(HavePrefix("warning"))
	g.Expect(result(binding(admissionv1.Deny, nil))).To(HavePrefix("warning"))
	g.Expect(result(policy, binding(admissionv1.Audit, nil))).To(HavePrefix("warning"))
	g.Expect(result(policy, binding(admissionv1.Deny, &admissionv1.MatchResources{}))).To(HavePrefix("unknown"))
	g.Expect(result(policy, binding(admissionv1.Deny, nil))).To(HavePrefix("passed"))
}
