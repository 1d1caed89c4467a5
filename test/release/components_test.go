package release

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
)

// component describes the differences between the two providers.
type component struct {
	file, prefix, namespace, label, argument string
	// definitions are the kinds with two versions.
	definitions []string
}

var components = []component{
	{"bootstrap-components.yaml", "rke2-bootstrap-", "rke2-bootstrap-system", "bootstrap-rke2", "--provider=bootstrap",
		[]string{"rke2configs.bootstrap.cluster.x-k8s.io", "rke2configtemplates.bootstrap.cluster.x-k8s.io"}},
	{"control-plane-components.yaml", "rke2-control-plane-", "rke2-control-plane-system", "control-plane-rke2", "--provider=control-plane",
		[]string{"rke2controlplanes.controlplane.cluster.x-k8s.io", "rke2controlplanetemplates.controlplane.cluster.x-k8s.io"}},
}

func eachComponent(t *testing.T, check func(*testing.T, component, []*unstructured.Unstructured)) {
	for _, c := range components {
		t.Run(c.file, func(t *testing.T) { check(t, c, released(t, c.file, nil)) })
	}
}

// What clusterctl asks of the components of a provider.
func TestContractOfClusterctl(t *testing.T) {
	eachComponent(t, func(t *testing.T, c component, objects []*unstructured.Unstructured) {
		g := NewWithT(t)
		g.Expect(one[corev1.Namespace](t, objects, "Namespace").Name).To(Equal(c.namespace))
		for _, object := range objects {
			name := object.GetKind() + " " + object.GetName()
			g.Expect(object.GetNamespace()).To(BeElementOf("", c.namespace), name)
			g.Expect(object.GetLabels()).To(HaveKeyWithValue("cluster.x-k8s.io/provider", c.label), name)
		}
		for _, kind := range []string{"ClusterRoleBinding", "RoleBinding"} {
			for _, binding := range all[rbacv1.ClusterRoleBinding](t, objects, kind) {
				g.Expect(binding.Subjects).To(HaveEach(HaveField("Namespace", BeElementOf("", c.namespace))),
					"clusterctl replaces the namespace of the subjects of "+binding.Name)
			}
		}
		var names []string
		for _, crd := range all[apiextensionsv1.CustomResourceDefinition](t, objects, "CustomResourceDefinition") {
			g.Expect(crd.Labels).To(HaveKeyWithValue("cluster.x-k8s.io/v1beta2", "v1beta2"), crd.Name)
			if len(crd.Spec.Versions) == 1 {
				continue
			}
			names = append(names, crd.Name)
			g.Expect(crd.Spec.Conversion.Strategy).To(Equal(apiextensionsv1.WebhookConverter), crd.Name)
			g.Expect(crd.Spec.Conversion.Webhook.ClientConfig.Service).To(HaveValue(Equal(apiextensionsv1.ServiceReference{
				Namespace: c.namespace, Name: c.prefix + "webhook-service", Path: ptr.To("/convert"),
			})), crd.Name)
		}
		g.Expect(names).To(ConsistOf(c.definitions))
	})
}

func TestDeployment(t *testing.T) {
	eachComponent(t, func(t *testing.T, c component, objects []*unstructured.Unstructured) {
		g := NewWithT(t)
		deployment := one[appsv1.Deployment](t, objects, "Deployment")
		pod := deployment.Spec.Template.Spec
		g.Expect(deployment.Name).To(Equal(c.prefix + "controller-manager"))
		g.Expect(pod.ServiceAccountName).To(Equal(one[corev1.ServiceAccount](t, objects, "ServiceAccount").Name))
		for _, volume := range pod.Volumes {
			g.Expect(volume.EmptyDir).NotTo(BeNil(), volume.Name)
		}
		g.Expect(pod.Containers).To(HaveLen(1))
		manager := pod.Containers[0]
		g.Expect(manager.Name).To(Equal("manager"))
		g.Expect(manager.Image).To(Equal("ghcr.io/drover-project/drover:" + version))
		g.Expect(manager.Args[:2]).To(Equal([]string{c.argument, "--leader-elect"}))
		for _, argument := range manager.Args {
			g.Expect(argument).NotTo(ContainSubstring("${"))
		}
		fields := map[string]string{}
		for _, variable := range manager.Env {
			if resource := variable.ValueFrom.ResourceFieldRef; resource != nil {
				fields[variable.Name] = resource.Resource
			} else {
				fields[variable.Name] = variable.ValueFrom.FieldRef.FieldPath
			}
		}
		// The variables with POD_ are necessary for self-managed clusters.
		g.Expect(fields).To(Equal(map[string]string{
			"GOMEMLIMIT": "limits.memory", "POD_NAMESPACE": "metadata.namespace", "POD_NAME": "metadata.name", "POD_UID": "metadata.uid",
		}))

		service := one[corev1.Service](t, objects, "Service")
		for key, value := range service.Spec.Selector {
			g.Expect(deployment.Spec.Template.Labels).To(HaveKeyWithValue(key, value))
		}
		port := manager.Ports[slices.IndexFunc(manager.Ports, func(p corev1.ContainerPort) bool {
			return p.Name == service.Spec.Ports[0].TargetPort.StrVal
		})]
		g.Expect(port.ContainerPort).To(Equal(int32(9443)))
		g.Expect(manager.ReadinessProbe.HTTPGet.Path).To(Equal("/readyz"))
		g.Expect(manager.LivenessProbe.HTTPGet.Path).To(Equal("/healthz"))
	})
}

