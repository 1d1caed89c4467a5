package fleet

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/netip"

	"sigs.k8s.io/cluster-api/util/certs"
)

// issue returns a serving certificate that is valid for a year. The key of the CA is an RSA or EC key.
func issue(ca *certs.KeyPair, name string, address netip.Addr) (tls.Certificate, error) {
	parent, err := certs.DecodeCertPEM(ca.Cert)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("certificate authority of %s: %w", name, err)
	}
	signer, err := certs.DecodePrivateKeyPEM(ca.Key)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("certificate authority of %s: %w", name, err)
	}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	config := certs.Config{
		CommonName: name, Usages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		AltNames: certs.AltNames{DNSNames: []string{"localhost"}, IPs: []net.IP{address.AsSlice()}},
	}
	signed, err := config.NewSignedCert(key, parent, signer)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("sign the certificate of %s: %w", name, err)
	}
	return tls.Certificate{Certificate: [][]byte{signed.Raw}, PrivateKey: key}, nil
}
