package render

import (
	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/version"
)

// Role is the role of a machine in the cluster.
type Role int

const (
	// FirstServer starts a new cluster.
	FirstServer Role = iota + 1
	// JoiningServer joins the servers of a running cluster.
	JoiningServer
	// Worker joins a running cluster as an agent.
	Worker
)

// String returns the name of the role for messages.
func (r Role) String() string {
	switch r {
	case FirstServer:
		return "first server"
	case JoiningServer:
		return "joining server"
	case Worker:
		return "worker"
	default:
		return "unknown role"
	}
}

// service returns RKE2's name of the role: "server" or "agent".
func (r Role) service() string {
	if r == Worker {
		return "agent"
	}
	return "server"
}

// Input contains everything that the bootstrap data of one machine depends on. A MachinePool stores a digest of its JSON,
// and gets new machines if the digest changes. So a new field, at any depth, needs the option omitzero.
type Input struct {
	// Role of the machine.
	Role Role
	// Version is the RKE2 release to install.
	Version version.Version
	// KubernetesVersion is the version of an air-gapped worker whose Machine names no release of RKE2, as in "v1.34.2".
	// The machine image may contain any release of that version in place of Version.
	KubernetesVersion string
	// Token is the token with which the machine joins, or with which others join the first server. Secret.
	Token string
	// AgentToken is the token with which workers join. Only servers receive this token. Empty if workers join with
	// Token. Secret.
	AgentToken string
	// JoinAddress is the host name or IP address at which the machine joins, without brackets and port. Only for
	// JoiningServer and Worker.
	JoinAddress string
	// DirectAddresses are addresses of healthy servers, the best address first. A joining server tries these addresses
	// before JoinAddress, because a load balancer may send the request back to the joining server. Only for
	// JoiningServer; may be empty.
	DirectAddresses []string `json:",omitempty"`
	// MemberSuffix is the end of the name of the server's etcd member. The suffix identifies the Machine of a member.
	// Only for servers.
	MemberSuffix string `json:",omitempty"`
	// CAs sign the cluster's certificates. RKE2 creates none if these files exist on the first
	// server. Only for FirstServer.
	CAs *CAs
	// Restore is the name of a snapshot in the bucket of the servers. The server starts with the data of the snapshot. Only
	// for FirstServer; empty for a new cluster.
	Restore string `json:",omitempty"`

	// Config is the spec of the machine's RKE2Config.
	Config bootstrapv1.RKE2ConfigSpec
	// Server contains the settings of the servers. Workers use the few settings that all nodes share.
	Server controlplanev1.RKE2ServerConfig
	// Cluster contains the settings from the Cluster object.
	Cluster Cluster
	// ClusterUnknown is true if Cluster is empty because the caller can't read the object, as in admission.
	ClusterUnknown bool `json:"-"`
	// Limit is the maximum size of the data.
	Limit Limit
	// Contents contains the values that Config and Server reference.
	Contents Contents
	// Shared is true if other machines use the same Config, and therefore can't have a constant name.
	Shared bool `json:"-"`

	// Owner identifies the Machine or MachinePool in the data directory of its hosts, in one line.
	Owner string `json:"-"`
	// Infrastructure is the kind of the infrastructure machine, empty if unknown.
	Infrastructure string `json:"-"`

	// Adopted is true if another provider has created the running server. Its config.yaml contains all settings of S3.
	Adopted bool `json:"-"`
	// ExtraPaths are further paths at which files change in place. The bootstrap data do not depend on them.
	ExtraPaths []string `json:"-"`

	found *findings
	// omittedSteps is how many of optionalSteps the script leaves out.
	omittedSteps int
	instanceData *instanceData
}

// Cluster contains the settings from the Cluster object, which apply to every server.
type Cluster struct {
	// EndpointHost is the host of the control-plane endpoint, for the certificates of the servers. Empty if the cluster
	// has no endpoint.
	EndpointHost string
	// RegistrationHost is another address at which nodes join, for the certificates of the servers. May be empty.
	RegistrationHost string
	// OnlyServerNames leaves these two hosts out of tls-san, for a caller that adds the hosts to Server.TLSSan itself.
	OnlyServerNames bool
	// PodCIDRs and ServiceCIDRs are the address ranges of pods and services. Empty means RKE2's default.
	PodCIDRs, ServiceCIDRs []string
	// Domain is the DNS domain of the cluster, used if the settings of the servers contain no domain. Empty means
	// RKE2's default.
	Domain string
	// APIServerPort is the port that the Cluster asks for, 0 for none. RKE2 has no option for the port.
	APIServerPort int `json:"-"`
	// SnapshotPrefix precedes the name of scheduled snapshots if there is a bucket. May be empty.
	SnapshotPrefix string
}

// CAs contains the certificate and the key of each CA of a cluster.
type CAs struct {
	// Server signs the certificates of the API server and the supervisor.
	Server KeyPair
	// Client signs the client certificates for the API server.
	Client KeyPair
	// EtcdServer signs the certificates for etcd clients, and EtcdPeer the certificates for connections between
	// members. Both are empty in a legacy cluster, where RKE2 creates its own CAs.
	EtcdServer, EtcdPeer KeyPair
}

// KeyPair is a certificate with its private key, both in PEM form.
type KeyPair struct {
	Cert, Key []byte
}

// Contents contains the values that a config references. Values without a reference are ignored.
type Contents struct {
	// Files contains the content of each item of Config.Files with contentFrom, by index.
	Files map[int][]byte
	// ResolvConf is the content for agentConfig.resolvConf.
	ResolvConf []byte
	// CredentialProviderConfig and CredentialProviderBinaries are the two values of
	// agentConfig.imageCredentialProviderConfigMap.
	CredentialProviderConfig   []byte
	CredentialProviderBinaries string
	// EncryptionKey is the content for serverConfig.secretsEncryption.encryptionKeySecret.
	EncryptionKey []byte
	// AuditPolicy is the content for serverConfig.auditPolicySecret.
	AuditPolicy []byte
	// CloudProviderConfig is the content for serverConfig.cloudProviderConfigMap.
	CloudProviderConfig []byte
	// S3 contains the credentials for serverConfig.etcd.backupConfig.s3.
	S3 S3Secrets
	// Datastore is the content for serverConfig.externalDatastoreSecret.
	Datastore *Datastore
	// Manifests contains the files of manifestsConfigMapReference by name. This reference is part of neither Config nor
	// Server.
	Manifests map[string][]byte
	// Registries contains the credentials for privateRegistriesConfig.configs, by the same key.
	Registries map[string]RegistrySecrets
}

// S3Secrets contains the credentials of the bucket for snapshots. Every field may be empty.
type S3Secrets struct {
	AccessKey, SecretKey, SessionToken string
	// CA is a PEM document.
	CA []byte
}

// Datastore is an external datastore.
type Datastore struct {
	// Endpoint is the address of the datastore. Secret, because the address may contain a password.
	Endpoint string
	// CA, Cert and Key are PEM documents. Each may be empty.
	CA, Cert, Key []byte
}

// RegistrySecrets contains the credentials of one image registry. Every field may be empty.
type RegistrySecrets struct {
	Username, Password string
	// IdentityToken replaces user name and password.
	IdentityToken string
	// CA, Cert and Key are PEM documents.
	CA, Cert, Key []byte
}

// Output is the bootstrap data of one machine.
type Output struct {
	// Data is the document, compressed if the config requires compression. Data contains secrets.
	Data []byte
	// Format is the format of Data.
	Format bootstrapv1.Format
	// Warnings name settings that have no effect, or an unexpected effect.
	Warnings []Finding
}
