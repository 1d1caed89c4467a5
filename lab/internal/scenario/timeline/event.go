package timeline

import "time"

// Kind is the type of an Event.
type Kind string

// The kinds of events. The comments name the fields that are filled besides At.
const (
	// MachineCreated: a Machine object appeared (Machine, Role, Version).
	MachineCreated Kind = "machine-created"
	// MachineBooted: its infrastructure is provisioned (Machine).
	MachineBooted Kind = "machine-booted"
	// MachineHosted: its host has another name than the Machine (Machine, Node = name of the host).
	MachineHosted Kind = "machine-hosted"
	// MachineJoined: its Node is known (Machine, Node).
	MachineJoined Kind = "machine-joined"
	// MachineDeleting: its deletion timestamp was set (Machine).
	MachineDeleting Kind = "machine-deleting"
	// MachineMarked: a MachineHealthCheck of Cluster API has found the Machine unhealthy (Machine).
	MachineMarked Kind = "machine-marked"
	// MachineStep: the reason of its Deleting condition changed (Machine, Object = reason, Detail = message).
	MachineStep Kind = "machine-step"
	// HookReleased: a hook annotation went away (Machine, Object = annotation key).
	HookReleased Kind = "hook-released"
	// MachineGone: the Machine object no longer exists (Machine).
	MachineGone Kind = "machine-gone"
	// ControlPlaneState: a condition of the control plane changed (Object = type, Detail = "status reason: message").
	ControlPlaneState Kind = "control-plane"
	// ReplicasSet: the spec of the control plane has its first or another number of replicas (Detail = number). With the
	// Role Worker, the spec is that of the MachineDeployment.
	ReplicasSet Kind = "replicas-set"
	// ServersRedefined: the spec of the control plane has changed in more than the number of servers and the surge.
	ServersRedefined Kind = "servers-redefined"
	// PartDesired: a part of the spec has its first or another value (Role, Object = part, Detail = value). PartRecorded:
	// the same for a Machine or its RKE2Config (Machine instead of Role).
	PartDesired  Kind = "part-desired"
	PartRecorded Kind = "part-recorded"
	// SlotReleased: the control plane no longer has its rollout slot.
	SlotReleased Kind = "slot-released"
	// KubeletRuns: a kubelet reports its first or another version (Node, Version). HostRebooted: another boot ID (Node).
	KubeletRuns  Kind = "kubelet-runs"
	HostRebooted Kind = "host-rebooted"
	// NodeReady and NodeNotReady: the Node's Ready condition changed (Node, Detail = reason).
	NodeReady    Kind = "node-ready"
	NodeNotReady Kind = "node-not-ready"
	// NodeExcluded: the Node was taken out of external load balancers by label (Node).
	NodeExcluded Kind = "node-excluded"
	// NodeIncluded: that label was removed, as after a restart in place (Node).
	NodeIncluded Kind = "node-included"
	// NodeRemoveAsked: the Node got the annotation that asks RKE2 to remove its member (Node).
	NodeRemoveAsked Kind = "node-remove-asked"
	// NodeGone: the Node object no longer exists (Node).
	NodeGone Kind = "node-gone"
	// PodRunning, PodTerminating and PodGone: a watched pod (Node, Object = namespace/name).
	PodRunning     Kind = "pod-running"
	PodTerminating Kind = "pod-terminating"
	PodGone        Kind = "pod-gone"
	// PodRestarted: the container of a running pod has started again, such as on a restored server with the name of a previous one.
	PodRestarted Kind = "pod-restarted"
	// LeaseRenewed: the kubelet renewed its Lease; At is the kubelet's own renewal time (Node).
	LeaseRenewed Kind = "lease-renewed"
	// MemberAdded: an etcd member appeared (Node, Object = member name, Detail = "learner" or "voter").
	MemberAdded Kind = "member-added"
	// MemberVoter: a learner became a voter (Node, Object = member name).
	MemberVoter Kind = "member-voter"
	// MemberGone: a member left etcd's list (Node, Object = member name).
	MemberGone Kind = "member-gone"
	// UnstartedMemberGone: a member without a name left etcd's list, such as the placeholder that blocks joins.
	UnstartedMemberGone Kind = "unstarted-member-gone"
	// MemberRemoved: a member's log contains the removal of another member. At is the time stamp of the log (Node,
	// Object = name of the removed member).
	MemberRemoved Kind = "member-removed"
	// LeaderChanged: another member leads (Node, Object = member name).
	LeaderChanged Kind = "leader"
	// RemoveRPC: etcd answered MemberRemove (Object = gRPC code, Detail = how many).
	RemoveRPC Kind = "remove-rpc"
	// ClientGap: a client went without an answer from Since to At (Object = client).
	ClientGap Kind = "client-gap"
	// QuorumMissed: no member served a linearizable read. QuorumBack: a member has served one again.
	QuorumMissed Kind = "quorum-missed"
	QuorumBack   Kind = "quorum-back"
	// BudgetSet: a disruption budget requires another number of pods (Detail = minAvailable).
	BudgetSet Kind = "budget-set"
	// FaultBegan and FaultEnded: the operator injected a fault, or ended the fault (Machine, Node, Object = fault).
	FaultBegan Kind = "fault-began"
	FaultEnded Kind = "fault-ended"
	// SpecBroken and SpecReverted: the operator made a bad change (Object = component), or set the spec back.
	SpecBroken   Kind = "spec-broken"
	SpecReverted Kind = "spec-reverted"
	// AdviceFollowed: the operator deleted a Machine on the provider's advice (Machine, Detail = advice).
	AdviceFollowed Kind = "advice-followed"
	// DeletionAsked: the operator is about to delete a Machine (Machine).
	DeletionAsked Kind = "deletion-asked"
	// OutageAccepted: the operator is about to accept the outage of a rotation (Rotation).
	OutageAccepted Kind = "outage-accepted"
	// SnapshotAsked: the operator is about to request a snapshot. RestoreConfirmed: the operator is about to confirm the
	// loss of all changes since that snapshot (Object = name of the snapshot).
	SnapshotAsked    Kind = "snapshot-asked"
	RestoreConfirmed Kind = "restore-confirmed"
	// HarmlessStep: the cluster is idle, and the operator begins a step that must change no server. ChangingStep: the
	// operator begins a step that may change servers (Object = step).
	HarmlessStep Kind = "harmless-step"
	ChangingStep Kind = "changing-step"
	// WindowOrSlotLost: from now on, a closed window or an occupied slot keeps every server from being begun. WindowAndSlotPossible: that
	// may no longer hold.
	WindowOrSlotLost      Kind = "turn-lost"
	WindowAndSlotPossible Kind = "turn-possible"
	// InPlaceStep: the cluster is idle, its mode is not Never, and the operator begins a step that needs no
	// replacement (Object = step).
	InPlaceStep Kind = "in-place-step"
	// DrainingStep: the same for a step that needs a drain.
	DrainingStep Kind = "draining-step"
	// WorkloadBroken: the operator has broken the workload of a health check (Detail = Idle in an idle cluster).
	// WorkloadHealed: the workload may work again.
	WorkloadBroken Kind = "workload-broken"
	WorkloadHealed Kind = "workload-healed"
	// SpecChanged: the operator has changed the control plane.
	SpecChanged Kind = "spec-changed"
	// ChangeStep: the record of a change in place has another step (Machine, Node, Object = step). ChangeState: the step
	// has another state (also Detail = state).
	ChangeStep  Kind = "change-step"
	ChangeState Kind = "change-state"
	// ProgramDown and ProgramUp: a program refuses connections, or accepts connections again (Machine, Node, Object).
	ProgramDown Kind = "program-down"
	ProgramUp   Kind = "program-up"
	// RotationStep: the record of a rotation has a new state (Rotation, Round from 1, Object = step, Machine = called
	// server, Detail = CallAnswered or the state of a worker). After the end, Round is 0, and Object is the phase.
	RotationStep Kind = "rotation-step"
	// AddressTaken and AddressDropped: the virtual address was added to a host, or removed. At is exact (Machine).
	AddressTaken   Kind = "address-taken"
	AddressDropped Kind = "address-dropped"
	// Note: something the run itself did (Detail).
	Note Kind = "note"
)

