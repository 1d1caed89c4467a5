package environment

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// ObservedState is a model.Observation in the terms of the model.
type ObservedState struct {
	View View
	// Names identify the servers. The name of an unmatched member is its ID.
	Names Names
	// of are the sources of the ObservedState.
	of Sources
}

// ErrNotModelled is returned for an Observation that the model can't express.
var ErrNotModelled = errors.New("the model can't express it")

// ObservedStateOf returns the ObservedState for an Observation. Servers keep the indices of
// the ObservedState before, which is nil for the first.
func ObservedStateOf(s *model.Observation, before *ObservedState) (*ObservedState, error) {
	if s.ControlPlane.Datastore == model.Inaccessible {
		return nil, fmt.Errorf("etcd that can't be reached: %w", ErrNotModelled)
	}
	out := &ObservedState{of: everySource, View: View{
		Replicas: uint8(s.ControlPlane.Replicas), Surge: uint8(s.ControlPlane.MaxSurge),
		Initialized: s.ControlPlane.Initialized, WholeDeleted: s.IsDeleted(),
		External: s.ControlPlane.Datastore == model.External, Paused: s.Cluster.Paused, EtcdUnknown: !s.Etcd.Members.Known, Placeholder: s.Etcd.Placeholder != 0,
	}}
	out.View.Operation = operationOf(s.Operation)
	out.View.InPlace = ModeOf(s.ControlPlane.InPlace)
	out.View.RolloutSnapshot = snapshotStateOf(s.RolloutSnapshot)
	out.View.Rotation = rotationOf(s.Rotation)
	for i := range s.Machines {
		m := &s.Machines[i]
		at, err := out.index(m.Name, before)
		if err != nil {
			return nil, err
		}
		out.View.Servers[at] = out.machine(s, m)
	}
	// etcd is reached through the workload cluster. If no Node could be read
	// either, the workload cluster is unknown.
	if !out.View.External {
		out.View.WorkloadUnknown = out.View.WorkloadUnknown || (out.View.EtcdUnknown && !anyNodeKnown(s))
	}
	for i := range s.Etcd.Members.Value {
		m := &s.Etcd.Members.Value[i]
		name := cmp.Or(unnamedOwner(s, m), out.nameOf(m, before))
		at, err := out.index(name, before)
		if err != nil {
			return nil, err
		}
		out.View.Servers[at].addMember(m)
		out.Names.Member[at] = m.ID
	}
	return out, nil
}

// unnamedOwner returns the Machine of a member that has not started, if only
// one Machine is possible: the infrastructure provider has not reported the
// address by which the member is matched. The result is empty for any other
// member.
func unnamedOwner(s *model.Observation, member *model.Member) string {
	if member.Machine != "" || member.Started() {
		return ""
	}
	name := ""
	for i := range s.Machines {
		m := &s.Machines[i]
		if _, listed := s.MemberOf(m.Name); listed || m.InfrastructureReady || m.NodeName != "" {
			continue
		}
		if name != "" {
			return ""
		}
		name = m.Name
	}
	return name
}

func anyNodeKnown(s *model.Observation) bool {
	return slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return m.Node.Known })
}

// nameOf returns the name of the member's server: that of its Machine, or the
// previous one if the Machine is gone.
func (o *ObservedState) nameOf(m *model.Member, before *ObservedState) string {
	if m.Machine != "" {
		return m.Machine
	}
	if before != nil {
		if i := slices.Index(before.Names.Member[:], m.ID); i >= 0 && m.ID != 0 && o.Names.Machine[i] == "" {
			return before.Names.Machine[i]
		}
	}
	return fmt.Sprintf("member %x", m.ID)
}

// index returns the index of a server: the current one, the previous one, or a
// free one.
func (o *ObservedState) index(name string, before *ObservedState) (int, error) {
	names, previous := &o.Names.Machine, &[MaxServers]string{}
	if before != nil {
		previous = &before.Names.Machine
	}
	for _, known := range []*[MaxServers]string{names, previous} {
		if i := slices.Index(known[:], name); i >= 0 {
			names[i] = name
			return i, nil
		}
	}
	for i := range names {
		if names[i] == "" && previous[i] == "" {
			names[i] = name
			return i, nil
		}
	}
	return 0, fmt.Errorf("more than %d servers: %w", MaxServers, ErrNotModelled)
}

