package secrets

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
)

// parameters is what openssl ecparam -genkey writes before a key.
const parameters = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"

func withCA(cert, key string) client.Client {
	return fake.NewFakeClient(&corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "demo-ca"}, Data: map[string][]byte{CertKey: []byte(cert), PrivateKeyKey: []byte(key)},
	})
}

// powerShell returns ASCII text as the operator > of Windows PowerShell writes it.
func powerShell(text string) string {
	return "\xff\xfe" + strings.Join(strings.Split(strings.ReplaceAll(text, "\n", "\r\n"), ""), "\x00") + "\x00"
}

func TestCAsAsPeopleSaveThem(t *testing.T) {
	made, err := newCA(ServerCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	cert, key := string(made.Cert), string(made.Key)
	rawKey, rawIntermediate, rawRoot := chainWithKey(t)
	chainKey, intermediate, root := string(rawKey), string(rawIntermediate), string(rawRoot)
	crlf, bag := strings.NewReplacer("\n", "\r\n").Replace, "Bag Attributes\n    localKeyID: 01\nsubject=CN = a\n"
	block, _ := pem.Decode(made.Cert)
	trusted := string(pem.EncodeToMemory(&pem.Block{Type: "TRUSTED CERTIFICATE", Bytes: append(block.Bytes, 0x30, 0)}))
	// Without wanted values, servers may have the files, and every byte must stay.
	for name, c := range map[string]struct{ cert, key, wantCert, wantKey string }{
		"parameters":           {cert: cert, key: parameters + key},
		"preambles":            {cert: "\uFEFFCertificate:\n    Data:\n" + cert, key: bag + key},
		"CRLF":                 {cert: crlf(cert), key: crlf(key)},
		"no last line end":     {cert: strings.TrimSpace(cert), key: strings.TrimSpace(key)},
		"chain":                {cert: bag + intermediate + bag + root, key: chainKey},
		"byte order mark":      {"\uFEFF" + crlf(cert), "\uFEFF" + key, cert, key},
		"PowerShell":           {powerShell(cert), powerShell(parameters + key), cert, key},
		"indented":             {"  " + strings.ReplaceAll(cert, "\n", "\n  "), key, cert, key},
		"key with certificate": {key + cert, cert + key, cert, cert + key},
		"trusted":              {trusted, key, cert, key},
		"wrong type of key":    {cert, strings.ReplaceAll(key, "EC PRIVATE", "PRIVATE"), cert, key},
		"mark inside a chain":  {intermediate + "\uFEFF" + root, chainKey, intermediate + root, chainKey},
		"chain in one line":    {strings.TrimSpace(intermediate) + root, chainKey, intermediate + root, chainKey},
		"root first":           {root + intermediate, chainKey, intermediate + root, chainKey},
	} {
		if c.wantCert == "" {
			c.wantCert, c.wantKey = c.cert, c.key
		}
		kube := withCA(c.cert, c.key)
		for range 2 {
			got, err := EnsureCA(t.Context(), kube, kube, demo, ServerCA, owner)
			if err != nil || string(got.Cert) != c.wantCert || string(got.Key) != c.wantKey {
				t.Errorf("%s: got %q, %v", name, got, err)
			}
		}
		if canonical, err := HasCanonicalServerCA(t.Context(), kube, demo); err != nil || canonical != (c.cert == cert) {
			t.Errorf("%s: canonical is %v, %v", name, canonical, err)
		}
	}
}

func TestEncodingsOfKeys(t *testing.T) {
	must := func(der []byte, err error) []byte {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return der
	}
	rsaKey, err := rsa.GenerateKey(rand.Reader, 1024) //nolint:gosec // a small key is quick
	if err != nil {
		t.Fatal(err)
	}
	edKey := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	encrypted := map[string]string{"Proc-Type": "4,ENCRYPTED", "DEK-Info": "AES-256-CBC,00"}
	for _, c := range []struct {
		key     crypto.Signer
		block   pem.Block
		problem string
	}{
		{rsaKey, pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(rsaKey)}, ""},
		{rsaKey, pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(rsaKey))}, ""},
		{edKey, pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(edKey))}, ""},
		{rsaKey, pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: []byte("a")}, "tls.key is encrypted"},
		{rsaKey, pem.Block{Type: "RSA PRIVATE KEY", Headers: encrypted, Bytes: []byte("a")}, "tls.key is encrypted"},
		{rsaKey, pem.Block{Type: "OPENSSH PRIVATE KEY", Bytes: []byte("a")}, "tls.key has a damaged or unsupported key"},
		{rsaKey, pem.Block{Type: "PUBLIC KEY", Bytes: []byte("a")}, "tls.key has no private key"},
		{rsaKey, pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(edKey))}, "tls.crt has no certificate for the key"},
	} {
		template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
		cert := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: must(x509.CreateCertificate(rand.Reader, template, template, c.key.Public(), c.key))})
		key := pem.EncodeToMemory(&c.block)
		got, err := LookupCA(t.Context(), withCA(string(cert), "\uFEFF"+string(key)), demo, ServerCA)
		if c.problem == "" && (err != nil || !bytes.Equal(got.Key, key)) {
			t.Errorf("%s: %v", c.block.Type, err)
		}
		if c.problem != "" && (err == nil || !strings.HasPrefix(err.Error(), "Secret demo/demo-ca: ") || !strings.Contains(err.Error(), c.problem)) {
			t.Errorf("%s: got %v, want %s", c.block.Type, err, c.problem)
		}
	}
}
