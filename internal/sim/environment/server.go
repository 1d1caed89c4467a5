package environment

// Server is one server with its Machine, host, Node and etcd member. A Server
// is packed into one word, because an exploration holds millions of them. The
// zero Server does not exist. A server without a Machine exists as long as a
// member remains.
type Server uint64

// Flags of a Server.
const (
	// PreDrainHook and PreTerminateHook: Drover's hooks are set on the Machine.
	PreDrainHook Server = 1 << (flagsAt + iota)
	PreTerminateHook
	// ForeignHook: a pre-terminate hook of another owner is set on the Machine.
	ForeignHook
	// Outdated: the Machine differs from the spec.
	Outdated
	// Provisioned: the infrastructure provider reports the host.
	Provisioned
	// NodeRef: status.nodeRef of the Machine is set.
	NodeRef
	// Paused: no controller may change the Machine.
	Paused
	// Marked: a MachineHealthCheck requests a replacement.
	Marked
	// DrainSkipped: the deletion has reached the pre-terminate hook without a
	// complete drain. The Machine controller does not drain until Drover releases
	// the pre-drain hook.
	DrainSkipped
	// JoinTimedOut: model.JoinTime has passed, and the server has not joined.
	JoinTimedOut
	// Joined: the server had an etcd member. RKE2 never joins a second time.
	Joined
	// PodsStopped: RKE2 has stopped the static pods, including etcd and the API
	// server.
	PodsStopped
	// KubeletFailed: the kubelet has failed for good, and the host runs.
	KubeletFailed
	// EtcdFailed: etcd does not start any more, and the host runs.
	EtcdFailed
	// Terminating: a user has deleted the Node, which remains until RKE2 has
	// removed the member.
	Terminating
	// Leader: the member is the leader.
	Leader
	// UnreachableLong: Drover has observed for model.FailureAfter that the
	// server is unreachable.
	UnreachableLong
	// Unmatched: Drover has found no Machine for the member for
	// plan.UnmatchedGrace.
	Unmatched
	// Restored: the server starts with the data of the current restore.
	Restored
	// Forgotten: etcd was reset by hand and does not list the member any more. The
	// server can join again.
	Forgotten
	// ComponentFailed: the scheduler or the controller manager crashes.
	ComponentFailed
	// MatchedSpec: the Machine was up-to-date before a bad change.
	MatchedSpec
	// Superseded: the Machine was created for a change that is reverted.
	Superseded
	// FormerRestored: the server starts with the data of a restore that is superseded.
	FormerRestored
	// Ahead: the member has newer data than the copy of the current restore.
	Ahead
	// Obstacle: the Machine differs in a field that needs a replacement.
	Obstacle
	// Undesired: the Record does not lead to the current spec.
	Undesired
	// Overdue: the preparation or the restart takes too long.
	Overdue
	// RemediationAllowed: MachineHealthChecks may mark the restarting Machine again.
	RemediationAllowed
)

// Positions of the fields that are wider than one bit.
const (
	machineAt  = 0
	phaseAt    = 2
	hostAt     = 5
	nodeAt     = 8
	excludedAt = 11
	askedAt    = 13
	memberAt   = 15
	responseAt = 17 // of a VisibleServer
	flagsAt    = 19
	defectAt   = 61
)

// MachineState is the state of the Machine object.
type MachineState uint8

// The states of a Machine.
const (
	NoMachine MachineState = iota
	Staying
	Deleting
)

// Phase is how far the deletion of a Machine has got.
type Phase uint8

// The phases, in the order of the Machine controller. Waiting for volumes is
// part of Draining.
const (
	NotBegun Phase = iota
	WaitingForPreDrain
	Draining
	WaitingForPreTerminate
	DeletingHost
	DeletingNode
)

// HostState is the state of the host.
type HostState uint8

// The states of a host.
const (
	// Unprovisioned: the host is being created.
	Unprovisioned HostState = iota
	Up
	// Unresponsive: the host does not respond and may come back.
	Unresponsive
	// Failed: the host does not come back, but its infrastructure machine
	// exists.
	Failed
	// Deleted: the infrastructure machine no longer exists.
	Deleted
)

// NodeState is the state of the Node.
type NodeState uint8

// The states of a Node.
const (
	NoNode NodeState = iota
	Ready
	// NotReady: the kubelet reports that the Node is not Ready.
	NotReady
	// Unknown: the kubelet does not report.
	Unknown
)

// Exclusion is how long the Node has been excluded from external load
// balancers.
type Exclusion uint8

