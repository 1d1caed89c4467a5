//go:build recipes

package release

import (
	"context"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/registry"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/drover-project/drover/test/support/installers"
	"github.com/drover-project/drover/test/support/pages"
)

const (
	firstVersion, nextVersion = "v1.0.0", "v1.0.1"
	limitFlag                 = "--max-concurrent-rollouts="
)

// recipes is a reader of the page with the recipes.
type recipes struct {
	*reader
	page *pages.Page
}

// TestRecipes installs and upgrades Drover with the real controllers of other projects.
func TestRecipes(t *testing.T) {
	images := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(images.Close)
	clone := t.TempDir()
	NewWithT(t).Expect(os.Symlink(filepath.Join(root, "scripts"), filepath.Join(clone, "scripts"))).To(Succeed())
	follow := func(name string, steps func(recipes, *testing.T)) {
		t.Run(name, func(t *testing.T) {
			steps(recipes{newReader(t, startSite(t, images.Listener.Addr().String()), clone), readPage(t, "install-recipes.md")}, t)
		})
	}
	follow("operator", recipes.withOperator)
	follow("operator after CAPRKE2", recipes.migratesWithOperator)
	follow("flux", recipes.withFlux)
}

// take returns a block of the page for a version.
func (r recipes) take(t *testing.T, heading, text, version string) pages.Block {
	t.Helper()
	block := r.page.Take(t, heading, text)
	block.Text = strings.ReplaceAll(block.Text, firstVersion, version)
	return block
}

func (r recipes) builds(t *testing.T, version string) {
	t.Helper()
	block := r.page.Take(t, "Recipes for installing", "make manifests")
	block.Text = strings.ReplaceAll(block.Text, " IMAGE=", " VERSION="+version+" IMAGE=")
	r.run(t, block)
}

// withFile runs a command, in which FILE is a file with a content.
func (r recipes) withFile(t *testing.T, command, content string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "file.yaml")
	save(t, file, content)
	r.run(t, typed(strings.ReplaceAll(command, "FILE", file)))
}

// limit returns the limit of rollouts in the Deployment.
func (r recipes) limit(t *testing.T) string {
	t.Helper()
	for _, argument := range slices.Backward(r.deployment(t, components[1]).Spec.Template.Spec.Containers[0].Args) {
		if value, found := strings.CutPrefix(argument, limitFlag); found {
			return value
		}
	}
	return ""
}

func (r recipes) hasLimit(t *testing.T, want string) {
	t.Helper()
	NewWithT(t).Eventually(func() string { return r.limit(t) }, patience, 100*time.Millisecond).Should(Equal(want))
	r.run(t, typed("kubectl -n rke2-control-plane-system rollout status deployment/rke2-control-plane-controller-manager --timeout=5m"))
}

func (r recipes) setsLimitByHand(t *testing.T) {
	t.Helper()
	out := r.run(t, typed(`kubectl -n rke2-control-plane-system patch deployment rke2-control-plane-controller-manager --type=json -o yaml \
		-p '[{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"`+limitFlag+`3"}]'`))
	NewWithT(t).Expect(out).To(ContainSubstring(limitFlag + "3"))
}

// startOperator starts the Operator with a core provider that has no manager. The API server already has its kinds.
func (r recipes) startOperator(t *testing.T) installers.Operator {
	operator := installers.StartOperator(t, r.config)
	saveMetadata(t, r.home, 1, 14)
	r.withFile(t, `kubectl create namespace capi-system
		kubectl -n capi-system create configmap v1.14.0 --from-file=metadata=$HOME/metadata.yaml \
			--from-literal=components='{apiVersion: v1, kind: ServiceAccount, metadata: {name: manager}}'
		kubectl -n capi-system label configmap v1.14.0 provider-components=core
		kubectl apply -f FILE
		kubectl -n capi-system wait coreprovider/cluster-api --for=condition=ProviderInstalled --timeout=5m
		kubectl -n capi-system patch coreprovider/cluster-api --subresource=status --type=json -p '[{"op": "add", "path": "/status/conditions/-",
			"value": {"type": "Ready", "status": "True", "reason": "Ready", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}}]'`, `
apiVersion: operator.cluster.x-k8s.io/v1alpha2
kind: CoreProvider
metadata: {name: cluster-api, namespace: capi-system}
spec: {version: v1.14.0, fetchConfig: {selector: {matchLabels: {provider-components: core}}}}`)
	return operator
}

const operatorHeading = "Cluster API Operator"

// followsOperatorSteps does the three steps of the page.
func (r recipes) followsOperatorSteps(t *testing.T, version string) {
	t.Helper()
	r.run(t, r.take(t, operatorHeading, "create configmap", version))
	r.withFile(t, "kubectl apply -f FILE", r.take(t, operatorHeading, "kind: BootstrapProvider", version).Text)
	r.run(t, r.take(t, operatorHeading, "installedVersion", version))
	r.serves(t, version)
}

