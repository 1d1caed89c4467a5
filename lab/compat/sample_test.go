package compat

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// folder writes files and returns the samples that are in them, by path.
func folder(t *testing.T, files map[string]string) map[string]*sample {
	t.Helper()
	g, dir := NewWithT(t), t.TempDir()
	for path, text := range files {
		path = filepath.Join(dir, path)
		g.Expect(os.MkdirAll(filepath.Dir(path), 0o755)).To(Succeed())
		g.Expect(os.WriteFile(path, []byte(text), 0o600)).To(Succeed())
	}
	samples, err := loadSamples(dir)
	g.Expect(err).NotTo(HaveOccurred())
	byPath := map[string]*sample{}
	for _, s := range samples {
		byPath[s.path] = s
	}
	return byPath
}

// added returns the kinds and names of what a sample was completed with.
func (s *sample) addedNames() []string {
	var names []string
	for _, o := range s.added {
		names = append(names, describe(o))
	}
	return names
}

const controlPlane = `
apiVersion: controlplane.cluster.x-k8s.io/v1beta2
kind: RKE2ControlPlane
metadata: {name: a, namespace: elsewhere}
spec:
  version: ${RKE2_VERSION}
  replicas: ${FOLDER:=5}
  files:
  - path: /a
    contentFrom: {secret: {name: file, key: content}}
  serverConfig: {etcd: {backupConfig: {s3: {s3CredentialSecret: {name: bucket, namespace: elsewhere}}}}}
`

func TestNamesAreLabelsAndDiffer(t *testing.T) {
	seen := map[string]bool{}
	for _, path := range []string{
		"examples/templates/docker/cluster-template.yaml", "cluster-template.yaml", "1.yaml", "Ümläute/.yaml",
		"a/" + strings.Repeat("long-", 30) + "x.yaml", "a/" + strings.Repeat("long-", 30) + "y.yaml",
	} {
		name := sampleName(path)
		if !regexp.MustCompile(`^[a-z][a-z0-9-]*[a-z0-9]$`).MatchString(name) || len(name) > longestSampleName || seen[name] {
			t.Errorf("%s: got %q", path, name)
		}
		seen[name] = true
	}
}

func TestSampleIsSubstitutedAndMoved(t *testing.T) {
	g := NewWithT(t)
	s := folder(t, map[string]string{"a.yaml": "# a comment alone is no object\n---" + controlPlane})["a.yaml"]
	g.Expect(s.ignored).To(BeFalse())
	g.Expect(s.unreadable).NotTo(HaveOccurred())
	g.Expect(s.objects).To(HaveLen(1))
	g.Expect(s.objects[0].GetNamespace()).To(Equal(s.name))
	want := map[string]any{
		"version": version + build, "replicas": int64(5),
		"files":        []any{map[string]any{"path": "/a", "contentFrom": map[string]any{"secret": map[string]any{"name": "file", "key": "content"}}}},
		"serverConfig": map[string]any{"etcd": map[string]any{"backupConfig": map[string]any{"s3": map[string]any{"s3CredentialSecret": map[string]any{"name": "bucket", "namespace": s.name}}}}},
	}
	g.Expect(s.objects[0].Object["spec"]).To(Equal(want))
}

func TestVariablesBesideAScript(t *testing.T) {
	t.Setenv("MY_OWN", "mine")
	for text, want := range map[string]string{
		"${CLUSTER_NAME} ${MY_OWN} ${OTHER:=/x} $1 $(y)": "this mine /x $1 $(y)",
		"${RKE2_VERSION} ${list[@]} ${MY_NAME}":          version + build + " ${list[@]} my-name",
	} {
		NewWithT(t).Expect(string(substitute([]byte(text), "this"))).To(Equal(want))
	}
}

