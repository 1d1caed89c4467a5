package release

import (
	"context"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/pages"
)

// installs goes every way of the page on one site. The objects of a cluster outlive all of them.
func (m manual) installs(t *testing.T, r *reader) {
	g := NewWithT(t)
	r.configureClusterctl(t, "providers:\n")
	r.run(t, m.install.Take(t, "One command", "clusterctl init"))
	withKubectl := m.install.Take(t, "With kubectl", "kubectl apply")
	r.run(t, withKubectl)
	r.serves(t, currentVersion)
	verify := m.install.Take(t, "Verify the installation", "--dry-run=server")
	r.prints(t, verify, m.install.Take(t, "Verify the installation", "condition met"))
	r.prints(t, m.install.Take(t, "Verify a download", "sha256sum"), m.install.Take(t, "Verify a download", ": OK"))
	r.hasNoDifference(t)
	cluster := m.createsCluster(t, r)
	m.plugin(t, r)
	m.followsRecipes(t, r)
	r.findsEachDownload(t)
	r.addsOptionalFiles(t)
	r.run(t, typed("kubectl create serviceaccount mine && kubectl label serviceaccount mine app.kubernetes.io/part-of=drover"))
	before := r.uids(t, cluster)

	r.run(t, withVersion(withKubectl, nextVersion))
	r.serves(t, nextVersion)
	traces(t, r)
	m.removes(t, r)
	if out, err := r.paste(verify.Text); err == nil {
		t.Errorf("%s passes without Drover:\n%s", verify.Location, out)
	}

	fromClone := m.installsFromClone(t, r)
	r.run(t, typed("kubectl create namespace team-a"))
	r.run(t, m.install.Take(t, "One namespace only", "kubectl apply"))
	r.serves(t, currentVersion)
	r.newCluster(t, "team-a", "first", nil).started(t)
	out, err := r.paste(fromClone.Text)
	g.Expect(err).To(HaveOccurred(), "make install has given the managers all namespaces")
	g.Expect(out).To(ContainSubstring("--namespace="))
	m.removes(t, r)
	g.Expect(r.run(t, typed("kubectl -n team-a get rolebindings -o name"))).To(BeEmpty())

	r.configureClusterctl(t, m.install.Take(t, "With clusterctl", "providers:").Text)
	g.Expect(r.run(t, typed("clusterctl generate provider --control-plane rke2 --describe"))).To(ContainSubstring(r.hub.image(nextVersion)), "latest")
	r.run(t, m.install.Take(t, "With clusterctl", "clusterctl init"))
	r.serves(t, currentVersion)
	r.run(t, withVersion(m.upgrade.Take(t, "Upgrade", "clusterctl upgrade"), nextVersion))
	r.serves(t, nextVersion)
	r.run(t, m.upgrade.Take(t, "Remove", "clusterctl delete"))
	m.removes(t, r)
	g.Expect(r.uids(t, cluster)).To(Equal(before))
	r.run(t, typed("kubectl get serviceaccount mine"))
}

// installsFromClone installs, upgrades and removes Drover with make, and returns the block of the installation.
func (m manual) installsFromClone(t *testing.T, r *reader) pages.Block {
	g, own := NewWithT(t), r.registry+"/team/drover:"
	block := m.install.Take(t, "From a clone", "make install")
	r.run(t, block)
	r.servesImage(t, own+currentVersion)
	r.run(t, typed(strings.ReplaceAll(block.Text, " IMAGE=", " VERSION="+nextVersion+" IMAGE=")))
	r.servesImage(t, own+nextVersion)
	m.removes(t, r)

	r.run(t, typed("make manifests IMAGE=registry.example.com/team/drover"))
	r.configureClusterctl(t, "providers:\n- {name: rke2, type: BootstrapProvider, url: 'file://"+r.folder+"/dist/repository/bootstrap-rke2/latest/bootstrap-components.yaml'}\n")
	g.Expect(r.run(t, typed("clusterctl generate provider --bootstrap rke2 --describe"))).To(ContainSubstring(own + currentVersion))

	inRepository := *r
	inRepository.folder = root
	inRepository.run(t, m.install.Take(t, "From a clone", "go install"))
	g.Expect(filepath.Join(r.home, "go", "bin", "kubectl-drover")).To(BeARegularFile())
	return block
}

