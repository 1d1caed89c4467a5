package servingcert

import (
	"bytes"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"time"

	"github.com/open-policy-agent/cert-controller/pkg/rotator"
	corev1 "k8s.io/api/core/v1"
)

// Keys of the Secret, in addition to the keys of every TLS Secret.
const (
	// trustKey is the key of the CA's certificate, followed by the previous
	// CA's certificate while that CA may still be in use.
	trustKey = "ca.crt"
	// caKeyKey is the key of the CA's private key.
	caKeyKey = "ca.key"
)

const (
	caLife      = 10 * 365 * 24 * time.Hour
	servingLife = 365 * 24 * time.Hour
	// servingReserve is the remaining validity at which a certificate is renewed.
	servingReserve = 90 * 24 * time.Hour
	// caReserve is the remaining validity at which the CA is renewed.
	// No certificate is valid longer than its CA.
	caReserve = servingLife
	// backdated compensates for differences between the clocks of API servers.
	backdated = time.Hour
)

// renew returns the desired content of the Secret, and whether the content has
// changed. Certificates that are valid long enough are kept.
func (o Options) renew(data map[string][]byte, now time.Time) (map[string][]byte, bool, error) {
	issuer := o.issuer()
	data = maps.Clone(data)
	if data == nil {
		data = map[string][]byte{}
	}
	ca, changed := o.ca(data, now), false
	if ca == nil {
		var err error
		if ca, err = issuer.CreateCACert(now.Add(-backdated), now.Add(caLife)); err != nil {
			return nil, false, fmt.Errorf("failed to create a CA for the webhooks: %w", err)
		}
		data[trustKey] = append(bytes.Clone(ca.CertPEM), stillTrusted(data[trustKey], now)...)
		data[caKeyKey] = ca.KeyPEM
		changed = true
	}
	valid, err := rotator.ValidCert(ca.CertPEM, data[corev1.TLSCertKey], data[corev1.TLSPrivateKeyKey],
		issuer.DNSName, issuer.ExtKeyUsages, now.Add(servingReserve))
	if err == nil && valid {
		return data, changed, nil
	}
	certificate, key, err := issuer.CreateCertPEM(ca, now.Add(-backdated), now.Add(servingLife))
	if err != nil {
		return nil, false, fmt.Errorf("failed to issue a certificate for the webhooks: %w", err)
	}
	data[corev1.TLSCertKey], data[corev1.TLSPrivateKeyKey] = certificate, key
	return data, true, nil
}

// ca returns the CA in the Secret, nil if no CA can sign a
// certificate now.
func (o Options) ca(data map[string][]byte, now time.Time) *rotator.KeyPairArtifacts {
	block, _ := pem.Decode(data[trustKey])
	if block == nil {
		return nil
	}
	certificate := pem.EncodeToMemory(block)
	valid, err := rotator.ValidCert(certificate, certificate, data[caKeyKey], o.Secret, nil, now.Add(caReserve))
	if err != nil || !valid {
		return nil
	}
	pair, err := tls.X509KeyPair(certificate, data[caKeyKey])
	if err != nil {
		return nil
	}
	key, ok := pair.PrivateKey.(*rsa.PrivateKey)
	if !ok || !pair.Leaf.IsCA {
		return nil
	}
	return &rotator.KeyPairArtifacts{Cert: pair.Leaf, Key: key, CertPEM: certificate, KeyPEM: data[caKeyKey]}
}

// due returns when the next renewal is due.
func due(data map[string][]byte) (time.Time, error) {
	var next time.Time
	for key, reserve := range map[string]time.Duration{corev1.TLSCertKey: servingReserve, trustKey: caReserve} {
		block, _ := pem.Decode(data[key])
		if block == nil {
			return time.Time{}, fmt.Errorf("no certificate under the key %s", key)
		}
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return time.Time{}, fmt.Errorf("certificate under the key %s: %w", key, err)
		}
		// The certificate is valid until NotAfter, which has whole seconds.
		if end := certificate.NotAfter.Add(time.Second - reserve); next.IsZero() || end.Before(next) {
			next = end
		}
	}
	return next, nil
}

// stillTrusted returns the first CA of a bundle unless the CA has
// expired. Other replicas use certificates of this CA until they have
// read the Secret.
func stillTrusted(bundle []byte, now time.Time) []byte {
	block, _ := pem.Decode(bundle)
	if block == nil {
		return nil
	}
	certificate, err := x509.ParseCertificate(block.Bytes)
	if err != nil || !certificate.IsCA || now.After(certificate.NotAfter) {
		return nil
	}
	return pem.EncodeToMemory(block)
}
