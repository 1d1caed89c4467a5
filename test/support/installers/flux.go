package installers

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/fstest"
	"time"

	"github.com/onsi/gomega"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/test/support/apiserver"
)

const sourceGroup = "source.toolkit.fluxcd.io"

// Flux is a kustomize-controller for one namespace, with the GitRepository flux-system. The test plays
// source-controller.
type Flux struct {
	t         testing.TB
	api       client.Client
	namespace string
	// commits is the number of commits, and revision names the last one.
	commits  int
	revision string
}

// StartFlux installs the kinds of Flux, and runs kustomize-controller with more arguments until the end of the test.
func StartFlux(t testing.TB, server *rest.Config, namespace string, args ...string) *Flux {
	t.Helper()
	var sources []*apiextensionsv1.CustomResourceDefinition
	for _, kind := range []string{"GitRepository", "OCIRepository", "Bucket"} {
		sources = append(sources, apiserver.InfrastructureKind(sourceGroup, "v1", kind))
	}
	installKinds(t, server, "github.com/fluxcd/kustomize-controller", sources...)
	start(t, server, "kustomize-controller", []string{"RUNTIME_NAMESPACE=" + namespace},
		append([]string{"--health-addr=0", "--metrics-addr=0", "--watch-all-namespaces=false", "--no-remote-bases"}, args...)...)
	config := rest.CopyConfig(server)
	config.Timeout = patience
	api, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return &Flux{t: t, api: api, namespace: namespace}
}

// Apply applies a manifest in the namespace of Flux, and returns the object.
func (f *Flux) Apply(manifest string) *unstructured.Unstructured {
	f.t.Helper()
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(manifest), object); err != nil {
		f.t.Fatalf("%v\n%s", err, manifest)
	}
	object.SetNamespace(f.namespace)
	if err := f.api.Apply(f.t.Context(), client.ApplyConfigurationFromUnstructured(object), client.FieldOwner("test")); err != nil {
		f.t.Fatal(err)
	}
	return object
}

// Commit makes files the content of the repository. The keys are paths.
func (f *Flux) Commit(files map[string]string) {
	f.t.Helper()
	tree := fstest.MapFS{}
	for path, content := range files {
		tree[path] = &fstest.MapFile{Data: []byte(content), Mode: 0o644}
	}
	var archive bytes.Buffer
	compressed := gzip.NewWriter(&archive)
	packed := tar.NewWriter(compressed)
	if err := errors.Join(packed.AddFS(tree), packed.Close(), compressed.Close()); err != nil {
		f.t.Fatal(err)
	}
	artifacts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(archive.Bytes()) }))
	f.t.Cleanup(artifacts.Close)
	f.commits++
	f.revision = fmt.Sprintf("main@sha1:%040x", f.commits)
	f.Apply(fmt.Sprintf(`{apiVersion: %s/v1, kind: GitRepository, metadata: {name: flux-system},
  status: {artifact: {url: %q, revision: %q, digest: "sha256:%x", lastUpdateTime: %q}}}`,
		sourceGroup, artifacts.URL, f.revision, sha256.Sum256(archive.Bytes()), time.Now().Format(time.RFC3339)))
}

// Attempted reports whether a Kustomization has begun to apply the last commit.
func (f *Flux) Attempted(kustomization *unstructured.Unstructured) bool {
	f.t.Helper()
	if err := f.api.Get(f.t.Context(), client.ObjectKeyFromObject(kustomization), kustomization); err != nil {
		f.t.Fatal(err)
	}
	revision, _, _ := unstructured.NestedString(kustomization.Object, "status", "lastAttemptedRevision")
	return revision == f.revision
}

// Ready waits until a Kustomization has applied the last commit, and has passed its health checks.
func (f *Flux) Ready(kustomization *unstructured.Unstructured) {
	f.t.Helper()
	f.until(kustomization, "Ready", "True", "ReconciliationSucceeded", f.revision)
}

// Waits waits until a Kustomization has applied the last commit, and runs its health checks.
func (f *Flux) Waits(kustomization *unstructured.Unstructured) {
	f.t.Helper()
	f.until(kustomization, "Healthy", "Unknown", "Progressing", f.revision)
}

// Fails waits until the health checks of a Kustomization have failed for the last commit.
func (f *Flux) Fails(kustomization *unstructured.Unstructured) {
	f.t.Helper()
	f.until(kustomization, "Ready", "False", "HealthCheckFailed", "")
}

func (f *Flux) until(kustomization *unstructured.Unstructured, condition, status, reason, text string) {
	f.t.Helper()
	gomega.NewWithT(f.t).Eventually(func(g gomega.Gomega) {
		g.Expect(f.Attempted(kustomization)).To(gomega.BeTrue(), "Kustomization %s has not seen %s", kustomization.GetName(), f.revision)
		conditions, _, _ := unstructured.NestedSlice(kustomization.Object, "status", "conditions")
		g.Expect(conditions).To(gomega.ContainElement(gomega.And(
			gomega.HaveKeyWithValue("message", gomega.ContainSubstring(text)), gomega.HaveKeyWithValue("observedGeneration", kustomization.GetGeneration()),
			gomega.HaveKeyWithValue("type", condition), gomega.HaveKeyWithValue("status", status), gomega.HaveKeyWithValue("reason", reason))))
	}, patience, 100*time.Millisecond).Should(gomega.Succeed())
}
