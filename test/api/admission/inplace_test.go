package admission_test

import (
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func valueOf(t *testing.T, text string) (value any) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &value); err != nil {
		t.Fatal(err)
	}
	return value
}

// withRollout returns a control plane in both versions, and a template.
func withRollout(t *testing.T, namespace, rollout string) []*unstructured.Unstructured {
	t.Helper()
	objects := []*unstructured.Unstructured{parse(t, namespace, controlPlane), oldControlPlane(namespace)}
	for i, object := range objects {
		object.SetName("cp-" + strconv.Itoa(i))
		set(t, object, valueOf(t, rollout), "spec", "rollout")
	}
	return append(objects, parse(t, namespace, `{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2ControlPlaneTemplate,
 metadata: {name: a}, spec: {template: {spec: {rollout: `+rollout+`}}}}`))
}

func TestEmptyItemsOfWindowsAreRefused(t *testing.T) {
	namespace := space(t, nil)
	days := func(text string) string { return `[{start: "22:00", length: 1h, days: ` + text + `}]` }
	for windows, want := range map[string]string{
		days(`[""]`): "windows[0].days[0]: Required value: the item is empty: name a day", days(`[null]`): "windows[0].days[0]: Required value",
		days(`[Monday, ""]`): "windows[0].days[1]: Required value", days(`""`): "windows[0].days: Required value: the value is empty",
		`[null]`: "windows[0]: Required value: the item is empty: set start and length", `[{}]`: "rollout.windows[0]", `[""]`: "rollout.windows[0]",
		`""`: "rollout.windows: Required value", days(`[]`): "rollout.windows[0].days", days(`[Mon-Fri]`): "not a day: use one item for each of Monday",
	} {
		for _, object := range withRollout(t, namespace, "{windows: "+windows+"}") {
			t.Run(windows+object.GetName(), func(t *testing.T) {
				refused(t, kube.Create(t.Context(), object.DeepCopy(), client.DryRunAll), want)
				// A server-side apply checks types before admission, with its own words.
				apply := client.RawPatch(types.ApplyPatchType, []byte(text(t, object.Object)))
				if err := kube.Patch(t.Context(), object, apply, client.FieldOwner("user"), client.DryRunAll); err == nil {
					t.Error("a server-side apply is accepted")
				}
			})
		}
	}
}

func TestRolloutIsStoredAsWritten(t *testing.T) {
	const rollout = `{inPlace: {extraPaths: [/etc/site]}, windows: [{days: [monday, Tue, SUN], start: "22:00:00", length: 1d, timeZone: europe/berlin}]}`
	for _, object := range withRollout(t, space(t, nil), rollout)[:2] {
		applyAgain(t, object, "server-side", "server-side", "client-side")
		for _, version := range []string{"v1beta1", "v1beta2"} {
			object.SetAPIVersion(controlplanev1.GroupVersion.Group + "/" + version)
			if err := kube.Get(t.Context(), client.ObjectKeyFromObject(object), object); err != nil {
				t.Fatal(err)
			}
			got, _, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", "rollout")
			if diff := cmp.Diff(valueOf(t, rollout), got); diff != "" {
				t.Errorf("%s in %s:\n%s", object.GetName(), version, diff)
			}
		}
	}
}

func TestRemovedFlagIsNamed(t *testing.T) {
	namespace := space(t, nil)
	arguments := []any{"pod-infra-container-image=registry.example/pause:3.10"}
	cp, worker := parse(t, namespace, controlPlane), parse(t, namespace, machineConfig)
	for _, object := range []*unstructured.Unstructured{cp, worker} {
		set(t, object, arguments, "spec", "agentConfig", "kubelet", "extraArgs")
	}
	set(t, cp, "v1.34.3+rke2r1", "spec", "version")
	applyAgain(t, cp, "create")
	warnings(t)
	const named = "Kubernetes 1.35 has removed the flag --pod-infra-container-image"
	upgrade := client.RawPatch(types.MergePatchType, []byte(`{"spec":{"version":"v1.35.3+rke2r1"}}`))
	refused(t, kube.Patch(t.Context(), cp, upgrade), "spec.agentConfig.kubelet.extraArgs[0]: Invalid value: "+named)
	warnings(t, "spec.version: if a host has cgroup v1")
	applyAgain(t, worker, "create")
	warnings(t, "spec.agentConfig.kubelet.extraArgs[0]: "+named)
}

func TestEtcdArgumentIsRefused(t *testing.T) {
	cp := parse(t, space(t, nil), controlPlane)
	set(t, cp, []any{"auto-compaction-mode=revision", "auto-compaction-retention=1000"}, "spec", "serverConfig", "etcd", "customConfig", "extraArgs")
	refused(t, kube.Create(t.Context(), cp), "extraArgs[1]: Invalid value: etcd does not start with this value of auto-compaction-retention")
}

func TestModeAnnotationOnAControlPlane(t *testing.T) {
	cp := parse(t, space(t, nil), controlPlane)
	cp.SetAnnotations(map[string]string{controlplanev1.InPlaceAnnotation: "Require"})
	applyAgain(t, cp, "create")
	warnings(t, "metadata.annotations["+controlplanev1.InPlaceAnnotation+"]: has an effect only on a MachineDeployment: for servers, set spec.rollout.inPlace.mode")
}
