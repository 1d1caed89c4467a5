package scale

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/loopback"
)

// manager is a running control-plane manager.
type manager struct{ metrics string }

// managerProgram returns the program in the environment variable DROVER. Without the
// variable, the program is built from the current source.
var managerProgram = sync.OnceValues(func() (string, error) {
	if program := os.Getenv("DROVER"); program != "" {
		return program, nil
	}
	program := filepath.Join(built, "drover")
	if out, err := exec.Command("go", "build", "-ldflags=-s -w", "-o", program, "../../cmd/drover").CombinedOutput(); err != nil {
		return "", fmt.Errorf("failed to build the manager: %w\n%s", err, out)
	}
	return program, nil
})

func startManager(t *testing.T, m *managementCluster, flags ...string) *manager {
	t.Helper()
	program, err := managerProgram()
	if err != nil {
		t.Fatal(err)
	}
	diagnostics := loopback.Address()
	kubeconfig := apiserver.Kubeconfig(t, m.Config, &clientcmdapi.AuthInfo{ClientCertificateData: m.Config.CertData, ClientKeyData: m.Config.KeyData})
	log, err := os.Create(filepath.Join(t.TempDir(), "manager.log"))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(context.WithoutCancel(t.Context()), program, "--provider=control-plane", "--kubeconfig="+kubeconfig, "--webhook-port=0",
		"--skip-crd-migration-phases=All", "--health-addr=0", "--insecure-diagnostics", "--diagnostics-address="+diagnostics.String())
	cmd.Args = append(cmd.Args, flags...)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Signal(os.Interrupt)
		_ = cmd.Wait()
		if text, err := os.ReadFile(log.Name()); err == nil && t.Failed() {
			t.Logf("log of the manager:\n%s", text[max(0, len(text)-20000):])
		}
	})
	return &manager{metrics: "http://" + diagnostics.String() + "/metrics"}
}

// sum returns the sum of a metric's series that have all of the labels, each given
// as in key="value". The sum is 0 while the manager does not respond.
func (m *manager) sum(t *testing.T, metric string, labels ...string) float64 {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, m.metrics, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0
	}
	defer response.Body.Close() //nolint:errcheck // only read
	total := 0.0
	for series, value := range read(t, response.Body) {
		if name, _, _ := strings.Cut(series, "{"); name == metric && !slices.ContainsFunc(labels, func(l string) bool { return !strings.Contains(series, l) }) {
			total += value
		}
	}
	return total
}

// read returns the series of metrics in text form.
func read(t *testing.T, metrics io.Reader) map[string]float64 {
	t.Helper()
	series := map[string]float64{}
	for lines := bufio.NewScanner(metrics); lines.Scan(); {
		i := strings.LastIndexByte(lines.Text(), ' ')
		if i < 0 || strings.HasPrefix(lines.Text(), "#") {
			continue
		}
		value, err := strconv.ParseFloat(lines.Text()[i+1:], 64)
		if err != nil {
			t.Fatalf("%s: %v", lines.Text(), err)
		}
		series[lines.Text()[:i]] = value
	}
	return series
}

// host returns the label of an API server in rest_client_requests_total.
func host(address string) string {
	return fmt.Sprintf("host=%q", strings.Trim(strings.TrimPrefix(address, "https:"), "/"))
}
