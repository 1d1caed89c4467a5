//go:build history

package goinstall

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

const module = "github.com/drover-project/drover"

// run runs a program in a directory and returns the output.
func run(t *testing.T, folder, name string, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = folder
	var messages strings.Builder
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", name, strings.Join(args, " "), err, messages.String())
	}
	return strings.TrimSpace(string(out))
}

// serve lets Go fetch Drover from this repository, and all other modules from the module cache. It returns the last commit.
func serve(t *testing.T) string {
	t.Helper()
	cache := run(t, ".", "go", "env", "GOMODCACHE")
	for name, value := range map[string]string{
		"GOPROXY": "file://" + filepath.Join(cache, "cache", "download"), "GOSUMDB": "off", "GOPRIVATE": module,
		"GOFLAGS":          os.Getenv("GOFLAGS") + " -modcacherw",
		"GIT_CONFIG_COUNT": "1", "GIT_CONFIG_VALUE_0": "https://" + module,
		"GIT_CONFIG_KEY_0": "url.file://" + run(t, ".", "git", "rev-parse", "--show-toplevel") + ".insteadOf",
	} {
		t.Setenv(name, value)
	}
	commit := run(t, ".", "git", "rev-parse", "HEAD")
	// Another module cache would compile Kubernetes again. So the test removes its own copies from the shared one.
	t.Cleanup(func() {
		for _, pattern := range []string{module + "@*", module + "/api@*", "cache/download/" + module + "/@v/*", "cache/download/" + module + "/api/@v/*"} {
			copies, err := filepath.Glob(filepath.Join(cache, pattern+"-"+commit[:12]+"*"))
			NewWithT(t).Expect(err).NotTo(HaveOccurred())
			for _, path := range copies {
				if err := os.RemoveAll(path); err != nil {
					t.Logf("an earlier command wrote %s: %v", path, err)
				}
			}
		}
	})
	return commit
}

func TestBothProgramsInstallFromGit(t *testing.T) {
	commit := serve(t)
	folder := t.TempDir()
	t.Setenv("GOBIN", folder)
	for _, program := range []string{"kubectl-drover", "drover"} {
		run(t, folder, "go", "install", module+"/cmd/"+program+"@"+commit)
		version := run(t, folder, "go", "list", "-m", "-f", "{{.Version}}", module+"@"+commit)
		NewWithT(t).Expect(run(t, folder, filepath.Join(folder, program), "version")).To(HavePrefix("Drover " + version + " "))
	}
}

// With another version, `go install` would build today's programs with other API types than `make` does.
func TestProgramsRequireTheCurrentAPI(t *testing.T) {
	serve(t)
	version := run(t, ".", "go", "list", "-m", "-f", "{{.Version}}", module+"/api")
	required := run(t, t.TempDir(), "go", "list", "-m", "-f", "{{.Origin.Hash}}", module+"/api@"+version)
	NewWithT(t).Expect(required).To(Equal(run(t, "../..", "git", "log", "-1", "--format=%H", "--", "api")), "Run `make tidy` and commit the result.")
}

func TestAPIIsImportableAlone(t *testing.T) {
	g := NewWithT(t)
	commit := serve(t)
	folder := t.TempDir()
	source := `package main

import controlplanev1 "` + module + `/api/controlplane/v1beta2"

func main() { println(controlplanev1.GroupVersion.String()) }
`
	g.Expect(os.WriteFile(filepath.Join(folder, "main.go"), []byte(source), 0o600)).To(Succeed())
	run(t, folder, "go", "mod", "init", "example.com/user")
	run(t, folder, "go", "get", module+"/api@"+commit)
	imports := run(t, folder, "go", "list", "-mod=mod", "-deps", "-f", "{{with .Module}}{{.Path}}{{end}}")
	g.Expect(strings.Fields(imports)).To(ContainElement(module + "/api"))
	g.Expect(strings.Fields(imports)).NotTo(ContainElement(BeElementOf(module, "sigs.k8s.io/controller-runtime")))
	run(t, folder, "go", "build", ".")
}