func TestSampleIsCompleted(t *testing.T) {
	samples := folder(t, map[string]string{
		"alone/a.yaml":     controlPlane,
		"split/a.yaml":     controlPlane,
		"split/other.yaml": "apiVersion: v1\nkind: Secret\nmetadata: {name: file}\ndata: {content: eA==}\n",
		"split/cluster.yaml": `
apiVersion: cluster.x-k8s.io/v1beta2
kind: Cluster
metadata: {name: mine}
spec: {controlPlaneRef: {apiGroup: controlplane.cluster.x-k8s.io, kind: RKE2ControlPlane, name: a}}
`,
	})
	g := NewWithT(t)
	for _, path := range []string{"alone/a.yaml", "split/a.yaml"} {
		g.Expect(samples[path].addedNames()).To(ConsistOf("Cluster mine", "StandInMachineTemplate servers", "Secret file", "Secret bucket"), path)
		g.Expect(samples[path].notes).To(HaveExactElements(Not(BeEmpty()), ContainSubstring("Secret bucket is in no file")), path)
	}
	alone := folder(t, map[string]string{"a.yaml": controlPlane})["a.yaml"]
	g.Expect(alone.addedNames()).To(ConsistOf("Cluster a", "StandInCluster a", "StandInMachineTemplate servers", "Secret file", "Secret bucket"))
}

func TestKustomizationIsBuiltAndItsPatchesAreNotAppliedAlone(t *testing.T) {
	samples := folder(t, map[string]string{
		"base/a.yaml": controlPlane, "base/kustomization.yaml": "resources: [a.yaml]\n",
		"overlay/kustomization.yaml": "resources: [../base]\npatches:\n- path: patch.yaml\n",
		"overlay/patch.yaml":         "apiVersion: controlplane.cluster.x-k8s.io/v1beta2\nkind: RKE2ControlPlane\nmetadata: {name: a, namespace: elsewhere}\nspec: {replicas: 1}\n",
	})
	g := NewWithT(t)
	g.Expect(samples).NotTo(HaveKey("overlay/patch.yaml"))
	g.Expect(samples).To(HaveKey("overlay/kustomization.yaml"))
	objects := samples["overlay/kustomization.yaml"].objects
	g.Expect(objects).To(HaveLen(1))
	g.Expect(objects[0].Object["spec"]).To(HaveKeyWithValue("replicas", int64(1)))
}

func TestStubsAreOfKindsThatNobodyServes(t *testing.T) {
	kinds := []schema.GroupVersionKind{clusterKind, controlPlaneKind, secretKind}
	served := meta.NewDefaultRESTMapper([]schema.GroupVersion{clusterKind.GroupVersion(), controlPlaneKind.GroupVersion(), secretKind.GroupVersion()})
	for _, kind := range kinds {
		served.Add(kind, meta.RESTScopeNamespace)
	}
	s := folder(t, map[string]string{"a.yaml": controlPlane + `
---
{apiVersion: infrastructure.cluster.x-k8s.io/v1beta1, kind: DockerMachineTemplate, metadata: {name: a}}
---
{apiVersion: infrastructure.cluster.x-k8s.io/v1beta2, kind: DockerMachineTemplate, metadata: {name: b}}
---
{apiVersion: ipam.metal3.io/v1alpha1, kind: IPPool, metadata: {name: a}}
`})["a.yaml"]
	g, group := NewWithT(t), infrastructureGroup
	g.Expect(stubKinds([]*sample{s}, served)).To(Equal(stubs{
		{Group: group, Kind: "DockerMachineTemplate"}: {"v1beta1", "v1beta2"}, {Group: group, Kind: "DockerMachine"}: {"v1beta1", "v1beta2"},
		{Group: group, Kind: "StandInMachineTemplate"}: {"v1beta2"}, {Group: group, Kind: "StandInMachine"}: {"v1beta2"},
		{Group: group, Kind: "StandInCluster"}: {"v1beta2"}, {Group: "ipam.metal3.io", Kind: "IPPool"}: {"v1alpha1"},
	}))
	crd := stubCRD(schema.GroupKind{Group: group, Kind: "DockerMachineTemplate"}, []string{"v1beta1", "v1beta2"})
	g.Expect(crd.Name).To(Equal("dockermachinetemplates." + group))
	g.Expect(crd.Labels).To(HaveKeyWithValue("cluster.x-k8s.io/v1beta2", "v1beta1_v1beta2"))
}
