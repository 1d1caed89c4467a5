package environment

import "github.com/drover-project/drover/internal/model"

// Server is one server with its Machine, host, Node and etcd member. The zero
// Server does not exist. A server without a Machine exists as long as a member
// remains.
type Server struct {
	Machine MachineState
	Claim   Claim
	Phase   Phase
	Host    HostState
	Node    NodeState
	// HoldsAddress: the server's kube-vip holds the Lease for the virtual IP.
	HoldsAddress bool
	Excluded     Exclusion
	Removal      RemovalState
	Member       MemberState
	// Response is set only in a VisibleServer. In a World, the other fields decide the response.
	Response Response
	// Generation is what RKE2 has in memory. RKE2 reads the datastore only at its start.
	Generation Generation

	// PreDrainHook and PreTerminateHook: Drover's hooks are set on the Machine.
	PreDrainHook     bool
	PreTerminateHook bool
	// ForeignHook: a pre-terminate hook of another owner is set on the Machine.
	ForeignHook bool
	// Outdated: the Machine differs from the spec.
	Outdated bool
	// Provisioned: the infrastructure provider reports the host.
	Provisioned bool
	// NodeRef: status.nodeRef of the Machine is set.
	NodeRef bool
	// Inherited: the Machine has the Node of a removed server. NodeRef follows when the server runs on that Node.
	Inherited bool
	// Paused: no controller may change the Machine.
	Paused bool
	// Marked: a MachineHealthCheck requests a replacement.
	Marked bool
	// DrainSkipped: the deletion has reached the pre-terminate hook without a
	// complete drain. The Machine controller does not drain until Drover releases
	// the pre-drain hook.
	DrainSkipped bool
	// JoinTimedOut: model.JoinTime has passed, and the server has not joined.
	JoinTimedOut bool
	// Joined: the server had an etcd member. RKE2 never joins a second time.
	Joined bool
	// PodsStopped: RKE2 has stopped the static pods, including etcd and the API
	// server.
	PodsStopped bool
	// KubeletFailed: the kubelet has failed for good, and the host runs.
	KubeletFailed bool
	// EtcdFailed: etcd does not start any more, and the host runs.
	EtcdFailed bool
	// Terminating: a user has deleted the Node, which remains until RKE2 has
	// removed the member.
	Terminating bool
	// Leader: the member is the leader.
	Leader bool
	// UnreachableLong: Drover has observed for model.FailureAfter that the
	// server is unreachable.
	UnreachableLong bool
	// Unmatched: Drover has found no Machine for the member for
	// plan.UnmatchedGrace.
	Unmatched bool
	// Restored: the server starts with the data of the current restore.
	Restored bool
	// Forgotten: etcd was reset by hand and does not list the member any more. The
	// server can join again.
	Forgotten bool
	// ComponentFailed: the scheduler or the controller manager crashes.
	ComponentFailed bool
	// MatchedSpec: the Machine was up-to-date before a bad change.
	MatchedSpec bool
	// Superseded: the Machine was created for a change that is reverted.
	Superseded bool
	// PreviousRestored: the server starts with the data of a restore that is superseded.
	PreviousRestored bool
	// Ahead: the member has newer data than the copy of the current restore.
	Ahead bool

	// The next fields belong to a change in place.

	// NeedsReplacement: the Machine differs in a field that needs a replacement.
	NeedsReplacement bool
	// Undesired: the Record does not lead to the current spec.
	Undesired bool
	// Overdue: the preparation or the restart takes too long.
	Overdue bool
	// RemediationAllowed: MachineHealthChecks may mark the restarting Machine again.
	RemediationAllowed bool
	Record             ChangeState
	Task               Task
	// OtherDefect is the defect of the state that the host does not run: the prepared
	// state before the switch, and the previous state afterwards.
	OtherDefect Defect

	// Purpose is what the Record is for, as recorded returns it.
	Purpose model.RestartPurpose
	// RestoresOnFailure: the host restores its snapshot if the change fails.
	RestoresOnFailure bool
	// RebootDue: a user has requested a reboot, and the host has not booted since.
	RebootDue bool
	// RenewalDue: the certificates expire soon. Outdated is only about the spec. A change in place renews them too.
	RenewalDue bool
	// OnlyRenews: the Record is a renewal, and leaves the spec of the server as it is.
	OnlyRenews bool
	// AfterRevert: the Record is a renewal or a restore, and the host has reverted the change to the current spec before.
	AfterRevert bool
	// RestartDue: the server has to restart in this round of a rotation. A Record of such a
	// server is that restart, unless the Record is Undesired.
	RestartDue bool
	// Called: the server got the last call of this round.
	Called bool
	// HasNewToken: RKE2 finds the new token on the host when RKE2 starts.
	HasNewToken bool

	// Defect is the defect of the state that the host runs.
	Defect Defect
}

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