// machine returns what the Observation shows of a Machine and its Node.
func (o *ObservedState) machine(s *model.Observation, m *model.Machine) VisibleServer {
	out := Server{Machine: Staying}
	if m.Deleting {
		out.Machine = Deleting
		out.Phase = phaseOf(m.Phase)
	}
	out.PreDrainHook = m.PreDrainHook
	out.PreTerminateHook = m.PreTerminateHook
	out.ForeignHook = len(m.ForeignPreTerminate) > 0
	out.Outdated = !m.UpToDate()
	out.Provisioned = m.InfrastructureReady
	out.Marked = m.Unhealthy != nil && !m.Deleting
	out.DrainSkipped = m.DrainSkipped
	out.Superseded = m.Superseded
	out.Paused = m.Paused
	out.Restored = m.Restored
	out.Forgotten = m.MemberForgotten
	out.UnreachableLong = m.UnreachableFor >= model.FailureAfter
	out.NodeRef = m.NodeName != ""
	out.Inherited = m.InheritedNode != ""
	out.Called = s.Rotation != nil && s.Rotation.Attempt.Machine == m.Name
	o.addChange(&out, m)
	_, listed := s.MemberOf(m.Name)
	hasJoined := m.NodeName != "" || listed
	out.JoinTimedOut = m.InfrastructureReady && !hasJoined && m.SeenFor >= model.JoinTime
	switch {
	case m.NodeName == "":
	case !m.Node.Known:
		o.View.WorkloadUnknown = true
	case m.Node.Value.Exists:
		addNode(&out, s, &m.Node.Value)
		if s.Etcd.Members.Known && !listed {
			out.Removal = NotRequested // some releases of RKE2 keep the annotation
		}
	}
	if m.HostGone().IsYes() {
		out.Host = Deleted
	}
	return VisibleServer{out}
}

// phaseOf returns the phase in the terms of the model.
func phaseOf(p model.Phase) Phase {
	if p == model.PhaseDeletingBootstrap || p == model.PhaseDeletionCompleted {
		return DeletingNode
	}
	return Phase(max(0, slices.Index(phases[:], p)))
}

// addNode adds what the Observation shows of a Node.
func addNode(out *Server, s *model.Observation, n *model.Node) {
	switch n.Ready {
	case model.ConditionTrue:
		out.Node = Ready
	case model.ConditionFalse:
		out.Node = NotReady
	case model.ConditionUnknown:
		out.Node = Unknown
	}
	switch {
	case !n.Excluded:
	case n.ExcludedFor >= s.ControlPlane.LoadBalancerSettle:
		out.Excluded = Settled
	default:
		out.Excluded = JustExcluded
	}
	switch {
	case !n.RemovalRequested:
	case n.RemovalRequestedFor >= plan.RemovalTimeout:
		out.Removal = RemovalTimeoutPassed
	default:
		out.Removal = Requested
	}
}

// addMember adds what the Observation shows of a member. Of two members of one Machine, the more advanced one counts.
func (s *VisibleServer) addMember(m *model.Member) {
	state := Unstarted
	switch {
	case m.Voter():
		state = Voter
	case m.Started():
		state = Learner
	}
	s.Member = max(s.Member, state)
	s.Leader = s.Leader || m.Leader
	s.Unmatched = s.Unmatched || m.UnmatchedFor >= plan.UnmatchedGrace
	staying := *m
	staying.HostDeletionPending = false // such a member still responds
	switch {
	case !m.Answers.Known:
	case m.Answers.Value && staying.Healthy():
		s.Response = max(s.Response, Responds)
	default:
		s.Response = Fails
	}
}

// Candidates returns the servers that look like this one: a healthy server
// first, then the failures that have the same signs.
func (s VisibleServer) Candidates() []Server {
	well := s.Server
	well.Response = NoPath
	well.assumeTask()
	well.Joined = well.Listed() || well.NodeRef
	if well.Host != Deleted && (well.Provisioned || well.Listed()) {
		well.Host = Up
	}
	neverRegistered := well.Node == NoNode && !well.NodeRef
	if well.Host != Up || well.Node == Ready || neverRegistered {
		return []Server{well}
	}
	stopped := well
	stopped.PodsStopped = true
	return []Server{well, well.after(HostStalls), well.after(HostFails), stopped, well.after(EtcdFails), well.after(KubeletFails)}
}

func (s Server) after(fault Kind) Server {
	s.suffer(fault)
	return s
}
