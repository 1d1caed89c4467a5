// Package secrets reads and creates the Secrets of a cluster: the CAs and the join tokens. Names,
// types, labels and keys are those of the existing RKE2 provider, so that Drover can adopt running clusters.
//
// CAs and tokens are created once, before the cluster is initialized, and are replaced only by a
// restore or a rotation, because the machines have them on disk.
// An invalid Secret is reported as a *ContentError, which contains the name of
// the Secret, the problem and its solution. Any other error is failed I/O.
package secrets

import (
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// Purpose is the purpose of a CA, and the suffix of its Secret's name.
type Purpose string

const (
	// ServerCA signs the certificates of the API server and of RKE2's supervisor.
	ServerCA Purpose = "ca"
	// ClientCA signs the client certificates for the API server.
	ClientCA Purpose = "cca"
	// EtcdCA signs the server certificates of etcd and the client certificates for etcd.
	EtcdCA Purpose = "etcd"
	// EtcdPeerCA signs the certificates between etcd members.
	EtcdPeerCA Purpose = "peer-etcd"
)

// Purposes returns the CAs of a cluster. Clusters with the legacy annotation have no Secrets for
// the etcd CAs.
func Purposes(legacy bool) []Purpose {
	if legacy {
		return []Purpose{ServerCA, ClientCA}
	}
	return []Purpose{ServerCA, ClientCA, EtcdCA, EtcdPeerCA}
}

// commonName returns the common name of a new CA's certificate, as in RKE2.
func (p Purpose) commonName() string {
	switch p {
	case ServerCA:
		return "rke2-server-ca"
	case ClientCA:
		return "rke2-client-ca"
	case EtcdCA:
		return "etcd-server-ca"
	default:
		return "etcd-peer-ca"
	}
}

// Keys of the Secrets.
const (
	// CertKey is the key of a CA's certificate in PEM format.
	CertKey = corev1.TLSCertKey
	// PrivateKeyKey is the key of a CA's private key in PEM format.
	PrivateKeyKey = corev1.TLSPrivateKeyKey
	// ValueKey is the key of a token or kubeconfig.
	ValueKey = "value"
)

// Type is the type of the Secrets (Cluster API contract).
const Type = clusterv1.ClusterSecretType

// NameSet contains the names of a cluster's objects, which are in the namespace of the Cluster.
type NameSet struct {
	// ServerCA, ClientCA, EtcdCA and EtcdPeerCA are the Secrets of the CAs.
	ServerCA, ClientCA, EtcdCA, EtcdPeerCA string
	// Token is the Secret of the join token of servers.
	Token string
	// AgentToken is the Secret of the join token of workers. Adopted clusters do not have this Secret, and their
	// workers join with Token. Unlike <cluster>-agent-token, the name can't be the name of another cluster's Secret.
	AgentToken string
	// Kubeconfig is the Secret of the administrator's kubeconfig.
	Kubeconfig string
	// InitLock is the ConfigMap with the name of the Machine that may become the first server.
	InitLock string
}

// Names returns the names of the objects of a cluster.
func Names(cluster string) NameSet {
	return NameSet{
		ServerCA:   CAName(cluster, ServerCA),
		ClientCA:   CAName(cluster, ClientCA),
		EtcdCA:     CAName(cluster, EtcdCA),
		EtcdPeerCA: CAName(cluster, EtcdPeerCA),
		Token:      cluster + "-token",
		AgentToken: cluster + "-token-agent",
		Kubeconfig: cluster + "-kubeconfig",
		InitLock:   cluster + "-lock",
	}
}

// KeptToken returns the name of the Secret with a token that opens snapshots. The
// hash is that of RKE2.
func KeptToken(hash string) string { return "rke2-token-" + hash }

// CAName returns the name of the Secret of one CA.
func CAName(cluster string, purpose Purpose) string {
	return cluster + "-" + string(purpose)
}

// The Secrets of a Machine have the name of the Machine and one of these suffixes.
const (
	// NewStateSuffix is for the state that a change in place brings to the host.
	NewStateSuffix = "-in-place"
	// HostStateSuffix is for the state that the host of a worker has.
	HostStateSuffix = "-host-state"
)
