package environment

// VisibleServer is what Drover sees of one server. The bits have the positions
// of a Server.
type VisibleServer uint64

// The sources of a View, which are read one after the other.
const (
	// fromManagement: the Machine and its infrastructure machine.
	fromManagement = 3<<machineAt | 7<<phaseAt | hostDeleted |
		VisibleServer(PreDrainHook|PreTerminateHook|ForeignHook|Outdated|Provisioned|NodeRef|Paused|Marked|JoinTimedOut|Restored) | 15<<recordAt
	// fromWorkload: the Node.
	fromWorkload = 7<<nodeAt | 3<<excludedAt | 3<<askedAt
	// fromEtcd: the member list, and the status of each member.
	fromEtcd = 3<<memberAt | 3<<responseAt | VisibleServer(Leader|Unmatched)
	// visibleBits are all bits. UnreachableLong and Forgotten depend on two sources. Replays
	// do not compare the other flags.
	visibleBits = fromManagement | fromWorkload | fromEtcd | VisibleServer(UnreachableLong|Forgotten|DrainSkipped|ComponentFailed|Superseded|Obstacle|recordFlags|RestartDue|Called)
)

// hostDeleted has the position of the host.
const hostDeleted VisibleServer = 1 << hostAt

// Response is the result of a status call to a member.
type Response uint8

// The results: the member is unreachable, is healthy, or is not healthy.
const (
	NoPath Response = iota
	Responds
	Fails
)

// visible returns what Drover sees of a server. A member is reached through the
// kubelet of its Node, or by its client port.
func (w *World) visible(s Server) VisibleServer {
	out := VisibleServer(s) & visibleBits &^ (7<<hostAt | 3<<responseAt)
	if s.Host() == Deleted {
		out |= hostDeleted
	}
	if s.nodeRefPending() {
		out &^= fromWorkload
	}
	if s.Phase() != WaitingForPreTerminate {
		out &^= VisibleServer(DrainSkipped)
	}
	kubeletAnswers := !s.Has(KubeletFailed) && s.Node() != NotReady && s.Defect() != NoAPIServer
	byNode := s.Node() != NoNode && !s.nodeRefPending() && (kubeletAnswers || w.ClientPorts)
	byAddress := w.ClientPorts && s.Has(Provisioned) && !s.Has(NodeRef) && s.Member() == Voter && s.runsEtcd()
	switch {
	case w.membersHidden():
		out &^= fromEtcd
	case !s.Listed() || !byNode && !byAddress || s.Host() != Up:
	case s.runsEtcd():
		out |= VisibleServer(Responds) << responseAt
	default:
		out |= VisibleServer(Fails) << responseAt
	}
	return out
}

// reachable reports whether the kubelet or the etcd member gives a sign of
// life.
func (w *World) reachable(s Server) bool {
	return s.Node() == Ready || s.Node() == NotReady || w.visible(s).Response() == Responds
}

// Server returns the part of a Server that Drover sees.
func (s VisibleServer) Server() Server { return Server(s &^ (7<<hostAt | 3<<responseAt)) }

// Response returns the result of the status call to the member.
func (s VisibleServer) Response() Response { return Response(s >> responseAt & 3) }

// View is what Drover sees of a World.
type View struct {
	Servers         [MaxServers]VisibleServer
	Replicas, Surge uint8
	Initialized     bool
	WholeDeleted    bool
	Paused          bool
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
	// InPlace, MinorChange and Held are as in a World.
	InPlace           Mode
	MinorChange, Held bool
	// Turn is as in a World.
	Turn Turn
	// Endpoint is the visible part of the Endpoint.
	Endpoint VisibleEndpoint
	// EtcdUnknown and WorkloadUnknown are true when the source could not be
	// read.
	EtcdUnknown, WorkloadUnknown bool
}

// Look returns the View of a World. Without a leader, no member is healthy. The
// member list comes only from a reachable voter.
func Look(w *World) View {
	v := View{
		Replicas: w.Replicas, Surge: w.Surge, Initialized: w.Initialized, WholeDeleted: w.WholeDeleted, Paused: w.Paused, External: w.membersHidden(),
		Inaccessible: w.Inaccessible, Operation: w.Operation, RolloutSnapshot: w.RolloutSnapshot, Firewall: w.Firewall, Placeholder: w.Placeholder,
		VersionLowered: w.VersionLowered, InPlace: w.InPlace, MinorChange: w.MinorChange, Held: w.Held, Turn: w.Turn,
	}
	leaderless := w.Leader() < 0
	v.EtcdUnknown = true
	for i, s := range w.Servers {
		if s == 0 {
			continue
		}
		sight := w.visible(s)
		if sight.Response() == Responds && s.Member() == Voter && s.Node() != NoNode {
			v.EtcdUnknown = false
		}
		if sight.Response() == Responds && leaderless {
			sight = sight&^(3<<responseAt) | VisibleServer(Fails)<<responseAt
		}
		v.Servers[i] = sight
	}
	if !w.Quorum() || w.changeStoppedAPI() {
		v.EtcdUnknown, v.WorkloadUnknown = true, true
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
	everySource = Management | Workload | EtcdItself
)

func (s Sources) bits() VisibleServer {
	var out VisibleServer
	if s&Management != 0 {
		out |= fromManagement
	}
	if s&Workload != 0 {
		out |= fromWorkload
	}
	if s&EtcdItself != 0 {
		out |= fromEtcd
	}
	return out
}
