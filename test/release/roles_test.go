package release

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	authorizationv1 "k8s.io/api/authorization/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/apiserver"
)

const (
	bootstrapGroup    = "bootstrap.cluster.x-k8s.io"
	controlPlaneGroup = "controlplane.cluster.x-k8s.io"
)

var ownResources = map[string][]string{
	bootstrapGroup:    {"rke2configs", "rke2configtemplates"},
	controlPlaneGroup: {"rke2controlplanes", "rke2controlplanes/scale", "rke2controlplanetemplates", "rke2restores", "rke2rotations", "rke2snapshots"},
}

type right struct{ group, resource, verb string }

// rightsOf returns each right of the rules. In Drover's groups, "*" stands for Drover's kinds.
func rightsOf(rules ...rbacv1.PolicyRule) []right {
	var rights []right
	for _, rule := range rules {
		for _, group := range rule.APIGroups {
			resources := rule.Resources
			if own := ownResources[group]; own != nil && slices.Contains(resources, "*") {
				resources = own
			}
			for _, resource := range resources {
				for _, verb := range rule.Verbs {
					rights = append(rights, right{group, resource, verb})
				}
			}
		}
	}
	return rights
}

// addedTo returns the rights that the objects add to a default role of Kubernetes.
func addedTo(t *testing.T, role string, objects []*unstructured.Unstructured) []right {
	selector := metav1.LabelSelector{MatchLabels: map[string]string{"rbac.authorization.k8s.io/aggregate-to-" + role: "true"}}
	rule := &rbacv1.AggregationRule{ClusterRoleSelectors: []metav1.LabelSelector{selector}}
	return rightsOf(sum(t, rule, all[rbacv1.ClusterRole](t, objects, "ClusterRole"))...)
}

func bothComponents(t *testing.T, variables map[string]string) []*unstructured.Unstructured {
	return append(released(t, components[0].file, variables), released(t, components[1].file, variables)...)
}

func TestAggregationIsTheDefaultAndHasASwitch(t *testing.T) {
	expect := func(t *testing.T, on, off []*unstructured.Unstructured) {
		g, writes := NewWithT(t), []string{"create", "patch", "update", "delete", "deletecollection"}
		for role, verbs := range map[string][]string{"view": {"get", "list", "watch"}, "edit": writes, "admin": writes} {
			want := rightsOf(rbacv1.PolicyRule{APIGroups: []string{bootstrapGroup, controlPlaneGroup}, Resources: []string{"*"}, Verbs: verbs})
			g.Expect(addedTo(t, role, on)).To(ConsistOf(want), role)
			g.Expect(addedTo(t, role, off)).To(BeEmpty(), role)
		}
	}
	t.Run("clusterctl", func(t *testing.T) {
		off := bothComponents(t, map[string]string{"DROVER_AGGREGATE_ROLES": "false"})
		expect(t, bothComponents(t, nil), off)
		expect(t, bothComponents(t, map[string]string{"DROVER_AGGREGATE_ROLES": "true"}), off)
	})
	t.Run("chart", func(t *testing.T) {
		needHelm(t)
		expect(t, rendered(t, chart(), "aggregateRoles: true"), rendered(t, chart(), "aggregateRoles: false"))
	})
}

// addTeam runs the commands of the page for the namespace team-a.
func (p *plane) addTeam(t *testing.T) {
	t.Helper()
	page, bin := readPage(t, "multi-tenancy.md"), t.TempDir()
	NewWithT(t).Expect(os.Symlink(apiserver.Kubectl(t), filepath.Join(bin, "kubectl"))).To(Succeed())
	administrator := &clientcmdapi.AuthInfo{ClientCertificateData: p.config.CertData, ClientKeyData: p.config.KeyData}
	for _, text := range []string{"create namespace", "--clusterrole", "create role infrastructure"} {
		block := page.Take(t, "Add a team", text)
		cmd := exec.CommandContext(t.Context(), "bash", "-c", strings.ReplaceAll(block.Text, "docker", "lab"))
		cmd.Env = []string{"PATH=" + bin, "HOME=" + bin, "KUBECONFIG=" + apiserver.Kubeconfig(t, p.config, administrator)}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", block.Location, err, out)
		}
	}
}

