package environment

import "slices"

// Worlds returns every World that a first Sighting may show. What an
// Sighting does not show is taken for healthy unless there is a sign of a
// failure.
func (o *Sighting) Worlds(may Budget) []World {
	begin := World{Replicas: o.View.Replicas, Surge: o.View.Surge, Initialized: o.View.Initialized, WholeDeleted: o.View.WholeDeleted, Paused: o.View.Paused, External: o.View.External, Operation: o.View.Operation, Placeholder: o.View.Placeholder, FaultsLeft: may}
	begin.InPlace, begin.MinorChange = o.View.InPlace, o.View.MinorChange
	withClientPorts := begin
	withClientPorts.ClientPorts = true
	worlds := []World{begin, withClientPorts}
	for i, server := range o.View.Servers {
		if server == 0 {
			continue
		}
		if o.View.External && server.Server().Has(NodeRef) {
			server |= VisibleServer(Voter) << memberAt // the server has joined, which no source shows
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

// Distance returns how much a World differs from the Sighting: the number of
// servers that look different, and the number of phases between them.
func (o *Sighting) Distance(w *World) int {
	v := Look(w)
	n := 0
	if o.of&Management != 0 && (v.Replicas != o.View.Replicas || v.Surge != o.View.Surge || v.Initialized != o.View.Initialized || v.WholeDeleted != o.View.WholeDeleted || v.Paused != o.View.Paused || v.Operation.recorded() != o.View.Operation.recorded()) {
		n++
	}
	if o.of&Management != 0 && !v.WholeDeleted && v.Rotation.recorded() != o.View.Rotation.recorded() {
		n++
	}
	if o.of&EtcdItself != 0 && !o.View.EtcdUnknown && v.Placeholder != o.View.Placeholder {
		n++
	}
	for i := range v.Servers {
		if (v.Servers[i]^o.View.Servers[i])&o.visible(i) != 0 {
			n += 1 + max(0, towardsEnd(o.View.Servers[i].Server())-towardsEnd(v.Servers[i].Server()))
		}
	}
	return n
}

// towardsEnd returns how far the deletion of a Machine has got.
func towardsEnd(s Server) int {
	switch s.Machine() {
	case Staying:
		return 0
	case Deleting:
		return 1 + int(s.Phase())
	default:
		return 2 + int(DeletingNode)
	}
}

// visible returns the bits of a server that were observed. An unreachable
// member may be healthy. If no member responds, any member may be the leader:
// RKE2's supervisor lists members without their status.
func (o *Sighting) visible(i int) VisibleServer {
	bits := fromManagement
	if !o.View.WorkloadUnknown {
		bits |= fromWorkload
	}
	if !o.View.EtcdUnknown {
		bits |= fromEtcd
		if o.View.Servers[i].Response() != Responds {
			bits &^= 3 << responseAt
		}
		if !slices.ContainsFunc(o.View.Servers[:], func(s VisibleServer) bool { return s.Response() != NoPath }) {
			bits &^= VisibleServer(Leader)
		}
	}
	if !o.View.WorkloadUnknown && (o.View.External || !o.View.EtcdUnknown) {
		bits |= VisibleServer(UnreachableLong)
	}
	if o.View.Servers[i].Server().Has(NodeRef) {
		bits &^= VisibleServer(Provisioned) // status.nodeRef is set before the host is reported
	}
	if o.View.Servers[i].Server().Machine() == Deleting {
		bits &^= VisibleServer(Outdated) // the template may be gone, and the Machine is not replaced again
	}
	if o.View.Servers[i].Server().Machine() == NoMachine {
		// Hosts are known by their Machine alone, and so are Nodes.
		bits &^= hostDeleted | VisibleServer(NodeRef|UnreachableLong) | fromWorkload
	}
	if o.of == everySource {
		return bits
	}
	return bits & o.of.bits()
}

// Split returns the part of the Sighting that comes from some sources, and
// the part that comes from the others.
func (o *Sighting) Split(first Sources) (earlier, later *Sighting) {
	one, other := *o, *o
	one.of, other.of = first, everySource&^first
	return &one, &other
}
