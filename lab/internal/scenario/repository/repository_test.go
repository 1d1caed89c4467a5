package repository

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	. "github.com/onsi/gomega"
	utilyaml "sigs.k8s.io/cluster-api/util/yaml"
)

// components is a part of what a release holds.
const components = `apiVersion: v1
kind: Namespace
metadata: {name: rke2-bootstrap-system}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: manager, namespace: rke2-bootstrap-system}
spec:
  template:
    spec:
      containers:
      - name: manager
        image: ghcr.io/drover-project/drover:v1.2.3
`

// source returns a directory with a version of Cluster API and a release.
func source(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{
		"cluster-api/v1.14.2/core-components.yaml": {Data: []byte("core")},
		"cluster-api/v1.14.2/metadata.yaml":        {Data: []byte("core metadata")},
		"rke2/bootstrap-components.yaml":           {Data: []byte(components)},
		"rke2/control-plane-components.yaml":       {Data: []byte(components)},
		"rke2/metadata.yaml":                       {Data: []byte("metadata")},
		"rke2/cluster-template.yaml":               {Data: []byte("template")},
	}); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestLay(t *testing.T) {
	g := NewWithT(t)
	r, err := lay(filepath.Join(t.TempDir(), "repository"), source(t))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(r.Drover).To(Equal("v1.2.3"))
	for _, path := range []string{
		"cluster-api/v1.14.2/core-components.yaml", "cluster-api/v1.14.2/metadata.yaml",
		"bootstrap-rke2/v1.2.3/bootstrap-components.yaml", "bootstrap-rke2/v1.2.3/metadata.yaml",
		"control-plane-rke2/v1.2.3/control-plane-components.yaml", "control-plane-rke2/v1.2.3/metadata.yaml",
		"infrastructure-lab/v1.0.0/infrastructure-components.yaml", "infrastructure-lab/v1.0.0/metadata.yaml",
	} {
		g.Expect(filepath.Join(r.Dir, path)).To(BeAnExistingFile())
	}
	g.Expect(r.Asset("cluster-template.yaml")).To(BeAnExistingFile())

	var urls []string
	for _, p := range r.Config()["providers"].([]map[string]string) {
		urls = append(urls, p["name"]+" "+p["type"]+" "+p["url"])
	}
	g.Expect(urls).To(ContainElement("rke2 ControlPlaneProvider file://" + r.Dir + "/control-plane-rke2/v1.2.3/control-plane-components.yaml"))
	g.Expect(urls).To(HaveLen(4))
}

func TestInfrastructureComponents(t *testing.T) {
	g := NewWithT(t)
	dir := t.TempDir()
	g.Expect(writeInfrastructure(dir)).To(Succeed())
	data, err := os.ReadFile(filepath.Join(dir, infrastructureComponents))
	g.Expect(err).NotTo(HaveOccurred())
	objects, err := utilyaml.ToUnstructured(data)
	g.Expect(err).NotTo(HaveOccurred())
	kinds := map[string]int{}
	for _, o := range objects {
		kinds[o.GetKind()]++
		g.Expect(o.GetLabels()).To(HaveKeyWithValue("cluster.x-k8s.io/provider", "infrastructure-lab"), o.GetName())
	}
	g.Expect(kinds).To(Equal(map[string]int{"Namespace": 1, "CustomResourceDefinition": 4}))
}

func TestAddRelease(t *testing.T) {
	g := NewWithT(t)
	r, err := lay(t.TempDir(), source(t))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(r.AddRelease("v1.2.9")).To(Succeed())
	data, err := os.ReadFile(filepath.Join(r.Dir, "bootstrap-rke2", "v1.2.9", bootstrapComponents))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(data)).To(Equal(strings.ReplaceAll(components, "v1.2.3", "v1.2.9")))
}

func TestReleaseWithoutImage(t *testing.T) {
	g := NewWithT(t)
	s := source(t)
	g.Expect(os.WriteFile(filepath.Join(s, RKE2, bootstrapComponents), []byte(strings.ReplaceAll(components, "drover:v1.2.3", "other:v1")), 0o600)).To(Succeed())
	_, err := lay(t.TempDir(), s)
	g.Expect(err).To(MatchError(ContainSubstring("no container has an image ghcr.io/drover-project/drover:VERSION")))
}

func TestAddComponents(t *testing.T) {
	g := NewWithT(t)
	r, err := lay(t.TempDir(), source(t))
	g.Expect(err).NotTo(HaveOccurred())
	dir := filepath.Join(source(t), RKE2)
	_, err = ReadComponents(dir)
	g.Expect(err).To(MatchError(ContainSubstring("metadata.yaml: ")))

	series := "releaseSeries: [{major: 0, minor: 9}, {major: 0, minor: 25}, {major: 0, minor: 3}]"
	g.Expect(os.WriteFile(filepath.Join(dir, metadataFile), []byte(series), 0o600)).To(Succeed())
	c, err := ReadComponents(dir)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Images).To(HaveEach("ghcr.io/drover-project/drover:v1.2.3"))
	g.Expect(r.Add(c)).To(Succeed())
	for _, path := range []string{
		"bootstrap-rke2/v0.25.0/bootstrap-components.yaml", "bootstrap-rke2/v0.25.0/metadata.yaml",
		"control-plane-rke2/v0.25.0/control-plane-components.yaml", "control-plane-rke2/v0.25.0/metadata.yaml",
	} {
		g.Expect(filepath.Join(r.Dir, path)).To(BeAnExistingFile())
	}
}
