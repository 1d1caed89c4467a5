//go:build recipes

package release

import (
	"context"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/drover-project/drover/test/support/installers"
	"github.com/drover-project/drover/test/support/pages"
)

const limitFlag = "--max-concurrent-rollouts="

// recipes is a reader of the page with the recipes.
type recipes struct {
	*reader
	page *pages.Page
}

// TestRecipes installs and upgrades Drover with the real controllers of other projects.
func TestRecipes(t *testing.T) {
	h := startHub(t)
	for _, version := range []string{currentVersion, nextVersion} {
		h.publish(t, version, "manifests", "push")
	}
	follow := func(name string, steps func(recipes, *testing.T)) {
		t.Run(name, func(t *testing.T) {
			steps(recipes{newReader(t, h), readPage(t, "install-recipes.md")}, t)
		})
	}
	follow("operator", recipes.withOperator)
	follow("operator after CAPRKE2", recipes.migratesWithOperator)
	follow("flux", recipes.withFlux)
}

// take returns a block of the page for a version.
func (r recipes) take(t *testing.T, heading, text, version string) pages.Block {
	t.Helper()
	return withVersion(r.page.Take(t, heading, text), version)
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
	r.followsOperatorSteps(t, currentVersion)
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
	r.run(t, r.take(t, operatorHeading, "create configmap", nextVersion))
	providers := r.take(t, operatorHeading, "kind: BootstrapProvider", nextVersion).Text
	r.withFile(t, "kubectl apply -f FILE", strings.ReplaceAll(providers, ", provider.cluster.x-k8s.io/version: "+nextVersion, ""))
	g.Eventually(operator.Log, patience, 100*time.Millisecond).Should(ContainSubstring("multiple ConfigMaps match selector"))
	r.serves(t, currentVersion)

	r.followsOperatorSteps(t, nextVersion)
	g.Expect(r.limit(t)).To(Equal("5"))

	t.Log("the Operator needs the old ConfigMaps no longer")
	r.run(t, typed("kubectl delete configmaps -A -l provider.cluster.x-k8s.io/version="+currentVersion))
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
		// CAPRKE2's files are in a directory.
		block.Text = regexp.MustCompile(`(?m)^curl .*\n`).ReplaceAllString(block.Text, "")
		files := "=" + from.folder + "/$provider-rke2/$version/"
		block.Text = strings.NewReplacer("=$provider-components", files+"$provider-components", "=metadata.yaml", files+"metadata.yaml", "drover", "caprke2").Replace(block.Text)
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
	r.installsPlugin(t)
	r.run(t, typed("cp "+r.hub.files(currentVersion)+"/{drover.yaml,migrate.sh} ."))
	r.run(t, migrate.Take(t, "Check and save", "check-migration"))
	r.run(t, migrate.Take(t, "Pause", "migrate.sh pause"))
	r.followsOperatorSteps(t, currentVersion)
	r.run(t, migrate.Take(t, "Clean up", "migrate.sh clean-up"))
	r.run(t, migrate.Take(t, "End the pause", "migrate.sh resume"))
	r.replaced(t, slices.Concat(from.objects, from.secrets), droverObjects(t))
	r.serves(t, currentVersion)
	NewWithT(t).Expect(r.uids(t, cluster)).To(Equal(before))
}

func (r recipes) withFlux(t *testing.T) {
	g := NewWithT(t)
	r.run(t, typed("kubectl create namespace flux-system"))
	flux := installers.StartFlux(t, r.config, "flux-system")
	kustomization := flux.Apply(r.page.Take(t, "Flux and Argo CD", "kind: Kustomization").Text)
	files := map[string]string{}
	download := func(version string) {
		t.Helper()
		const file = "providers/drover/drover.yaml"
		r.run(t, r.take(t, "Flux and Argo CD", "curl", version))
		files[file] = readText(t, r.folder, file)
	}
	commit := func() {
		t.Helper()
		flux.Commit(files)
		flux.Ready(kustomization)
	}
	download(currentVersion)
	commit()
	r.serves(t, currentVersion)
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

	download(nextVersion)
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
