package manifest

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"golang.org/x/text/encoding/unicode"
)

func TestFilesAreReadAsByKubectl(t *testing.T) {
	g := NewWithT(t)
	named := func(name string) string { return strings.Replace(secret, "cp", name, 1) }
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(named("wide"), "\n", "\r\n"))
	g.Expect(err).NotTo(HaveOccurred())
	t.Chdir(t.TempDir())
	for path, text := range map[string]string{
		"dir/a.yaml": named("a"), "dir/b.yml": named("b"), "dir/notes.txt": "no manifest", "dir/sub/c.yaml": utf16, "empty.yaml": "",
		"base/a.yaml": named("a"), "base/kustomization.yaml": "resources: [a.yaml]\nnamePrefix: my-", "large/a.yaml": named("a") + "data: {a: " + strings.Repeat("a", MaxSize) + "}",
	} {
		g.Expect(os.MkdirAll(filepath.Dir(path), 0o700)).To(Succeed())
		g.Expect(os.WriteFile(path, []byte(text), 0o600)).To(Succeed())
	}
	web := httptest.NewServer(http.FileServer(http.Dir(".")))
	defer web.Close()
	files := func(names ...string) Files { return Files{Filenames: names} }
	read := func(f Files) (string, error) {
		m, err := f.Read(t.Context(), strings.NewReader(utf16))
		var names []string
		for _, o := range m {
			names = append(names, o.GetName())
		}
		return strings.Join(names, " "), err
	}
	for want, f := range map[string]Files{
		"b a": files("dir/b.yml", "empty.yaml", "dir/a.yaml"), "a b": files("dir"), "a b wide": {Filenames: []string{"dir"}, Recursive: true},
		"wide": files("dir/sub/c.yaml"), "wide a": files("-", "dir/*.yaml"), "my-a": {Kustomize: "base"}, "b": files(web.URL + "/dir/b.yml"),
	} {
		g.Expect(read(f)).To(Equal(want))
	}
	for want, f := range map[string]Files{
		"does not exist": files("dir/a.yaml", "missing.yaml"), "only one of -f or -k": {Filenames: []string{"dir"}, Kustomize: "base"},
		"standard input cannot be used": files("-", "-"), "not a Kubernetes object": files("base"), "larger than 8 MiB": files("large"),
		"/dev/zero: the manifest is larger": files("/dev/zero"), "kustomization": {Kustomize: "dir"}, "404": files(web.URL + "/missing.yaml"),
	} {
		_, err := read(f)
		g.Expect(err).To(MatchError(ContainSubstring(want)))
	}
}
