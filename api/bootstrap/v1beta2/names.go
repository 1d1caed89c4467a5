package v1beta2

import clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

// TurtlesSystemAgentAnnotation marks an RKE2Config into which Rancher Turtles injected files and commands. The injected
// parts do not count as a difference between the RKE2Config and the control plane.
//
// Set by Rancher Turtles on: RKE2Config.
const TurtlesSystemAgentAnnotation = "cluster-api.cattle.io/turtles-system-agent"

// DataLimitAnnotation contains the maximum size of the bootstrap data in bytes, instead of the manager's
// limit for the kind of infrastructure. "0" means that there is no limit. See docs/bootstrap.md.
//
// Set by you on: RKE2Config.
const DataLimitAnnotation = "rke2.bootstrap.cluster.x-k8s.io/data-limit"

// FaultsAnnotation reports your commands that failed at the first boot, and your files whose owner could not be set,
// with one line for each failure. The bootstrap script sets the annotation. See docs/bootstrap.md.
//
// Set by Drover on: Node.
const FaultsAnnotation = "rke2.bootstrap.cluster.x-k8s.io/faults"

// Keys of the bootstrap data Secret.
const (
	// DataSecretValueKey is the key of the bootstrap data. The Cluster API contract defines the name.
	DataSecretValueKey = "value"
	// DataSecretFormatKey is the key of the Format of the bootstrap data.
	DataSecretFormatKey = "format"
)

// MadeFromAnnotation records the inputs of the bootstrap data, for a Machine only the hash of the token. If the inputs
// of a pool change, Drover renders the data again. See docs/machine-pools.md.
//
// Without the annotation, Drover assumes that another provider created the Secret and that the data are up-to-date.
//
// Set by Drover on: Secret with the bootstrap data of a MachinePool, or of a worker in an adopted cluster.
const MadeFromAnnotation = "rke2.bootstrap.cluster.x-k8s.io/made-from"

// Condition types and reasons of an RKE2Config.
const (
	// ReadyCondition summarizes DataSecretAvailable, CertificatesAvailable and a failed bootstrap (BootstrapSucceeded
	// is false). Cluster API copies the condition to BootstrapConfigReady of the Machine.
	//   - True, [clusterv1.ReadyReason]: The bootstrap data exist, and no failure is known.
	//   - False, [clusterv1.NotReadyReason]: The data do not exist yet, or the bootstrap has failed. The message
	//     contains the cause.
	ReadyCondition = clusterv1.ReadyCondition

	// DataSecretAvailableCondition is true once the bootstrap data Secret exists.
	//   - True, [DataSecretAvailableReason]
	//   - False, [WaitingForClusterInfrastructureReason]
	//   - False, [WaitingForControlPlaneInitializedReason]
	//   - False, [DataSecretNotAvailableReason]
	//   - False, [clusterv1.InternalErrorReason]: An operation failed. The message contains the error.
	DataSecretAvailableCondition = "DataSecretAvailable"
	// DataSecretAvailableReason means that the Secret exists.
	DataSecretAvailableReason = clusterv1.AvailableReason
	// DataSecretNotAvailableReason means that the Secret does not exist yet. The message contains the cause.
	DataSecretNotAvailableReason = clusterv1.NotAvailableReason
	// WaitingForClusterInfrastructureReason means that the infrastructure of the Cluster is not provisioned yet.
	WaitingForClusterInfrastructureReason = "WaitingForClusterInfrastructure"
	// WaitingForControlPlaneInitializedReason means that the machine waits for the first server of the cluster.
	WaitingForControlPlaneInitializedReason = clusterv1.WaitingForControlPlaneInitializedReason

	// CertificatesAvailableCondition is true once the CAs and the token for the machine exist.
	//   - True, [CertificatesAvailableReason]
	//   - False, [CertificatesNotAvailableReason]
	//   - Unknown, [sigs.k8s.io/cluster-api/util/conditions.NotYetReportedReason]: Drover has not checked the Secrets
	//     yet.
	CertificatesAvailableCondition = "CertificatesAvailable"
	// CertificatesAvailableReason means that the Secrets exist.
	CertificatesAvailableReason = clusterv1.AvailableReason
	// CertificatesNotAvailableReason means that a CA or the token is missing. The message contains its name.
	CertificatesNotAvailableReason = clusterv1.NotAvailableReason

	// BootstrapSucceededCondition reports the result of the bootstrap of a Machine. The condition does not exist for a
	// MachinePool.
	//   - True, [BootstrapSucceededReason]
	//   - False, [BootstrapFailedReason]
	//   - Unknown, [WaitingForNodeReason]
	//   - Unknown, [BootstrapOverdueReason]
	BootstrapSucceededCondition = "BootstrapSucceeded"
	// BootstrapSucceededReason means that the Machine has a Node.
	BootstrapSucceededReason = "BootstrapSucceeded"
	// BootstrapFailedReason means that the infrastructure provider reports a failure (BootstrapExecSucceeded), or the
	// token in the data has been replaced. The message contains the details. KubeVirt reports a booting host and a
	// failure in the same way, so a failure there shows as BootstrapOverdue.
	BootstrapFailedReason = "BootstrapFailed"
	// WaitingForNodeReason means that the machine has the bootstrap data and no Node yet. This is normal during the
	// first 15 minutes.
	WaitingForNodeReason = "WaitingForNode"
	// BootstrapOverdueReason means that the machine has no Node after 15 minutes. The message contains what is known
	// and where to look.
	BootstrapOverdueReason = "BootstrapOverdue"
)
