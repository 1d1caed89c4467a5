package admission_test

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/cluster-api/core/reconcilers/topology/cluster/structuredmerge"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The same settings in a manifest, and as CAPRKE2 stores them.
const (
	writtenData = `users: "- name: ops # admin\n  lock_passwd: no\n", apt: "{b: 1, a: 0644}", timezone: UTC, runcmd: "- ls"`
	caprke2Data = `users: "\n- lock_passwd: \"no\"\n  name: ops\n", apt: "\n  a: 420\n  b: 1\n  ", timezone: UTC`

	writtenSpec = `{gzipUserData: false, postRKE2Commands: [], files: [{path: /a, content: a, owner: ""}],
  agentConfig: {format: cloud-config, airGapped: false, nodeName: "", nodeLabels: [], additionalUserData: {strict: false, data: {` + writtenData + `}}}}`
	caprke2Spec = `{gzipUserData: false, files: [{path: /a, content: a}], agentConfig: {format: cloud-config, additionalUserData: {data: {` + caprke2Data + `}}}}`
)

// noCache is the cache of a topology controller that has just started.
type noCache struct{}

func (noCache) Add(string)              {}
func (noCache) Has(string, string) bool { return false }

// rotates reports whether the topology controller replaces a stored template, and with the template all its Machines.
func rotates(t *testing.T, desired *unstructured.Unstructured) bool {
	t.Helper()
	current := desired.DeepCopy()
	NewWithT(t).Expect(kube.Get(t.Context(), client.ObjectKeyFromObject(current), current)).To(Succeed())
	helper, err := structuredmerge.NewServerSidePatchHelper(t.Context(), current, desired, kube, noCache{})
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	if helper.HasChanges() && !helper.HasSpecChanges() {
		_, err = helper.Patch(t.Context())
		NewWithT(t).Expect(err).NotTo(HaveOccurred())
	}
	return helper.HasSpecChanges()
}

func TestTopologyRotatesOnlyForRealChanges(t *testing.T) {
	namespace := space(t, map[string]string{unchecked: ""})
	template := func(version, name, spec string) *unstructured.Unstructured {
		return parse(t, namespace, fmt.Sprintf(`{apiVersion: bootstrap.cluster.x-k8s.io/%[1]s, kind: RKE2ConfigTemplate,
  metadata: {name: %[2]s-%[1]s}, spec: {template: {spec: %[3]s}}}`, version, name, spec))
	}
	versions := []string{"v1beta1", "v1beta2"}
	// Earlier releases of Drover stored the manifest as it is. The ClusterClass can have either notation.
	cases := map[string]struct{ stored, class string }{
		"adopted": {caprke2Spec, writtenSpec}, "upgraded": {writtenSpec, writtenSpec}, "unpatched": {caprke2Spec, caprke2Spec}, "mixed": {writtenSpec, caprke2Spec},
	}
	for _, version := range versions {
		for name, c := range cases {
			_, err := apply(t, template(version, name, c.stored), false)
			NewWithT(t).Expect(err).NotTo(HaveOccurred())
		}
	}
	startChecking(t, namespace)
	for _, version := range versions {
		for name, c := range cases {
			for _, change := range [][2]string{
				{"ops", "dev"}, {", timezone: UTC", ""}, {"content: a", "content: b"}, {"gzipUserData: false", "gzipUserData: true"},
				{"files:", "privateRegistriesConfig: {mirrors: {docker.io: {}}}, files:"},
			} {
				if !rotates(t, template(version, name, strings.Replace(c.class, change[0], change[1], 1))) {
					t.Errorf("%s in %s: the change %q is not rolled out", name, version, change)
				}
			}
			for range 2 {
				if rotates(t, template(version, name, c.class)) {
					t.Errorf("%s in %s: the same ClusterClass replaces the workers", name, version)
				}
			}
		}
	}
}

