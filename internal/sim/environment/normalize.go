package environment

// Normalize removes what no longer has an effect, so that Worlds with the same
// meaning are equal.
func (w *World) Normalize() {
	w.normalizeOperation()
	w.normalizeRotation()
	w.normalizeSnapshot()
	w.normalizeGates()
	quorum := w.Quorum()
	for i := range w.Servers {
		s := &w.Servers[i]
		if s.Machine == NoMachine && !s.Listed() {
			*s = Server{} // the remains of a Node have no effect
			continue
		}
		if s.Leader && (!quorum || !s.healthyVoter()) {
			s.Leader = false
		}
		if s.UnreachableLong && w.reachable(*s) {
			s.UnreachableLong = false
		}
		s.normalize()
		s.normalizeChange()
		if w.External && s.Machine == NoMachine {
			*s = Server{} // no member remains
		}
	}
}

// normalize removes the parts of a server that no longer have an effect.
func (s *Server) normalize() {
	if s.Host == Failed || s.Host == Deleted {
		s.PodsStopped = false
		s.KubeletFailed = false
		s.EtcdFailed = false
		s.Joined = false
	}
	if s.Machine == NoMachine {
		*s = Server{
			Host: s.Host, Joined: s.Joined, PodsStopped: s.PodsStopped, KubeletFailed: s.KubeletFailed, EtcdFailed: s.EtcdFailed,
			NodeRef: s.NodeRef, Node: s.Node, HoldsAddress: s.HoldsAddress,
			Member: s.Member, Leader: s.Leader, Unmatched: s.Unmatched, Ahead: s.Ahead,
			HasNewToken: s.HasNewToken, Generation: s.Generation,
		}
	}
	if s.Node == NoNode {
		s.Excluded = Included
		s.Removal = NotRequested
		s.Terminating = false
	}
	if !s.Listed() {
		s.EtcdFailed = false
		s.Removal = NotRequested // RKE2 deletes the annotation with the member
	}
	if s.NodeRef || s.Listed() {
		s.JoinTimedOut = false
	}
	if s.Listed() {
		s.Forgotten = false
	}
	if s.Machine == Deleting {
		s.Marked = false
		s.MatchedSpec = false
		s.Superseded = false
	}
}

// Sort sorts the servers: Worlds that differ only in the order of their servers
// are one state.
func (w *World) Sort() {
	n := MaxServers
	for n > 0 && !w.Servers[n-1].Exists() {
		n--
	}
	sortDown(w.Servers[:n])
}

// Sort sorts the servers: the planner decides alike on Views that differ only
// in the order of their servers.
func (v *View) Sort() { sortDown(v.Servers[:]) }

// sortDown sorts a short, nearly sorted list, the largest value first.
func sortDown[T Server | VisibleServer](a []T) {
	for i := 1; i < len(a); i++ {
		for j := i; j > 0 && greater(fieldsOf(&a[j]), fieldsOf(&a[j-1])); j-- {
			a[j], a[j-1] = a[j-1], a[j]
		}
	}
}