func TestLimitOfRolloutsIsAVariable(t *testing.T) {
	args := func(variables map[string]string) []string {
		return one[appsv1.Deployment](t, released(t, components[1].file, variables), "Deployment").Spec.Template.Spec.Containers[0].Args
	}
	g := NewWithT(t)
	g.Expect(args(nil)).To(ContainElement("--max-concurrent-rollouts=0"))
	g.Expect(args(map[string]string{"DROVER_MAX_CONCURRENT_ROLLOUTS": "5"})).To(ContainElement("--max-concurrent-rollouts=5"))
	g.Expect(args(nil)).To(ContainElement("--wave-soak-time=0"))
	g.Expect(args(map[string]string{"DROVER_WAVE_SOAK_TIME": "1h"})).To(ContainElement("--wave-soak-time=1h"))
	g.Expect(args(nil)).To(ContainElement("--fleet-label="))
	g.Expect(args(map[string]string{"DROVER_FLEET_LABEL": "example.com/fleet"})).To(ContainElement("--fleet-label=example.com/fleet"))
}

// The manager needs no privileges on its node. The pod complies with the policy "restricted" of Pod Security Admission,
// which the Namespace enforces.
func TestPodIsRestricted(t *testing.T) {
	eachComponent(t, func(t *testing.T, _ component, objects []*unstructured.Unstructured) {
		g := NewWithT(t)
		g.Expect(one[corev1.Namespace](t, objects, "Namespace").Labels).To(HaveKeyWithValue("pod-security.kubernetes.io/enforce", "restricted"))
		pod := one[appsv1.Deployment](t, objects, "Deployment").Spec.Template.Spec
		g.Expect(pod.SecurityContext).To(HaveValue(Equal(corev1.PodSecurityContext{
			RunAsNonRoot: ptr.To(true), RunAsUser: ptr.To[int64](65532), RunAsGroup: ptr.To[int64](65532),
			SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
		})))
		g.Expect(pod.Containers[0].SecurityContext).To(HaveValue(Equal(corev1.SecurityContext{
			Privileged: ptr.To(false), AllowPrivilegeEscalation: ptr.To(false), ReadOnlyRootFilesystem: ptr.To(true),
			Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		})))
		g.Expect(pod.HostNetwork).To(BeFalse())
	})
}

// All webhooks lead to the provider's own Service.
func TestWebhooksLeadToTheService(t *testing.T) {
	eachComponent(t, func(t *testing.T, c component, objects []*unstructured.Unstructured) {
		g := NewWithT(t)
		mutating := one[admissionv1.MutatingWebhookConfiguration](t, objects, "MutatingWebhookConfiguration")
		validating := one[admissionv1.ValidatingWebhookConfiguration](t, objects, "ValidatingWebhookConfiguration")
		g.Expect(mutating.Name).To(Equal(c.prefix + "mutating-webhook-configuration"))
		g.Expect(validating.Name).To(Equal(c.prefix + "validating-webhook-configuration"))
		var services []*admissionv1.ServiceReference
		for _, w := range mutating.Webhooks {
			services = append(services, w.ClientConfig.Service)
		}
		for _, w := range validating.Webhooks {
			services = append(services, w.ClientConfig.Service)
		}
		g.Expect(len(services)).To(BeNumerically(">=", 4))
		for _, service := range services {
			g.Expect(service.Namespace).To(Equal(c.namespace))
			g.Expect(service.Name).To(Equal(c.prefix + "webhook-service"))
		}
	})
}

