// Package installers runs Cluster API Operator and Flux's kustomize-controller against an API server of a test.
//
// `make recipes-test` builds both programs from the modules in tools/installers, and runs the tests that use them.
package installers

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

// patience is the timeout for busy machines.
const patience = 3 * time.Minute

// moduleFolder returns the directory of a module that the module in a directory requires, or is.
func moduleFolder(t testing.TB, folder, module string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "-C", folder, "list", "-m", "-f", "{{.Dir}}", module).Output()
	if err != nil {
		t.Fatalf("failed to find the module %s: %v", module, err)
	}
	return strings.TrimSpace(string(out))
}

func repository(t testing.TB) string {
	t.Helper()
	return moduleFolder(t, ".", "github.com/drover-project/drover")
}

// installing keeps parallel tests from creating the same definition at once.
var installing sync.Mutex

// installKinds installs the definitions of a module, and more.
func installKinds(t testing.TB, server *rest.Config, module string, more ...*apiextensionsv1.CustomResourceDefinition) {
	t.Helper()
	folder := filepath.Join(moduleFolder(t, filepath.Join(repository(t), "tools", "installers"), module), "config", "crd", "bases")
	installing.Lock()
	defer installing.Unlock()
	options := envtest.CRDInstallOptions{Paths: []string{folder}, CRDs: more, ErrorIfPathMissing: true, MaxTime: patience}
	if _, err := envtest.InstallCRDs(server, options); err != nil {
		t.Fatalf("failed to install the kinds of %s: %v", module, err)
	}
}

// needLoopbackOnly ends the test if other computers could be reached. The Operator serves its webhooks on all
// addresses, and downloads each provider that has no ConfigMap.
func needLoopbackOnly(t testing.TB) {
	t.Helper()
	interfaces, err := net.Interfaces()
	if err != nil {
		t.Fatal(err)
	}
	connected := slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Flags&(net.FlagUp|net.FlagLoopback) == net.FlagUp })
	need.Capability(t, !connected, "a network with only the loopback interface (make recipes-test)")
}

// start runs a program of the directory bin as an administrator until the end of the test, and returns the path of its
// log. A test that fails shows the log.
func start(t testing.TB, server *rest.Config, program string, env []string, args ...string) string {
	t.Helper()
	needLoopbackOnly(t)
	home := t.TempDir()
	log, err := os.Create(filepath.Join(home, "log"))
	if err != nil {
		t.Fatal(err)
	}
	administrator := &clientcmdapi.AuthInfo{ClientCertificateData: server.CertData, ClientKeyData: server.KeyData}
	ctx, stop := context.WithCancel(t.Context())
	t.Cleanup(stop)
	cmd := exec.CommandContext(ctx, filepath.Join(repository(t), "bin", program), args...)
	cmd.Env = append([]string{"HOME=" + home, "TMPDIR=" + home, "KUBECONFIG=" + apiserver.Kubeconfig(t, server, administrator)}, env...)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatalf("failed to start %s; run `make recipes-test`: %v", program, err)
	}
	t.Cleanup(func() {
		_, _ = cmd.Wait(), log.Close()
		if t.Failed() {
			text, _ := os.ReadFile(log.Name())
			t.Logf("the log of %s:\n%s", program, text)
		}
	})
	return log.Name()
}
