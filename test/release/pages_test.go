package release

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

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
	"github.com/drover-project/drover/test/support/pages"
)

// manual contains the pages whose commands are run.
type manual struct{ install, upgrade, recipes, migrate *pages.Page }

// usesHelm reports whether a block belongs to TestChartInstalls instead of TestPages.
func usesHelm(block pages.Block) bool {
	return block.Heading == "Change settings" || strings.Contains(block.Text, "helm ")
}

func readPage(t *testing.T, name string) *pages.Page {
	t.Helper()
	return pages.Read(t, filepath.Join(root, "docs", name))
}

// serves checks that both managers have the published image of a version, and that the API server reaches their webhooks.
func (r *reader) serves(t *testing.T, version string) {
	t.Helper()
	r.servesImage(t, r.hub.image(version))
}

func (r *reader) servesImage(t *testing.T, want string) {
	t.Helper()
	for _, c := range components {
		image := r.deployment(t, c).Spec.Template.Spec.Containers[0].Image
		if tagged, _, _ := strings.Cut(image, "@"); tagged != want {
			t.Fatalf("the manager in %s has the image %s, want %s", c.namespace, image, want)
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