// withUserData returns an object of each kind and version, with the path of additionalUserData.data.
func withUserData(t *testing.T, namespace, name, data string) map[*unstructured.Unstructured][]string {
	t.Helper()
	objects := map[*unstructured.Unstructured][]string{}
	for _, version := range []string{"v1beta1", "v1beta2"} {
		for kind, group := range map[string]string{"RKE2Config": "bootstrap", "RKE2ControlPlane": "controlplane"} {
			spec := strings.ReplaceAll(smallest[kind]+smallest[kind+"/"+version], "\t", " ")
			spec = `{agentConfig: {additionalUserData: {data: {` + data + `}}}, ` + spec[1:]
			head := fmt.Sprintf(`{apiVersion: %s.cluster.x-k8s.io/%s, metadata: {name: %s-%[2]s}, kind: %[4]s`, group, version, name, kind)
			objects[parse(t, namespace, head+`, spec: `+spec+`}`)] = strings.Fields("spec agentConfig additionalUserData data")
			spec = strings.Replace(spec, "version: v1.35.3+rke2r1, ", "", 1)
			objects[parse(t, namespace, head+`Template, spec: {template: {spec: `+spec+`}}}`)] = strings.Fields("spec template spec agentConfig additionalUserData data")
		}
	}
	return objects
}

func TestStoredUserDataStayWhenAppliedAgain(t *testing.T) {
	g, namespace := NewWithT(t), space(t, map[string]string{unchecked: ""})
	stores := map[string]string{"adopted": caprke2Data, "upgraded": writtenData}
	for name, data := range stores {
		for object := range withUserData(t, namespace, name, data) {
			g.Expect(kube.Create(t.Context(), object)).To(Succeed())
		}
	}
	startChecking(t, namespace)
	for name, data := range stores {
		want := parse(t, "", "{"+data+"}").Object
		delete(want, "metadata")
		for manifest, path := range withUserData(t, namespace, name, writtenData) {
			for _, how := range []types.PatchType{types.MergePatchType, types.ApplyPatchType} {
				object, options := manifest.DeepCopy(), []client.PatchOption{client.FieldOwner("user")}
				if how == types.ApplyPatchType {
					options = append(options, client.ForceOwnership)
				}
				g.Expect(kube.Patch(t.Context(), object, client.RawPatch(how, []byte(text(t, manifest.Object))), options...)).To(Succeed())
				got, _, err := unstructured.NestedMap(object.Object, path...)
				g.Expect(err).NotTo(HaveOccurred())
				if name == "adopted" && object.GetKind() != "RKE2ControlPlane" {
					delete(got, "runcmd") // stored, but without effect
				}
				g.Expect(got).To(Equal(want), "%s %s by %s", object.GetKind(), object.GetName(), how)
			}
		}
	}
}

// CAPRKE2 formats the RKE2Config of a server, and replaces the server if the control plane has another text.
func TestNewControlPlaneHasUserDataThatCAPRKE2Keeps(t *testing.T) {
	g := NewWithT(t)
	for manifest, path := range withUserData(t, space(t, nil), "new", writtenData) {
		applyAgain(t, manifest, "create", "server-side", "client-side", "server-side")
		want, _, err := unstructured.NestedMap(manifest.Object, path...)
		g.Expect(err).NotTo(HaveOccurred())
		if manifest.GetKind() == "RKE2ControlPlane" {
			want = map[string]any{"users": "\n- lock_passwd: false\n  name: ops\n", "apt": "\n  a: 420\n  b: 1\n  ", "timezone": "UTC"}
		}
		g.Expect(warned.take()).To(ContainElement(ContainSubstring("the key runcmd has no effect")))
		g.Expect(kube.Get(t.Context(), client.ObjectKeyFromObject(manifest), manifest)).To(Succeed())
		got, _, err := unstructured.NestedMap(manifest.Object, path...)
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(got).To(Equal(want), "%s %s", manifest.GetKind(), manifest.GetName())
	}
}
