package admission_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

// smallest contains a valid spec for each kind, with one item in the lists whose items have optional fields.
var smallest = map[string]string{
	"RKE2Config": `{files: [{path: /a, content: a}]}`,
	"RKE2ControlPlane/v1beta2": `{version: v1.35.3+rke2r1, files: [{path: /a, content: a}], serverConfig: {etcd: {backupConfig: {s3: {endpoint: s3.example, bucket: backups}}}},
		machineTemplate: {spec: {infrastructureRef: {apiGroup: infrastructure.cluster.x-k8s.io, kind: LabMachineTemplate, name: a}, ` + machineLists + `}}}`,
	"RKE2ControlPlane/v1beta1": `{version: v1.35.3+rke2r1, files: [{path: /a, content: a}], serverConfig: {etcd: {backupConfig: {s3: {endpoint: s3.example, bucket: backups}}}},
		machineTemplate: {infrastructureRef: {apiVersion: infrastructure.cluster.x-k8s.io/v1beta1, kind: LabMachineTemplate, name: a}, ` + machineLists + `}}`,
	"RKE2Snapshot": `{clusterName: a}`,
	"RKE2Restore":  `{clusterName: a, source: {newestMember: {}}}`,
	"RKE2Rotation": `{clusterName: a, what: Token}`,
}

const machineLists = `readinessGates: [{conditionType: A}], taints: [{key: a, effect: NoSchedule, propagation: Always}]`

// rejectsEmpty reports whether the empty string is not a value of a field. Durations have no format in the schema.
func rejectsEmpty(name string, s apiextensionsv1.JSONSchemaProps) bool {
	if len(s.Enum) > 0 {
		return !slices.ContainsFunc(s.Enum, func(v apiextensionsv1.JSON) bool { return string(v.Raw) == `""` })
	}
	duration := strings.HasSuffix(name, "Timeout") || strings.HasSuffix(name, "Period")
	return s.XIntOrString || (s.Type == "string" && (s.Pattern != "" || s.Format != "" || s.MinLength != nil || duration))
}

// fill writes blank into the missing optional fields of an object. An empty string is written only where the schema
// rejects the empty string. fill returns the number of fields.
func fill(object map[string]any, schema apiextensionsv1.JSONSchemaProps, blank any) (count int) {
	for name, s := range schema.Properties {
		switch value := object[name].(type) {
		case map[string]any:
			count += fill(value, s, blank)
		case []any:
			count += fill(value[0].(map[string]any), *s.Items.Schema, blank)
		case nil:
			inner := map[string]any{}
			switch {
			case len(s.Properties) > 0 && len(s.Required) == 0 && s.XMapType == nil && name != "contentFrom" && name != "additionalUserData" && fill(inner, s, blank) > 0:
				object[name] = inner
			case blank == nil || rejectsEmpty(name, s):
				object[name] = blank
			case s.Items != nil && rejectsEmpty(name, *s.Items.Schema):
				object[name] = []any{blank}
			default:
				continue
			}
			count++
		}
	}
	return count
}

func blankObject(t *testing.T, crd *apiextensionsv1.CustomResourceDefinition, version apiextensionsv1.CustomResourceDefinitionVersion, blank any) *unstructured.Unstructured {
	t.Helper()
	kind, isTemplate := strings.CutSuffix(crd.Spec.Names.Kind, "Template")
	var spec map[string]any
	if err := yaml.Unmarshal([]byte(strings.ReplaceAll(smallest[kind]+smallest[kind+"/"+version.Name], "\t", " ")), &spec); err != nil {
		t.Fatal(err)
	}
	if isTemplate {
		delete(spec, "version")
		spec = map[string]any{"template": map[string]any{"spec": spec}}
	}
	if fill(spec, version.Schema.OpenAPIV3Schema.Properties["spec"], blank) == 0 {
		t.Fatal("the schema has no optional field")
	}
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": crd.Spec.Group + "/" + version.Name, "kind": crd.Spec.Names.Kind, "spec": spec,
	}}
}

