package secrets

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"slices"

	"k8s.io/client-go/util/keyutil"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/text"
)

// readableAsStored contains the digests of pairs that need no change, because each observation reads the pairs.
var readableAsStored = lru.New(10_000)

// readable returns the pair in a form that RKE2 and Drover can read. A document that RKE2 can read keeps every byte,
// because servers may have the document: join tokens contain the hash of the certificate file, and RKE2 compares the
// files with those in the datastore.
func (p CAPair) readable() (CAPair, error) {
	digest := sha256.Sum256(slices.Concat(p.Cert, []byte{0}, p.Key))
	if _, known := readableAsStored.Get(digest); known {
		return p, nil
	}
	cert, key, err := text.KeyPair(CertKey, p.Cert, PrivateKeyKey, p.Key)
	if err != nil {
		return CAPair{}, err
	}
	_, keyErr := keyutil.ParsePrivateKeyPEM(p.Key)
	keepKey := keyErr == nil && isPair(cert, p.Key)
	_, certErr := parseCerts(p.Cert)
	isUsable := certErr == nil && isPair(p.Cert, key)
	keepCert := isUsable && (isComplete(p.Cert) || !isComplete(cert))
	if keepKey {
		key = p.Key
	}
	if keepCert {
		cert = p.Cert
	}
	if keepKey && keepCert {
		readableAsStored.Add(digest, nil)
	}
	return CAPair{Cert: cert, Key: key}, nil
}

func isPair(cert, key []byte) bool {
	_, err := tls.X509KeyPair(cert, key)
	return err == nil
}

func isComplete(chain []byte) bool {
	return completeChain(client.ObjectKey{}, CAPair{Cert: chain}) == nil
}

// HasCanonicalServerCA reports whether the Secret of the server CA itself has the format of IsCanonical. LookupCA may
// return another format than that of the Secret.
func HasCanonicalServerCA(ctx context.Context, r client.Reader, cluster client.ObjectKey) (bool, error) {
	secret, err := get(ctx, r, client.ObjectKey{Namespace: cluster.Namespace, Name: CAName(cluster.Name, ServerCA)})
	return err == nil && IsCanonical(secret.Data[CertKey]), err
}
