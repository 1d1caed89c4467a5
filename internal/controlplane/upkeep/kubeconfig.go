package upkeep

import (
	"bytes"
	"context"
	"crypto"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/keyutil"
	kubeadmv1 "sigs.k8s.io/cluster-api/api/bootstrap/kubeadm/v1beta2"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/certs"
	"sigs.k8s.io/cluster-api/util/kubeconfig"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/secretwrite"
)

// kubeconfig creates the administrator's kubeconfig once the endpoint is known.
// It updates the Secret if the endpoint or one of the CAs changes, or if half of the client certificate's validity has
// passed, as soon as the new kubeconfig works. A kubeconfig from another creator is never changed.
func (u *Upkeep) kubeconfig(ctx context.Context, s *scope.Scope) error {
	if !s.Cluster.Spec.ControlPlaneEndpoint.IsValid() {
		return nil
	}
	key := client.ObjectKey{Namespace: s.Cluster.Namespace, Name: secrets.Names(s.Cluster.Name).Kubeconfig}
	found := &corev1.Secret{}
	err := u.Client.Get(ctx, key, found)
	exists := err == nil
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to read Secret %s: %w", key, err)
	}
	if exists && !isManaged(found, s) {
		return nil
	}
	c := choice{Upkeep: u, scope: s, current: found.Data[secrets.ValueKey]}
	if c.server, c.signer, err = u.kubeconfigCAs(ctx, s); err != nil {
		return err
	}
	value, problem := c.choose(ctx)
	switch {
	case value == nil:
		return problem
	case exists:
		return errors.Join(problem, u.renewKubeconfig(ctx, found, value))
	default:
		return errors.Join(problem, u.createKubeconfig(ctx, s, key, value))
	}
}

func (u *Upkeep) createKubeconfig(ctx context.Context, s *scope.Scope, key client.ObjectKey, value []byte) error {
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace:       key.Namespace,
			Name:            key.Name,
			Labels:          map[string]string{clusterv1.ClusterNameLabel: s.Cluster.Name},
			OwnerReferences: []metav1.OwnerReference{desired.Controller(s.ControlPlane)},
		},
		Type: secrets.Type,
		Data: map[string][]byte{secrets.ValueKey: value},
	}
	// If the Secret already exists, the next upkeep checks the content.
	if err := secretwrite.Create(ctx, u.Client, secret); err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("failed to create Secret %s: %w", key, err)
	}
	return nil
}

func (u *Upkeep) renewKubeconfig(ctx context.Context, secret *corev1.Secret, value []byte) error {
	updated := secret.DeepCopy()
	updated.Data = maps.Clone(secret.Data)
	if updated.Data == nil {
		updated.Data = map[string][]byte{}
	}
	updated.Data[secrets.ValueKey] = value
	// The optimistic lock prevents that two managers renew the kubeconfig one after
	// the other.
	if err := secretwrite.Patch(ctx, u.Client, secret, updated); err != nil {
		return fmt.Errorf("renew Secret %s/%s: %w", secret.Namespace, secret.Name, err)
	}
	return nil
}

// ca is the certificate of a CA with its private key.
type ca struct {
	certificate *x509.Certificate
	key         crypto.Signer
}

// kubeconfigCAs returns the CA with which clients verify the API server, and the CA that signs client certificates.
// RKE2 separates the two.
func (u *Upkeep) kubeconfigCAs(ctx context.Context, s *scope.Scope) (server []byte, signer ca, err error) {
	serverCA, err := secrets.LookupCA(ctx, u.Client, s.ClusterKey(), secrets.ServerCA)
	if err != nil {
		return nil, ca{}, err
	}
	clientCA, err := secrets.LookupCA(ctx, u.Client, s.ClusterKey(), secrets.ClientCA)
	if err != nil {
		return nil, ca{}, err
	}
	name := secrets.CAName(s.Cluster.Name, secrets.ClientCA)
	certificate, err := certs.DecodeCertPEM(clientCA.Cert)
	if err != nil {
		return nil, ca{}, fmt.Errorf("the certificate in Secret %s/%s is invalid", s.Cluster.Namespace, name)
	}
	parsed, err := keyutil.ParsePrivateKeyPEM(clientCA.Key)
	key, signs := parsed.(crypto.Signer)
	if err != nil || !signs {
		return nil, ca{}, fmt.Errorf("the key in Secret %s/%s is invalid", s.Cluster.Namespace, name)
	}
	return serverCA.Cert, ca{certificate: certificate, key: key}, nil
}

// newKubeconfig returns a kubeconfig with a new client certificate for
// kubernetes-admin of system:masters, valid for one year. The key is of the same type
// as in RKE2's own kubeconfig. An RSA key needs much more CPU time, for its generation
// and for each connection.
func newKubeconfig(cluster, url string, server []byte, signer ca) ([]byte, error) {
	config, err := kubeconfig.New(cluster, url, signer.certificate, signer.key, kubeconfig.KeyEncryptionAlgorithm(kubeadmv1.EncryptionAlgorithmECDSAP256))
	if err != nil {
		return nil, err
	}
	// The library supports only one CA for both purposes.
	config.Clusters[cluster].CertificateAuthorityData = server
	return clientcmd.Write(*config)
}

// isCurrentKubeconfig reports whether a kubeconfig is valid and not due for
// renewal. A restore replaces the two CAs one after the other.
func isCurrentKubeconfig(value []byte, r route, server []byte, signer *x509.Certificate, now time.Time) bool {
	config, err := clientcmd.Load(value)
	if err != nil || len(config.Clusters) == 0 || len(config.AuthInfos) == 0 {
		return false
	}
	for _, cluster := range config.Clusters {
		if (route{cluster.Server, cluster.TLSServerName}) != r || !firstCertificateEqual(cluster.CertificateAuthorityData, server) {
			return false
		}
	}
	for _, user := range config.AuthInfos {
		certificate, err := certs.DecodeCertPEM(user.ClientCertificateData)
		if err != nil || certificate == nil || certificate.CheckSignatureFrom(signer) != nil {
			return false
		}
		life := certificate.NotAfter.Sub(certificate.NotBefore)
		if certificate.NotAfter.Sub(now) < life/2 {
			return false
		}
	}
	return true
}

// firstCertificateEqual compares the first certificates of two CAs. A
// kubeconfig from another provider may contain only the first certificate.
func firstCertificateEqual(a, b []byte) bool {
	left, err := certs.DecodeCertPEM(a)
	if err != nil || left == nil {
		return false
	}
	right, err := certs.DecodeCertPEM(b)
	return err == nil && right != nil && bytes.Equal(left.Raw, right.Raw)
}

func endpointURL(cluster *clusterv1.Cluster) string {
	endpoint := cluster.Spec.ControlPlaneEndpoint
	return "https://" + address.WithPort(endpoint.Host, int(endpoint.Port))
}
