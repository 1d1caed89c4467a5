//go:build release

package artifacts

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

const (
	version = "v1.0.3"
	// With these settings, a build uses the cache of the other tests.
	cached   = "RELEASE_FLAGS="
	thisHost = "PLATFORMS=linux/" + runtime.GOARCH
)

// tree is a directory with the Makefile, and the directory of its output.
type tree struct {
	folder, dist string
	// environment is all that make gets of the settings in docs/release.md.
	environment []string
}

// clone returns this repository.
func clone(t *testing.T) tree {
	t.Helper()
	root, err := filepath.Abs(filepath.Join("..", ".."))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return tree{folder: root, dist: filepath.Join(t.TempDir(), "the output")}
}

// smallTree returns a copy without git, in which both programs only print a text. The real programs take minutes for each platform.
func smallTree(t *testing.T) tree {
	t.Helper()
	g, source, small := NewWithT(t), clone(t), clone(t)
	small.folder = t.TempDir()
	source.make(t, filepath.Join(source.folder, "bin", "release"), filepath.Join(source.folder, "bin", "kustomize"))
	for _, part := range []string{"config", "scripts", "templates"} {
		g.Expect(os.CopyFS(filepath.Join(small.folder, part), os.DirFS(filepath.Join(source.folder, part)))).To(Succeed())
	}
	for _, part := range []string{"Makefile", "LICENSE", "metadata.yaml", "bin", "tools"} {
		g.Expect(os.Symlink(filepath.Join(source.folder, part), filepath.Join(small.folder, part))).To(Succeed())
	}
	write(t, filepath.Join(small.folder, "go.mod"), "module example.com/program\n\ngo 1.26\n")
	small.setText(t, "first")
	return small
}

func (r tree) setText(t *testing.T, text string) {
	t.Helper()
	for _, program := range []string{"drover", "kubectl-drover"} {
		write(t, filepath.Join(r.folder, "cmd", program, "main.go"), "package main\n\nfunc main() { print(\""+text+"\") }\n")
	}
}

func (r tree) with(environment ...string) tree {
	r.environment = slices.Concat(r.environment, environment)
	return r
}

func (r tree) run(t *testing.T, args []string) (string, error) {
	cmd := exec.CommandContext(t.Context(), "make", slices.Concat([]string{"VERSION=" + version, "DIST=" + r.dist}, args)...)
	cmd.Dir = r.folder
	cmd.Env = slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		return slices.Contains(strings.Fields("MAKEFLAGS MAKELEVEL IMAGE PLATFORMS RELEASE_FLAGS PULL_SECRET INSECURE_REGISTRY OVERWRITE DROVER_MAX_CONCURRENT_ROLLOUTS DROVER_WAVE_SOAK_TIME DROVER_FLEET_LABEL DROVER_AGGREGATE_ROLES SOURCE_DATE_EPOCH"), name)
	})
	// No test sees the cluster or the credentials of the user.
	cmd.Env = slices.Concat(cmd.Env, []string{"KUBECONFIG=" + os.DevNull, "DOCKER_CONFIG=" + t.TempDir(), "HOME=" + t.TempDir()}, goFolders(t), r.environment)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// goFolders keeps the caches and settings of Go in another home directory.
func goFolders(t *testing.T) []string {
	t.Helper()
	var entries []string
	names := []string{"GOPATH", "GOMODCACHE", "GOCACHE", "GOENV"}
	for i, value := range strings.Split(output(t, "go", append([]string{"env"}, names...)...), "\n") {
		entries = append(entries, names[i]+"="+value)
	}
	return entries
}

func (r tree) make(t *testing.T, args ...string) string {
	t.Helper()
	out, err := r.run(t, args)
	if err != nil {
		t.Fatalf("make %q: %v\n%s", args, err, out)
	}
	return out
}

// refuses checks that make fails with a message, before a program is built.
func (r tree) refuses(t *testing.T, message string, args ...string) string {
	t.Helper()
	out, err := r.run(t, args)
	if err == nil || !strings.Contains(out, message) || strings.Contains(out, "building drover") {
		t.Errorf("make %q: %v, want an early error with %q\n%s", args, err, message, out)
	}
	return out
}

func output(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", program, args, err, out)
	}
	return strings.TrimSpace(string(out))
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(path...))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return string(data)
}

func write(t *testing.T, path, content string) {
	t.Helper()
	g := NewWithT(t)
	g.Expect(os.MkdirAll(filepath.Dir(path), 0o700)).To(Succeed())
	g.Expect(os.WriteFile(path, []byte(content), 0o600)).To(Succeed())
}
