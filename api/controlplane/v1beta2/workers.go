package v1beta2

const (
	// FollowServersAnnotation allows Drover to give the version of the servers to a group of workers. The value is
	// Always, Never, or the one version that Drover may set. See docs/upgrade.md.
	//
	// Set by you on: MachineDeployment, MachinePool.
	FollowServersAnnotation = "rke2.controlplane.cluster.x-k8s.io/follow-servers"

	// FollowedVersionAnnotation contains the last version that Drover has given to the group. If you set the group back,
	// Drover does not give it that version again until the annotation is removed.
	//
	// Set by Drover on: MachineDeployment, MachinePool.
	FollowedVersionAnnotation = "rke2.controlplane.cluster.x-k8s.io/followed-version"

	// FirstMachineAnnotation names the worker for which the Node was registered. The next Machine with the same name or
	// provider ID overwrites the annotation of Cluster API, but not this one.
	//
	// Set by Drover on: Node of a worker.
	FirstMachineAnnotation = "rke2.controlplane.cluster.x-k8s.io/first-machine"

	// AwaitsNodeAnnotation is on a worker whose Node is missing or belongs to another Machine, or may be after a restore.
	// Meanwhile, no MachineHealthCheck replaces the worker. See docs/workers.md.
	//
	// Set by Drover on: Machine of a worker.
	AwaitsNodeAnnotation = "rke2.controlplane.cluster.x-k8s.io/awaits-node"
)

// The values of FollowServersAnnotation that are no version.
const (
	// FollowAlways is for a group whose manifest has no version.
	FollowAlways = "Always"
	// FollowNever leaves a group out: no upgrade includes the group, and no wave waits for the group.
	FollowNever = "Never"
)

// WorkersStatus summarizes the workers of all MachineDeployments and MachinePools, and the workers without a group.
type WorkersStatus struct {
	// desired is the number of workers that should exist.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Desired int32 `json:"desired"`

	// available is the number of workers that Cluster API counts as available.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Available int32 `json:"available"`

	// lagging are the first groups that have an older version than the servers, and do not get the version from Drover
	// or Cluster API.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Lagging []LaggingGroup `json:"lagging,omitempty"`
}

// LaggingGroup is a group of workers that keeps an older version than the servers.
type LaggingGroup struct {
	// kind is MachineDeployment or MachinePool.
	// +required
	// +kubebuilder:validation:MaxLength=63
	Kind string `json:"kind"`

	// name is the name of the group.
	// +required
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name"`

	// message has the version of the group, and why the version stays.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}