// applyAgain creates an object with its first request, and checks that no request changes the object.
func applyAgain(t *testing.T, manifest *unstructured.Unstructured, requests ...string) {
	t.Helper()
	data := []byte(text(t, manifest.Object))
	var first *unstructured.Unstructured
	for _, request := range requests {
		object := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(manifest.Object)}
		var err error
		switch request {
		case "create":
			err = kube.Create(t.Context(), object)
		case "replace":
			object.SetResourceVersion(first.GetResourceVersion())
			err = kube.Update(t.Context(), object)
		case "client-side":
			err = kube.Patch(t.Context(), object, client.RawPatch(types.MergePatchType, data))
		case "server-side":
			err = kube.Patch(t.Context(), object, client.RawPatch(types.ApplyPatchType, data), client.FieldOwner("user"))
		case "forced":
			err = kube.Patch(t.Context(), object, client.RawPatch(types.ApplyPatchType, data), client.FieldOwner("user"), client.ForceOwnership)
		}
		if err != nil {
			t.Fatalf("%s in %v: %v", request, requests, err)
		}
		if first == nil {
			first = object
		}
		if diff := cmp.Diff(first.Object["spec"], object.Object["spec"]); diff != "" || object.GetGeneration() != 1 {
			t.Fatalf("%s in %v made generation %d:\n%s", request, requests, object.GetGeneration(), diff)
		}
	}
}

func TestEmptyAndNullMeanNotSet(t *testing.T) {
	crds := &apiextensionsv1.CustomResourceDefinitionList{}
	if err := kube.List(t.Context(), crds); err != nil {
		t.Fatal(err)
	}
	namespace := space(t, nil)
	for i := range crds.Items {
		crd := &crds.Items[i]
		if crd.Spec.Group == clusterv1.GroupVersion.Group {
			continue
		}
		for _, version := range crd.Spec.Versions {
			for name, blank := range map[string]any{"empty": "", "null": nil} {
				if crd.Spec.Names.Kind == "RKE2Rotation" && blank != nil {
					continue // all optional fields are booleans
				}
				t.Run(crd.Spec.Names.Kind+"/"+version.Name+"/"+name, func(t *testing.T) {
					object := blankObject(t, crd, version, blank)
					object.SetNamespace(namespace)
					object.SetName(name + "-created-" + version.Name)
					last := "server-side"
					if blank == nil {
						// Before admission, the API server removes null from the atomic lists of other requests.
						last = "forced"
					}
					applyAgain(t, object, "create", "replace", "client-side", last)
					object.SetName(name + "-applied-" + version.Name)
					applyAgain(t, object, "server-side", "server-side", "client-side", last)
				})
			}
		}
	}
}

func TestNullListInTheOlderVersion(t *testing.T) {
	object := oldControlPlane(space(t, nil))
	set(t, object, map[string]any{"format": "cloud-config", "nodeLabels": nil, "nodeTaints": []any{}}, "spec", "agentConfig")
	applyAgain(t, object, "create", "server-side", "server-side")
}

func TestEmptyAlternativeIsNotSet(t *testing.T) {
	namespace := space(t, nil)
	for name, userData := range map[string]map[string]any{
		"data":   {"config": "", "data": map[string]any{"timezone": "UTC"}},
		"config": {"config": "timezone: UTC\n", "data": map[string]any{}},
		"both":   {"config": "", "data": map[string]any{}},
	} {
		object := parse(t, namespace, machineConfig)
		object.SetName(name)
		set(t, object, userData, "spec", "agentConfig", "additionalUserData")
		applyAgain(t, object, slices.Repeat([]string{"server-side"}, 20)...)
	}
}

func TestSnapshotKeepsItsFile(t *testing.T) {
	manifest := parse(t, space(t, nil), `{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2Snapshot, metadata: {name: a}, spec: {clusterName: a, file: ""}}`)
	applyAgain(t, manifest, "create")
	data := []byte(text(t, manifest.Object))
	for i, patch := range []client.Patch{
		client.RawPatch(types.MergePatchType, []byte(`{"spec":{"file":"taken"}}`)),
		client.RawPatch(types.ApplyPatchType, data), client.RawPatch(types.MergePatchType, data),
	} {
		object := manifest.DeepCopy()
		if err := kube.Patch(t.Context(), object, patch, client.FieldOwner(strconv.Itoa(i))); err != nil {
			t.Fatal(err)
		}
		if got := stored(t, object); got != `{"clusterName":"a","file":"taken"}` || object.GetGeneration() != 2 {
			t.Errorf("after patch %d: generation %d of %s", i, object.GetGeneration(), got)
		}
	}
}

func TestRegistrationAddressInBrackets(t *testing.T) {
	object := parse(t, space(t, nil), controlPlane)
	for _, path := range [][]string{{"registrationAddress"}, {"serverConfig", "bindAddress"}, {"serverConfig", "advertiseAddress"}, {"serverConfig", "clusterDNS"}} {
		set(t, object, "[fd00::10]", append([]string{"spec"}, path...)...)
	}
	set(t, object, []any{"[fd00::10]"}, "spec", "serverConfig", "tlsSan")
	set(t, object, int64(1), "spec", "replicas")
	set(t, object, "address", "spec", "registrationMethod")
	applyAgain(t, object, "create")
	warnings(t)
}
