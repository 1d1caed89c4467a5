package secrets

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/lru"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// CAPair is the certificate and the private key of a CA in PEM format. The private key is secret.
type CAPair struct {
	Cert, Key []byte
}

// ContentError means that a Secret is missing or invalid. The text never contains content of the Secret.
type ContentError struct {
	// Secret is the missing or invalid Secret.
	Secret client.ObjectKey
	// NotFound is true if the Secret does not exist.
	NotFound bool
	// Problem is the problem and its solution.
	Problem string
}

// Error returns the name of the Secret, the problem and its solution.
func (e *ContentError) Error() string {
	return fmt.Sprintf("Secret %s: %s", e.Secret, e.Problem)
}

// IsNotFound reports whether err means that a Secret does not exist.
func IsNotFound(err error) bool {
	var content *ContentError
	return errors.As(err, &content) && content.NotFound
}

const solution = "add the key, or delete the Secret before the cluster is initialized"

// LookupCA reads and validates a CA of a cluster. The reader must also return Secrets without the
// cluster label, because users can provide their own Secrets.
func LookupCA(ctx context.Context, r client.Reader, cluster client.ObjectKey, purpose Purpose) (CAPair, error) {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: CAName(cluster.Name, purpose)}
	secret, err := get(ctx, r, key)
	if err != nil {
		return CAPair{}, err
	}
	pair := CAPair{Cert: secret.Data[CertKey], Key: secret.Data[PrivateKeyKey]}
	for _, part := range []struct {
		name  string
		value []byte
	}{{CertKey, pair.Cert}, {PrivateKeyKey, pair.Key}} {
		if len(part.value) == 0 {
			return CAPair{}, &ContentError{Secret: key, Problem: fmt.Sprintf("key %s is missing; %s", part.name, solution)}
		}
	}
	if pair, err = pair.readable(); err != nil {
		return CAPair{}, &ContentError{Secret: key, Problem: err.Error()}
	}
	if problem := pair.Problem(time.Now()); problem != "" {
		return CAPair{}, &ContentError{Secret: key, Problem: problem}
	}
	return pair, nil
}

// valid contains the expiry of valid pairs by their digest, because each observation of a cluster validates its pairs and
// parsing takes much longer than a digest.
var valid = lru.New(10_000)

// Problem returns why the pair can't sign certificates, empty if the pair is valid. Parser errors are omitted, because
// they can quote the content.
func (p CAPair) Problem(now time.Time) string {
	digest := sha256.Sum256(slices.Concat(p.Cert, p.Key))
	if expiry, known := valid.Get(digest); known && !now.After(expiry.(time.Time)) {
		return ""
	}
	pair, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil {
		return fmt.Sprintf("%s and %s are not a certificate and its private key in PEM format", CertKey, PrivateKeyKey)
	}
	cert, err := x509.ParseCertificate(pair.Certificate[0])
	switch {
	case err != nil:
		return CertKey + " is not a certificate in PEM format"
	case !cert.IsCA:
		return CertKey + " is not a CA certificate"
	case now.After(cert.NotAfter):
		return fmt.Sprintf("the certificate in %s expired on %s", CertKey, cert.NotAfter.UTC().Format(time.RFC3339))
	default:
		valid.Add(digest, cert.NotAfter)
		return ""
	}
}

// Pool returns a pool with the certificates of a CA in PEM format.
func Pool(ca []byte) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(ca) {
		return nil, errors.New("the server CA does not contain a certificate")
	}
	return pool, nil
}

func get(ctx context.Context, r client.Reader, key client.ObjectKey) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	err := r.Get(ctx, key, secret)
	if apierrors.IsNotFound(err) {
		return nil, &ContentError{Secret: key, NotFound: true, Problem: "the Secret does not exist"}
	}
	if err != nil {
		return nil, fmt.Errorf("failed to get Secret %s: %w", key, err)
	}
	return secret, nil
}
