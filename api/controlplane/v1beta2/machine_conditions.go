package v1beta2

import clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

// Condition types of a server's Machine. The pod and member conditions have the names of KubeadmControlPlane, because
// Cluster API sorts and groups conditions by type in the Ready message of a Machine.
const (
	// MachineAPIServerPodHealthyCondition reports the server's kube-apiserver pod.
	MachineAPIServerPodHealthyCondition = "APIServerPodHealthy"
	// MachineControllerManagerPodHealthyCondition reports the server's kube-controller-manager pod.
	MachineControllerManagerPodHealthyCondition = "ControllerManagerPodHealthy"
	// MachineSchedulerPodHealthyCondition reports the server's kube-scheduler pod.
	MachineSchedulerPodHealthyCondition = "SchedulerPodHealthy"
	// MachineEtcdPodHealthyCondition reports the server's etcd pod.
	MachineEtcdPodHealthyCondition = "EtcdPodHealthy"
	// MachineEtcdMemberHealthyCondition reports the server's etcd member.
	MachineEtcdMemberHealthyCondition = "EtcdMemberHealthy"
	// MachineUpToDateCondition reports whether the Machine matches the control plane's spec.
	MachineUpToDateCondition = clusterv1.MachineUpToDateCondition
	// MachineAgentHealthyCondition reports whether the server's Node is ready.
	MachineAgentHealthyCondition = "AgentHealthy"
	// MachineNodeMetadataUpToDateCondition reports whether the Node has the desired annotations.
	MachineNodeMetadataUpToDateCondition = "NodeMetadataUpToDate"
)

// Reasons of the Machine conditions, in addition to the reasons of the control plane's conditions.
const (
	// MachinePodRunningReason is the reason of a pod condition when true.
	MachinePodRunningReason = "Running"
	// MachinePodProvisioningReason means that the pod is starting.
	MachinePodProvisioningReason = "Provisioning"
	// MachinePodDoesNotExistReason means that the pod does not exist.
	MachinePodDoesNotExistReason = "DoesNotExist"
	// MachinePodFailedReason means that the pod is unhealthy.
	MachinePodFailedReason = "Failed"
	// MachineDeletingReason means that the Machine is being deleted. The health of the server is no longer relevant.
	MachineDeletingReason = clusterv1.DeletingReason
	// MachineAgentPodFailedReason is the reason of AgentHealthy when false.
	MachineAgentPodFailedReason = "PodFailed"
	// MachineNodePatchFailedReason is the reason of NodeMetadataUpToDate when false.
	MachineNodePatchFailedReason = "NodePatchFailed"
	// MachineCannotBeRemediatedReason means that Drover will not replace the Machine.
	MachineCannotBeRemediatedReason = "CannotBeRemediated"
	// MachineRemediationDeferredReason means that the replacement of the Machine waits. The message contains the cause.
	MachineRemediationDeferredReason = "RemediationDeferred"
	// MachineRemediationMachineDeletingReason means that the Machine is being deleted for its replacement.
	MachineRemediationMachineDeletingReason = "MachineDeleting"
)

// Event reasons on an RKE2ControlPlane.
const (
	// FailedInitializationEvent reports that creating the first server failed.
	FailedInitializationEvent = "FailedInitialization"
	// FailedScaleUpEvent reports that creating a further server failed.
	FailedScaleUpEvent = "FailedScaleUp"
	// FailedScaleDownEvent reports that removing a server failed.
	FailedScaleDownEvent = "FailedScaleDown"
	// FailedDeleteEvent reports that deleting Machines failed.
	FailedDeleteEvent = "FailedDelete"
	// ControlPlaneUnhealthyEvent reports that a step waits because the control plane is not healthy.
	ControlPlaneUnhealthyEvent = "ControlPlaneUnhealthy"
)
