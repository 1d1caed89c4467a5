package model

import "slices"

// WaitCause is the kind of thing that a wait depends on. The values are part of the API.
type WaitCause string

// The causes.
const (
	// CauseWork is a step that Drover, RKE2 or Cluster API is working on.
	CauseWork WaitCause = "Work"
	// CauseJoin is a new server that has not joined yet.
	CauseJoin WaitCause = "Join"
	// CauseDrain is a Node that still has pods or volumes.
	CauseDrain WaitCause = "Drain"
	// CauseHostDeletion is a deleted Machine that still exists.
	CauseHostDeletion WaitCause = "HostDeletion"

	// CauseWindow is a closed maintenance window.
	CauseWindow WaitCause = "Window"
	// CauseQueue is the limit of concurrent rollouts.
	CauseQueue WaitCause = "Queue"
	// CauseTopology is a version that the Cluster's topology is about to set.
	CauseTopology WaitCause = "Topology"

	// CauseHold is a hold or a pause that an operator has asked for.
	CauseHold WaitCause = "Hold"
	// CauseConfirmation is a loss or a downtime that the user has not accepted.
	CauseConfirmation WaitCause = "Confirmation"
	// CauseForeignHook is a deletion hook of another controller.
	CauseForeignHook WaitCause = "ForeignHook"
	// CausePrerequisite is a spec or another object that does not allow the next step.
	CausePrerequisite WaitCause = "Prerequisite"

	// CauseUnhealthy is a server or an etcd member that does not work.
	CauseUnhealthy WaitCause = "Unhealthy"
	// CauseHealth is a health check of the rollout, or the minimum time of health.
	CauseHealth WaitCause = "Health"
	// CauseUnreachable is something that Drover can't read.
	CauseUnreachable WaitCause = "Unreachable"
	// CauseEndpoint is the control-plane endpoint or its virtual IP.
	CauseEndpoint WaitCause = "Endpoint"
	// CauseQuorumLost is etcd without quorum.
	CauseQuorumLost WaitCause = "QuorumLost"
	// CauseAlarm is an alarm of etcd.
	CauseAlarm WaitCause = "Alarm"

	// CauseOverdue is a step that takes longer than a working cluster needs.
	CauseOverdue WaitCause = "Overdue"
	// CauseFailing is a step that has failed, and that Drover tries again.
	CauseFailing WaitCause = "Failing"
	// CauseFailed is a step that has failed, and that Drover does not try again.
	CauseFailed WaitCause = "Failed"
)

// WaitRemedy is something that an operator can do to end a wait. The values are part of the API.
type WaitRemedy string

// The remedies.
const (
	// RemedyResume ends a hold or a pause.
	RemedyResume WaitRemedy = "Resume"
	// RemedyChangeSpec corrects the spec of the control plane, or sets the spec back.
	RemedyChangeSpec WaitRemedy = "ChangeSpec"
	// RemedyCorrectBlocker corrects the object that the wait names.
	RemedyCorrectBlocker WaitRemedy = "CorrectBlocker"
	// RemedyReconnect repairs the way to the cluster: the network, a load balancer or a virtual IP.
	RemedyReconnect WaitRemedy = "Reconnect"
	// RemedyUnblockDrain lets the remaining pods and volumes leave a Node.
	RemedyUnblockDrain WaitRemedy = "UnblockDrain"
	// RemedyCheckInfrastructure corrects what the infrastructure provider waits for.
	RemedyCheckInfrastructure WaitRemedy = "CheckInfrastructure"
	// RemedyRepairServer repairs a server on its host.
	RemedyRepairServer WaitRemedy = "RepairServer"
	// RemedyRestartServer restarts RKE2 on the host of a server.
	RemedyRestartServer WaitRemedy = "RestartServer"
	// RemedyRepairWorker repairs, deletes or leaves out a worker.
	RemedyRepairWorker WaitRemedy = "RepairWorker"
	// RemedyDeleteMachine deletes the Machine of a server, which Drover then replaces.
	RemedyDeleteMachine WaitRemedy = "DeleteMachine"
	// RemedyRestore replaces the existing servers with a restore.
	RemedyRestore WaitRemedy = "Restore"
	// RemedyRebuild restores or deletes a cluster that has no server left.
	RemedyRebuild WaitRemedy = "Rebuild"
	// RemedyConfirmRestore sets the fields that confirm an RKE2Restore.
	RemedyConfirmRestore WaitRemedy = "ConfirmRestore"
	// RemedyAcceptOutage sets spec.acceptOutage of an RKE2Rotation.
	RemedyAcceptOutage WaitRemedy = "AcceptOutage"
	// RemedySkipSnapshot continues a rollout or a rotation without its snapshot.
	RemedySkipSnapshot WaitRemedy = "SkipSnapshot"
)

// Kinds of blockers that are no Kubernetes objects, and that other packages look for.
const (
	BlockerMember       = "etcd member"
	BlockerRegistration = "registration address"
)

// Because returns the wait with a cause and its remedies.
func (w Wait) Because(cause WaitCause, remedies ...WaitRemedy) Wait {
	w.Cause = cause
	w.Remedies = remedies
	return w
}

// Offers reports whether a remedy ends the wait.
func (w Wait) Offers(r WaitRemedy) bool { return slices.Contains(w.Remedies, r) }
