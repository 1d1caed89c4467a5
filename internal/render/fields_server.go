package render

import (
	"slices"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Reasons that several rows have.
const (
	ofAddresses = "other nodes know the previous address"
	ofNetwork   = "the host keeps the previous network plugin"
)

// serverFields returns the fields of serverConfig.
func serverFields() []Field {
	cloudConfig := Field{
		Path: "serverConfig.cloudProviderConfigMap", Roles: everyNode, Keys: []string{"cloud-provider-config"},
		Files: []string{cloudProviderConfigPath}, Update: InPlace,
	}
	audit := serverField("auditPolicySecret", "audit-policy-file")
	audit.Files = []string{auditPolicyPath}
	multus := serverField("cniMultusEnable", "cni")
	multus.Note = "multus, before the value of cni"
	disabled := serverField("disableComponents.kubernetesComponents",
		"disable-cloud-controller", "disable-kube-proxy", "disable-scheduler")
	return slices.Concat(
		[]Field{
			audit, serverField("bindAddress", "bind-address").with(Replace, ofAddresses),
			serverField("advertiseAddress", "advertise-address").with(Replace, ofAddresses),
			serverField("tlsSan", "tls-san"), serverField("serviceNodePortRange", "service-node-port-range"),
			serverField("clusterDNS", "cluster-dns").with(Frozen, equalOnServers),
			serverField("clusterDomain", "cluster-domain").with(Frozen, equalOnServers),
			disabled.with(Frozen, equalOnServers+"; scheduler: replace"), serverField("disableComponents.pluginComponents", "disable"),
			serverField("cni", "cni").with(Replace, ofNetwork), multus.with(Replace, ofNetwork),
			serverField("ingressController", "ingress-controller"),
			{Path: "serverConfig.pauseImage", Roles: everyNode, Keys: []string{"pause-image"}, Update: InPlace},
		},
		etcdFields(), s3Fields(), encryptionFieldRows(),
		componentFields("serverConfig.kubeAPIServer", "kube-apiserver", "kube-apiserver-arg", allServers),
		componentFields("serverConfig.kubeControllerManager", "kube-controller-manager", "kube-controller-manager-arg", allServers),
		componentFields("serverConfig.kubeScheduler", "kube-scheduler", "kube-scheduler-arg", allServers),
		componentFields("serverConfig.cloudControllerManager", "cloud-controller-manager",
			"kube-cloud-controller-manager-arg", allServers),
		[]Field{
			{Path: "serverConfig.cloudProviderName", Roles: everyNode, Keys: []string{"cloud-provider-name"}, Update: Replace, Why: atRegistration},
			cloudConfig,
			serverField("supervisorMetrics", "supervisor-metrics").with(Frozen, equalOnServers),
			serverField("embeddedRegistry", "embedded-registry").with(Frozen, equalOnServers),
			{
				Path: "serverConfig.externalDatastoreSecret", Roles: allServers,
				Keys:  []string{"datastore-endpoint", "datastore-cafile", "datastore-certfile", "datastore-keyfile"},
				Files: []string{datastoreCAPath, datastoreCertPath, datastoreKeyPath, ScriptPath},
				Note:  "the script sets no name for the etcd member", Update: Frozen, Why: "another Secret for the same datastore: replace",
			},
		},
	)
}

// serverField returns the row of a field that a restart of RKE2 applies.
func serverField(name string, keys ...string) Field {
	return Field{Path: "serverConfig." + name, Roles: allServers, Keys: keys, Update: InPlace}
}

func etcdFields() []Field {
	retention := serverField("etcd.backupConfig.retention", "etcd-snapshot-retention")
	retention.Note = "with s3, etcd-s3-retention is the same number, but 5 instead of 1 to 4"
	retention.Tests = []string{"TestRetentionInTheBucket"}
	directory := serverField("etcd.backupConfig.directory", "etcd-snapshot-dir")
	directory.Files = []string{ScriptPath}
	directory.Note = "the script creates the directory"
	return append([]Field{
		serverField("etcd.exposeMetrics", "etcd-expose-metrics"),
		serverField("etcd.backupConfig.disableAutomaticSnapshots", "etcd-disable-snapshots"),
		serverField("etcd.backupConfig.snapshotName", "etcd-snapshot-name"),
		serverField("etcd.backupConfig.scheduleCron", "etcd-snapshot-schedule-cron"),
		retention, directory.with(Replace, "the first boot creates the directory"),
	}, componentFields("serverConfig.etcd.customConfig", "etcd", "etcd-arg", allServers)...)
}

func s3Fields() []Field {
	ca := serverField("etcd.backupConfig.s3.endpointCAsecret", "etcd-s3-endpoint-ca")
	ca.Files = []string{s3CAPath}
	verify := serverField("etcd.backupConfig.s3.enforceSslVerify", "etcd-s3-skip-ssl-verify")
	verify.Note = "defaults to true"
	verify.Tests = []string{"TestS3IsVerifiedByDefault"}
	credentials := serverField("etcd.backupConfig.s3.s3CredentialSecret", "etcd-s3-config-secret", "etcd-s3-retention")
	credentials.Note = "the Secret " + controlplanev1.S3ConfigSecretName + " of the workload cluster contains all settings of s3, " +
		"and config.yaml only the default of etcd-s3-retention; RKE2 before 1.31, or if files or commands set a key etcd-s3-*: " +
		"etcd-s3-access-key, etcd-s3-secret-key and etcd-s3-session-token"
	credentials.Files = []string{ScriptPath}
	credentials.Tests = []string{"TestS3FromASecret", "TestSnapshotSettings (internal/controlplane/upkeep)"}
	return []Field{
		serverField("etcd.backupConfig.s3.endpoint", "etcd-s3", "etcd-s3-endpoint"), ca, verify,
		credentials.with(InPlace, "to add or remove the field: replace, because the first boot resets the S3 settings of the host"),
		serverField("etcd.backupConfig.s3.bucket", "etcd-s3-bucket"),
		serverField("etcd.backupConfig.s3.region", "etcd-s3-region"),
		serverField("etcd.backupConfig.s3.folder", "etcd-s3-folder"),
		serverField("etcd.backupConfig.s3.bucketLookupType", "etcd-s3-bucket-lookup-type"),
		serverField("etcd.backupConfig.s3.insecure", "etcd-s3-insecure"),
		serverField("etcd.backupConfig.s3.proxy", "etcd-s3-proxy"),
	}
}

func encryptionFieldRows() []Field {
	return []Field{
		serverField("secretsEncryption.provider", "secrets-encryption-provider").with(Frozen, equalOnServers),
		{
			Path: encryptionField, Roles: onlyFirst, Files: []string{"<data-dir>/server/cred/encryption-config.json"},
			Note: "32 random bytes encoded as base64; if not set, RKE2 generates a key; other servers get the current key from RKE2", Update: Frozen, Why: equalOnServers,
			Tests: []string{"TestEncryptionKey", "TestEncryptionKeyOfTheUser (internal/bootstrap)"},
		},
	}
}
