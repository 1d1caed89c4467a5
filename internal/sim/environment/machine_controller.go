package environment

// machineSteps appends the steps of the Machine controller with a Machine that
// is being deleted (core/reconcilers/machine of Cluster API 1.14): hooks,
// drain, volumes, hooks, host, Node. The Machine controller begins from the first phase
// at each reconciliation.
func (r Assumptions) machineSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if s.Machine != Deleting || s.Paused || w.Paused {
		return out
	}
	if s.nodeRefPending() {
		return add(out, NodeRefSet, n)
	}
	if w.canFindNode(s) {
		out = add(out, NodeFound, n)
	}
	switch s.Phase {
	case NotBegun:
		return add(out, DeletionBegins, n)
	case WaitingForPreDrain:
		if !s.PreDrainHook || !w.drains(s) {
			return add(out, DrainBegins, n)
		}
	case Draining:
		return r.drainSteps(out, w, n)
	case WaitingForVolumes:
		return r.volumeSteps(out, w, n)
	case WaitingForPreTerminate:
		switch {
		case s.PreDrainHook && w.drains(s):
			return add(out, DeletionRestarts, n)
		case s.released():
			return add(out, HostDeletionBegins, n)
		}
	case DeletingHost:
		return add(out, HostDeleted, n)
	case DeletingNode:
		return add(out, MachineDeleted, n)
	}
	return out
}

// drainSteps end a drain. A Machine shows the wait for volumes only if a volume is still attached then.
func (r Assumptions) drainSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	podsEnd := s.Node != Ready || s.Host == Deleted || w.kubeletHealthy(s)
	mayWait := r.Observed // the Machine controller reads the Node from a cache, and also shows an error as that wait
	switch {
	case !w.drains(s):
		out = add(out, DrainGivenUp, n)
	case s.DrainSkipped, podsEnd && !w.endpointDown():
		out = add(out, DrainEnds, n)
		mayWait = mayWait || !s.skipsVolumes()
	}
	if mayWait {
		out = add(out, VolumesRemain, n)
	}
	return out
}

// volumeSteps end the wait for volumes. A volume is detached after the kubelet has reported the unmount.
func (r Assumptions) volumeSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	switch {
	case !w.drains(s):
		out = add(out, DrainGivenUp, n)
	case !w.endpointDown() && (s.skipsVolumes() || w.kubeletHealthy(s)):
		out = add(out, VolumesDetach, n)
	}
	if r.Observed {
		out = add(out, DrainResumes, n)
	}
	return out
}

// skipsVolumes reports whether the Machine controller ignores attached volumes
// (isNodeVolumeDetachingAllowed and shouldWaitForNodeVolumes).
func (s *Server) skipsVolumes() bool {
	return s.DrainSkipped || s.Host == Deleted || s.Node == NoNode || s.Node == Unknown
}

// canFindNode reports whether the Machine controller may find the Node while
// the deletion runs, and therefore returns to the pre-drain hook. An inherited Node is found before.
func (w *World) canFindNode(s Server) bool {
	mayBeginAgain := s.Phase == NotBegun || s.held()
	if !mayBeginAgain || !s.PreDrainHook || s.Inherited {
		return false
	}
	known := s
	known.NodeRef = true
	return w.drains(known) && w.canRegister(s)
}

// nodeRefPending reports whether the Machine controller has found the Node and
// has not set status.nodeRef yet.
func (s *Server) nodeRefPending() bool {
	foundInDeletion := s.Machine == Deleting && s.Node != NoNode && !s.NodeRef
	return foundInDeletion || s.lacksProviderID()
}

// lacksProviderID reports whether the Node of a staying server has registered, and waits for a controller to set
// its provider ID. The API server runs, and Drover reaches the member through that Node.
func (s *Server) lacksProviderID() bool {
	return s.Machine == Staying && s.Node != NoNode && !s.NodeRef
}

// providerIDSteps are for replays. In an exploration, a Node registers with its provider ID.
func providerIDSteps(out []Step, w *World, n int8) []Step {
	switch s := w.Servers[n]; {
	case s.lacksProviderID():
		return add(out, NodeRefSet, n)
	case s.Machine == Staying && !w.External && w.canRegister(s):
		return add(out, NodeFound, n)
	}
	return out
}

// deletesNode reports whether the Machine controller deletes the Node now. The
// Node disappears before its Machine.
func (w *World) deletesNode(s Server) bool {
	return s.inLastPhase() && s.Node != NoNode && w.drains(s)
}

// inLastPhase reports whether the host is deleted, and only the Node and the Machine are left to delete.
func (s *Server) inLastPhase() bool { return s.Machine == Deleting && s.Phase == DeletingNode }

// drains reports whether the Machine controller drains and finally deletes the
// Machine's Node. The Machine controller does so only if status.nodeRef is set,
// another control-plane Machine remains, and the control plane is not being
// deleted.
func (w *World) drains(s Server) bool {
	_, staying := w.machines()
	knowsNode := s.NodeRef || s.Inherited
	return knowsNode && !w.WholeDeleted && staying > 0
}

func (w *World) applyMachine(st Step, s *Server) {
	switch st.Kind {
	case DeletionBegins, DrainBegins:
		switch {
		case !w.drains(*s) || s.DrainSkipped:
			w.reachPreTerminate(s)
		case s.PreDrainHook:
			s.Phase = WaitingForPreDrain
		default:
			s.Phase = Draining
		}
	case VolumesRemain:
		s.Phase = WaitingForVolumes
	case DrainEnds, VolumesDetach, DrainGivenUp:
		w.reachPreTerminate(s)
	case DeletionRestarts:
		s.Phase = WaitingForPreDrain
	case NodeFound:
		if s.Machine == Deleting {
			s.Phase = WaitingForPreDrain
		}
		w.register(s)
	case NodeRefSet:
		s.NodeRef = true
		s.Provisioned = true
	case HostDeletionBegins:
		s.Phase = DeletingHost
	case HostDeleted:
		s.Host = Deleted
		s.Phase = DeletingNode
	case MachineDeleted:
		if w.drains(*s) {
			s.Node = NoNode
		}
		if s.nodeTerminating() {
			s.Node = NoNode
		}
		s.Machine = NoMachine
		if !w.Initialized {
			*s = Server{} // the next first server starts a new cluster
		}
	default:
		panic(noEffect(st.Kind))
	}
}

// reachPreTerminate moves a Machine to the phase that lasts until all
// pre-terminate hooks are released. The Machine controller also gives up a drain
// that has begun.
func (w *World) reachPreTerminate(s *Server) {
	s.Phase = WaitingForPreTerminate
	if !w.drains(*s) {
		s.DrainSkipped = true
	}
}