// NodeDeleted is the fault of an operator who deletes the Node of a server.
const NodeDeleted = "node deleted"

// Idle is the Detail of a step in a cluster that has its desired state.
const Idle = "idle"

// Event is one observation.
type Event struct {
	// At is the time of the observation. For LeaseRenewed, At is the time that the kubelet wrote.
	At time.Time `json:"at"`
	// Since is the earliest possible time of a change that was found by polling. The change happened between Since and
	// At. Zero if At is exact.
	Since time.Time `json:"since,omitzero"`
	// Written is the API server's time stamp of a write that a watch reported. The write happened within one second
	// after Written, even if the watch was late. Zero if there is no time stamp, as for a deletion.
	Written time.Time `json:"written,omitzero"`
	Kind    Kind      `json:"kind"`
	// Revision is the resourceVersion of the object in the workload cluster that contained the change, 0 if unknown.
	// All objects of a cluster share one sequence, so two revisions show the true order even if a watch was late.
	Revision int64 `json:"revision,omitempty"`

	Machine string `json:"machine,omitempty"`
	Node    string `json:"node,omitempty"`
	Role    Role   `json:"role,omitempty"`
	Version string `json:"version,omitempty"`
	Object  string `json:"object,omitempty"`
	Detail  string `json:"detail,omitempty"`

	Rotation string `json:"rotation,omitempty"`
	Round    int    `json:"round,omitempty"`
}

// Votes reports whether the event shows a new voter.
func (e Event) Votes() bool {
	return e.Kind == MemberVoter || (e.Kind == MemberAdded && e.Detail == "voter")
}

// Role is the role of a machine in its cluster.
type Role string

// The two roles.
const (
	Server Role = "server"
	Worker Role = "worker"
)