// may reports whether the API server gives a right to the members of a group.
func (p *plane) may(t *testing.T, group, namespace string, r right) bool {
	t.Helper()
	resource, subresource, _ := strings.Cut(r.resource, "/")
	review := &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: "person", Groups: []string{group},
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: namespace, Group: r.group, Resource: resource, Subresource: subresource, Verb: r.verb},
	}}
	NewWithT(t).Expect(p.kube.Create(t.Context(), review)).To(Succeed())
	return review.Status.Allowed
}

// neededFor returns the rights that permissions.md names for commands.
func neededFor(t *testing.T, headings ...string) []right {
	var rights []right
	for _, heading := range headings {
		var rules []rbacv1.PolicyRule
		block := readPage(t, "reference/permissions.md").Take(t, heading, "apiGroups")
		NewWithT(t).Expect(yaml.UnmarshalStrict([]byte(block.Text), &rules)).To(Succeed())
		rights = append(rights, rightsOf(rules...)...)
	}
	return rights
}

// hasRolesOfThePage compares what the three people may do with what their commands need.
func (p *plane) hasRolesOfThePage(t *testing.T) {
	g := NewWithT(t)
	isOperation := func(r right) bool {
		return (r.resource == "rke2restores" || r.resource == "rke2rotations") && !slices.Contains([]string{"get", "list", "watch"}, r.verb)
	}
	viewing := neededFor(t, "explain", "status", "ui")
	secrets, change := right{"", "secrets", "get"}, right{controlPlaneGroup, "rke2controlplanes", "patch"}
	restore, rotate := right{controlPlaneGroup, "rke2restores", "create"}, right{controlPlaneGroup, "rke2rotations", "create"}
	for group, c := range map[string]struct{ needs, lacks []right }{
		"team-a-viewers": {viewing, []right{secrets, change, restore, rotate, {controlPlaneGroup, "rke2snapshots", "create"}}},
		"team-a-operators": {
			slices.Concat(viewing, slices.DeleteFunc(neededFor(t, "check", "upgrade", "snapshot and restore", "export"), isOperation)),
			[]right{restore, rotate, {"", "namespaces", "patch"}, {"infrastructure.cluster.x-k8s.io", "labclusters/status", "patch"}},
		},
		"team-a-restorers": {slices.Concat(viewing, neededFor(t, "snapshot and restore", "rotate")), []right{secrets, change}},
	} {
		for _, r := range c.needs {
			g.Eventually(func() bool { return p.may(t, group, "team-a", r) }, patience).Should(BeTrue(), "%s: %v", group, r)
			g.Expect(p.may(t, group, "default", r)).To(BeFalse(), "%s in another namespace: %v", group, r)
		}
		for _, r := range c.lacks {
			g.Expect(p.may(t, group, "team-a", r)).To(BeFalse(), "%s: %v", group, r)
		}
	}
}

func TestNoPersonWritesAStatus(t *testing.T) {
	g, seen := NewWithT(t), 0
	for _, role := range all[rbacv1.ClusterRole](t, bothComponents(t, nil), "ClusterRole") {
		kind := role.Name[strings.LastIndex(role.Name, "-")+1:]
		if !slices.Contains([]string{"view", "edit", "restore", "viewer", "operator", "restorer"}, kind) {
			continue
		}
		seen++
		g.Expect(changes(role)).NotTo(ContainElement(Or(ContainSubstring("/status "), ContainSubstring("*"))), role.Name)
		if kind == "viewer" {
			g.Expect(changes(role)).To(BeEmpty())
		}
	}
	g.Expect(seen).To(Equal(8))
}
