package management

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"time"

	certutil "k8s.io/client-go/util/cert"
	"k8s.io/client-go/util/keyutil"
)

// validity is longer than any run of the lab.
const validity = 365 * 24 * time.Hour

// ca signs every certificate of the management cluster.
type ca struct {
	key  *ecdsa.PrivateKey
	cert *x509.Certificate
}

func newCA() (*ca, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, fmt.Errorf("make CA key: %w", err)
	}
	cert, err := certutil.NewSelfSignedCACert(certutil.Config{CommonName: "lab-management", NotBefore: time.Now().Add(-time.Minute)}, key)
	if err != nil {
		return nil, fmt.Errorf("make CA certificate: %w", err)
	}
	return &ca{key: key, cert: cert}, nil
}

func (a *ca) pem() []byte { return encode(a.cert.Raw) }

// pair is a certificate with its key, both PEM.
type pair struct{ cert, key []byte }

// issue returns a certificate for a client, or for a server at these hosts: IP addresses and DNS names.
func (a *ca) issue(subject pkix.Name, hosts ...string) (pair, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return pair{}, fmt.Errorf("make key of %s: %w", subject.CommonName, err)
	}
	template := &x509.Certificate{
		Subject:     subject,
		NotBefore:   time.Now().Add(-time.Minute),
		NotAfter:    time.Now().Add(validity),
		KeyUsage:    x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth},
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return pair{}, fmt.Errorf("sign certificate of %s: %w", subject.CommonName, err)
	}
	encodedKey, err := keyutil.MarshalPrivateKeyToPEM(key)
	return pair{cert: encode(der), key: encodedKey}, err
}

func encode(certificate []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: certutil.CertificateBlockType, Bytes: certificate})
}

// write writes the pair to tls.crt and tls.key in dir.
func (p pair) write(dir string) error {
	return errors.Join(certutil.WriteCert(filepath.Join(dir, "tls.crt"), p.cert), keyutil.WriteKey(filepath.Join(dir, "tls.key"), p.key))
}
