package secrets

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// The users of RKE2's join tokens.
const (
	// ServerUser is the user of the join token of servers.
	ServerUser = "server"
	// AgentUser is the user of the join token of workers. In a cluster without an agent token, the password of the
	// servers' token is also valid for this user.
	AgentUser = "node"
)

// fullTokenPrefix is the prefix of tokens in the full format, K10<hash of the server CA>::<user>:<password>
// (https://docs.rke2.io/security/token).
const fullTokenPrefix = "K10"

// Pinned returns a token in the full format. With this format, a node only communicates with servers of this cluster,
// because the node compares the hash with the server's CA first. ca is the content of server-ca.crt on
// the servers. A token that already has the full format keeps its hash. The result is secret, and no error contains any
// part of the result.
func Pinned(token, user string, ca []byte) (string, error) {
	fixed, password, err := splitToken(token)
	if err != nil {
		return "", err
	}
	if fixed != "" {
		return fullToken(fixed, user, password), nil
	}
	hash, err := caHash(ca)
	if err != nil {
		return "", fmt.Errorf("failed to hash the server CA: %w", err)
	}
	return fullToken(hash, user, token), nil
}

// Password returns the password of a token in any format. No error contains any part of the token.
func Password(token string) (string, error) {
	_, password, err := splitToken(token)
	return password, err
}

// splitToken returns the hash and the password of a token. The hash is empty if the token does not have the full
// format.
func splitToken(token string) (hash, password string, err error) {
	rest, full := strings.CutPrefix(token, fullTokenPrefix)
	if !full {
		return "", token, nil
	}
	hash, credentials, ok := strings.Cut(rest, "::")
	_, password, ok2 := strings.Cut(credentials, ":")
	if !ok || !ok2 {
		return "", "", errors.New("the token of the cluster begins with K10 but does not have the format K10<hash>::<user>:<password>")
	}
	return hash, password, nil
}

func fullToken(hash, user, password string) string {
	return fullTokenPrefix + hash + "::" + user + ":" + password
}

// caHash returns the hash of the document that RKE2 servers return at /cacerts, in hexadecimal. For a single
// certificate, RKE2 hashes the file. For a chain, RKE2 hashes the root certificate, so that a new intermediate
// certificate does not change the hash (https://docs.k3s.io/cli/token).
func caHash(ca []byte) (string, error) {
	certs, err := parseCerts(ca)
	if err != nil {
		return "", err
	}
	hashed := ca
	if root := rootOf(certs); len(certs) > 1 && root != nil {
		hashed = root.Raw
	}
	sum := sha256.Sum256(hashed)
	return hex.EncodeToString(sum[:]), nil
}

// rootOf returns the root of the chain that begins with the first certificate, nil if the chain is incomplete.
func rootOf(certs []*x509.Certificate) *x509.Certificate {
	roots, intermediates := x509.NewCertPool(), x509.NewCertPool()
	for _, cert := range certs[1:] {
		if selfIssued(cert) {
			roots.AddCert(cert)
		} else {
			intermediates.AddCert(cert)
		}
	}
	options := x509.VerifyOptions{
		Roots: roots, Intermediates: intermediates, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny},
	}
	chains, err := certs[0].Verify(options)
	if err != nil {
		return nil
	}
	return chains[0][len(chains[0])-1]
}

// completeChain rejects an intermediate CA without the complete chain to the root. Clients would not trust any
// certificate of such a CA. The error must be reported before the first server starts, because the document
// can't change afterwards.
func completeChain(secret client.ObjectKey, pair CAPair) error {
	certs, err := parseCerts(pair.Cert)
	if err != nil {
		return &ContentError{Secret: secret, Problem: fmt.Sprintf("%s: %v", CertKey, err)}
	}
	if selfIssued(certs[0]) || rootOf(certs) != nil {
		return nil
	}
	return &ContentError{Secret: secret, Problem: fmt.Sprintf("the certificate in %s was signed by %q, and the chain to "+
		"the root is missing; append the missing certificates, the root last", CertKey, certs[0].Issuer.CommonName)}
}

// selfIssued reports whether a certificate is signed with its own key.
func selfIssued(cert *x509.Certificate) bool {
	return len(cert.AuthorityKeyId) == 0 || bytes.Equal(cert.AuthorityKeyId, cert.SubjectKeyId)
}

// IsCanonical reports whether a document is exactly one certificate in the format of standard PEM encoders.
func IsCanonical(document []byte) bool {
	block, rest := pem.Decode(document)
	return block != nil && block.Type == "CERTIFICATE" && len(rest) == 0 && bytes.Equal(pem.EncodeToMemory(block), document)
}

func parseCerts(document []byte) ([]*x509.Certificate, error) {
	var certs []*x509.Certificate
	for {
		var block *pem.Block
		block, document = pem.Decode(document)
		if block == nil {
			break
		}
		cert, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, errors.New("the document contains a part that is not a certificate")
		}
		certs = append(certs, cert)
	}
	if len(certs) == 0 {
		return nil, errors.New("the document does not contain a certificate in PEM format")
	}
	return certs, nil
}
