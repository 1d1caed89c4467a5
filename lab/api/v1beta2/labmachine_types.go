package v1beta2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// MachineFinalizer keeps a LabMachine until its machine is deleted.
const MachineFinalizer = "labmachine.infrastructure.cluster.x-k8s.io"

const (
	// InstanceRunningCondition reports whether the machine runs.
	InstanceRunningCondition = "InstanceRunning"
	// UserDataSucceededCondition reports whether the machine processed the bootstrap data.
	UserDataSucceededCondition = "UserDataSucceeded"
	// BootstrapExecSucceededCondition reports the result of the bootstrap script. If the condition is false, the
	// message contains the failure that the script reported. DockerMachine and KubevirtMachine have a condition of the
	// same name.
	BootstrapExecSucceededCondition = "BootstrapExecSucceeded"
)

// Reasons of the condition InstanceRunning.
const (
	WaitingForClusterReason       = "WaitingForClusterInfrastructure"
	WaitingForMachineReason       = "WaitingForOwnerMachine"
	WaitingForBootstrapDataReason = "WaitingForBootstrapData"
	NameTakenReason               = "NameTaken"
	NoHostFreeReason              = "NoHostFree"
	BootDelayedReason             = "BootDelayed"
	ReportDelayedReason           = "ReportDelayed"
	WaitingForBootstrapReason     = "WaitingForBootstrap"
	BootFailedReason              = "BootFailed"
	StartingReason                = "Starting"
	RunningReason                 = "Running"
	TerminatedReason              = "Terminated"
	DeletingReason                = "Deleting"
)

// InstanceState is the state of a machine.
// +kubebuilder:validation:Enum=Pending;Running;Frozen;CutOff;Terminated;Failed
type InstanceState string

// The states of an instance.
const (
	InstancePending    InstanceState = "Pending"
	InstanceRunning    InstanceState = "Running"
	InstanceFrozen     InstanceState = "Frozen"
	InstanceCutOff     InstanceState = "CutOff"
	InstanceTerminated InstanceState = "Terminated"
	InstanceFailed     InstanceState = "Failed"
)

// HostCleanup is what happens to a host of a pool when its LabMachine is deleted.
// +kubebuilder:validation:Enum=None;Uninstall;Wipe
type HostCleanup string

// The kinds of cleanup.
const (
	// CleanupNone leaves the host as it is, and RKE2 keeps running.
	CleanupNone HostCleanup = "None"
	// CleanupUninstall runs rke2-uninstall.sh. If that fails, or the host is down, the host is free all the same.
	CleanupUninstall HostCleanup = "Uninstall"
	// CleanupWipe switches the host off, and the next LabMachine gets an empty disk.
	CleanupWipe HostCleanup = "Wipe"
)

// HostPool describes hosts that outlive their LabMachines.
type HostPool struct {
	// cleanup is what happens to the host when the LabMachine is deleted.
	// +required
	Cleanup HostCleanup `json:"cleanup,omitempty"`

	// kubeletWithoutProviderID lets the kubelet register without a provider ID. The lab then sets the provider ID of the
	// Node with the host's address, unless the Node has one by then. A host keeps the choice of its first LabMachine.
	// +optional
	KubeletWithoutProviderID bool `json:"kubeletWithoutProviderID,omitempty"`

	// reportAfterBootstrap reports provider ID, addresses and provisioning only after a successful bootstrap.
	// +optional
	ReportAfterBootstrap bool `json:"reportAfterBootstrap,omitempty"`
}

// LabMachineSpec describes a machine.
// +kubebuilder:validation:XValidation:rule="!has(self.pool) || has(self.hostnames)",message="pool needs hostnames"
type LabMachineSpec struct {
	// providerID is set by the lab once the machine runs: lab://CLUSTER/NAME, or lab:///pool/HOSTNAME in a pool.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	ProviderID string `json:"providerID,omitempty"`

	// failureDomain is the zone of the machine, unless the Machine requests another one.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	FailureDomain string `json:"failureDomain,omitempty"`

	// hostnames are the names of available hosts, as on bare metal. The machine gets the first name that no other
	// machine uses, and waits while all names are in use. Defaults to the name of the LabMachine.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=63
	// +kubebuilder:validation:items:Pattern=`^[a-z0-9]([-a-z0-9]*[a-z0-9])?$`
	Hostnames []string `json:"hostnames,omitempty"`

	// pool makes the hosts of hostnames outlive their LabMachines. Each host keeps its disk, address and provider ID, and
	// boots again with the bootstrap data of its next LabMachine.
	// +optional
	Pool *HostPool `json:"pool,omitempty"`

	// release is the RKE2 release in the machine's image (for example v1.34.2+rke2r1), with artifacts and an install
	// script. The machine then accepts any release, and runs the Kubernetes version of the lab.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Release string `json:"release,omitempty"`

	// ipFamily is the IP family of the machine's default route. Every machine has an IPv4 address. Defaults to IPv4.
	// +optional
	// +kubebuilder:validation:Enum=IPv4;IPv6;DualStack
	IPFamily string `json:"ipFamily,omitempty"`

	// bootDelay is additional time that the machine needs to boot (for example 30s).
	// +optional
	BootDelay metav1.Duration `json:"bootDelay,omitempty,omitzero"`

	// reportDelay is the time between the start of the machine and the report of its provider ID, addresses and
	// provisioning (for example 60s).
	// +optional
	ReportDelay metav1.Duration `json:"reportDelay,omitempty,omitzero"`
}

