package need

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// repository returns the root directory of the repository, also in the module of the lab.
var repository = sync.OnceValues(func() (string, error) {
	out, err := exec.CommandContext(context.Background(), "go", "list", "-m", "-f", "{{.Dir}}", "github.com/drover-project/drover").Output()
	return strings.TrimSpace(string(out)), err
})

// FindEnvtest returns the directory with etcd, kube-apiserver and kubectl: the value of KUBEBUILDER_ASSETS, or
// bin/envtest. If a program is missing, the error names the remedy.
func FindEnvtest() (string, error) {
	folder := os.Getenv("KUBEBUILDER_ASSETS")
	if folder == "" {
		root, err := repository()
		if err != nil {
			return "", fmt.Errorf("failed to find the directory of the repository: %w", err)
		}
		folder = filepath.Join(root, "bin", "envtest")
	}
	for _, program := range []string{"etcd", "kube-apiserver", "kubectl"} {
		if _, err := os.Stat(filepath.Join(folder, program)); err != nil {
			return "", fmt.Errorf("failed to find %s; run `make envtest`, or correct KUBEBUILDER_ASSETS: %w", program, err)
		}
	}
	return folder, nil
}

// Envtest returns the directory of FindEnvtest, or fails the test. Only -short skips the test, because make builds these
// programs.
func Envtest(t testing.TB) string {
	t.Helper()
	if testing.Short() {
		leaveOut(t, "needs etcd or an API server")
	}
	folder, err := FindEnvtest()
	if err != nil {
		t.Fatal(err)
	}
	return folder
}
