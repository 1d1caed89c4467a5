package text

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

const begin = "-----BEGIN "

var indentation = regexp.MustCompile(`(?m)^[ \t]+`)

// IsPEM reports whether a document contains the beginning of a PEM block.
func IsPEM(document []byte) bool { return bytes.Contains(Plain(document), []byte(begin)) }

// blocks also finds the blocks of concatenated files, which may have a byte order mark or lack the last line end.
func blocks(document []byte) []*pem.Block {
	document = bytes.ReplaceAll(indentation.ReplaceAll(Plain(document), nil), []byte(byteOrderMark), nil)
	document = bytes.ReplaceAll(document, []byte(begin), []byte("\n"+begin))
	var out []*pem.Block
	for block, rest := pem.Decode(document); block != nil; block, rest = pem.Decode(rest) {
		out = append(out, block)
	}
	return out
}

// certificates returns each certificate of a document as a PEM block.
func certificates(document []byte) [][]byte {
	var out [][]byte
	for _, block := range blocks(document) {
		// openssl appends its own settings to a TRUSTED CERTIFICATE.
		var first asn1.RawValue
		if _, err := asn1.Unmarshal(block.Bytes, &first); err == nil && strings.HasSuffix(block.Type, "CERTIFICATE") {
			out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: first.FullBytes}))
		}
	}
	return out
}

// Certificates returns only the certificates of a document, in the format of standard PEM encoders. For a document
// without certificates, the result is Plain.
func Certificates(document []byte) []byte {
	if found := certificates(document); len(found) > 0 {
		return slices.Concat(found...)
	}
	return Plain(document)
}

// KeyPair returns certificates and their private key in the format of standard PEM encoders, and nothing else. The
// certificate of the key comes first. The names are those of the two documents in errors. No error contains content.
func KeyPair(certName string, certDocument []byte, keyName string, keyDocument []byte) (cert, key []byte, err error) {
	mismatch := func(format string, name string) error {
		return fmt.Errorf("%s and %s are not a certificate and its private key in PEM format: "+format, certName, keyName, name)
	}
	key, problem := privateKey(keyDocument)
	if problem != "" {
		return nil, nil, mismatch("%s "+problem, keyName)
	}
	chain := certificates(certDocument)
	own := slices.IndexFunc(chain, func(cert []byte) bool {
		_, err := tls.X509KeyPair(cert, key)
		return err == nil
	})
	if own < 0 {
		return nil, nil, mismatch("%s has no certificate for the key", certName)
	}
	return slices.Concat(chain[own], slices.Concat(chain[:own]...), slices.Concat(chain[own+1:]...)), key, nil
}

// privateKey returns the first private key of a document. The type of the block is that of the content, because RKE2
// chooses the parser by the type (rancher/dynamiclistener: cert/pem.go).
func privateKey(document []byte) (key []byte, problem string) {
	for _, block := range blocks(document) {
		if !strings.HasSuffix(block.Type, "PRIVATE KEY") {
			continue
		}
		if strings.Contains(block.Type+block.Headers["Proc-Type"], "ENCRYPTED") {
			return nil, "is encrypted; remove the passphrase with openssl pkey"
		}
		var kind string
		if _, err := x509.ParsePKCS8PrivateKey(block.Bytes); err == nil {
			kind = "PRIVATE KEY"
		} else if _, err := x509.ParsePKCS1PrivateKey(block.Bytes); err == nil {
			kind = "RSA PRIVATE KEY"
		} else if _, err := x509.ParseECPrivateKey(block.Bytes); err == nil {
			kind = "EC PRIVATE KEY"
		} else {
			return nil, "has a damaged or unsupported key; use RSA, Ed25519, or ECDSA with a named NIST curve"
		}
		return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: block.Bytes}), ""
	}
	return nil, "has no private key"
}
