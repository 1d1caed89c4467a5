package secrets

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secretwrite"
)

// The reader r of the functions below must not be cached. With a stale cache, an existing Secret would be created
// again.

// EnsureCA returns a CA of a cluster, and creates it if necessary.
//
// Call EnsureCA only before the cluster is initialized. Afterwards a missing CA can't be replaced: use LookupCA.
func EnsureCA(ctx context.Context, c client.Writer, r client.Reader, cluster client.ObjectKey, purpose Purpose,
	owner metav1.OwnerReference) (CAPair, error) {
	pair, err := LookupCA(ctx, r, cluster, purpose)
	if err == nil {
		return pair, completeChain(client.ObjectKey{Namespace: cluster.Namespace, Name: CAName(cluster.Name, purpose)}, pair)
	}
	if !IsNotFound(err) {
		return pair, err
	}
	made, err := newCA(purpose, time.Now())
	if err != nil {
		return CAPair{}, fmt.Errorf("failed to generate the CA of Secret %s/%s: %w",
			cluster.Namespace, CAName(cluster.Name, purpose), err)
	}
	if created, err := KeepCA(ctx, c, cluster, purpose, made, owner); created || err != nil {
		return made, err
	}
	return LookupCA(ctx, r, cluster, purpose)
}

// KeepCA creates the Secret of an existing CA. An existing Secret is not changed, and the result is
// false.
func KeepCA(ctx context.Context, c client.Writer, cluster client.ObjectKey, purpose Purpose, pair CAPair,
	owner metav1.OwnerReference) (created bool, err error) {
	data := map[string][]byte{CertKey: pair.Cert, PrivateKeyKey: pair.Key}
	return create(ctx, c, cluster, CAName(cluster.Name, purpose), owner, data)
}

// EnsureToken returns the join token of servers, and creates the token if necessary.
//
// Call EnsureToken only before the cluster is initialized. Afterwards use LookupToken.
func EnsureToken(ctx context.Context, c client.Writer, r client.Reader, cluster client.ObjectKey,
	owner metav1.OwnerReference) (string, error) {
	return ensureValue(ctx, c, r, cluster, Names(cluster.Name).Token, owner)
}

// EnsureAgentToken returns the join token of workers, and creates the token if necessary. All servers must agree on
// whether the token exists, so a cluster with servers never receives a new agent token.
func EnsureAgentToken(ctx context.Context, c client.Writer, r client.Reader, cluster client.ObjectKey,
	owner metav1.OwnerReference) (string, error) {
	agent, err := get(ctx, r, agentTokenKey(cluster))
	if err == nil && agent.Annotations[TokenFormatAnnotation] == "" {
		err = recordTokenFormat(ctx, c, agent, textTokens)
	}
	if err != nil && !IsNotFound(err) {
		return "", err
	}
	return ensureValue(ctx, c, r, cluster, Names(cluster.Name).AgentToken, owner)
}

func ensureValue(ctx context.Context, c client.Writer, r client.Reader, cluster client.ObjectKey, name string,
	owner metav1.OwnerReference) (string, error) {
	token, err := lookupValue(ctx, r, cluster, name)
	if !IsNotFound(err) {
		return token, err
	}
	token = NewToken()
	if created, err := create(ctx, c, cluster, name, owner, map[string][]byte{ValueKey: []byte(token)}); created || err != nil {
		return token, err
	}
	return lookupValue(ctx, r, cluster, name)
}

// create creates a Secret. The result is false if the Secret already exists.
func create(ctx context.Context, c client.Writer, cluster client.ObjectKey, name string, owner metav1.OwnerReference,
	data map[string][]byte) (created bool, err error) {
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:       cluster.Namespace,
			Name:            name,
			Labels:          map[string]string{clusterv1.ClusterNameLabel: cluster.Name},
			OwnerReferences: []metav1.OwnerReference{owner},
		},
		Type: Type,
		Data: data,
	}
	if name == Names(cluster.Name).AgentToken {
		secret.Annotations = map[string]string{TokenFormatAnnotation: textTokens}
	}
	err = secretwrite.Create(ctx, c, secret)
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return false, fmt.Errorf("failed to create Secret %s/%s: %w", cluster.Namespace, name, err)
	}
	return err == nil, nil
}

const (
	// caYears is the validity of a new CA in years, as in RKE2.
	caYears = 10
	// clockSkew is how far a machine's clock may be behind.
	clockSkew = 5 * time.Minute
)

// newCA generates a CA with the key type of RKE2 (ECDSA P-256).
func newCA(purpose Purpose, now time.Time) (CAPair, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return CAPair{}, fmt.Errorf("failed to generate a key: %w", err)
	}
	template := &x509.Certificate{
		Subject:               pkix.Name{CommonName: purpose.commonName()},
		NotBefore:             now.Add(-clockSkew).UTC(),
		NotAfter:              now.AddDate(caYears, 0, 0).UTC(),
		KeyUsage:              x509.KeyUsageDigitalSignature | x509.KeyUsageKeyEncipherment | x509.KeyUsageCertSign,
		BasicConstraintsValid: true,
		IsCA:                  true,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return CAPair{}, fmt.Errorf("failed to sign the certificate: %w", err)
	}
	keyDER, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		return CAPair{}, fmt.Errorf("failed to marshal the key: %w", err)
	}
	return CAPair{
		Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}),
		Key:  pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: keyDER}),
	}, nil
}

// Replace creates a Secret of a cluster, or replaces the values of some keys. Other keys stay. Call Replace only for
// values that the servers have or will get.
func Replace(ctx context.Context, c client.Writer, r client.Reader, cluster client.ObjectKey, name string, owner metav1.OwnerReference,
	data map[string][]byte) error {
	key := client.ObjectKey{Namespace: cluster.Namespace, Name: name}
	found, err := get(ctx, r, key)
	if IsNotFound(err) {
		if created, err := create(ctx, c, cluster, name, owner, data); created || err != nil {
			return err
		}
		found, err = get(ctx, r, key)
	}
	if err != nil {
		return err
	}
	updated := found.DeepCopy()
	updated.Data = map[string][]byte{}
	maps.Copy(updated.Data, found.Data)
	maps.Copy(updated.Data, data)
	if maps.EqualFunc(found.Data, updated.Data, bytes.Equal) {
		return nil
	}
	if ptr.Deref(found.Immutable, false) {
		return &ContentError{Secret: key, Problem: "the Secret is immutable and needs another value; create the Secret again without the field immutable"}
	}
	if err := secretwrite.Patch(ctx, c, found, updated); err != nil {
		return fmt.Errorf("failed to patch Secret %s: %w", key, err)
	}
	return nil
}
