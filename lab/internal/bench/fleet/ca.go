package fleet

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"net"
	"net/netip"

	"sigs.k8s.io/cluster-api/util/certs"
)

// issue returns a serving certificate that is valid for the first year of its CA, so that a copy of a cluster has the
// dates that its objects record. The key of the CA is an RSA or EC key.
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
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: name}, DNSNames: []string{"localhost"}, IPAddresses: []net.IP{address.AsSlice()},
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		NotBefore: parent.NotBefore, NotAfter: parent.NotBefore.AddDate(1, 0, 0),
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		return tls.Certificate{}, fmt.Errorf("sign the certificate of %s: %w", name, err)
	}
	return tls.Certificate{Certificate: [][]byte{signed}, PrivateKey: key}, nil
}