// The managers have only necessary permissions. The exception is the group of infrastructure providers, whose kinds are
// unknown.
func TestRolesAreNarrow(t *testing.T) {
	eachComponent(t, func(t *testing.T, _ component, objects []*unstructured.Unstructured) {
		// Roles and ClusterRoles have the same fields, but for the aggregation rule.
		roles := append(all[rbacv1.ClusterRole](t, objects, "ClusterRole"), all[rbacv1.ClusterRole](t, objects, "Role")...)
		for _, role := range roles {
			for _, rule := range role.Rules {
				checkRule(t, role.Name, rule)
			}
		}
	})
}

func checkRule(t *testing.T, role string, rule rbacv1.PolicyRule) {
	t.Helper()
	if len(rule.APIGroups) == 0 || len(rule.Resources) == 0 || len(rule.Verbs) == 0 {
		t.Errorf("%s: %v grants nothing", role, rule)
	}
	infrastructure := slices.Equal(rule.APIGroups, []string{"infrastructure.cluster.x-k8s.io"})
	if slices.Contains(rule.Resources, "*") && !infrastructure {
		t.Errorf("%s: every resource of %v", role, rule.APIGroups)
	}
	if slices.Contains(rule.APIGroups, "*") || slices.Contains(rule.Verbs, "*") {
		t.Errorf("%s: wildcard in %v", role, rule)
	}
	for _, resource := range rule.Resources {
		cluster := strings.HasPrefix(resource, "customresourcedefinitions") || strings.HasSuffix(resource, "webhookconfigurations")
		writes := slices.ContainsFunc(rule.Verbs, func(v string) bool { return !slices.Contains([]string{"get", "list", "watch"}, v) })
		if cluster && writes && len(rule.ResourceNames) == 0 {
			t.Errorf("%s: %v of others can be changed", role, rule.Resources)
		}
	}
}

// The file for kubectl and GitOps has the objects of the components, without variables. Neither Flux nor Argo CD deletes
// a definition, or finds a field that the API server or a controller changes.
func TestManifestForGitOps(t *testing.T) {
	g := NewWithT(t)
	data, err := os.ReadFile(filepath.Join(dist, "release", "drover.yaml"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(regexp.MustCompile(`.*(\$\{|caBundle:).*`).FindAllString(string(data), -1)).To(BeEmpty())
	objects := released(t, "drover.yaml", nil)
	g.Expect(objects).To(HaveLen(len(released(t, components[0].file, nil)) + len(released(t, components[1].file, nil))))
	for _, object := range objects {
		g.Expect(object.GetLabels()).To(HaveKeyWithValue("app.kubernetes.io/part-of", "drover"), identity(object))
		if object.GetKind() == "CustomResourceDefinition" {
			g.Expect(object.GetAnnotations()).To(HaveKeyWithValue("argocd.argoproj.io/sync-options", "Prune=false,Delete=false"), identity(object))
			g.Expect(object.GetAnnotations()).To(HaveKeyWithValue("kustomize.toolkit.fluxcd.io/prune", "disabled"), identity(object))
			g.Expect(object.GetLabels()).To(HaveKey("clusterctl.cluster.x-k8s.io"), "clusterctl move leaves out "+identity(object))
		}
		if object.Object["aggregationRule"] != nil {
			g.Expect(object.Object).NotTo(HaveKey("rules"), identity(object))
		}
	}
	for _, deployment := range all[appsv1.Deployment](t, objects, "Deployment") {
		// A selector can't change, so it must stay that of earlier releases and of CAPRKE2.
		g.Expect(deployment.Spec.Selector.MatchLabels).To(And(HaveLen(2), HaveKey("control-plane"), HaveKey("cluster.x-k8s.io/provider")))
		for _, variable := range deployment.Spec.Template.Spec.Containers[0].Env {
			if resource := variable.ValueFrom.ResourceFieldRef; resource != nil {
				g.Expect(resource.Divisor.String()).To(Equal("1"), variable.Name)
			}
		}
	}
}
