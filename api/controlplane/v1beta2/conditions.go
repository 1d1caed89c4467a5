package v1beta2

import clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

// Condition types of an RKE2ControlPlane. Types and reasons have the names of Cluster API where such a name exists.
const (
	// AvailableCondition is true if the control plane can serve requests and etcd has quorum.
	AvailableCondition = clusterv1.AvailableCondition
	// InitializedCondition is true once the API server of the first server has responded.
	InitializedCondition = "Initialized"
	// CertificatesAvailableCondition is true when the cluster's certificate authorities exist.
	CertificatesAvailableCondition = "CertificatesAvailable"
	// EtcdClusterHealthyCondition is true when every etcd member is a started, healthy voter with a Machine.
	EtcdClusterHealthyCondition = "EtcdClusterHealthy"
	// ControlPlaneComponentsHealthyCondition is true when the component pods of every server are healthy.
	ControlPlaneComponentsHealthyCondition = "ControlPlaneComponentsHealthy"
	// MachinesReadyCondition summarizes the Ready conditions of the Machines.
	MachinesReadyCondition = clusterv1.MachinesReadyCondition
	// MachinesUpToDateCondition summarizes the UpToDate conditions of the Machines.
	MachinesUpToDateCondition = clusterv1.MachinesUpToDateCondition
	// RollingOutCondition is true while Machines are outdated. The message lists the differences.
	RollingOutCondition = clusterv1.RollingOutCondition
	// ScalingUpCondition is true while there are fewer servers than desired.
	ScalingUpCondition = clusterv1.ScalingUpCondition
	// ScalingDownCondition is true while there are more servers than desired.
	ScalingDownCondition = clusterv1.ScalingDownCondition
	// RemediatingCondition is true while an unhealthy server is being replaced.
	RemediatingCondition = clusterv1.RemediatingCondition
	// DeletingCondition is true while the control plane is being deleted. The message lists the remaining objects.
	DeletingCondition = clusterv1.DeletingCondition
	// UpkeepSucceededCondition is false while a step of the upkeep (certificate authorities, tokens, kubeconfig,
	// metadata, …) fails repeatedly. The message lists the steps. Upkeep never delays a decision about servers.
	UpkeepSucceededCondition = "UpkeepSucceeded"
	// SnapshotRecentCondition is false if the newest snapshot in the bucket is older than the schedule allows, and
	// unknown if the bucket can't be listed. The condition exists only with a bucket and scheduled snapshots, and has no
	// effect on other conditions.
	SnapshotRecentCondition = "SnapshotRecent"
	// ReconcilingCondition is true while the control plane does not match its spec, and no operator is needed. Tools that
	// use kstatus, such as Flux and Helm, then wait.
	ReconcilingCondition = "Reconciling"
	// StalledCondition is true while the control plane can't reach its spec without an operator. Tools that use kstatus
	// then report a failure. The condition is unknown while such a problem is new and may still pass.
	StalledCondition = "Stalled"
	// PausedCondition is true while the control plane or its Cluster is paused.
	PausedCondition = clusterv1.PausedCondition
)

