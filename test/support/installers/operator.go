package installers

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/drover-project/drover/test/support/loopback"
)

// Operator is a running Cluster API Operator. The API server does not call its webhooks, which only default the
// namespaces of references.
type Operator struct{ log string }

// StartOperator installs the kinds of the Operator, and runs the Operator until the end of the test.
func StartOperator(t testing.TB, server *rest.Config) Operator {
	t.Helper()
	installKinds(t, server, "sigs.k8s.io/cluster-api-operator")
	folder := t.TempDir()
	certificate, key, err := cert.GenerateSelfSignedCertKey("localhost", nil, nil)
	if err := errors.Join(err,
		os.WriteFile(filepath.Join(folder, "tls.crt"), certificate, 0o600), os.WriteFile(filepath.Join(folder, "tls.key"), key, 0o600)); err != nil {
		t.Fatal(err)
	}
	return Operator{start(t, server, "capi-operator", nil, "--health-addr=0", "--diagnostics-address=0", "--profiler-address=",
		"--webhook-cert-dir="+folder, "--webhook-port="+strconv.Itoa(int(loopback.Address().Port())))}
}

// Log returns what the Operator has logged so far. Some errors are in no condition.
func (o Operator) Log() (string, error) {
	text, err := os.ReadFile(o.log)
	return string(text), err
}
