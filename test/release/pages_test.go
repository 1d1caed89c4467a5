package release

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1beta1 "github.com/drover-project/drover/api/bootstrap/v1beta1"
	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1beta1 "github.com/drover-project/drover/api/controlplane/v1beta1"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/pages"
)

// manual contains the pages whose commands are run.
type manual struct{ install, recipes, migrate *pages.Page }

// notRun contains the only commands of the pages that no test runs, with the reason.
var notRun = map[string]string{
	"kubectl krew install": "krew and its index come from the internet",
	"skopeo copy":          "skopeo comes from the internet",
}

// TestPages runs the commands of the pages about installing and migrating, and fails for a block that it does not run.
func TestPages(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	g.Expect(command(t.Context(), root, "make", filepath.Join(root, "bin", "clusterctl"))).To(Succeed())
	images := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(images.Close)
	clone := t.TempDir()
	for _, part := range []string{"config", "templates"} {
		g.Expect(os.Symlink(filepath.Join(root, part), filepath.Join(clone, part))).To(Succeed())
	}
	m := manual{readPage(t, "install.md"), readPage(t, "install-recipes.md"), readPage(t, "migrate-from-caprke2.md")}

	ran := 0
	follow := func(name string, steps func(*testing.T, *reader)) {
		t.Run(name, func(t *testing.T) {
			steps(t, newReader(t, startSite(t, images.Listener.Addr().String()), clone))
			ran++
		})
	}
	follow("install", m.installs)
	follow("migrate", m.migrates)
	if ran < 2 {
		return // a part has failed, or -run has chosen one part
	}
	for _, page := range []*pages.Page{m.install, m.recipes, m.migrate} {
		for _, block := range page.Left() {
			excused := usesHelm(block)
			for start := range notRun {
				excused = excused || strings.HasPrefix(block.Text, start) && strings.Count(block.Text, "\n") == 1
			}
			if !excused {
				t.Errorf("no test uses the block at %s:\n%s", block.Place, block.Text)
			}
		}
	}
}

// usesHelm reports whether a block belongs to TestChartInstalls instead of TestPages.
func usesHelm(block pages.Block) bool {
	return strings.HasPrefix(block.Place, "install.md") && (block.Heading == "With Helm" || strings.Contains(block.Text, "helm "))
}

func readPage(t *testing.T, name string) *pages.Page {
	t.Helper()
	return pages.Read(t, filepath.Join(root, "docs", name))
}

// serves checks that both managers have the image of a version, and that the API server reaches their webhooks.
func (r *reader) serves(t *testing.T, version string) {
	t.Helper()
	for _, c := range components {
		image := r.deployment(t, c).Spec.Template.Spec.Containers[0].Image
		if tagged, _, _ := strings.Cut(image, "@"); tagged != r.registry+"/team/drover:"+version {
			t.Fatalf("the manager in %s has the image %s, want version %s from the registry of the user", c.namespace, image, version)
		}
	}
	meta := metav1.ObjectMeta{Namespace: "default", Name: "probe"}
	config, controlPlane := &bootstrapv1beta1.RKE2Config{ObjectMeta: meta}, &controlplanev1beta1.RKE2ControlPlane{ObjectMeta: meta}
	config.Spec.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"registry.example.com": {}}
	controlPlane.Spec.Version, controlPlane.Spec.Replicas = "v1.36.3+rke2r1", new(int32)
	controlPlane.Spec.RolloutStrategy = &controlplanev1.RolloutStrategy{Type: "RollingUpdate"}
	controlPlane.Spec.MachineTemplate.InfrastructureRef = corev1.ObjectReference{
		APIVersion: "infrastructure.cluster.x-k8s.io/v1beta2", Kind: "LabMachineTemplate", Name: "none"}
	for _, invalid := range []client.Object{config, controlPlane} {
		poll(t, func(ctx context.Context) error {
			if cause := context.Cause(r.broken); cause != nil {
				t.Fatal(cause)
			}
			err := r.kube.Create(ctx, invalid.DeepCopyObject().(client.Object), client.DryRunAll)
			if err != nil && strings.Contains(err.Error(), "denied the request") {
				return nil
			}
			return fmt.Errorf("no webhook has refused the %T: %w", invalid, err)
		})
	}
}

func (r *reader) deployment(t *testing.T, c component) *appsv1.Deployment {
	t.Helper()
	d := &appsv1.Deployment{}
	if err := r.kube.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: c.prefix + "controller-manager"}, d); err != nil {
		t.Fatal(err)
	}
	return d
}

// droverObjects returns what an installation of Drover consists of, with the Secrets that the managers write.
func droverObjects(t *testing.T) []*unstructured.Unstructured {
	t.Helper()
	objects := released(t, "drover.yaml", nil)
	for _, c := range components {
		objects = append(objects, secretNamed(c.namespace, c.prefix+"webhook-certificate"))
	}
	return objects
}

func secretNamed(namespace, name string) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"namespace": namespace, "name": name},
	}}
}

func identity(object *unstructured.Unstructured) string {
	return object.GetKind() + " " + object.GetNamespace() + "/" + object.GetName()
}

// stored returns the object as the API server has it, or nil.
func (r *reader) stored(t *testing.T, object *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	found := &unstructured.Unstructured{}
	found.SetGroupVersionKind(object.GroupVersionKind())
	err := r.kube.Get(t.Context(), client.ObjectKeyFromObject(object), found)
	if client.IgnoreNotFound(err) != nil {
		t.Fatal(err)
	}
	if err != nil {
		return nil
	}
	return found
}

// uids returns the UIDs of objects, all of which must exist.
func (r *reader) uids(t *testing.T, objects []*unstructured.Unstructured) map[string]types.UID {
	t.Helper()
	uids := map[string]types.UID{}
	for _, object := range objects {
		found := r.stored(t, object)
		if found == nil {
			t.Fatalf("%s is missing", identity(object))
		}
		uids[identity(object)] = found.GetUID()
	}
	return uids
}

// replaced checks that all objects of next exist, and no other object of previous. Definitions and namespaces stay.
func (r *reader) replaced(t *testing.T, previous, next []*unstructured.Unstructured) {
	t.Helper()
	kept := r.uids(t, next)
	for _, object := range previous {
		stays := kept[identity(object)] != "" || object.GetKind() == "CustomResourceDefinition" || object.GetKind() == "Namespace"
		if exists := r.stored(t, object) != nil; exists != stays {
			t.Errorf("%s exists: %t, want %t", identity(object), exists, stays)
		}
	}
}
