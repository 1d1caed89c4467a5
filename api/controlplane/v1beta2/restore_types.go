package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// RKE2RestoreSpec names the data to restore and the Cluster that receives the data.
//
// +kubebuilder:validation:XValidation:rule="(has(self.verifyOnly) && self.verifyOnly) == (has(oldSelf.verifyOnly) && oldSelf.verifyOnly)",message="verifyOnly can't change: create another RKE2Restore"
type RKE2RestoreSpec struct {
	// clusterName is the name of a Cluster in the namespace of the RKE2Restore. Create the RKE2Restore before the
	// Cluster to start a new Cluster with the data.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="clusterName can't change: create another RKE2Restore"
	ClusterName string `json:"clusterName"`

	// source is the data to restore.
	// +required
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="source can't change: create another RKE2Restore"
	Source RestoreSource `json:"source"`

	// acceptLossSince confirms that all changes since this time may be lost. The time must be the time of the snapshot,
	// which status.snapshot.takenAt shows. acceptLossSince is required if a server or a snapshot may have newer data.
	// +optional
	AcceptLossSince metav1.Time `json:"acceptLossSince,omitempty,omitzero"`

	// acceptOtherCluster confirms that the data of another cluster may be restored. The Cluster then gets the CAs and
	// the tokens of the other cluster. The value must be that of status.snapshot.otherCluster.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	AcceptOtherCluster string `json:"acceptOtherCluster,omitempty"`

	// clusterUID limits acceptLossSince to the Cluster with this metadata.uid. A Cluster that was created again does not know
	// which restores have ended, so an RKE2Restore from Git may be an old one. clusterUID is therefore required if the
	// RKE2Restore is created with acceptLossSince, and source.file is older than the Cluster object.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	ClusterUID string `json:"clusterUID,omitempty"`

	// restoreVersion sets spec.version of the control plane to the version of the data when the restore starts. Use
	// restoreVersion to roll back an upgrade. If not set, the new servers get the current spec.version.
	// +optional
	RestoreVersion bool `json:"restoreVersion,omitempty"`

	// verifyOnly makes the RKE2Restore a dry run: Drover runs all checks of a restore, and changes nothing. A dry run
	// needs no confirmation, and does not stop rollouts or repairs.
	// +optional
	VerifyOnly bool `json:"verifyOnly,omitempty"`
}

// RestoreSource is the data to restore. Set exactly one field.
//
// +kubebuilder:validation:MinProperties=1
// +kubebuilder:validation:MaxProperties=1
type RestoreSource struct {
	// file is the name of an etcd snapshot in the bucket and folder of the control plane
	// (spec.serverConfig.etcd.backupConfig.s3). Without a bucket, file is a snapshot on the host of the only server, and
	// is restored on that host.
	// +optional
	// +kubebuilder:validation:MinLength=1
	File string `json:"file,omitempty"`

	// newestMember restores the data of the etcd member with the newest data. Use newestMember if etcd has lost quorum
	// and at least one server still runs.
	// +optional
	NewestMember *NewestMember `json:"newestMember,omitempty"`
}

// NewestMember has no settings.
type NewestMember struct{}

// RKE2RestoreStatus is the observed state of a restore.
type RKE2RestoreStatus struct {
	// conditions are SnapshotVerified and Completed. While Completed is not true, conditions also contains Reconciling or
	// Stalled.
	// +optional
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// snapshot describes the verified snapshot.
	// +optional
	Snapshot RestoredSnapshot `json:"snapshot,omitempty,omitzero"`
}

// RestoredSnapshot describes a verified snapshot.
type RestoredSnapshot struct {
	// takenAt is the time of the snapshot. The restore loses all later changes.
	// +optional
	TakenAt metav1.Time `json:"takenAt,omitempty,omitzero"`

	// sizeBytes is the size of the file.
	// +optional
	SizeBytes int64 `json:"sizeBytes,omitempty"`

	// revision is the revision of etcd's newest key.
	// +optional
	Revision int64 `json:"revision,omitempty"`

	// version is the newest RKE2 release of the servers in the snapshot.
	// +optional
	Version string `json:"version,omitempty"`

	// onHost is true if the snapshot is on the host of the only server, and is restored there.
	// +optional
	OnHost bool `json:"onHost,omitempty"`

	// copy is set only for the source newestMember. The value is the file in the bucket with the data of the member. Drover
	// never deletes the file, and another restore can use it as source.file.
	// +optional
	Copy string `json:"copy,omitempty"`

	// otherCluster is set only if the data belong to another cluster. The value is the UID of the namespace kube-system of
	// that cluster.
	// +optional
	OtherCluster string `json:"otherCluster,omitempty"`

	// newerSnapshot is the newest snapshot of the same cluster in the bucket. The field is set only if that snapshot is newer
	// than the source.
	// +optional
	NewerSnapshot string `json:"newerSnapshot,omitempty"`
}