// LabMachineStatus is the observed state of a machine.
// +kubebuilder:validation:MinProperties=1
type LabMachineStatus struct {
	// conditions of the machine.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=32
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// initialization reports whether the machine was provisioned once.
	// +optional
	Initialization LabMachineInitialization `json:"initialization,omitempty,omitzero"`

	// addresses of the machine.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Addresses []clusterv1.MachineAddress `json:"addresses,omitempty"`

	// failureDomain is the zone of the machine.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=256
	FailureDomain string `json:"failureDomain,omitempty"`

	// instanceState is the state of the machine.
	// +optional
	InstanceState InstanceState `json:"instanceState,omitempty"`
}

// LabMachineInitialization reports the progress of the first provisioning.
// +kubebuilder:validation:MinProperties=1
type LabMachineInitialization struct {
	// provisioned is true once the machine has started.
	// +optional
	Provisioned *bool `json:"provisioned,omitempty"`
}

// LabMachine is one machine of the lab.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=labmachines,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=infrastructure-lab"
// +kubebuilder:printcolumn:name="Cluster",type="string",JSONPath=".metadata.labels['cluster\\.x-k8s\\.io/cluster-name']"
// +kubebuilder:printcolumn:name="State",type="string",JSONPath=".status.instanceState"
// +kubebuilder:printcolumn:name="Address",type="string",JSONPath=".status.addresses[0].address"
// +kubebuilder:printcolumn:name="Failure domain",type="string",JSONPath=".status.failureDomain"
// +kubebuilder:printcolumn:name="User data",type="string",JSONPath=".status.conditions[?(@.type=='UserDataSucceeded')].reason"
// +kubebuilder:printcolumn:name="Age",type="date",JSONPath=".metadata.creationTimestamp"
type LabMachine struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty,omitzero"`
	// spec is the desired state.
	// +optional
	Spec LabMachineSpec `json:"spec,omitempty,omitzero"`
	// status is the observed state.
	// +optional
	Status LabMachineStatus `json:"status,omitempty,omitzero"`
}

// GetConditions returns the conditions of the object.
func (m *LabMachine) GetConditions() []metav1.Condition { return m.Status.Conditions }

// SetConditions replaces the conditions of the object.
func (m *LabMachine) SetConditions(conditions []metav1.Condition) { m.Status.Conditions = conditions }

// LabMachineList is a list of LabMachines.
//
// +kubebuilder:object:root=true
type LabMachineList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LabMachine `json:"items"`
}

// LabMachineTemplateSpec holds the template.
type LabMachineTemplateSpec struct {
	// template is the template of each LabMachine.
	// +required
	Template LabMachineTemplateResource `json:"template,omitempty,omitzero"`
}

// LabMachineTemplateResource is the metadata and spec of a LabMachine that is created from a template.
type LabMachineTemplateResource struct {
	// metadata holds labels and annotations of the LabMachine.
	// +optional
	ObjectMeta clusterv1.ObjectMeta `json:"metadata,omitempty,omitzero"`
	// spec is the spec of the LabMachine. The spec may be empty.
	// +optional
	Spec LabMachineSpec `json:"spec,omitempty,omitzero"`
}

// LabMachineTemplate is a template for LabMachines.
//
// +kubebuilder:object:root=true
// +kubebuilder:resource:path=labmachinetemplates,scope=Namespaced,categories=cluster-api
// +kubebuilder:storageversion
// +kubebuilder:metadata:labels="cluster.x-k8s.io/v1beta2=v1beta2"
// +kubebuilder:metadata:labels="cluster.x-k8s.io/provider=infrastructure-lab"
type LabMachineTemplate struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object's metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitempty,omitzero"`
	// spec is the desired state.
	// +optional
	Spec LabMachineTemplateSpec `json:"spec,omitempty,omitzero"`
}

// LabMachineTemplateList is a list of LabMachineTemplates.
//
// +kubebuilder:object:root=true
type LabMachineTemplateList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []LabMachineTemplate `json:"items"`
}