// The phases, in the order of the Machine controller.
const (
	NotBegun Phase = iota
	WaitingForPreDrain
	Draining
	WaitingForVolumes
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

// Exists reports whether anything is left of the server.
func (s *Server) Exists() bool {
	return s.Machine != NoMachine || s.Listed() || s.Node != NoNode || s.NodeRef
}

// newServer returns a server whose Machine Drover has just created.
func newServer() Server { return Server{Machine: Staying, PreDrainHook: true, PreTerminateHook: true} }

// hasHook reports whether the Machine has at least one of Drover's hooks.
func (s *Server) hasHook() bool { return s.PreDrainHook || s.PreTerminateHook }

// hasBothHooks reports whether the Machine has Drover's pre-drain and pre-terminate hook.
func (s *Server) hasBothHooks() bool { return s.PreDrainHook && s.PreTerminateHook }

// hostMayRun reports whether the host is up, or is unresponsive and may come back.
func (s *Server) hostMayRun() bool { return s.Host == Up || s.Host == Unresponsive }

// nodeReports reports whether the Node exists and shows a recent status of its kubelet.
func (s *Server) nodeReports() bool { return s.Node == Ready || s.Node == NotReady }

// nodeGone reports whether the Machine refers to a Node that no longer exists.
func (s *Server) nodeGone() bool { return s.Node == NoNode && s.NodeRef }

// etcdEnded reports whether etcd has stopped permanently, regardless of the state of the host.
func (s *Server) etcdEnded() bool { return s.PodsStopped || s.EtcdFailed }

// joinIsOver reports whether RKE2 makes no further attempt to join.
func (s *Server) joinIsOver() bool { return s.Joined || s.JoinTimedOut || s.PodsStopped }

// held reports whether a pre-terminate hook keeps the host from its deletion.
func (s *Server) held() bool {
	return s.Phase == WaitingForPreTerminate && (s.PreTerminateHook || s.ForeignHook)
}

// released reports whether the deletion of the host is the next step of the Machine controller.
func (s *Server) released() bool { return s.Phase == WaitingForPreTerminate && !s.held() }

// matched reports whether Drover can match the member to its Machine: by name
// as soon as the member has started, and before that by an address that the
// infrastructure provider reports.
func (s *Server) matched() bool {
	return s.Machine != NoMachine && s.Claim == Owned && (s.Member != Unstarted || s.Provisioned)
}

// nodeTerminating reports whether the Node is deleted and still exists.
func (s *Server) nodeTerminating() bool {
	return s.Terminating && s.Node != NoNode
}

// Listed reports whether etcd lists a member of the server.
func (s *Server) Listed() bool { return s.Member != NoMember }

// runsEtcd reports whether the etcd process runs.
func (s *Server) runsEtcd() bool {
	return s.Host == Up && !s.etcdEnded() && !s.stoppedByChange()
}

// hostDeletionPending reports whether the host may be deleted at any moment.
func (s *Server) hostDeletionPending() bool {
	return s.Machine == Deleting && !s.PreTerminateHook
}

// needsRepair reports whether the server does not recover without a repair.
func (s *Server) needsRepair() bool {
	return s.Host > Up || s.PodsStopped || s.EtcdFailed || s.KubeletFailed || s.JoinTimedOut
}

// healthyVoter reports whether the member counts for quorum and runs.
func (s *Server) healthyVoter() bool { return s.Member == Voter && s.runsEtcd() }

// removalRequested reports whether RKE2 removes the member: because of the
// annotation, or because the Node was deleted.
func (s *Server) removalRequested() bool {
	return s.Removal != NotRequested || s.nodeGone()
}
