package environment

import (
	"errors"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Sighting is a model.Observation in the terms of the model.
type Sighting struct {
	View View
	// Names identify the servers. The name of an unmatched member is its ID.
	Names Names
	// of are the sources of the Sighting.
	of Sources
}

// ErrNotModelled is returned for an Observation that the model can't express.
var ErrNotModelled = errors.New("the model has no place for it")

// SightingOf returns the Sighting for an Observation. Servers keep the indices of
// the Sighting before, which is nil for the first.
func SightingOf(s *model.Observation, before *Sighting) (*Sighting, error) {
	if s.ControlPlane.Datastore == model.Inaccessible {
		return nil, fmt.Errorf("etcd that can't be reached: %w", ErrNotModelled)
	}
	out := &Sighting{of: everySource, View: View{
		Replicas: uint8(s.ControlPlane.Replicas), Surge: uint8(s.ControlPlane.MaxSurge),
		Initialized: s.ControlPlane.Initialized, WholeDeleted: s.ControlPlane.Deleting || s.Cluster.Deleting,
		External: s.ControlPlane.Datastore == model.External, Paused: s.Cluster.Paused, EtcdUnknown: !s.Etcd.Members.Known, Placeholder: s.Etcd.Placeholder != 0,
	}}
	out.View.Operation, out.View.InPlace = operationOf(s.Operation), ModeOf(s.ControlPlane.InPlace)
	out.View.RolloutSnapshot, out.View.Rotation = snapshotStateOf(s.RolloutSnapshot), rotationOf(s.Rotation)
	for i := range s.Machines {
		m := &s.Machines[i]
		at, err := out.place(m.Name, before)
		if err != nil {
			return nil, err
		}
		out.View.Servers[at] = out.machine(s, m)
	}
	// etcd is reached through the workload cluster. If no Node could be read
	// either, the workload cluster is unknown.
	if !out.View.External {
		out.View.WorkloadUnknown = out.View.WorkloadUnknown || out.View.EtcdUnknown && !anyNodeKnown(s)
	}
	for i := range s.Etcd.Members.Value {
		m := &s.Etcd.Members.Value[i]
		name, sight := out.nameOf(m, before), visibleMember(m)
		if owner := unnamedOwner(s, m); owner != "" {
			name = owner
		}
		at, err := out.place(name, before)
		if err != nil {
			return nil, err
		}
		out.View.Servers[at] |= sight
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
	for i := range s.Machines {
		if s.Machines[i].Node.Known {
			return true
		}
	}
	return false
}

// nameOf returns the name of the member's server: that of its Machine, or the
// former one if the Machine is gone.
func (o *Sighting) nameOf(m *model.Member, before *Sighting) string {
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

// place returns the index of a server: the current one, the former one, or a
// free one.
func (o *Sighting) place(name string, before *Sighting) (int, error) {
	names, former := &o.Names.Machine, &[MaxServers]string{}
	if before != nil {
		former = &before.Names.Machine
	}
	for _, known := range []*[MaxServers]string{names, former} {
		if i := slices.Index(known[:], name); i >= 0 {
			names[i] = name
			return i, nil
		}
	}
	for i := range names {
		if names[i] == "" && former[i] == "" {
			names[i] = name
			return i, nil
		}
	}
	return 0, fmt.Errorf("more than %d servers: %w", MaxServers, ErrNotModelled)
}

// machine returns what the Observation shows of a Machine and its Node.
func (o *Sighting) machine(s *model.Observation, m *model.Machine) VisibleServer {
	out := Server(0)
	out.SetMachine(Staying)
	if m.Deleting {
		out.SetMachine(Deleting)
		out.SetPhase(phaseOf(m.Phase))
	}
	flag(&out, PreDrainHook, m.PreDrainHook)
	flag(&out, PreTerminateHook, m.PreTerminateHook)
	flag(&out, ForeignHook, len(m.ForeignPreTerminate) > 0)
	flag(&out, Outdated, !m.UpToDate())
	flag(&out, Provisioned, m.InfrastructureReady)
	flag(&out, Marked, m.Unhealthy != nil && !m.Deleting)
	flag(&out, DrainSkipped, m.DrainSkipped)
	flag(&out, Superseded, m.Superseded)
	flag(&out, Paused, m.Paused)
	flag(&out, Restored, m.Restored)
	flag(&out, Forgotten, m.MemberForgotten)
	flag(&out, UnreachableLong, m.UnreachableFor >= model.FailureAfter)
	flag(&out, NodeRef, m.NodeName != "")
	flag(&out, RestartDue, m.RestartDue)
	flag(&out, Called, s.Rotation != nil && s.Rotation.Attempt.Machine == m.Name)
	o.addChange(&out, m)
	_, listed := s.MemberOf(m.Name)
	flag(&out, JoinTimedOut, m.InfrastructureReady && m.NodeName == "" && !listed && m.SeenFor >= model.JoinTime)
	switch {
	case m.NodeName == "":
	case !m.Node.Known:
		o.View.WorkloadUnknown = true
	case m.Node.Value.Exists:
		addNode(&out, s, &m.Node.Value)
		if s.Etcd.Members.Known && !listed {
			out.SetRemoval(NotRequested) // some releases of RKE2 keep the annotation
		}
	}
	sight := VisibleServer(out)
	if m.HostGone() {
		sight |= hostDeleted
	}
	return sight
}

// flag sets a flag if on is true.
func flag(s *Server, f Server, on bool) {
	if on {
		s.Set(f)
	}
}

// phaseOf returns the phase in the terms of the model. Waiting for volumes is
// part of Draining.
func phaseOf(p model.Phase) Phase {
	switch p {
	case model.PhaseWaitingForPreDrain:
		return WaitingForPreDrain
	case model.PhaseDraining, model.PhaseWaitingForVolumes:
		return Draining
	case model.PhaseWaitingForPreTerm:
		return WaitingForPreTerminate
	case model.PhaseDeletingInfra:
		return DeletingHost
	case model.PhaseDeletingBootstrap, model.PhaseDeletingNode, model.PhaseDeletionCompleted:
		return DeletingNode
	default:
		return NotBegun
	}
}

// addNode adds what the Observation shows of a Node.
func addNode(out *Server, s *model.Observation, n *model.Node) {
	switch n.Ready {
	case model.ConditionTrue:
		out.SetNode(Ready)
	case model.ConditionFalse:
		out.SetNode(NotReady)
	case model.ConditionUnknown:
		out.SetNode(Unknown)
	}
	switch {
	case !n.Excluded:
	case n.ExcludedFor >= s.ControlPlane.LoadBalancerSettle:
		out.SetExcluded(Settled)
	default:
		out.SetExcluded(JustExcluded)
	}
	if !n.RemovalRequested {
		return
	}
	switch {
	case n.RemovalRequestedFor >= plan.RemovalTimeout:
		out.SetRemoval(RemovalTimeoutPassed)
	default:
		out.SetRemoval(Requested)
	}
}

// visibleMember returns what the Observation shows of a member.
func visibleMember(m *model.Member) VisibleServer {
	out := Server(0)
	switch {
	case m.Voter():
		out.SetMember(Voter)
	case m.Started():
		out.SetMember(Learner)
	default:
		out.SetMember(Unstarted)
	}
	flag(&out, Leader, m.Leader)
	flag(&out, Unmatched, m.UnmatchedFor >= plan.UnmatchedGrace)
	staying := *m
	staying.HostDeletionPending = false // such a member still responds
	sight := VisibleServer(out)
	switch {
	case !m.Answers.Known:
	case m.Answers.Value && staying.Healthy():
		sight |= VisibleServer(Responds) << responseAt
	default:
		sight |= VisibleServer(Fails) << responseAt
	}
	return sight
}

// Candidates returns the servers that look like this one: a healthy server
// first, then the failures that have the same signs.
func (s VisibleServer) Candidates() []Server {
	well := s.Server()
	well.assumeTask()
	flag(&well, Joined, well.Listed() || well.Has(NodeRef))
	switch {
	case s&hostDeleted != 0:
		well.SetHost(Deleted)
	case well.Has(Provisioned) || well.Listed():
		well.SetHost(Up)
	default:
	}
	if well.Host() != Up || well.Node() == Ready || well.Node() == NoNode && !well.Has(NodeRef) {
		return []Server{well}
	}
	out := []Server{well}
	for _, host := range []HostState{Unresponsive, Failed} {
		other := well
		other.SetHost(host)
		out = append(out, other)
	}
	for _, f := range []Server{PodsStopped, EtcdFailed, KubeletFailed} {
		out = append(out, well|f)
	}
	return out
}
