package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	. "github.com/onsi/gomega"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/drover-project/drover/test/support/apiserver"
)

// BenchmarkStatus runs the built program against a real API server with 1,000 clusters.
func BenchmarkStatus(b *testing.B) {
	const clusters, writers = 1000, 8
	g, program := NewWithT(b), filepath.Join(b.TempDir(), "kubectl-drover")
	built, err := exec.CommandContext(b.Context(), "go", "build", "-o", program, ".").CombinedOutput()
	g.Expect(err).NotTo(HaveOccurred(), string(built))
	config, api := startManagement(b, "demo")
	var wg sync.WaitGroup
	for first := range writers {
		wg.Go(func() {
			for i := first; i < clusters; i += writers {
				if err := store(b.Context(), api, settledPlane(b, "demo", fmt.Sprintf("store-%04d", i)), map[string]string{"env": "prod"}); err != nil {
					b.Error(err)
					return
				}
			}
		})
	}
	wg.Wait()
	kubeconfig := apiserver.Kubeconfig(b, config, &clientcmdapi.AuthInfo{ClientCertificateData: config.CertData, ClientKeyData: config.KeyData})
	for _, args := range []string{"-A", "-A -l env=prod", "-A -o json"} {
		b.Run(args, func(b *testing.B) {
			var seconds float64
			for b.Loop() {
				c := exec.CommandContext(b.Context(), program, append(strings.Fields("status "+args), "--kubeconfig", kubeconfig)...)
				out, err := c.CombinedOutput()
				allReady := strings.Contains(string(out), "1000 ready") || strings.Contains(string(out), `"ready": 1000`)
				if err != nil || !allReady {
					b.Fatalf("%v: %.500s", err, out)
				}
				seconds += (c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds()
			}
			b.ReportMetric(seconds/float64(b.N), "cpu-s/op")
		})
	}
}