// The stages of an exclusion.
const (
	Included Exclusion = iota
	JustExcluded
	Settled
)

// RemovalState is how long RKE2 has been asked to remove the member.
type RemovalState uint8

// The stages of a removal request: within plan.RemovalTimeout, and after.
const (
	NotRequested RemovalState = iota
	Requested
	RemovalTimeoutPassed
)

// MemberState is the state of the etcd member.
type MemberState uint8

// The states of a member. RKE2 adds members as learners that have not started.
const (
	NoMember MemberState = iota
	Unstarted
	Learner
	Voter
)

// Has reports whether all of the flags are set.
func (s Server) Has(flags Server) bool { return s&flags == flags }

// Machine returns the state of the Machine object.
func (s Server) Machine() MachineState { return MachineState(s >> machineAt & 3) }

// Phase returns how far the deletion has got.
func (s Server) Phase() Phase { return Phase(s >> phaseAt & 7) }

// Host returns the state of the host.
func (s Server) Host() HostState { return HostState(s >> hostAt & 7) }

// Node returns the state of the Node.
func (s Server) Node() NodeState { return NodeState(s >> nodeAt & 3) }

// Excluded returns the stage of the exclusion from load balancers.
func (s Server) Excluded() Exclusion { return Exclusion(s >> excludedAt & 3) }

// Removal returns the stage of the removal request.
func (s Server) Removal() RemovalState { return RemovalState(s >> askedAt & 3) }

// Member returns the state of the etcd member.
func (s Server) Member() MemberState { return MemberState(s >> memberAt & 3) }

// matched reports whether Drover can match the member to its Machine: by name
// as soon as the member has started, and before that by an address that the
// infrastructure provider reports.
func (s Server) matched() bool {
	return s.Machine() != NoMachine && (s.Member() != Unstarted || s.Has(Provisioned))
}

// nodeTerminating reports whether the Node is deleted and still exists.
func (s Server) nodeTerminating() bool {
	return s.Has(Terminating) && s.Node() != NoNode
}

// Set sets flags.
func (s *Server) Set(flags Server) { *s |= flags }

// Clear clears flags.
func (s *Server) Clear(flags Server) { *s &^= flags }

// SetMachine sets the state of the Machine object.
func (s *Server) SetMachine(v MachineState) { *s = *s&^(3<<machineAt) | Server(v)<<machineAt }

// SetPhase sets how far the deletion has got.
func (s *Server) SetPhase(v Phase) { *s = *s&^(7<<phaseAt) | Server(v)<<phaseAt }

// SetHost sets the state of the host.
func (s *Server) SetHost(v HostState) { *s = *s&^(7<<hostAt) | Server(v)<<hostAt }

// SetNode sets the state of the Node.
func (s *Server) SetNode(v NodeState) { *s = *s&^(3<<nodeAt) | Server(v)<<nodeAt }

// SetExcluded sets the stage of the exclusion from load balancers.
func (s *Server) SetExcluded(v Exclusion) { *s = *s&^(3<<excludedAt) | Server(v)<<excludedAt }

// SetRemoval sets the stage of the removal request.
func (s *Server) SetRemoval(v RemovalState) { *s = *s&^(3<<askedAt) | Server(v)<<askedAt }

// SetMember sets the state of the etcd member.
func (s *Server) SetMember(v MemberState) { *s = *s&^(3<<memberAt) | Server(v)<<memberAt }

// Listed reports whether etcd lists a member of the server.
func (s Server) Listed() bool { return s.Member() != NoMember }

// runsEtcd reports whether the etcd process runs.
func (s Server) runsEtcd() bool {
	return s.Host() == Up && s&(PodsStopped|EtcdFailed) == 0 && !s.stoppedByChange()
}

// hostDeletionPending reports whether the host may be deleted at any moment.
func (s Server) hostDeletionPending() bool {
	return s.Machine() == Deleting && !s.Has(PreTerminateHook)
}

// needsRepair reports whether the server does not recover without a repair.
func (s Server) needsRepair() bool {
	return s.Host() > Up || s&(PodsStopped|EtcdFailed|KubeletFailed|JoinTimedOut) != 0
}

// healthyVoter reports whether the member counts for quorum and runs.
func (s Server) healthyVoter() bool { return s.Member() == Voter && s.runsEtcd() }

// removalRequested reports whether RKE2 removes the member: because of the
// annotation, or because the Node was deleted.
func (s Server) removalRequested() bool {
	return s.Removal() != NotRequested || s.Node() == NoNode && s.Has(NodeRef)
}
