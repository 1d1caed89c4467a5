package environment

// hostSteps appends the steps of the infrastructure provider, RKE2, etcd and
// the kubelet for one server.
func hostSteps(out []Step, w *World, n int8, quorum bool) []Step {
	s := w.Servers[n]
	if s.Machine != NoMachine && s.Phase < DeletingHost && !s.Provisioned {
		out = provisionSteps(out, s, n)
	}
	if w.External {
		return datastoreSteps(out, w, n)
	}
	if s.Host == Up {
		out = joinSteps(out, w, n, quorum)
	}
	if quorum {
		out = removalSteps(out, w, n)
		out = nodeSteps(out, w, n)
		if s.healthyVoter() && w.Leader() < 0 {
			out = add(out, LeaderElected, n)
		}
	}
	return out
}

// awaitsFreeHost reports whether a server has no host, and other servers have as many
// hosts as replicas and surge.
func (w *World) awaitsFreeHost(s Server) bool {
	free := int(w.Replicas + w.Surge)
	for _, other := range &w.Servers {
		if other.Host != Unprovisioned && other.Host != Deleted {
			free--
		}
	}
	return s.Host == Unprovisioned && free <= 0
}

// provisionSteps starts a host and reports it, usually in one step. A host that
// is still being created when its Machine is released is not reported any more.
func provisionSteps(out []Step, s Server, n int8) []Step {
	released := s.Machine == Deleting && s.released()
	switch {
	case released || s.Host == Deleted:
		return out
	case s.Host == Unprovisioned:
		return add(out, HostProvisioned, n)
	default:
		return add(out, HostReported, n)
	}
}

// joinSteps are the steps of a server that joins. The first server starts the
// cluster, and so does a server with restored data. Every other server is added to etcd as a learner, starts, and is
// promoted by the leader. Only then does its API server start, and its kubelet
// registers the Node.
func joinSteps(out []Step, w *World, n int8, quorum bool) []Step {
	s := w.Servers[n]
	switch s.Member {
	case NoMember:
		if s.joinIsOver() || s.Defect == NoJoin {
			return out
		}
		if s.Restored || s.PreviousRestored {
			if !w.Operation.StorageAway && !w.Operation.CopyGone {
				out = add(out, StartsCluster, n)
			}
			return out
		}
		if all, _ := w.runningVoters(); all == 0 && !w.Initialized {
			return add(out, StartsCluster, n)
		}
		if w.canJoin() && w.Leader() >= 0 && w.acceptsToken(s) {
			return add(out, BecomesLearner, n)
		}
	case Unstarted:
		if s.Defect != NoEtcd {
			return add(out, MemberStarts, n)
		}
	case Learner:
		if quorum && w.Leader() >= 0 {
			return add(out, MemberPromoted, n)
		}
	case Voter:
		// A Node counts as soon as it can be matched to a Machine: by the provider ID, or in a deletion by the member's name.
		isMatched := s.Provisioned || s.Machine == Deleting
		if isMatched && w.canRegister(s) {
			return add(out, NodeRegisters, n)
		}
	}
	return out
}

// removalSteps are RKE2's steps after the removal annotation was set or the
// Node was deleted. The server itself stops its static pods, and another server
// removes the member, in either order.
func removalSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if stalled := s.Member == Unstarted || s.Member == Learner; stalled && s.Host != Up && w.Leader() >= 0 {
		out = add(out, StalledLearnerEvicted, n)
	}
	if s.nodeTerminating() {
		out = add(out, NodeDisappears, n)
	}
	if !s.Listed() || !s.removalRequested() {
		return out
	}
	if !w.RemovalsIgnored && w.Leader() >= 0 && w.canRemove(int(n)) && w.otherHealthyVoter(int(n)) {
		out = add(out, RKE2RemovesMember, n)
	}
	if s.Host == Up && s.healthyVoter() {
		out = add(out, StaticPodsStop, n)
	}
	return out
}

// otherHealthyVoter reports whether another server can run RKE2's removal
// controller.
func (w *World) otherHealthyVoter(n int) bool {
	for i, s := range &w.Servers {
		if i != n && s.healthyVoter() {
			return true
		}
	}
	return false
}

// nodeSteps are the changes of the Node's Ready condition.
func nodeSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	switch works := w.kubeletHealthy(s); {
	case s.nodeReports() && !works:
		return add(out, NodeTurnsUnknown, n)
	case (s.Node == NotReady || s.Node == Unknown) && works:
		return add(out, NodeTurnsReady, n)
	}
	return out
}

// canRegister reports whether the kubelet can register the Node.
func (w *World) canRegister(s Server) bool {
	defectPreventsNode := s.Defect != NoDefect && s.Defect <= NoAPIServer
	if s.Node != NoNode || s.NodeRef || defectPreventsNode {
		return false
	}
	if w.External {
		starts := s.Host == Up && !s.joinIsOver() && !s.KubeletFailed
		return starts && (!w.Quorum() || w.acceptsToken(s))
	}
	return s.Member == Voter && w.kubeletHealthy(s)
}

// register creates the Node. The Machine controller finds the Node later.
func (w *World) register(s *Server) {
	s.Node = Ready
	s.showDefect()
	if w.External {
		s.Member = Voter
		s.Joined = true
	}
}

func (w *World) applyJoin(st Step, s *Server) {
	switch st.Kind {
	case HostProvisioned:
		s.Host = Up
		s.Provisioned = true
	case HostReported:
		s.Provisioned = true
	case StartsCluster:
		s.Member = Voter
		s.Joined = true
		s.Leader = true
	case BecomesLearner:
		s.Member = Unstarted
		s.Joined = true
	case MemberStarts:
		s.Member = Learner
	case MemberPromoted:
		s.Member = Voter
	case StalledLearnerEvicted:
		s.Member = NoMember
	case NodeRegisters:
		w.register(s)
		s.NodeRef = true
	case APIResponds:
		w.Initialized = true
	default:
		panic(noEffect(st.Kind))
	}
}