// findsEachDownload checks the addresses on all pages, also on those whose commands do not run here.
func (r *reader) findsEachDownload(t *testing.T) {
	found := r.run(t, typed(`git -C "$REPOSITORY" grep -ohE 'https://github.com/drover-project/drover/releases/[d]ownload/v[^ ")]+' -- '*.md' | sort -u`))
	NewWithT(t).Expect(found).To(ContainSubstring("/drover.yaml"))
	for address := range strings.FieldsSeq(found) {
		r.run(t, typed("curl -fsS --fail-early '"+address+"' >/dev/null"))
	}
}

// addsOptionalFiles applies the files of other pages. No controller of Argo CD or Cluster API runs.
func (r *reader) addsOptionalFiles(t *testing.T) {
	g := NewWithT(t)
	r.run(t, typed("kubectl create namespace argocd && kubectl -n argocd create configmap argocd-cm --from-literal=url=mine"))
	r.run(t, readPage(t, "operate/gitops.md").Take(t, "Argo CD", "argocd-cm.yaml"))
	g.Expect(r.run(t, typed("kubectl -n argocd get configmap argocd-cm -o jsonpath={.data}"))).To(And(ContainSubstring("_RKE2ControlPlane"), ContainSubstring("mine")))

	register, _, _ := strings.Cut(readPage(t, "operate/in-place-workers.md").Take(t, "Turn it on", "extension-config.yaml").Text, "&&")
	g.Expect(r.run(t, typed(register))).To(ContainSubstring("/drover created"))
	r.run(t, typed("kubectl delete extensionconfig drover"))
}

// hasNoDifference checks that the fields of the managers and of Kubernetes cause no conflict and no difference.
func (r *reader) hasNoDifference(t *testing.T) {
	t.Helper()
	poll(t, func(context.Context) error {
		out, err := r.paste("kubectl diff --server-side -f drover.yaml")
		// kubectl reads each object twice. Only a write in between changes the resourceVersion: a dry run does not.
		if err != nil && !strings.Contains(out, "\n+  resourceVersion:") {
			t.Fatalf("kubectl diff: %v\n%s", err, out)
		}
		return err
	})
}

func (m manual) removes(t *testing.T, r *reader) {
	t.Helper()
	r.run(t, m.upgrade.Take(t, "Remove", "kubectl delete"))
	r.replaced(t, droverObjects(t), nil)
}

func (m manual) plugin(t *testing.T, r *reader) {
	g := NewWithT(t)
	r.run(t, m.install.Take(t, "The kubectl plugin", "tar -x"))
	g.Expect(r.run(t, typed("kubectl drover version"))).To(HavePrefix("Drover " + currentVersion))
}

// createsCluster returns the objects of the cluster.
func (m manual) createsCluster(t *testing.T, r *reader) []*unstructured.Unstructured {
	for _, kind := range []string{"DevCluster", "DevMachineTemplate"} {
		crd := apiserver.InfrastructureKind("infrastructure.cluster.x-k8s.io", "v1beta2", kind)
		NewWithT(t).Expect(r.kube.Create(t.Context(), crd)).To(Succeed())
	}
	r.run(t, typed("kubectl wait crd/dev{cluster,machinetemplate}s.infrastructure.cluster.x-k8s.io --for=create --for=condition=Established --timeout=3m"))
	out := r.run(t, readPage(t, "templates.md").Take(t, "Create and delete a cluster", "| kubectl apply"))
	NewWithT(t).Expect(out).To(ContainSubstring("rke2controlplane.controlplane.cluster.x-k8s.io/demo created"))
	return released(t, "cluster-template.yaml", variables("default", "demo"))
}