// Reasons of an RKE2ControlPlane's conditions.
const (
	// AvailableReason is the reason of Available when true.
	AvailableReason = clusterv1.AvailableReason
	// NotAvailableReason is the reason of Available and CertificatesAvailable when false.
	NotAvailableReason = clusterv1.NotAvailableReason
	// WaitingForRKE2ServerReason means that the API server of the first server has not responded yet.
	WaitingForRKE2ServerReason = "WaitingForRKE2Server"
	// InitializedReason is the reason of Initialized when true.
	InitializedReason = "Initialized"
	// NotInitializedReason is the reason of Initialized when false.
	NotInitializedReason = "NotInitialized"
	// HealthyReason is the reason of EtcdClusterHealthy and ControlPlaneComponentsHealthy when true.
	HealthyReason = "Healthy"
	// NotHealthyReason is the reason of EtcdClusterHealthy and ControlPlaneComponentsHealthy when false.
	NotHealthyReason = "NotHealthy"
	// HealthUnknownReason is the reason of EtcdClusterHealthy and ControlPlaneComponentsHealthy when unknown.
	HealthUnknownReason = "HealthUnknown"
	// InspectionFailedReason means that the workload cluster could not be inspected.
	InspectionFailedReason = clusterv1.InspectionFailedReason
	// ConnectionDownReason means that the workload cluster is unreachable.
	ConnectionDownReason = clusterv1.ConnectionDownReason
	// ReadyReason is the reason of MachinesReady when true.
	ReadyReason = clusterv1.ReadyReason
	// NotReadyReason is the reason of MachinesReady when false.
	NotReadyReason = clusterv1.NotReadyReason
	// ReadyUnknownReason is the reason of MachinesReady when unknown.
	ReadyUnknownReason = clusterv1.ReadyUnknownReason
	// UpToDateReason is the reason of MachinesUpToDate when true.
	UpToDateReason = clusterv1.UpToDateReason
	// NotUpToDateReason is the reason of MachinesUpToDate when false.
	NotUpToDateReason = clusterv1.NotUpToDateReason
	// UpToDateUnknownReason is the reason of MachinesUpToDate when unknown.
	UpToDateUnknownReason = clusterv1.UpToDateUnknownReason
	// NoReplicasReason means that there is no Machine.
	NoReplicasReason = clusterv1.NoReplicasReason
	// RollingOutReason is the reason of RollingOut when true.
	RollingOutReason = clusterv1.RollingOutReason
	// NotRollingOutReason is the reason of RollingOut when false.
	NotRollingOutReason = clusterv1.NotRollingOutReason
	// ScalingUpReason is the reason of ScalingUp when true.
	ScalingUpReason = clusterv1.ScalingUpReason
	// NotScalingUpReason is the reason of ScalingUp when false.
	NotScalingUpReason = clusterv1.NotScalingUpReason
	// ScalingDownReason is the reason of ScalingDown when true.
	ScalingDownReason = clusterv1.ScalingDownReason
	// NotScalingDownReason is the reason of ScalingDown when false.
	NotScalingDownReason = clusterv1.NotScalingDownReason
	// WaitingForReplicasSetReason is the reason of ScalingUp and ScalingDown before status.replicas is known.
	WaitingForReplicasSetReason = clusterv1.WaitingForReplicasSetReason
	// RemediatingReason is the reason of Remediating when true.
	RemediatingReason = clusterv1.RemediatingReason
	// NotRemediatingReason is the reason of Remediating when false.
	NotRemediatingReason = clusterv1.NotRemediatingReason
	// NotDeletingReason is the reason of Deleting when false.
	NotDeletingReason = clusterv1.NotDeletingReason
	// WaitingForWorkersDeletionReason means that the deletion waits for the worker Machines.
	WaitingForWorkersDeletionReason = "WaitingForWorkersDeletion"
	// WaitingForMachineDeletionReason means that the deletion waits for the Machines of the servers.
	WaitingForMachineDeletionReason = "WaitingForMachineDeletion"
	// DeletionCompletedReason means that all Machines are deleted.
	DeletionCompletedReason = clusterv1.DeletionCompletedReason
	// UpkeepSucceededReason is the reason of UpkeepSucceeded when true.
	UpkeepSucceededReason = "UpkeepSucceeded"
	// UpkeepFailedReason is the reason of UpkeepSucceeded when false.
	UpkeepFailedReason = "UpkeepFailed"
	// SnapshotRecentReason is the reason of SnapshotRecent when the newest snapshot is as recent as the schedule requires.
	SnapshotRecentReason = "Recent"
	// SnapshotNotDueReason is the reason of SnapshotRecent when the cluster is too young to need a snapshot.
	SnapshotNotDueReason = "NotDueYet"
	// SnapshotOverdueReason means that a scheduled snapshot has not arrived in the bucket.
	SnapshotOverdueReason = "Overdue"
	// InvalidScheduleReason means that RKE2 takes no snapshots with the value of scheduleCron.
	InvalidScheduleReason = "InvalidSchedule"
	// ListingFailedReason is the reason of SnapshotRecent when unknown. The message contains the cause.
	ListingFailedReason = "ListingFailed"
	// WaitingForControllerReason is the reason of Reconciling in the default status of a new object. kstatus would
	// take an object without a status as finished.
	WaitingForControllerReason = "WaitingForController"
	// ProgressingReason is the reason of Reconciling while Drover changes servers, or waits to do so.
	ProgressingReason = "Progressing"
	// HeldReason is the reason of Reconciling while a change waits for a held rollout or a paused Machine.
	HeldReason = "Held"
	// UnhealthyReason is the reason of Reconciling and Stalled while a server is unhealthy and is not being repaired.
	UnhealthyReason = "Unhealthy"
	// ReconciledReason is the reason of Reconciling when all servers are up-to-date and healthy.
	ReconciledReason = "Reconciled"
	// StalledReason is the reason of Reconciling while Stalled is true.
	StalledReason = "Stalled"
	// NotStalledReason is the reason of Stalled when false.
	NotStalledReason = "NotStalled"
	// OperatorNeededReason is the reason of Stalled for a wait that only an operator can end.
	OperatorNeededReason = "OperatorNeeded"
	// QuorumLostReason is the reason of Stalled while etcd has no quorum.
	QuorumLostReason = "QuorumLost"
	// RetriesFailingReason is the reason of Stalled while each attempt fails: of an action, a required snapshot, a change
	// in place or a new server.
	RetriesFailingReason = "RetriesFailing"
	// InternalErrorReason means that an operation failed. The message contains the error.
	InternalErrorReason = clusterv1.InternalErrorReason
)
