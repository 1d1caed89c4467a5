package release

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/pages"
)

// reader follows the pages on a site: with bash, kubectl, clusterctl and make, and with a new home directory.
type reader struct {
	*site
	hub  *hub
	home string
	// folder is the working directory. It is outside of the repository, and empty at first.
	folder string
	env    []string
}

// makeWrapper runs make in the repository, with the directory dist of the reader. Linking takes most of the time, so a push
// that has succeeded is not repeated with the same arguments.
const makeWrapper = `#!/bin/sh
case $1 in push) grep -qsxF "$*" "$PWD/made" && exit ;; esac
"$REAL_MAKE" --no-print-directory -C "$REPOSITORY" DIST="$PWD/dist" "$@" && echo "$*" >>"$PWD/made"
`

func newReader(t *testing.T, h *hub) *reader {
	t.Helper()
	s := startSite(t, h.registry)
	r := &reader{site: s, hub: h, home: t.TempDir(), folder: t.TempDir()}
	realMake, err := exec.LookPath("make")
	if err != nil {
		t.Fatal(err)
	}
	bin := filepath.Join(r.home, "bin")
	save(t, filepath.Join(bin, "make"), makeWrapper)
	save(t, filepath.Join(bin, "clusterctl"), fmt.Sprintf("#!/bin/sh\n%s exec %q \"$@\"\n", h.forClusterctl, filepath.Join(root, "bin", "clusterctl")))
	if err := os.Symlink(apiserver.Kubectl(t), filepath.Join(bin, "kubectl")); err != nil {
		t.Fatal(err)
	}
	// Go keeps its settings and caches.
	settings, err := exec.CommandContext(t.Context(), "go", "env", "GOENV", "GOCACHE", "GOMODCACHE").Output()
	if err != nil {
		t.Fatal(err)
	}
	folders := strings.Split(string(settings), "\n")
	administrator := &clientcmdapi.AuthInfo{ClientCertificateData: s.config.CertData, ClientKeyData: s.config.KeyData}
	r.env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "IMAGE=") || strings.HasPrefix(v, "VERSION=") }),
		"GOENV="+folders[0], "GOCACHE="+folders[1], "GOMODCACHE="+folders[2], "GOBIN="+filepath.Join(r.home, "go", "bin"),
		"HOME="+r.home, "XDG_CONFIG_HOME="+filepath.Join(r.home, ".config"), "DOCKER_CONFIG="+r.home,
		"PATH="+strings.Join([]string{bin, filepath.Join(r.home, "go", "bin"), filepath.Join(r.home, ".local", "bin"), os.Getenv("PATH")}, ":"),
		"KUBECONFIG="+apiserver.Kubeconfig(t, s.config, administrator), "CLUSTERCTL_DISABLE_VERSIONCHECK=true",
		"REAL_MAKE="+realMake, "REPOSITORY="+root, "MAKEFLAGS=", "MAKELEVEL=",
		// One platform, with the flags of the build cache.
		"PLATFORMS=linux/"+runtime.GOARCH, "RELEASE_FLAGS=", "GOFLAGS=-buildvcs=false -ldflags=-s")
	return r
}

// installsPlugin puts the plugin into the PATH.
func (r *reader) installsPlugin(t *testing.T) {
	t.Helper()
	if err := command(t.Context(), root, "go", "build", "-ldflags=-s -w", "-o", filepath.Join(r.home, "bin"), "./cmd/kubectl-drover"); err != nil {
		t.Fatal(err)
	}
}

// filled replaces the placeholders of the pages, and the addresses of downloads.
func (r *reader) filled(text string) string {
	return strings.NewReplacer("registry.example.com", r.registry, "linux_amd64", "linux_"+runtime.GOARCH,
		"https://github.com"+downloads, r.hub.web+downloads, "oci://ghcr.io", "--plain-http oci://"+r.registry, "ghcr.io", r.registry).Replace(text)
}

// withVersion returns a block for another release.
func withVersion(block pages.Block, version string) pages.Block {
	block.Text = strings.ReplaceAll(block.Text, currentVersion[1:], version[1:])
	return block
}

// prints runs a block, and checks that the output ends as the page shows.
func (r *reader) prints(t *testing.T, block, shown pages.Block) {
	t.Helper()
	if out := r.run(t, block); !strings.HasSuffix(out, shown.Text) {
		t.Errorf("%s shows another output than:\n%s", shown.Location, out)
	}
}

// run runs a block and returns the output. Every command must succeed.
func (r *reader) run(t *testing.T, block pages.Block) string {
	t.Helper()
	start := time.Now()
	out, err := r.paste(block.Text, "-e", "-o", "pipefail")
	t.Logf("%s took %s", block.Location, time.Since(start).Round(time.Millisecond))
	if err != nil {
		t.Fatalf("%s: %v\n%s\n%s", block.Location, err, block.Text, out)
	}
	return out
}

// paste runs commands in bash. Without options bash continues after a failure, as in a terminal.
func (r *reader) paste(text string, options ...string) (string, error) {
	cmd := exec.CommandContext(r.broken, "bash", append(options, "-c", r.filled(text))...)
	cmd.Dir, cmd.Env = r.folder, slices.Concat(r.env, []string{"PWD=" + r.folder})
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	out, err := cmd.CombinedOutput()
	if cause := context.Cause(r.broken); cause != nil {
		err = cause
	}
	return string(out), err
}

// typed is a command that is on no page.
func typed(text string) pages.Block {
	return pages.Block{Location: "command of the test", Text: text}
}

// configureClusterctl writes the configuration of clusterctl: the entries for rke2, and local replacements for what
// clusterctl would download. The API server already has the kinds of Cluster API and cert-manager.
func (r *reader) configureClusterctl(t *testing.T, providers string) {
	t.Helper()
	core := filepath.Join(r.home, "cluster-api", "v1.14.0", "core-components.yaml")
	save(t, core, "{apiVersion: v1, kind: Namespace, metadata: {name: capi-system}}")
	saveMetadata(t, filepath.Dir(core), 1, 14)
	save(t, filepath.Join(r.home, ".config", "cluster-api", "clusterctl.yaml"), r.filled(providers)+
		fmt.Sprintf("- {name: cluster-api, type: CoreProvider, url: %q}\ncert-manager: {url: %q}\n", core, filepath.Join(r.home, "none")))
}

func saveMetadata(t *testing.T, folder string, major, minor int) {
	t.Helper()
	save(t, filepath.Join(folder, "metadata.yaml"), fmt.Sprintf(
		"apiVersion: clusterctl.cluster.x-k8s.io/v1alpha3\nkind: Metadata\nreleaseSeries: [{major: %d, minor: %d, contract: v1beta2}]\n", major, minor))
}
