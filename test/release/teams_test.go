package release

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const refusedByPolicy = "may write a Secret whose name ends with -kubeconfig"

// fromFile returns the objects of a file.
func fromFile(t *testing.T, path ...string) []*unstructured.Unstructured {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return processed(t, filepath.Join(path...), data, nil)
}

func kubeconfigPolicy(t *testing.T) []*unstructured.Unstructured {
	return fromFile(t, root, "config", "kubeconfig-policy", "kubeconfig-policy.yaml")
}

// as returns the client of a user.
func (p *plane) as(t *testing.T, user string, groups ...string) client.Client {
	t.Helper()
	config := rest.CopyConfig(p.config)
	config.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: groups}
	c, err := client.New(config, client.Options{Scheme: p.kube.Scheme(), Mapper: p.kube.RESTMapper()})
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return c
}

func teamSecret(namespace, name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Data: map[string][]byte{"value": []byte("text")}}
}

// installKubeconfigPolicy returns when the API server enforces the policy for a user who may write Secrets.
func (p *plane) installKubeconfigPolicy(t *testing.T, user client.Client, namespace string) {
	t.Helper()
	p.install(t, kubeconfigPolicy(t))
	poll(t, func(ctx context.Context) error {
		err := user.Create(ctx, teamSecret(namespace, "new-kubeconfig"), client.DryRunAll)
		if err == nil || !strings.Contains(err.Error(), refusedByPolicy) {
			return fmt.Errorf("the policy has not refused the Secret: %w", err)
		}
		return nil
	})
}

// TestSharedManagementCluster runs the managers with the settings of multi-tenancy.md, and acts with the page's roles.
func TestSharedManagementCluster(t *testing.T) {
	t.Parallel()
	p := startPlane(t)
	settings := map[string]string{"DROVER_AGGREGATE_ROLES": "false", "DROVER_FLEET_LABEL": "example.com/fleet", "DROVER_MAX_CONCURRENT_ROLLOUTS": "5"}
	i := p.installRelease(t, released(t, components[0].file, settings), released(t, components[1].file, settings))
	p.addTeam(t)
	p.installKubeconfigPolicy(t, p.as(t, "person", "team-a-operators"), "team-a")

	t.Run("roles", p.hasRolesOfThePage)
	p.newCluster(t, "team-a", "demo", nil).started(t)
	p.stayedWithin(t, i.controlPlane.account)
	t.Run("writers of the kubeconfig", i.restrictsWritersOfKubeconfigs)
}

func (i installed) restrictsWritersOfKubeconfigs(t *testing.T) {
	g := NewWithT(t)
	bind := func(user, namespace, role string, rules ...rbacv1.PolicyRule) {
		if len(rules) > 0 {
			g.Expect(i.kube.Create(t.Context(), &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: role}, Rules: rules})).To(Succeed())
		}
		meta := metav1.ObjectMeta{Namespace: namespace, Name: user}
		ref, subjects := rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, []rbacv1.Subject{{Kind: "User", Name: user}}
		var binding client.Object = &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}
		if namespace == "" {
			binding = &rbacv1.ClusterRoleBinding{ObjectMeta: meta, RoleRef: ref, Subjects: subjects}
		}
		g.Expect(i.kube.Create(t.Context(), binding)).To(Succeed())
	}
	secrets := rbacv1.PolicyRule{APIGroups: []string{""}, Resources: []string{"secrets"}, Verbs: []string{"*"}}
	bind("owner", "team-a", "cluster-admin")
	bind("administrator", "", "cluster-admin")
	bind("copier", "", "copier", secrets)
	bind("admitted", "", "admitted", secrets, rbacv1.PolicyRule{APIGroups: []string{"cluster.x-k8s.io"}, Resources: []string{"clusters"}, Verbs: []string{"write-kubeconfig"}})
	bind("cluster-api", "", "cluster-api", roleOfClusterAPI(t)...)

	const collector = "system:serviceaccount:kube-system:generic-garbage-collector"
	for user, admitted := range map[string]bool{
		"person": false, "owner": false, "copier": false, i.bootstrap.account: false,
		"administrator": true, "admitted": true, "cluster-api": true, collector: true, i.controlPlane.account: true,
	} {
		var groups []string
		if user == "person" {
			groups = []string{"team-a-operators"}
		}
		c := i.as(t, user, groups...)
		write := func(name string) (errs []error) {
			if user != collector {
				errs = append(errs, c.Create(t.Context(), teamSecret("team-a", "next"+name), client.DryRunAll))
			}
			if user == i.bootstrap.account {
				return errs
			}
			patch := client.RawPatch(types.MergePatchType, []byte(`{"metadata": {"ownerReferences": null, "labels": {"a": "b"}}}`))
			if user != collector {
				patch = client.RawPatch(types.MergePatchType, []byte(`{"stringData": {"value": "other"}}`))
			}
			return append(errs, c.Patch(t.Context(), teamSecret("team-a", "demo"+name), patch, client.DryRunAll))
		}
		g.Eventually(func() []error { return write("-token") }, patience).Should(HaveEach(Succeed()), user)
		want := MatchError(ContainSubstring(refusedByPolicy))
		if admitted {
			want = Succeed()
		}
		g.Expect(write("-kubeconfig")).To(HaveEach(want), user)
	}
}

