package environment

import "slices"

// Worlds returns every World that a first ObservedState may show. What an
// ObservedState does not show is taken for healthy unless there is a sign of a
// failure.
func (o *ObservedState) Worlds(may Budget) []World {
	begin := World{Replicas: o.View.Replicas, Surge: o.View.Surge, Initialized: o.View.Initialized, WholeDeleted: o.View.WholeDeleted, Paused: o.View.Paused, External: o.View.External, Operation: o.View.Operation, Placeholder: o.View.Placeholder, FaultsLeft: may}
	begin.InPlace = o.View.InPlace
	begin.MinorChange = o.View.MinorChange
	withClientPorts := begin
	withClientPorts.ClientPorts = true
	worlds := []World{begin, withClientPorts}
	for i, server := range o.View.Servers {
		if !server.Exists() {
			continue
		}
		if o.View.External && server.NodeRef {
			server.Member = Voter // the server has joined, which no source shows
		}
		var next []World
		for _, s := range server.Candidates() {
			for _, w := range worlds {
				w.Servers[i] = s
				next = append(next, w)
			}
		}
		worlds = next
	}
	for i := range worlds {
		worlds[i].AssumeRotation(o.View.Rotation)
		worlds[i].Normalize()
	}
	return worlds
}

// Distance returns how much a World differs from the ObservedState: the number of
// servers that look different, and the number of phases between them.
func (o *ObservedState) Distance(w *World) int {
	v := Look(w)
	n := 0
	sameSpec := v.Replicas == o.View.Replicas && v.Surge == o.View.Surge && v.Paused == o.View.Paused
	sameStage := v.Initialized == o.View.Initialized && v.WholeDeleted == o.View.WholeDeleted && v.Operation.recorded() == o.View.Operation.recorded()
	if o.of.has(Management) && (!sameSpec || !sameStage) {
		n++
	}
	if o.of.has(Management) && !v.WholeDeleted && v.Rotation.recorded() != o.View.Rotation.recorded() {
		n++
	}
	if o.of.has(EtcdItself) && !o.View.EtcdUnknown && v.Placeholder != o.View.Placeholder {
		n++
	}
	for i := range v.Servers {
		if s, seen := &v.Servers[i], &o.View.Servers[i]; *s != *seen && o.observed(s, seen) != o.observed(seen, seen) {
			n += 1 + max(0, towardsEnd(o.View.Servers[i].Server)-towardsEnd(v.Servers[i].Server))
		}
	}
	return n
}

// towardsEnd returns how far the deletion of a Machine has got. The wait for volumes does not count,
// because a deletion need not show that phase.
func towardsEnd(s Server) int {
	switch {
	case s.Machine == Staying:
		return 0
	case s.Machine == NoMachine:
		return 1 + int(DeletingNode)
	case s.Phase < WaitingForVolumes:
		return 1 + int(s.Phase)
	default:
		return int(s.Phase)
	}
}

// observed returns s with only those fields that the sources of the ObservedState could show for the server seen.
func (o *ObservedState) observed(s, seen *VisibleServer) VisibleServer {
	var out VisibleServer
	hasMachine := seen.Machine != NoMachine // hosts are known by their Machine alone, and so are Nodes
	if o.of.has(Management) {
		out.copyMachine(&s.Server)
		if !hasMachine {
			out.Host = Unprovisioned
			out.NodeRef = false
		}
		out.Provisioned = s.Provisioned && !seen.NodeRef      // status.nodeRef is set before the host is reported
		out.Outdated = s.Outdated && seen.Machine != Deleting // the template may be gone, and the Machine is not replaced again
	}
	nodeKnown := hasMachine && !o.View.WorkloadUnknown
	if o.of.has(Workload) && nodeKnown {
		out.copyNode(&s.Server)
		out.Inherited = s.Inherited && seen.Machine == Staying // the deletion hides the sign that earlier releases leave
		if seen.Inherited {
			out.Excluded = Included // the label may be that of the removed server
		}
	}
	if o.of.has(EtcdItself) && !o.View.EtcdUnknown {
		out.copyMember(&s.Server)
		out.Leader = s.Leader && o.View.reachesMember() // RKE2's supervisor lists members without their status
		if seen.Response == Responds {
			out.Response = s.Response // an unreachable member may be healthy
		}
	}
	membersKnown := o.View.External || !o.View.EtcdUnknown
	if o.of == everySource && nodeKnown && membersKnown {
		out.UnreachableLong = s.UnreachableLong
	}
	return out
}

func (v *View) reachesMember() bool {
	return slices.ContainsFunc(v.Servers[:], func(s VisibleServer) bool { return s.Response != NoPath })
}

// Split returns the part of the ObservedState that comes from some sources, and
// the part that comes from the others.
func (o *ObservedState) Split(first Sources) (earlier, later *ObservedState) {
	one, other := *o, *o
	one.of = first
	other.of = everySource &^ first
	return &one, &other
}
