package v1beta2

import clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

// Condition types of an RKE2ControlPlane, each with its reasons. Types and reasons have the names of Cluster API where
// such a name exists.
const (
	// AvailableCondition is true if the control plane can serve requests and etcd has quorum.
	//   - True, [AvailableReason]
	//   - False, [NotAvailableReason]
	//   - False, [WaitingForRKE2ServerReason]
	//   - Unknown, [InspectionFailedReason]
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [HealthUnknownReason]: The workload cluster has not been observed yet.
	AvailableCondition = clusterv1.AvailableCondition
	// InitializedCondition is true once the API server of the first server has responded.
	//   - True, [InitializedReason]
	//   - False, [NotInitializedReason]
	InitializedCondition = "Initialized"
	// CertificatesAvailableCondition is true if the Secrets with the CAs and tokens of the cluster exist.
	//   - True, [AvailableReason]: The Secrets exist.
	//   - False, [NotAvailableReason]: A Secret or a key is missing or invalid. The message names it.
	//   - Unknown, [InternalErrorReason]
	CertificatesAvailableCondition = "CertificatesAvailable"
	// EtcdClusterHealthyCondition is true if every etcd member is a started, healthy voter with a Machine. The message
	// names each member that is a learner, has an alarm, lags behind or does not respond.
	//   - True, [HealthyReason]
	//   - False, [NotHealthyReason]
	//   - Unknown, [HealthUnknownReason]
	//   - Unknown, [InspectionFailedReason]
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [WaitingForRKE2ServerReason]
	EtcdClusterHealthyCondition = "EtcdClusterHealthy"
	// ControlPlaneComponentsHealthyCondition is true if the static pods of every server are healthy.
	//   - True, [HealthyReason]
	//   - False, [NotHealthyReason]
	//   - Unknown, [HealthUnknownReason]
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [WaitingForRKE2ServerReason]
	ControlPlaneComponentsHealthyCondition = "ControlPlaneComponentsHealthy"
	// MachinesReadyCondition summarizes the Ready conditions of the Machines.
	//   - True, [ReadyReason]
	//   - True, [NoReplicasReason]
	//   - False, [NotReadyReason]
	//   - Unknown, [ReadyUnknownReason]
	//   - Unknown, [InternalErrorReason]
	MachinesReadyCondition = clusterv1.MachinesReadyCondition
	// MachinesUpToDateCondition summarizes the UpToDate conditions of the Machines.
	//   - True, [UpToDateReason]
	//   - True, [NoReplicasReason]
	//   - False, [NotUpToDateReason]
	//   - Unknown, [UpToDateUnknownReason]
	//   - Unknown, [InternalErrorReason]
	MachinesUpToDateCondition = clusterv1.MachinesUpToDateCondition
	// RollingOutCondition is true during a rollout. The message lists the outdated servers with their differences from
	// the spec, and what blocks the next server.
	//   - True, [RollingOutReason]
	//   - False, [NotRollingOutReason]
	RollingOutCondition = clusterv1.RollingOutCondition
	// ScalingUpCondition is true while there are fewer servers than desired. The message names what blocks the next
	// server.
	//   - True, [ScalingUpReason]
	//   - False, [NotScalingUpReason]
	ScalingUpCondition = clusterv1.ScalingUpCondition
	// ScalingDownCondition is true while there are more servers than desired. The message names what blocks the
	// removal.
	//   - True, [ScalingDownReason]
	//   - False, [NotScalingDownReason]
	ScalingDownCondition = clusterv1.ScalingDownCondition
	// RemediatingCondition is true while an unhealthy server is being replaced, or waits for its replacement.
	//   - True, [RemediatingReason]
	//   - False, [NotRemediatingReason]
	RemediatingCondition = clusterv1.RemediatingCondition
	// DeletingCondition is true while the control plane is being deleted. The message lists the remaining objects.
	//   - True, [WaitingForWorkersDeletionReason]
	//   - True, [WaitingForMachineDeletionReason]
	//   - True, [DeletionCompletedReason]
	//   - False, [NotDeletingReason]
	DeletingCondition = clusterv1.DeletingCondition
	// UpkeepSucceededCondition reports the upkeep, which is the work that needs no decision about servers: CAs, tokens,
	// the kubeconfig, owner references, labels and time limits. Rollouts do not wait for upkeep.
	//   - True, [UpkeepSucceededReason]
	//   - False, [UpkeepFailedReason]
	UpkeepSucceededCondition = "UpkeepSucceeded"
	// SnapshotRecentCondition reports whether backups arrive: Drover compares the time of status.newestSnapshot with
	// backupConfig.scheduleCron. The condition does not exist without a bucket, with disableAutomaticSnapshots, or with
	// an external datastore. It has no effect on other conditions or on rollouts.
	//   - True, [SnapshotRecentReason]
	//   - True, [SnapshotNotDueReason]
	//   - False, [SnapshotOverdueReason]
	//   - False, [InvalidScheduleReason]
	//   - Unknown, [ListingFailedReason]
	SnapshotRecentCondition = "SnapshotRecent"
	// ReconcilingCondition is true while the control plane does not match its spec, and no operator is needed. Tools
	// that use kstatus, such as Flux and Helm, then wait (InProgress). They also wait for a spec that Drover has not
	// observed yet. A pause keeps the last value.
	//   - True, [WaitingForControllerReason]
	//   - True, [ProgressingReason]
	//   - True, [HeldReason]
	//   - True, [UnhealthyReason]: A server is unhealthy or unreachable, and is not being repaired.
	//   - False, [ReconciledReason]
	//   - False, [StalledReason]
	ReconcilingCondition = "Reconciling"
	// StalledCondition is true while the control plane can't reach its spec without an operator. Tools that use kstatus
	// then report a failure (Failed). While such a problem is new and may still pass, the condition is unknown and
	// already has the reason. For all times, see docs/reference/causes.md.
	//   - True, [QuorumLostReason]
	//   - True, [UnhealthyReason]
	//   - True, [RetriesFailingReason]
	//   - True, [OperatorNeededReason]
	//   - False, [NotStalledReason]
	StalledCondition = "Stalled"
	// PausedCondition is true while the control plane or its Cluster is paused.
	//   - True, [clusterv1.PausedReason]: Drover does not change the object.
	//   - False, [clusterv1.NotPausedReason]: The object is not paused.
	PausedCondition = clusterv1.PausedCondition
)

