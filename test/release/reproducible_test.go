package release

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"
	"sigs.k8s.io/yaml"
)

// A release depends only on the source. A copy in another directory, at another time, gives the same bytes.
func TestReleaseIsReproducible(t *testing.T) {
	g := NewWithT(t)
	folder := t.TempDir()
	for _, part := range []string{"config", "templates", "scripts"} {
		g.Expect(os.CopyFS(filepath.Join(folder, part), os.DirFS(filepath.Join(root, part)))).To(Succeed())
	}
	metadata, err := os.ReadFile(filepath.Join(root, "metadata.yaml"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.WriteFile(filepath.Join(folder, "metadata.yaml"), metadata, 0o600)).To(Succeed())
	for _, part := range []string{"Makefile", "bin", "tools"} {
		g.Expect(os.Symlink(filepath.Join(root, part), filepath.Join(folder, part))).To(Succeed())
	}
	g.Expect(command(t.Context(), folder, "make", "manifests", "VERSION="+version, "DIST=out")).To(Succeed())

	first, second := contents(t, filepath.Join(dist, "release")), contents(t, filepath.Join(folder, "out", "release"))
	g.Expect(second).To(HaveLen(len(first)))
	for name, data := range first {
		g.Expect(bytes.Equal(second[name], data)).To(BeTrue(), name+" differs")
	}
	g.Expect(slices.Collect(maps.Keys(first))).To(ConsistOf(
		filepath.Base(chart()), "drover.yaml", "bootstrap-components.yaml", "control-plane-components.yaml", "namespaced-components.yaml", "metadata.yaml",
		"drover-monitoring.yaml", "drover-dashboard.json", "migrate.sh", "extension-config.yaml", "argocd-cm.yaml", "kubeconfig-policy.yaml",
		"cluster-template.yaml", "cluster-template-lab.yaml", "cluster-template-vsphere.yaml", "cluster-template-metal3.yaml", "cluster-template-openstack.yaml",
		"cluster-template-aws.yaml", "cluster-template-topology.yaml", "cluster-template-ssh.yaml", "clusterclass-rke2-example.yaml"))
}

func contents(t *testing.T, folder string) map[string][]byte {
	t.Helper()
	entries, err := os.ReadDir(folder)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string][]byte{}
	for _, entry := range entries {
		data, err := os.ReadFile(filepath.Join(folder, entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		files[entry.Name()] = data
	}
	return files
}

// clusterctl finds the series of the installed version and of ours.
func TestMetadata(t *testing.T) {
	g := NewWithT(t)
	metadata := &clusterctlv1.Metadata{}
	g.Expect(yaml.UnmarshalStrict(contents(t, filepath.Join(dist, "release"))["metadata.yaml"], metadata)).To(Succeed())
	g.Expect(metadata.APIVersion).To(Equal(clusterctlv1.GroupVersion.String()))
	contract := func(major, minor int32) string {
		for _, series := range metadata.ReleaseSeries {
			if series.Major == major && series.Minor == minor {
				return series.Contract
			}
		}
		return ""
	}
	g.Expect([]string{contract(0, 1), contract(0, 21), contract(0, 22), contract(0, 25), contract(1, 0)}).
		To(Equal([]string{"v1beta1", "v1beta1", "v1beta2", "v1beta2", "v1beta2"}))
}
