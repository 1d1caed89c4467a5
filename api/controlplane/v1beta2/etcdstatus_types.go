package v1beta2

// EtcdStatus is the membership of etcd, as Drover has last observed it.
type EtcdStatus struct {
	// failureTolerance is the number of voters that can fail before quorum is lost. The number is negative once quorum
	// is lost. If not set, quorum is unknown.
	// +optional
	FailureTolerance *int32 `json:"failureTolerance,omitempty"`

	// members are the etcd members, sorted by name. If not set, the member list can't be read.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Members []EtcdMemberStatus `json:"members,omitempty"`
}

// EtcdMemberRole is Leader, Voter or Learner.
// +kubebuilder:validation:Enum=Leader;Voter;Learner
type EtcdMemberRole string

const (
	// EtcdLeader is the voter that leads.
	EtcdLeader EtcdMemberRole = "Leader"
	// EtcdVoter counts for quorum.
	EtcdVoter EtcdMemberRole = "Voter"
	// EtcdLearner is joining, and does not count for quorum.
	EtcdLearner EtcdMemberRole = "Learner"
)

// EtcdMemberStatus is one etcd member.
type EtcdMemberStatus struct {
	// name is the name of the member, or a description of a member that has not started.
	// +required
	// +kubebuilder:validation:MaxLength=512
	Name string `json:"name"`

	// machine is the name of the member's Machine. If not set, no Machine is known for the member.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Machine string `json:"machine,omitempty"`

	// role is the role of the member.
	// +required
	Role EtcdMemberRole `json:"role"`

	// problem is why the member is unhealthy or unreachable. If not set, the member is healthy.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Problem string `json:"problem,omitempty"`
}
