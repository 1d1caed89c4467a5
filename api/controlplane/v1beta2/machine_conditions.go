package v1beta2

import clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

// Condition types of a server's Machine. The pod and member conditions have the names of KubeadmControlPlane, because
// Cluster API sorts and groups conditions by type in the Ready message of a Machine.
const (
	// MachineAPIServerPodHealthyCondition reports the server's kube-apiserver pod.
	//   - True, [MachinePodRunningReason]
	//   - False, [MachinePodProvisioningReason]
	//   - False, [MachinePodDoesNotExistReason]
	//   - False, [MachinePodFailedReason]
	//   - Unknown, [InspectionFailedReason]: The Machine has no Node yet, or Drover could not read the state.
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [MachineDeletingReason]
	MachineAPIServerPodHealthyCondition = "APIServerPodHealthy"
	// MachineControllerManagerPodHealthyCondition reports the server's kube-controller-manager pod. The reasons are
	// those of [MachineAPIServerPodHealthyCondition].
	MachineControllerManagerPodHealthyCondition = "ControllerManagerPodHealthy"
	// MachineSchedulerPodHealthyCondition reports the server's kube-scheduler pod. The reasons are those of
	// [MachineAPIServerPodHealthyCondition].
	MachineSchedulerPodHealthyCondition = "SchedulerPodHealthy"
	// MachineEtcdPodHealthyCondition reports the server's etcd pod. The reasons are those of
	// [MachineAPIServerPodHealthyCondition].
	MachineEtcdPodHealthyCondition = "EtcdPodHealthy"
	// MachineEtcdMemberHealthyCondition reports the server's etcd member. With an external datastore, the condition
	// exists only if a readiness gate names it, and is then true.
	//   - True, [HealthyReason]: The member is a started, healthy voter.
	//   - False, [NotHealthyReason]: The member is missing, unhealthy or still a learner.
	//   - Unknown, [InspectionFailedReason]: The Machine has no Node yet, or Drover could not read the state.
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [MachineDeletingReason]
	MachineEtcdMemberHealthyCondition = "EtcdMemberHealthy"
	// MachineUpToDateCondition reports whether the Machine matches the control plane's spec, and the node runs the
	// Machine's version.
	//   - True, [UpToDateReason]
	//   - False, [NotUpToDateReason]
	MachineUpToDateCondition = clusterv1.MachineUpToDateCondition
	// MachineAgentHealthyCondition reports whether the server's Node is ready.
	//   - True, [HealthyReason]: The Node is ready.
	//   - False, [MachineAgentPodFailedReason]
	//   - Unknown, [InspectionFailedReason]: The Machine has no Node yet, the kubelet does not report, or Drover could
	//     not read the Node.
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [MachineDeletingReason]
	MachineAgentHealthyCondition = "AgentHealthy"
	// MachineNodeMetadataUpToDateCondition reports whether the Node has the annotations of agentConfig.nodeAnnotations.
	//   - True, [UpToDateReason]
	//   - False, [MachineNodePatchFailedReason]
	//   - Unknown, [MachineNodePatchFailedReason]: The Node does not exist.
	//   - Unknown, [InspectionFailedReason]: The Machine has no Node yet, or Drover could not read the state.
	//   - Unknown, [ConnectionDownReason]
	//   - Unknown, [MachineDeletingReason]
	MachineNodeMetadataUpToDateCondition = "NodeMetadataUpToDate"
	// MachineOwnerRemediatedCondition is set by a MachineHealthCheck to request the replacement of a server. Drover
	// reports its response in the reason. See docs/operate/unhealthy-servers.md.
	//   - False, [MachineCannotBeRemediatedReason]
	//   - False, [MachineRemediationDeferredReason]
	//   - False, [MachineRemediationMachineDeletingReason]
	MachineOwnerRemediatedCondition = clusterv1.MachineOwnerRemediatedCondition
)

// Reasons of the Machine conditions, in addition to the reasons of the control plane's conditions.
const (
	// MachinePodRunningReason means that the pod runs and is ready.
	MachinePodRunningReason = "Running"
	// MachinePodProvisioningReason means that the pod is starting.
	MachinePodProvisioningReason = "Provisioning"
	// MachinePodDoesNotExistReason means that the pod does not exist.
	MachinePodDoesNotExistReason = "DoesNotExist"
	// MachinePodFailedReason means that the pod is unhealthy.
	MachinePodFailedReason = "Failed"
	// MachineDeletingReason means that the Machine is being deleted and is no longer a server.
	MachineDeletingReason = clusterv1.DeletingReason
	// MachineAgentPodFailedReason means that the Node is not ready, or does not exist.
	MachineAgentPodFailedReason = "PodFailed"
	// MachineNodePatchFailedReason means that the Node does not have all annotations yet.
	MachineNodePatchFailedReason = "NodePatchFailed"
	// MachineCannotBeRemediatedReason means that a limit of spec.remediation is reached, or the server is the only one.
	// Repair the server, delete its Machine, or raise the limit.
	MachineCannotBeRemediatedReason = "CannotBeRemediated"
	// MachineRemediationDeferredReason means that the replacement waits for quorum, for another server or for the retry
	// period. The message contains the cause.
	MachineRemediationDeferredReason = "RemediationDeferred"
	// MachineRemediationMachineDeletingReason means that the server is being replaced.
	MachineRemediationMachineDeletingReason = "MachineDeleting"
)

// Event reasons on an RKE2ControlPlane. The names are those of the existing RKE2 provider.
const (
	// FailedInitializationEvent reports that creating the first server failed.
	//
	// Warning event on: RKE2ControlPlane.
	FailedInitializationEvent = "FailedInitialization"
	// FailedScaleUpEvent reports that creating a further server failed.
	//
	// Warning event on: RKE2ControlPlane.
	FailedScaleUpEvent = "FailedScaleUp"
	// FailedScaleDownEvent reports that removing a server failed.
	//
	// Warning event on: RKE2ControlPlane.
	FailedScaleDownEvent = "FailedScaleDown"
	// FailedDeleteEvent reports that a step of the deletion of the control plane failed.
	//
	// Warning event on: RKE2ControlPlane.
	FailedDeleteEvent = "FailedDelete"
	// ControlPlaneUnhealthyEvent is an event of the existing RKE2 provider. Drover reports the event Waiting instead.
	ControlPlaneUnhealthyEvent = "ControlPlaneUnhealthy"
)
