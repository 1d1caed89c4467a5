package release

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilsyaml "sigs.k8s.io/cluster-api/util/yaml"
)

const injectAnnotation = "cert-manager.io/inject-ca-from"

// predecessor is a release of CAPRKE2 in a local directory.
type predecessor struct {
	// entries is the configuration of clusterctl for the directory.
	folder, entries string
	// objects are the components, and secrets are what cert-manager creates for them.
	objects, secrets []*unstructured.Unstructured
}

// newPredecessor lays out a stand-in for CAPRKE2. If CAPRKE2_COMPONENTS names a directory with bootstrap-components.yaml and
// control-plane-components.yaml, these files are used instead.
func newPredecessor(t *testing.T) predecessor {
	t.Helper()
	g := NewWithT(t)
	p := predecessor{folder: t.TempDir(), entries: "providers:\n"}
	for i, c := range components {
		var objects []unstructured.Unstructured
		for _, object := range predecessorComponents(t, c) {
			if secret, found, _ := unstructured.NestedString(object.Object, "spec", "secretName"); found {
				p.secrets = append(p.secrets, secretNamed(c.namespace, secret))
			}
			// No manager answers the webhooks.
			webhooks, _ := object.Object["webhooks"].([]any)
			for _, webhook := range webhooks {
				webhook.(map[string]any)["failurePolicy"] = "Ignore"
			}
			objects, p.objects = append(objects, *object), append(p.objects, object)
		}
		data, err := utilsyaml.FromUnstructured(objects)
		g.Expect(err).NotTo(HaveOccurred())
		file := filepath.Join(p.folder, c.label, "v0.25.0", c.file)
		save(t, file, string(data))
		saveMetadata(t, filepath.Dir(file), 0, 25)
		p.entries += fmt.Sprintf("- {name: rke2, type: %s, url: %q}\n", []string{"BootstrapProvider", "ControlPlaneProvider"}[i], file)
	}
	return p
}

func predecessorComponents(t *testing.T, c component) []*unstructured.Unstructured {
	t.Helper()
	g := NewWithT(t)
	if folder := os.Getenv("CAPRKE2_COMPONENTS"); folder != "" {
		data, err := os.ReadFile(filepath.Join(folder, c.file))
		g.Expect(err).NotTo(HaveOccurred())
		return processed(t, c.file, data, nil)
	}
	data, err := os.ReadFile(filepath.Join("testdata", "predecessor.yaml"))
	g.Expect(err).NotTo(HaveOccurred())
	secret := strings.Replace(c.prefix, "control-plane", "controlplane", 1) + "webhook-service-cert"
	objects := processed(t, c.file, data, map[string]string{"P": c.prefix, "LABEL": c.label, "SECRET": secret})
	for _, object := range objects {
		object.SetLabels(map[string]string{"cluster.x-k8s.io/provider": c.label})
		if kind := object.GetKind(); kind != "Namespace" && !strings.HasPrefix(kind, "Cluster") && !strings.HasSuffix(kind, "Configuration") {
			object.SetNamespace(c.namespace)
		}
	}
	for _, crd := range released(t, c.file, nil) {
		if slices.Contains(c.definitions, crd.GetName()) {
			crd.SetLabels(map[string]string{"cluster.x-k8s.io/provider": c.label, "cluster.x-k8s.io/v1beta2": "v1beta2"})
			crd.SetAnnotations(map[string]string{injectAnnotation: c.namespace + "/" + c.prefix + "serving-cert"})
			objects = append(objects, crd)
		}
	}
	return objects
}
