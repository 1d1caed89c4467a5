//go:build release

package artifacts

import (
	"archive/zip"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"
)

func sum(content string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(content))) }

type krewPlatform struct {
	URI, Sha256, Bin string
	Selector         struct{ MatchLabels map[string]string }
}

// checkKrew compares the entries of the manifest with the archives, which are given by their platform.
func checkKrew(t *testing.T, folder string, archives map[string]string) {
	t.Helper()
	g := NewWithT(t)
	var plugin struct {
		Spec struct {
			Version   string
			Platforms []krewPlatform
		}
	}
	g.Expect(yaml.Unmarshal([]byte(read(t, folder, "krew-drover.yaml")), &plugin)).To(Succeed())
	g.Expect(plugin.Spec.Version).To(Equal(version))
	var want []krewPlatform
	for platform, archive := range archives {
		p := krewPlatform{URI: "https://github.com/drover-project/drover/releases/download/" + version + "/" + archive,
			Sha256: sum(read(t, folder, archive)), Bin: "kubectl-drover"}
		system, processor, _ := strings.Cut(platform, "/")
		p.Selector.MatchLabels = map[string]string{"os": system, "arch": processor}
		if system == "windows" {
			p.Bin += ".exe"
		}
		want = append(want, p)
	}
	g.Expect(plugin.Spec.Platforms).To(ConsistOf(want))
}

func TestRelease(t *testing.T) {
	g, r := NewWithT(t), clone(t)
	r.make(t, "release", cached, thisHost)
	folder, suffix := filepath.Join(r.dist, "release"), "_"+version+"_linux_"+runtime.GOARCH
	g.Expect(filepath.Join(r.dist, "image", "index.json")).To(BeARegularFile())

	archive, unpacked := "kubectl-drover"+suffix+".tar.gz", t.TempDir()
	g.Expect(strings.Fields(output(t, "tar", "-xvf", filepath.Join(folder, archive), "-C", unpacked))).To(ConsistOf("LICENSE", "kubectl-drover"))
	g.Expect(read(t, unpacked, "LICENSE")).To(Equal(read(t, r.folder, "LICENSE")))
	g.Expect(output(t, filepath.Join(unpacked, "kubectl-drover"), "version")).
		To(HavePrefix("Drover %s (commit %s", version, output(t, "git", "rev-parse", "HEAD")))
	checkKrew(t, folder, map[string]string{"linux/" + runtime.GOARCH: archive})

	entries, err := os.ReadDir(folder)
	g.Expect(err).NotTo(HaveOccurred())
	var checksums string
	for _, entry := range entries {
		if entry.Name() != "checksums.txt" {
			checksums += sum(read(t, folder, entry.Name())) + "  " + entry.Name() + "\n"
		}
	}
	g.Expect(read(t, folder, "checksums.txt")).To(Equal(checksums))

	type component struct{ Name, Version string }
	clusterAPI := component{"sigs.k8s.io/cluster-api/api", output(t, "go", "list", "-m", "-f", "{{.Version}}", "sigs.k8s.io/cluster-api/api")}
	for _, program := range []string{"drover", "kubectl-drover"} {
		var sbom struct {
			Metadata   struct{ Component component }
			Components []component
		}
		g.Expect(json.Unmarshal([]byte(read(t, folder, program+suffix+".cdx.json")), &sbom)).To(Succeed())
		g.Expect(sbom.Metadata.Component).To(Equal(component{"github.com/drover-project/drover", version}))
		g.Expect(sbom.Components).To(ContainElements(clusterAPI, HaveField("Name", "std")))
	}
	g.Expect(read(t, folder, "kubectl-drover"+suffix+".cdx.json")).To(ContainSubstring(sum(read(t, unpacked, "kubectl-drover"))))
}

func TestReleaseWithWindowsIsReproducible(t *testing.T) {
	g := NewWithT(t)
	r := smallTree(t).with(cached, thisHost+",windows/amd64", "SOURCE_DATE_EPOCH=1700000000")
	r.make(t, "release")
	folder, windows := filepath.Join(r.dist, "release"), "kubectl-drover_"+version+"_windows_amd64.zip"
	checkKrew(t, folder, map[string]string{
		"linux/" + runtime.GOARCH: "kubectl-drover_" + version + "_linux_" + runtime.GOARCH + ".tar.gz", "windows/amd64": windows,
	})
	archive, err := zip.OpenReader(filepath.Join(folder, windows))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(archive.File).To(ConsistOf(HaveField("Name", "LICENSE"), HaveField("Name", "kubectl-drover.exe")))
	g.Expect(archive.Close()).To(Succeed())

	first := read(t, folder, "checksums.txt")
	r.with("TZ=JST-9", "GIT_AUTHOR_NAME=Other").make(t, "release")
	g.Expect(read(t, folder, "checksums.txt")).To(Equal(first))
}
