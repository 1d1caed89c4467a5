package environment

// Normalize removes what no longer has an effect, so that Worlds with the same
// meaning are equal.
func (w *World) Normalize() {
	w.normalizeOperation()
	w.normalizeRotation()
	w.normalizeSnapshot()
	quorum := w.Quorum()
	for i := range w.Servers {
		s := &w.Servers[i]
		if *s == 0 {
			continue
		}
		if s.Has(Leader) && (!quorum || !s.healthyVoter()) {
			s.Clear(Leader)
		}
		if s.Has(UnreachableLong) && w.reachable(*s) {
			s.Clear(UnreachableLong)
		}
		s.normalize()
		s.normalizeChange()
		if w.External && s.Machine() == NoMachine {
			*s = 0 // no member remains
		}
	}
}

// normalize removes the parts of a server that no longer have an effect.
func (s *Server) normalize() {
	if s.Host() == Failed || s.Host() == Deleted {
		s.Clear(PodsStopped | KubeletFailed | EtcdFailed | Joined)
	}
	if s.Machine() == NoMachine {
		*s &= 7<<hostAt | Joined | PodsStopped | KubeletFailed | EtcdFailed | NodeRef | 7<<nodeAt | 3<<memberAt | Leader | Unmatched | Ahead | HasNewToken | 3<<generationAt
		if !s.Listed() {
			*s = 0 // the remains of a Node have no effect
			return
		}
	}
	if s.Node() == NoNode {
		s.SetExcluded(Included)
		s.SetRemoval(NotRequested)
		s.Clear(Terminating)
	}
	if !s.Listed() {
		s.Clear(EtcdFailed)
		s.SetRemoval(NotRequested) // RKE2 deletes the annotation with the member
	}
	if s.Has(NodeRef) || s.Listed() {
		s.Clear(JoinTimedOut)
	}
	if s.Listed() {
		s.Clear(Forgotten)
	}
	if s.Machine() == Deleting {
		s.Clear(Marked | MatchedSpec | Superseded)
	}
}

// Sort sorts the servers: Worlds that differ only in the order of their servers
// are one state.
func (w *World) Sort() { sortDown(&w.Servers) }

// Sort sorts the servers: the planner decides alike on Views that differ only
// in the order of their servers.
func (v *View) Sort() { sortDown(&v.Servers) }

// sortDown sorts a short, nearly sorted list, the largest value first.
func sortDown[T ~uint64](a *[MaxServers]T) {
	for i := 1; i < len(a); i++ {
		for j := i; j > 0 && a[j] > a[j-1]; j-- {
			a[j], a[j-1] = a[j-1], a[j]
		}
	}
}