func (r recipes) withOperator(t *testing.T) {
	g := NewWithT(t)
	operator := r.startOperator(t)
	r.builds(t, firstVersion)
	r.followsOperatorSteps(t, firstVersion)
	cluster := r.createsLabCluster(t)
	before := r.uids(t, cluster)

	t.Log("any change of the provider causes a reconcile, which removes a flag that was set by hand")
	const provider = "-n rke2-control-plane-system controlplaneprovider/rke2"
	r.setsLimitByHand(t)
	r.run(t, typed("kubectl annotate "+provider+" test/reconcile=1"))
	r.hasLimit(t, "0")
	r.withFile(t, "kubectl patch "+provider+" --type=merge --patch-file=FILE", r.page.Take(t, "Set a flag", "containers:").Text)
	r.hasLimit(t, "5")

	t.Log("without the version in the selector, the Operator does not upgrade")
	r.builds(t, nextVersion)
	r.run(t, r.take(t, operatorHeading, "create configmap", nextVersion))
	providers := r.take(t, operatorHeading, "kind: BootstrapProvider", nextVersion).Text
	r.withFile(t, "kubectl apply -f FILE", strings.ReplaceAll(providers, ", provider.cluster.x-k8s.io/version: "+nextVersion, ""))
	g.Eventually(operator.Log, patience, 100*time.Millisecond).Should(ContainSubstring("multiple ConfigMaps match selector"))
	r.serves(t, firstVersion)

	r.followsOperatorSteps(t, nextVersion)
	g.Expect(r.limit(t)).To(Equal("5"))

	t.Log("the Operator needs the old ConfigMaps no longer")
	r.run(t, typed("kubectl delete configmaps -A -l provider.cluster.x-k8s.io/version="+firstVersion))
	r.setsLimitByHand(t)
	r.run(t, typed("kubectl annotate --overwrite "+provider+" test/reconcile=2"))
	r.hasLimit(t, "5")
	r.serves(t, nextVersion)
	g.Expect(r.uids(t, cluster)).To(Equal(before))
}

// createsLabCluster returns the objects of a new cluster.
func (r recipes) createsLabCluster(t *testing.T) []*unstructured.Unstructured {
	objects := released(t, "cluster-template-lab.yaml", variables("default", "demo"))
	for _, object := range objects {
		poll(t, func(ctx context.Context) error { return r.apply(ctx, object.DeepCopy()) })
	}
	return objects
}

func (r recipes) migratesWithOperator(t *testing.T) {
	r.startOperator(t)
	from := newPredecessor(t)
	const previous = "v0.25.0"
	for _, text := range []string{"create configmap", "kind: BootstrapProvider", "installedVersion"} {
		block := r.take(t, operatorHeading, text, previous)
		block.Text = strings.NewReplacer("dist/repository/$provider-rke2", from.folder+"/$provider-rke2", "drover", "caprke2").Replace(block.Text)
		if block.Language == "yaml" {
			r.withFile(t, "kubectl apply -f FILE", block.Text)
		} else {
			r.run(t, block)
		}
	}
	r.install(t, from.secrets)
	cluster := r.createsLabCluster(t)
	before := r.uids(t, cluster)

	migrate := readPage(t, "migrate-from-caprke2.md")
	r.builds(t, firstVersion)
	r.installsPlugin(t)
	r.run(t, migrate.Take(t, "Check and save", "check-migration"))
	r.run(t, migrate.Take(t, "Pause", "migrate.sh pause"))
	r.followsOperatorSteps(t, firstVersion)
	r.run(t, migrate.Take(t, "Clean up", "migrate.sh clean-up"))
	r.run(t, migrate.Take(t, "End the pause", "migrate.sh resume"))
	r.replaced(t, slices.Concat(from.objects, from.secrets), droverObjects(t))
	r.serves(t, firstVersion)
	NewWithT(t).Expect(r.uids(t, cluster)).To(Equal(before))
}

func (r recipes) withFlux(t *testing.T) {
	g := NewWithT(t)
	r.run(t, typed("kubectl create namespace flux-system"))
	flux := installers.StartFlux(t, r.config, "flux-system")
	kustomization := flux.Apply(r.page.Take(t, "Flux and Argo CD", "kind: Kustomization").Text)
	files := map[string]string{}
	commit := func() {
		t.Helper()
		manifests, err := os.ReadFile(filepath.Join(r.clone, "dist", "release", "drover.yaml"))
		g.Expect(err).NotTo(HaveOccurred())
		files["providers/drover/drover.yaml"] = string(manifests)
		flux.Commit(files)
		flux.Ready(kustomization)
	}
	r.builds(t, firstVersion)
	commit()
	r.serves(t, firstVersion)
	kept := r.createsLabCluster(t)
	for _, object := range droverObjects(t) {
		if object.GetKind() == "CustomResourceDefinition" {
			kept = append(kept, object)
		}
	}
	before := r.uids(t, kept)

	r.setsLimitByHand(t)
	commit()
	g.Expect(r.limit(t)).To(Equal("0"))
	files["providers/drover/kustomization.yaml"] = r.page.Take(t, "Set a flag", "patches:").Text
	commit()
	g.Expect(r.limit(t)).To(Equal("5"))

	r.builds(t, nextVersion)
	commit()
	r.serves(t, nextVersion)
	g.Expect(r.limit(t)).To(Equal("5"))

	t.Log("pruning keeps the definitions")
	g.Expect(r.kube.Delete(t.Context(), kustomization)).To(Succeed())
	g.Eventually(func() bool { return r.stored(t, kustomization) == nil }, patience, 100*time.Millisecond).Should(BeTrue())
	g.Expect(r.run(t, typed("kubectl get deployments -A -o name"))).To(BeEmpty())
	g.Expect(r.uids(t, kept)).To(Equal(before))
	for _, object := range kept {
		g.Expect(r.stored(t, object).GetDeletionTimestamp()).To(BeNil(), identity(object))
	}
}
