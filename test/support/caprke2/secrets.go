package caprke2

import (
	"fmt"
	"path"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/certs"
	"sigs.k8s.io/cluster-api/util/kubeconfig"
	"sigs.k8s.io/cluster-api/util/secret"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// CAFolder contains the CAs of a cluster on its first server.
const CAFolder = "/var/lib/rancher/rke2/server/tls"

// clientCA and the peer CA of etcd have no purpose in Cluster API. The purposes are the ends of the Secrets' names.
const (
	clientCA   = secret.Purpose("cca")
	etcdPeerCA = secret.Purpose("peer-etcd")
)

// NewCAs returns the four CAs of a new cluster, made by Cluster API's library: RSA keys,
// valid for ten years, all with the name "kubernetes" and the serial number 0.
func NewCAs() (secret.Certificates, error) {
	var cas secret.Certificates
	for _, a := range []struct {
		purpose secret.Purpose
		file    string
	}{{secret.ClusterCA, "server-ca"}, {clientCA, "client-ca"}, {etcdPeerCA, "etcd/peer-ca"}, {secret.EtcdCA, "etcd/server-ca"}} {
		file := path.Join(CAFolder, a.file)
		cas = append(cas, &secret.Certificate{Purpose: a.purpose, CertFile: file + ".crt", KeyFile: file + ".key"})
	}
	if err := cas.Generate(); err != nil {
		return nil, fmt.Errorf("failed to create CAs: %w", err)
	}
	return cas, nil
}

// CASecrets returns the Secrets of CAs.
func (c Cluster) CASecrets(cas secret.Certificates) []*corev1.Secret {
	var secrets []*corev1.Secret
	for _, ca := range cas {
		secrets = append(secrets, ca.AsSecret(client.ObjectKeyFromObject(c.Cluster), c.ControlledByControlPlane()))
	}
	return secrets
}

// TokenSecret returns the Secret of the token with which servers and workers join.
func (c Cluster) TokenSecret(token string) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: c.meta(c.Cluster.Name+"-token", c.controlledByCluster()),
		Type:       clusterv1.ClusterSecretType,
		Data:       map[string][]byte{"value": []byte(token)},
	}
}

// KubeconfigSecret returns the Secret of the administrator's kubeconfig. CAPRKE2 sets no type, so the Secret is Opaque.
func (c Cluster) KubeconfigSecret(cas secret.Certificates) (*corev1.Secret, error) {
	signer := cas.GetByPurpose(clientCA).KeyPair
	cert, err := certs.DecodeCertPEM(signer.Cert)
	if err != nil {
		return nil, fmt.Errorf("failed to read the client CA: %w", err)
	}
	key, err := certs.DecodePrivateKeyPEM(signer.Key)
	if err != nil {
		return nil, fmt.Errorf("failed to read the key of the client CA: %w", err)
	}
	config, err := kubeconfig.New(c.Cluster.Name, "https://"+c.Cluster.Spec.ControlPlaneEndpoint.String(), cert, key)
	if err != nil {
		return nil, fmt.Errorf("failed to create a kubeconfig: %w", err)
	}
	// Cluster API's library expects one CA for clients and servers.
	config.Clusters[c.Cluster.Name].CertificateAuthorityData = cas.GetByPurpose(secret.ClusterCA).KeyPair.Cert
	value, err := clientcmd.Write(*config)
	if err != nil {
		return nil, fmt.Errorf("failed to write a kubeconfig: %w", err)
	}
	stored := kubeconfig.GenerateSecretWithOwner(client.ObjectKeyFromObject(c.Cluster), value, c.ControlledByControlPlane())
	stored.Type = corev1.SecretTypeOpaque
	return stored, nil
}

// BootstrapSecret returns the Secret with the bootstrap data of a machine.
func (c Cluster) BootstrapSecret(config *bootstrapv1.RKE2Config, data []byte) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: c.meta(config.Name, c.ControlledByConfig(config)),
		Type:       clusterv1.ClusterSecretType,
		Data:       map[string][]byte{"value": data, "format": []byte("cloud-config")},
	}
}
