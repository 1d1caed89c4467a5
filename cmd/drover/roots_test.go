package main

import (
	"crypto/x509"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The image has no CA files. Go reads the files once, so the
// test runs in a process of its own.
func TestPublicCAsWithoutFiles(t *testing.T) {
	const child = "DROVER_TEST_WITHOUT_ROOTS"
	if os.Getenv(child) == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), child+"=1", "SSL_CERT_FILE="+os.DevNull, "SSL_CERT_DIR="+t.TempDir())
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return
	}
	pool, err := x509.SystemCertPool()
	if err != nil {
		t.Fatal(err)
	}
	var subjects strings.Builder
	for _, subject := range pool.Subjects() { //nolint:staticcheck // the list is complete for fallback roots
		subjects.Write(subject)
	}
	for _, want := range []string{"Amazon Root CA 1", "ISRG Root X1", "GTS Root R1"} {
		if !strings.Contains(subjects.String(), want) {
			t.Errorf("%s is not trusted", want)
		}
	}
}
