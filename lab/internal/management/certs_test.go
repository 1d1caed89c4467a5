package management

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"testing"
)

func TestCertificateIsForItsHosts(t *testing.T) {
	a, err := newCA()
	if err != nil {
		t.Fatal(err)
	}
	made, err := a.issue(pkix.Name{CommonName: "webhook"}, "webhook.system.svc", "10.77.0.1")
	if err != nil {
		t.Fatal(err)
	}
	pair, err := tls.X509KeyPair(made.cert, made.key)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(a.pem()) {
		t.Fatal("the CA is no PEM")
	}
	for host, want := range map[string]bool{"webhook.system.svc": true, "10.77.0.1": true, "other.system.svc": false, "10.77.0.2": false} {
		_, err := pair.Leaf.Verify(x509.VerifyOptions{DNSName: host, Roots: roots})
		if (err == nil) != want {
			t.Errorf("%s: %v", host, err)
		}
	}
}