// roleOfClusterAPI returns the rules of the manager in the release of Cluster API that Drover depends on.
func roleOfClusterAPI(t *testing.T) []rbacv1.PolicyRule {
	folder, err := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Dir}}", "sigs.k8s.io/cluster-api").Output()
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return one[rbacv1.ClusterRole](t, fromFile(t, strings.TrimSpace(string(folder)), "core", "config", "rbac", "role.yaml"), "ClusterRole").Rules
}

func TestChartHasTheKubeconfigPolicy(t *testing.T) {
	needHelm(t)
	objects := rendered(t, chart(), readPage(t, "multi-tenancy.md").Take(t, "Lock the installation down", "fleetLabel").Text)
	NewWithT(t).Expect(objects).To(ContainElements(kubeconfigPolicy(t)))
}

func TestChartProtectsTheExtension(t *testing.T) {
	needHelm(t)
	g := NewWithT(t)
	objects := rendered(t, chart(), readPage(t, "multi-tenancy.md").Take(t, "Protect the runtime extension", "clientCAConfigMap").Text)
	deployments, policies := all[appsv1.Deployment](t, objects, "Deployment"), all[networkingv1.NetworkPolicy](t, objects, "NetworkPolicy")
	g.Expect(deployments[0].Spec.Template.Spec.Volumes).To(BeEmpty())
	pod := deployments[1].Spec.Template.Spec
	g.Expect(pod.Volumes).To(HaveExactElements(HaveField("Name", "scratch"), And(HaveField("Name", "client-ca"), HaveField("ConfigMap.Name", "cluster-api-client-ca"))))
	g.Expect(pod.Containers[0].VolumeMounts).To(ContainElement(corev1.VolumeMount{Name: "client-ca", MountPath: "/client-ca", ReadOnly: true}))
	g.Expect(pod.Containers[0].Args).To(ContainElement("--runtime-extension-client-ca-file=/client-ca/ca.crt"))

	apiServers := networkingv1.NetworkPolicyPeer{IPBlock: &networkingv1.IPBlock{CIDR: "10.0.0.0/28"}}
	clusterAPI := networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{corev1.LabelMetadataName: "capi-system"}},
		PodSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{"cluster.x-k8s.io/provider": "cluster-api"}},
	}
	g.Expect(policies).To(HaveLen(2))
	for n, callers := range [][]networkingv1.NetworkPolicyPeer{{apiServers}, {apiServers, clusterAPI}} {
		d, policy := deployments[n], policies[n]
		g.Expect(policy.Namespace).To(Equal(d.Namespace))
		g.Expect(policy.Spec.PodSelector).To(Equal(*d.Spec.Selector))
		got := map[string][]networkingv1.NetworkPolicyPeer{}
		for _, rule := range policy.Spec.Ingress {
			for _, port := range rule.Ports {
				got[port.Port.StrVal] = rule.From
				g.Expect(d.Spec.Template.Spec.Containers[0].Ports).To(ContainElement(HaveField("Name", port.Port.StrVal)))
			}
		}
		g.Expect(got).To(Equal(map[string][]networkingv1.NetworkPolicyPeer{"webhook": callers, "metrics": nil, "healthz": nil}))
	}
}
