package main

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
)

func TestVersionNeedsNoCluster(t *testing.T) {
	for _, argument := range []string{"version", "--version"} {
		manager := exec.CommandContext(t.Context(), os.Args[0], "--kubeconfig=/no/such/file", argument)
		manager.Env = append(os.Environ(), asManager+"=1")
		out, err := manager.CombinedOutput()
		if err != nil || !strings.HasPrefix(string(out), "Drover devel (commit ") {
			t.Errorf("drover %s: %v\n%s", argument, err, out)
		}
	}
}

func TestBuildIsAMetric(t *testing.T) {
	want := `# HELP drover_build_info Always 1. The labels identify the build of the manager.
# TYPE drover_build_info gauge
drover_build_info{commit="unknown",go_version="` + runtime.Version() + `",version="devel"} 1
`
	NewWithT(t).Expect(testutil.GatherAndCompare(metrics.Registry, strings.NewReader(want), "drover_build_info")).To(Succeed())
}
