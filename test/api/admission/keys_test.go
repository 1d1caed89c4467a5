package admission_test

import (
	"errors"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestSchemaRefusesMistypedHoldAndOrder(t *testing.T) {
	namespace := space(t, nil)
	for rollout, want := range map[string]string{
		`{order: first}`: "order must be", `{order: "5"}`: "order must be", `{order: 2147483648}`: "order", `{order: 1.5}`: "order", `{hold: "no"}`: "hold",
	} {
		for _, object := range withRollout(t, namespace, rollout) {
			t.Run(rollout+object.GetName(), func(t *testing.T) {
				if err := kube.Create(t.Context(), object); err == nil || !strings.Contains(err.Error(), want) {
					t.Errorf("got %v, want %q", err, want)
				}
			})
		}
	}
}

func TestHoldAndOrderAreStoredInBothVersions(t *testing.T) {
	for _, rollout := range []string{`{hold: true, order: -2147483648}`, `{hold: false, order: 0, revertWindowSeconds: 0}`, `{order: unlimited}`} {
		for i, object := range withRollout(t, space(t, nil), rollout) {
			path := []string{"spec", "rollout"}
			if i == 2 {
				path = []string{"spec", "template", "spec", "rollout"}
			}
			applyAgain(t, object, "create")
			for _, version := range []string{"v1beta1", "v1beta2"} {
				object.SetAPIVersion(controlplanev1.GroupVersion.Group + "/" + version)
				if err := errors.Join(kube.Get(t.Context(), client.ObjectKeyFromObject(object), object), kube.Update(t.Context(), object)); err != nil {
					t.Fatal(err)
				}
				if got, _, _ := unstructured.NestedFieldNoCopy(object.Object, path...); text(t, got) != text(t, valueOf(t, rollout)) {
					t.Errorf("%s in %s: got %v, want %s", object.GetName(), version, got, rollout)
				}
			}
		}
	}
	warned.take()
}

func TestEveryKindWarnsAboutKeys(t *testing.T) {
	const typo = controlplanev1.HoldRolloutAnnotation + "s"
	namespace := space(t, nil)
	objects := append(withRollout(t, namespace, "{}"), parse(t, namespace, machineConfig))
	for _, rest := range []string{
		`bootstrap.cluster.x-k8s.io/v1beta2, kind: RKE2ConfigTemplate, spec: {template: {spec: {preRKE2Commands: [a]}}}`,
		`controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2Snapshot, spec: {clusterName: c}`,
		`controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2Restore, spec: {clusterName: c, source: {file: s}}`,
		`controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2Rotation, spec: {clusterName: c, what: Certificates}`,
	} {
		objects = append(objects, parse(t, namespace, `{metadata: {name: a}, apiVersion: `+rest+`}`))
	}
	warned.take()
	for _, object := range objects {
		object.SetAnnotations(map[string]string{typo: "x"})
		applyAgain(t, object, "create")
		warnings(t, "metadata.annotations["+typo+"]: is no key of Drover, and has no effect: you probably mean the annotation "+controlplanev1.HoldRolloutAnnotation)
	}
}

func TestRecordWarnsOnlyAUser(t *testing.T) {
	cp := parse(t, space(t, nil), controlPlane)
	applyAgain(t, cp, "create")
	write := func(manager, value string) {
		patch := `{"metadata":{"annotations":{"` + controlplanev1.RolloutPlaceAnnotation + `":` + value + `}}}`
		if err := kube.Patch(t.Context(), cp, client.RawPatch(types.MergePatchType, []byte(patch)), client.FieldOwner(manager)); err != nil {
			t.Fatal(err)
		}
	}
	write("drover", `"true"`)
	write("kubectl-annotate", "null")
	warnings(t)
	write("kubectl-annotate", `"true"`)
	warnings(t, "metadata.annotations["+controlplanev1.RolloutPlaceAnnotation+"]: only Drover sets this annotation")
}
