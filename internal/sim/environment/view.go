package environment

// VisibleServer is what Drover sees of one server: the Response, and the fields that the methods below copy.
type VisibleServer struct{ Server }

// copyMachine copies what the Machine and its infrastructure machine show.
func (s *Server) copyMachine(from *Server) {
	s.Machine = from.Machine
	s.Claim = from.Claim
	s.Phase = from.Phase
	s.PreDrainHook = from.PreDrainHook
	s.PreTerminateHook = from.PreTerminateHook
	s.ForeignHook = from.ForeignHook
	s.Outdated = from.Outdated
	s.Provisioned = from.Provisioned
	s.NodeRef = from.NodeRef
	s.Paused = from.Paused
	s.Marked = from.Marked
	s.JoinTimedOut = from.JoinTimedOut
	s.Restored = from.Restored
	s.Record = from.Record
	if from.Host == Deleted {
		s.Host = Deleted
	}
}

// copyNode copies what the workload cluster shows.
func (s *Server) copyNode(from *Server) {
	s.Node = from.Node
	s.HoldsAddress = from.HoldsAddress
	s.Excluded = from.Excluded
	s.Removal = from.Removal
}

// copyMember copies what etcd shows.
func (s *Server) copyMember(from *Server) {
	s.Member = from.Member
	s.Leader = from.Leader
	s.Unmatched = from.Unmatched
}

// copyDerived copies what Drover concludes. Of these fields, a replay compares only UnreachableLong and Inherited.
func (s *Server) copyDerived(from *Server) {
	s.DrainSkipped = from.DrainSkipped && from.Phase == WaitingForPreTerminate
	s.UnreachableLong = from.UnreachableLong
	s.Forgotten = from.Forgotten
	s.Inherited = from.Inherited
	s.ComponentFailed = from.ComponentFailed
	s.Superseded = from.Superseded
	s.NeedsReplacement = from.NeedsReplacement
	s.Undesired = from.Undesired
	s.Overdue = from.Overdue
	s.RemediationAllowed = from.RemediationAllowed
	s.Purpose = from.Purpose
	s.RestoresOnFailure = from.RestoresOnFailure
	s.RebootDue = from.RebootDue
	s.RenewalDue = from.RenewalDue
	s.OnlyRenews = from.OnlyRenews
	s.AfterRevert = from.AfterRevert
	s.RestartDue = from.RestartDue
	s.Called = from.Called
}

// Response is the result of a status call to a member.
type Response uint8

// The results: the member is unreachable, is healthy, or is not healthy.
const (
	NoPath Response = iota
	Responds
	Fails
)

// see fills an empty VisibleServer with what Drover sees of a server.
func (w *World) see(out *VisibleServer, s *Server) {
	out.copyMachine(s)
	out.copyDerived(s)
	if !s.nodeRefPending() {
		out.copyNode(s)
	}
	if !w.membersHidden() {
		out.copyMember(s)
	}
	out.Response = w.response(*s)
}

// response returns the result of a status call. A member is reached through the
// kubelet of its Node, or by its client port.
func (w *World) response(s Server) Response {
	kubeletAnswers := !s.KubeletFailed && s.Node != NotReady && s.Defect != NoAPIServer
	nodeIsKnown := s.Node != NoNode && (!s.nodeRefPending() || s.lacksProviderID())
	byNode := nodeIsKnown && (kubeletAnswers || w.ClientPorts)
	hasOnlyAddress := s.Provisioned && !s.NodeRef
	byAddress := w.ClientPorts && hasOnlyAddress && s.healthyVoter()
	switch {
	case w.membersHidden(), !s.Listed(), s.Host != Up, !byNode && !byAddress:
		return NoPath
	case s.runsEtcd():
		return Responds
	default:
		return Fails
	}
}

// reachable reports whether the kubelet or the etcd member gives a sign of
// life.
func (w *World) reachable(s Server) bool {
	return s.nodeReports() || w.response(s) == Responds
}

// View is what Drover sees of a World.
type View struct {
	Servers         [MaxServers]VisibleServer
	Replicas, Surge uint8
	Initialized     bool
	WholeDeleted    bool
	Paused          bool
	FromBackup      bool
	// External is true when Drover sees no members. Inaccessible is true when
	// there are members all the same.
	External, Inaccessible bool
	// Operation and RolloutSnapshot are as in a World.
	Operation       Operation
	RolloutSnapshot SnapshotState
	// Rotation is the visible part of the rotation.
	Rotation Rotation
	// Survivors is for the restore of a member.
	Survivors Survivors
	// Firewall, Placeholder and VersionLowered are as in a World.
	Firewall, Placeholder, VersionLowered bool
	// InPlace, MinorChange, Held and ManagesItself are as in a World.
	InPlace                          Mode
	MinorChange, Held, ManagesItself bool
	// Worker, Schedule and PreviousNode are as in a World.
	Worker       DueWorker
	Schedule     Schedule
	PreviousNode PreviousNode
	// Endpoint is the visible part of the Endpoint.
	Endpoint VisibleEndpoint
	// EtcdUnknown and WorkloadUnknown are true when the source could not be
	// read.
	EtcdUnknown, WorkloadUnknown bool
	// PodsUnknown is true when the static pods could not be read.
	PodsUnknown bool
	// ReadFailsOnce is true if what is unknown could be read a moment ago.
	ReadFailsOnce bool
}

// Look returns the View of a World. Without a leader, no member is healthy. The
// member list comes only from a reachable voter.
func Look(w *World) View {
	v := View{
		Replicas: w.Replicas, Surge: w.Surge, Initialized: w.Initialized, WholeDeleted: w.WholeDeleted, Paused: w.Paused, External: w.membersHidden(),
		Inaccessible: w.Inaccessible, Operation: w.Operation, RolloutSnapshot: w.RolloutSnapshot, Firewall: w.Firewall, Placeholder: w.Placeholder,
		VersionLowered: w.VersionLowered, InPlace: w.InPlace, MinorChange: w.MinorChange, Held: w.Held, Schedule: w.Schedule, PreviousNode: w.PreviousNode,
		FromBackup: w.FromBackup, Worker: w.Worker, ManagesItself: w.ManagesItself,
	}
	leaderless := w.Leader() < 0
	v.EtcdUnknown = true
	for i := range w.Servers {
		s := &w.Servers[i]
		if !s.Exists() {
			continue
		}
		state := &v.Servers[i]
		w.see(state, s)
		if state.Response == Responds && s.Member == Voter && s.Node != NoNode {
			v.EtcdUnknown = false
		}
		if state.Response == Responds && leaderless {
			state.Response = Fails
		}
	}
	if !w.Quorum() || w.changeStoppedAPI() {
		v.EtcdUnknown = true
		v.WorkloadUnknown = true
	}
	w.lookAtEndpoint(&v)
	w.lookAtOperation(&v)
	w.lookAtRotation(&v)
	return v
}

// Sources are the sources of a View.
type Sources uint8

// The sources. Each may be outdated independent of the others.
const (
	Management Sources = 1 << iota
	Workload
	EtcdItself
	// StaticPods and OneMember are the parts of Workload and EtcdItself that can be unread alone.
	StaticPods
	OneMember
	everySource = Management | Workload | EtcdItself
)

func (s Sources) has(source Sources) bool { return s&source != 0 }
