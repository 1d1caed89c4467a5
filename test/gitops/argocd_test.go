package gitops

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
	lua "github.com/yuin/gopher-lua"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

// argoHealth runs the health check as Argo CD does without useOpenLibs: the object is the
// global obj, and there is no library for strings.
func argoHealth(t *testing.T, u *unstructured.Unstructured) string {
	t.Helper()
	g := NewWithT(t)
	data, err := os.ReadFile("../../config/argocd/argocd-cm.yaml")
	g.Expect(err).NotTo(HaveOccurred())
	var config corev1.ConfigMap
	g.Expect(yaml.UnmarshalStrict(data, &config)).To(Succeed())
	kind := u.GroupVersionKind()

	state := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer state.Close()
	g.Expect(state.CallByParam(lua.P{Fn: state.NewFunction(lua.OpenBase), Protect: true}, lua.LString(lua.BaseLibName))).To(Succeed())
	state.SetGlobal("obj", toLua(state, u.Object))
	g.Expect(state.DoString(config.Data["resource.customizations.health."+kind.Group+"_"+kind.Kind])).To(Succeed())
	result, ok := state.Get(-1).(*lua.LTable)
	g.Expect(ok).To(BeTrue(), "the script returns a table")
	g.Expect(result.RawGetString("message")).To(And(BeAssignableToTypeOf(lua.LString("")), Not(BeEmpty())))
	return result.RawGetString("status").String()
}

func toLua(state *lua.LState, value any) lua.LValue {
	table := state.NewTable()
	switch v := value.(type) {
	case map[string]any:
		for key, item := range v {
			table.RawSetString(key, toLua(state, item))
		}
	case []any:
		for _, item := range v {
			table.Append(toLua(state, item))
		}
	case string:
		return lua.LString(v)
	case int64:
		return lua.LNumber(v)
	case bool:
		return lua.LBool(v)
	default:
		return lua.LNil
	}
	return table
}

// The CRDs of earlier releases have no default status, and their managers set no Reconciling.
func TestArgoCDWaitsForAnObjectWithoutVerdict(t *testing.T) {
	for _, status := range []string{"", ", status: {observedGeneration: 1}"} {
		u := &unstructured.Unstructured{}
		manifest := "{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2ControlPlane, metadata: {generation: 1}" + status + "}"
		NewWithT(t).Expect(yaml.Unmarshal([]byte(manifest), u)).To(Succeed())
		NewWithT(t).Expect(argoHealth(t, u)).To(Equal("Progressing"), manifest)
	}
}

func TestArgoCDJudgesRotations(t *testing.T) {
	const incomplete = `{type: Completed, status: "False", message: m}, `
	for conditions, want := range map[string]string{
		"": "Progressing",
		incomplete + `{type: Reconciling, status: "True", message: m}`: "Progressing",
		incomplete + `{type: Stalled, status: "True", message: m}`:     "Degraded",
		`{type: Completed, status: "True"}`:                            "Healthy",
	} {
		u := &unstructured.Unstructured{}
		manifest := "{apiVersion: controlplane.cluster.x-k8s.io/v1beta2, kind: RKE2Rotation, status: {conditions: [" + conditions + "]}}"
		NewWithT(t).Expect(yaml.Unmarshal([]byte(manifest), u)).To(Succeed())
		NewWithT(t).Expect(argoHealth(t, u)).To(Equal(want), manifest)
	}
}