// traces switches the decision trace on. The manager does not start if a directory in its arguments has lost its volume.
func traces(t *testing.T, r *reader) {
	page := readPage(t, "decision-trace.md")
	save(t, filepath.Join(r.folder, "trace.yaml"), page.Take(t, "Switch on the trace", "op: add").Text)
	r.run(t, page.Take(t, "Switch on the trace", "--patch-file"))
	pod := r.deployment(t, components[1]).Spec.Template.Spec
	g := NewWithT(t)
	g.Expect(pod.Volumes).To(ConsistOf(HaveField("Name", "scratch"), HaveField("Name", "trace")))
	g.Expect(pod.Containers[0].VolumeMounts).To(ConsistOf(HaveField("MountPath", "/scratch"), HaveField("MountPath", "/trace")))
}

// followsRecipes runs the commands of the recipes. The controllers of the other projects run only in
// `make recipes-test`, so here their objects are only compared with what the commands have made.
func (m manual) followsRecipes(t *testing.T, r *reader) {
	g := NewWithT(t)
	r.run(t, m.recipes.Take(t, "Air gap", "curl"))
	r.run(t, m.recipes.Take(t, "Flux and Argo CD", "curl"))
	r.run(t, m.recipes.Take(t, "Set a flag", "clusterctl generate yaml"))
	limit := strings.NewReplacer("--max-concurrent-rollouts=0", "--max-concurrent-rollouts=5")
	want := processed(t, "the file of the release", []byte(limit.Replace(readText(t, r.folder, "providers", "drover", "drover.yaml"))), nil)
	g.Expect(reflect.DeepEqual(fromFile(t, r.folder, "drover.yaml"), want)).To(BeTrue(), "only the limit differs")

	r.run(t, m.recipes.Take(t, "Cluster API Operator", "create configmap"))
	objects := func(heading, kind string) []*unstructured.Unstructured {
		block := m.recipes.Take(t, heading, "kind: "+kind)
		return processed(t, block.Location, []byte(block.Text), nil)
	}
	for _, provider := range append(objects("Cluster API Operator", "BootstrapProvider"), objects("Rancher Turtles", "CAPIProvider")...) {
		selector, _, _ := unstructured.NestedStringMap(provider.Object, "spec", "fetchConfig", "selector", "matchLabels")
		wanted, _, _ := unstructured.NestedString(provider.Object, "spec", "version")
		g.Expect(selector).To(HaveKeyWithValue("provider.cluster.x-k8s.io/version", wanted), "in an upgrade, two ConfigMaps would match")
		found := &corev1.ConfigMapList{}
		g.Expect(r.kube.List(t.Context(), found, client.InNamespace(provider.GetNamespace()), client.MatchingLabels(selector))).To(Succeed())
		g.Expect(len(found.Items)).To(Equal(1), identity(provider))
		g.Expect(found.Items[0].Data["metadata"]).To(ContainSubstring("releaseSeries"))
		contained := processed(t, identity(provider), []byte(found.Items[0].Data["components"]), nil)
		g.Expect(one[corev1.Namespace](t, contained, "Namespace").Name).To(Equal(provider.GetNamespace()))
	}
	images, _, _ := unstructured.NestedSlice(objects("Rancher Turtles", "ClusterctlConfig")[0].Object, "spec", "images")
	g.Expect(images).To(ConsistOf(HaveKeyWithValue("name", components[0].label), HaveKeyWithValue("name", components[1].label)))
	// Only the real controllers can judge these blocks.
	m.recipes.Take(t, "Cluster API Operator", "installedVersion")
	m.recipes.Take(t, "Set a flag", "containers:")
	m.recipes.Take(t, "Set a flag", "patches:")
	g.Expect(objects("Flux and Argo CD", "Kustomization")).To(HaveLen(1))
	options, _, _ := unstructured.NestedStringSlice(objects("Flux and Argo CD", "Application")[0].Object, "spec", "syncPolicy", "syncOptions")
	g.Expect(options).To(ConsistOf("ServerSideApply=true"))
}