// Reasons of an RKE2ControlPlane's conditions.
const (
	// AvailableReason means that etcd accepts writes, and at least one server is healthy.
	AvailableReason = clusterv1.AvailableReason
	// NotAvailableReason means that etcd has no quorum or has an alarm, no server is healthy, the endpoint does not
	// respond, a CA is missing, or the control plane is being deleted.
	NotAvailableReason = clusterv1.NotAvailableReason
	// WaitingForRKE2ServerReason means that the API server of the first server has not responded yet.
	WaitingForRKE2ServerReason = "WaitingForRKE2Server"
	// InitializedReason means that the first server has started.
	InitializedReason = "Initialized"
	// NotInitializedReason means that the API server of the first server has not responded yet.
	NotInitializedReason = "NotInitialized"
	// HealthyReason means that all checks have passed.
	HealthyReason = "Healthy"
	// NotHealthyReason means that a check has failed. The message contains the cause.
	NotHealthyReason = "NotHealthy"
	// HealthUnknownReason means that no failure is known, but a member or a pod has not been observed.
	HealthUnknownReason = "HealthUnknown"
	// InspectionFailedReason means that Drover could not read the state from the workload cluster. The message contains
	// the cause.
	InspectionFailedReason = clusterv1.InspectionFailedReason
	// ConnectionDownReason means that the workload cluster is unreachable.
	ConnectionDownReason = clusterv1.ConnectionDownReason
	// ReadyReason means that all Machines are ready.
	ReadyReason = clusterv1.ReadyReason
	// NotReadyReason means that a Machine is not ready.
	NotReadyReason = clusterv1.NotReadyReason
	// ReadyUnknownReason means that the readiness of a Machine is unknown.
	ReadyUnknownReason = clusterv1.ReadyUnknownReason
	// UpToDateReason means that nothing differs from the spec.
	UpToDateReason = clusterv1.UpToDateReason
	// NotUpToDateReason means that a server differs from the spec. The message lists the differences.
	NotUpToDateReason = clusterv1.NotUpToDateReason
	// UpToDateUnknownReason means that a Machine has not been compared with the spec yet.
	UpToDateUnknownReason = clusterv1.UpToDateUnknownReason
	// NoReplicasReason means that there is no Machine.
	NoReplicasReason = clusterv1.NoReplicasReason
	// RollingOutReason means that servers are outdated, or the rollout waits for its last health check.
	RollingOutReason = clusterv1.RollingOutReason
	// NotRollingOutReason means that no server is outdated, or the control plane is being deleted.
	NotRollingOutReason = clusterv1.NotRollingOutReason
	// ScalingUpReason means that servers are missing.
	ScalingUpReason = clusterv1.ScalingUpReason
	// NotScalingUpReason means that no server is missing. The message warns if the infrastructure template does not
	// exist.
	NotScalingUpReason = clusterv1.NotScalingUpReason
	// ScalingDownReason means that there are more Machines than replicas.
	ScalingDownReason = clusterv1.ScalingDownReason
	// NotScalingDownReason means that there is no surplus Machine.
	NotScalingDownReason = clusterv1.NotScalingDownReason
	// WaitingForReplicasSetReason is a reason of ScalingUp and ScalingDown in Cluster API. Drover does not report it.
	WaitingForReplicasSetReason = clusterv1.WaitingForReplicasSetReason
	// RemediatingReason means that a server is marked for replacement. The message contains the state of each
	// replacement.
	RemediatingReason = clusterv1.RemediatingReason
	// NotRemediatingReason means that no server is marked for replacement.
	NotRemediatingReason = clusterv1.NotRemediatingReason
	// NotDeletingReason means that the control plane is not being deleted.
	NotDeletingReason = clusterv1.NotDeletingReason
	// WaitingForWorkersDeletionReason means that worker Machines or MachinePools remain. The servers stay, so that the
	// workers can be drained.
	WaitingForWorkersDeletionReason = "WaitingForWorkersDeletion"
	// WaitingForMachineDeletionReason means that the deletion waits for the Machines of the servers.
	WaitingForMachineDeletionReason = "WaitingForMachineDeletion"
	// DeletionCompletedReason means that all Machines are deleted.
	DeletionCompletedReason = clusterv1.DeletionCompletedReason
	// UpkeepSucceededReason means that no step has failed for 30 seconds or more.
	UpkeepSucceededReason = "UpkeepSucceeded"
	// UpkeepFailedReason means that a step has failed for 30 seconds or more. The message names the step and the cause.
	UpkeepFailedReason = "UpkeepFailed"
	// SnapshotRecentReason means that no snapshot is overdue since the newest one. A snapshot that you request also
	// counts, although it does not prove that the servers can upload.
	SnapshotRecentReason = "Recent"
	// SnapshotNotDueReason means that no snapshot was due since the first server started. After clusterctl move, this
	// time begins again.
	SnapshotNotDueReason = "NotDueYet"
	// SnapshotOverdueReason means that a scheduled snapshot has not arrived within 90 minutes, or the bucket was just
	// added. Search the log of rke2-server on a server for S3 errors.
	SnapshotOverdueReason = "Overdue"
	// InvalidScheduleReason means that RKE2 takes no snapshots with the value of scheduleCron.
	InvalidScheduleReason = "InvalidSchedule"
	// ListingFailedReason means that Drover can't read the bucket. The message contains the cause, and
	// status.newestSnapshot keeps its last value.
	ListingFailedReason = "ListingFailed"
	// WaitingForControllerReason means that the object is new, or has no Cluster yet. This is the default status,
	// because kstatus would take an object without a status as finished.
	WaitingForControllerReason = "WaitingForController"
	// ProgressingReason means that servers are being created, scaled, rolled out, repaired, rotated or restored. The
	// reason also covers waits: for a maintenance window, a rollout slot, an earlier wave, a drain that makes progress,
	// a foreign hook or an unreachable cluster.
	ProgressingReason = "Progressing"
	// HeldReason means that a change waits for a held rollout or a paused Machine. Argo CD shows Suspended.
	HeldReason = "Held"
	// UnhealthyReason means that a server has been unhealthy without a repair for 12 minutes, a new server does not
	// start, or etcd has an alarm.
	UnhealthyReason = "Unhealthy"
	// ReconciledReason means that the desired servers exist, all are up-to-date and healthy, and there is no other
	// Machine. This also holds if upkeep or scheduled snapshots fail, a restore or a rotation has not started, or the
	// control plane stops later waves.
	ReconciledReason = "Reconciled"
	// StalledReason means that the condition Stalled is true.
	StalledReason = "Stalled"
	// NotStalledReason means that no problem is known that stalls the control plane.
	NotStalledReason = "NotStalled"
	// OperatorNeededReason means that a drain has made no progress for 7 minutes, or the deletion of a host for 15
	// minutes, or another cause has needed an operator for 2 minutes.
	OperatorNeededReason = "OperatorNeeded"
	// QuorumLostReason means that etcd has had no quorum for 2 minutes.
	QuorumLostReason = "QuorumLost"
	// RetriesFailingReason means that each attempt fails: of an action, a download, a required snapshot, a change in
	// place or a new server.
	RetriesFailingReason = "RetriesFailing"
	// InternalErrorReason means that an operation failed. The message contains the error.
	InternalErrorReason = clusterv1.InternalErrorReason
)