// Condition types of an RKE2Restore.
const (
	// SnapshotVerifiedCondition is true when the snapshot was read completely, the token of the cluster opens the
	// snapshot, and a prepared copy is in the bucket. No server is deleted before.
	//   - True, [SnapshotVerifiedReason]
	//   - Unknown, [WaitingForClusterReason]
	//   - Unknown, [QueuedReason]
	//   - Unknown, [VerifyingReason]
	//   - False, [VerificationFailedReason]
	//   - False, [SnapshotDamagedReason]
	//   - False, [RestoreRefusedReason]: The restore was refused before the data were verified.
	SnapshotVerifiedCondition = "SnapshotVerified"
	// RestoreCompletedCondition is true when the API server responds with the restored data, and the Nodes of the
	// previous servers are deleted. For a dry run, the condition is true when all checks have passed. While the
	// condition is not true, the object also has Reconciling or Stalled with the same reason. Stalled is for Refused,
	// Superseded and damaged data.
	//   - True, [RestoreCompletedReason]
	//   - True, [RestoreDrillPassedReason]
	//   - False, [RestorePendingReason]
	//   - False, [RestoreInProgressReason]
	//   - False, [RestoreRefusedReason]
	//   - False, [RestoreSupersededReason]
	RestoreCompletedCondition = "Completed"
)

// Reasons of an RKE2Restore's conditions.
const (
	// SnapshotVerifiedReason means that the snapshot can be restored. The message contains warnings, such as the
	// Secrets that the restore changes.
	SnapshotVerifiedReason = "Verified"
	// QueuedReason means that the request waits for other transfers, and the message says for which. The request begins
	// by itself.
	QueuedReason = "Queued"
	// VerifyingReason means that the snapshot is being read.
	VerifyingReason = "Verifying"
	// VerificationFailedReason means that the snapshot can't be used. The message contains the cause and the solution.
	VerificationFailedReason = "VerificationFailed"
	// WaitingForClusterReason means that the Cluster or its control plane does not exist yet.
	WaitingForClusterReason = "WaitingForCluster"
	// RestoreCompletedReason means that the data are restored. The restore never runs again, and deleting the
	// RKE2Restore changes nothing.
	RestoreCompletedReason = "Completed"
	// RestoreInProgressReason means that the servers are being replaced, also after a restart of Drover. Deleting the
	// RKE2Restore does not stop the restore, and leaves the copy restore-NAME-… in the bucket.
	RestoreInProgressReason = "InProgress"
	// RestorePendingReason means that no server was deleted yet. Rollouts and repairs wait, except for a dry run.
	// Deleting the RKE2Restore cancels the restore and frees the name; the Secret NAME-restore stays until the Cluster
	// is deleted.
	RestorePendingReason = "Pending"
	// RestoreRefusedReason means that the restore will never start, that a host has gone back to its data from before
	// the restore, or that a dry run has found a problem. The
	// message contains the cause. The reason is final, and deleting the RKE2Restore changes nothing.
	RestoreRefusedReason = "Refused"
	// RestoreSupersededReason means that another restore has replaced this one after its start. The restore never runs
	// again, and deleting the RKE2Restore changes nothing.
	RestoreSupersededReason = "Superseded"
	// RestoreDrillPassedReason means that a dry run (verifyOnly) has found no problem. Deleting the RKE2Restore frees
	// the name.
	RestoreDrillPassedReason = "DrillPassed"
	// SnapshotDamagedReason means that the file is not a usable etcd snapshot. Restore another snapshot.
	SnapshotDamagedReason = "Damaged"
)

// RKE2Restore restores an etcd backup of a cluster into new machines: Drover verifies the data, deletes all servers, and
// creates new servers with the data. Workers keep running. As long as a restore is not completed, Drover makes no other
// changes to the servers. A single server without a bucket is not deleted: its host restores a snapshot from its own disk.
//
// A restore happens once for each name. To restore again, create an RKE2Restore with another name.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=rke2restores,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=control-plane-rke2"
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".spec.clusterName",description="Cluster"
// +kubebuilder:printcolumn:name="Verified",type="string",JSONPath=`.status.conditions[?(@.type=="SnapshotVerified")].status`,description="Whether the snapshot can be restored"
// +kubebuilder:printcolumn:name="Completed",type="string",JSONPath=`.status.conditions[?(@.type=="Completed")].status`,description="Whether the data are restored"
// +kubebuilder:printcolumn:name="Snapshot taken",type="date",JSONPath=".status.snapshot.takenAt",description="Time since the snapshot"
// +kubebuilder:printcolumn:name="Message",type="string",JSONPath=`.status.conditions[?(@.type=="Completed")].message`,description="What the restore does or waits for"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp",description="Time since creation"
type RKE2Restore struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// spec names the data and the Cluster.
	// +required
	Spec RKE2RestoreSpec `json:"spec,omitempty,omitzero"`

	// status is the observed state of the restore.
	// +optional
	// +kubebuilder:default={conditions:{{type:"Reconciling",status:"True",reason:"WaitingForController",message:"Drover has not observed the restore yet",lastTransitionTime:"1970-01-01T00:00:00Z"}}}
	Status RKE2RestoreStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions, for Cluster API's condition helpers.
func (r *RKE2Restore) GetConditions() []metav1.Condition {
	return r.Status.Conditions
}

// SetConditions replaces the conditions, for Cluster API's condition helpers.
func (r *RKE2Restore) SetConditions(conditions []metav1.Condition) {
	r.Status.Conditions = conditions
}

// RKE2RestoreList is a list of RKE2Restores.
//
// +kubebuilder:object:root=true
type RKE2RestoreList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	// items are the RKE2Restores of the list.
	Items []RKE2Restore `json:"items"`
}
