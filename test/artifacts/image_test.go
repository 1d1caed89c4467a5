//go:build release

package artifacts

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// The required parts of the OCI image format.
type (
	descriptor struct {
		MediaType   string
		Digest      string
		Annotations map[string]string
		Platform    struct{ OS, Architecture string }
	}
	index    struct{ Manifests []descriptor }
	manifest struct {
		Config descriptor
		Layers []descriptor
	}
	imageConfig struct {
		OS, Architecture, Created string
		Config                    struct {
			User       string
			Entrypoint []string
			Cmd        []string
			Env        []string
			Volumes    map[string]any
		}
	}
)

// ociLayout is a directory with an image. Files are read by their digest, which is verified.
type ociLayout string

func (l ociLayout) read(t *testing.T, digest string, into any) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(string(l), "blobs", strings.Replace(digest, ":", "/", 1)))
	if err != nil {
		t.Fatal(err)
	}
	if sum := sha256.Sum256(data); "sha256:"+hex.EncodeToString(sum[:]) != digest {
		t.Errorf("%s has other content", digest)
	}
	if into != nil {
		if err := json.Unmarshal(data, into); err != nil {
			t.Fatal(err)
		}
	}
	return data
}

// buildImage builds the image of a small binary for the default platforms, in a new directory.
func buildImage(t *testing.T) ociLayout {
	t.Helper()
	r := smallTree(t)
	r.make(t, "image", "SOURCE_DATE_EPOCH=1700000000")
	return ociLayout(filepath.Join(r.dist, "image"))
}

func TestImage(t *testing.T) {
	g := NewWithT(t)
	l := buildImage(t)
	top := index{}
	data, err := os.ReadFile(filepath.Join(string(l), "index.json"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(json.Unmarshal(data, &top)).To(Succeed())
	g.Expect(top.Manifests).To(HaveLen(1))
	g.Expect(top.Manifests[0].MediaType).To(Equal("application/vnd.oci.image.index.v1+json"))
	g.Expect(top.Manifests[0].Annotations).To(HaveKeyWithValue("org.opencontainers.image.ref.name", version))

	platforms := index{}
	l.read(t, top.Manifests[0].Digest, &platforms)
	g.Expect(platforms.Manifests).To(HaveLen(2))
	programs := map[string]string{"amd64": "\x3e\x00", "arm64": "\xb7\x00"} // e_machine of ELF
	for _, d := range platforms.Manifests {
		g.Expect(d.MediaType).To(Equal("application/vnd.oci.image.manifest.v1+json"))
		g.Expect(d.Platform.OS).To(Equal("linux"))
		l.checkImage(t, d, programs[d.Platform.Architecture])
		delete(programs, d.Platform.Architecture)
	}
	g.Expect(programs).To(BeEmpty(), "platforms are missing")

	again := buildImage(t)
	second, err := os.ReadFile(filepath.Join(string(again), "index.json"))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(string(second)).To(Equal(string(data)), "a second build, in another directory, has another digest")
}

// checkImage checks the image for one platform.
func (l ociLayout) checkImage(t *testing.T, d descriptor, machine string) {
	t.Helper()
	g := NewWithT(t)
	m, c := manifest{}, imageConfig{}
	l.read(t, d.Digest, &m)
	l.read(t, m.Config.Digest, &c)
	g.Expect(c.OS + "/" + c.Architecture).To(Equal("linux/" + d.Platform.Architecture))
	g.Expect(c.Created).To(Equal("2023-11-14T22:13:20Z"))
	g.Expect(c.Config.User).To(Equal("65532:65532"))
	g.Expect(c.Config.Entrypoint).To(Equal([]string{"/manager"}))
	g.Expect(c.Config.Cmd).To(BeEmpty())
	g.Expect(c.Config.Env).To(BeEmpty())
	g.Expect(c.Config.Volumes).To(BeEmpty())

	g.Expect(m.Layers).To(HaveLen(1))
	files := unpack(t, l.read(t, m.Layers[0].Digest, nil))
	g.Expect(files).To(And(HaveLen(2), HaveKey("LICENSE"), HaveKey("manager")), "nothing else is in the image, above all no shell")
	program := files["manager"]
	g.Expect(program.mode).To(Equal(int64(0o555)))
	g.Expect(program.data[:4]).To(Equal([]byte("\x7fELF")))
	g.Expect(string(program.data[18:20])).To(Equal(machine))
	g.Expect(bytes.Contains(program.data, []byte(t.Name()))).To(BeFalse(), "the binary knows the directory it was built in")
}

type packed struct {
	mode int64
	data []byte
}

// unpack reads a layer, and checks that all files belong to root and have the time of the source.
func unpack(t *testing.T, layer []byte) map[string]packed {
	t.Helper()
	plain, err := gzip.NewReader(bytes.NewReader(layer))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]packed{}
	for archive := tar.NewReader(plain); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		} else if err != nil {
			t.Fatal(err)
		}
		if header.Uid != 0 || header.Gid != 0 || header.ModTime.Unix() != 1700000000 {
			t.Errorf("%s: owner %d:%d, time %s", header.Name, header.Uid, header.Gid, header.ModTime)
		}
		data, err := io.ReadAll(archive)
		if err != nil {
			t.Fatal(err)
		}
		files[header.Name] = packed{header.Mode, data}
	}
}

// The Dockerfile makes the same image: the same user, program and flags of the
// compiler, on top of nothing.
func TestDockerfile(t *testing.T) {
	g := NewWithT(t)
	data, err := os.ReadFile(filepath.Join(clone(t).folder, "Dockerfile"))
	g.Expect(err).NotTo(HaveOccurred())
	_, last, found := strings.Cut(string(data), "\nFROM scratch\n")
	g.Expect(found).To(BeTrue())
	var steps []string
	for line := range strings.Lines(last) {
		steps = append(steps, strings.TrimSpace(line))
	}
	g.Expect(steps).To(Equal([]string{"COPY LICENSE /LICENSE", "COPY --from=build /out/manager /manager", "WORKDIR /",
		"USER 65532:65532", `ENTRYPOINT ["/manager"]`}))
	const stamp = "-X github.com/drover-project/drover/internal/buildinfo"
	g.Expect(strings.ReplaceAll(string(data), "\\\n    ", "")).To(ContainSubstring(
		`-trimpath -buildvcs=false -o /out/manager -ldflags="-s -w -buildid= ` + stamp + ".version=$VERSION " + stamp + `.commit=$COMMIT"`))
	// Without go.work, the build would download a published version of the directory api.
	g.Expect(string(data)).To(MatchRegexp(`(?m)^COPY .* go\.work `))
	g.Expect(strings.Fields(read(t, clone(t).folder, ".dockerignore"))).To(ContainElement("!go.work"))
}
