package environment

import "slices"

func actInRestore(w World, v Verb) (World, outcome) {
	var out outcome
	switch v {
	case StartRestore:
		out = w.startRestore()
	case RefuseRestore:
		out = w.refuseRestore()
	case Create:
		out = w.createRestored()
	case DeletePreviousNodes:
		out = w.deletePreviousNodes()
	case CompleteRestore:
		out = w.completeRestore()
	default:
	}
	return w, out
}

// startRestore also ends a superseded restore, whose server becomes a previous server.
func (w *World) startRestore() outcome {
	if w.Operation.Stage == Started {
		return outcome{}
	}
	if w.Operation.OnHost {
		return w.startOnHost()
	}
	out := outcome{done: true, breach: w.startBreach()}
	for i := range w.Servers {
		if s := &w.Servers[i]; s.Restored {
			s.Restored = false
			s.PreviousRestored = true
		}
	}
	w.Operation = Operation{Kind: Restore, Stage: Started, PreviousNodes: true}
	w.VersionLowered = false
	w.yieldToRestore()
	return out
}

// startBreach checks that the data are safe before the first server is deleted.
func (w *World) startBreach() string {
	o := w.Operation
	switch {
	case o.Stage != Verified:
		return "I19: servers are deleted before the data are verified"
	case slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.Paused }):
		return "I23: a restore starts although a Machine can't be deleted"
	case !o.OnHost && slices.ContainsFunc(w.Servers[:], w.remembersRevert):
		return "I28: a restore starts, and its server would get a change that a host has reverted"
	case w.survivors() == SurvivorHasLeader:
		return "I24: a member is restored although etcd has quorum"
	case w.survivors() == SurvivorIsAhead:
		return "I24: a member is restored although a running member has newer data"
	case o.OtherCluster && !o.OtherClusterAccepted:
		return "I20: the data of another cluster are restored without the confirmation of the user"
	case !o.LossAccepted && w.restoreLosesData():
		return "I20: data are lost without the confirmation of the user"
	default:
		return ""
	}
}

// restoreLosesData reports whether newer data than the restored ones may exist: in a snapshot, in a restore that has
// started before, or on a server.
func (w *World) restoreLosesData() bool {
	o := w.Operation
	if o.NewerSnapshot || o.Supersedes {
		return true
	}
	return !o.FromMember && slices.ContainsFunc(w.Servers[:], func(s Server) bool {
		hasHost := s.Machine != NoMachine && s.Host != Deleted
		return hasHost && (w.Initialized || s.Member == Voter)
	})
}

func (w *World) refuseRestore() outcome {
	if w.Operation.OnHost {
		return w.endOnHost(false)
	}
	if w.Operation.Stage == Started {
		return outcome{done: true, breach: "I24: a restore is refused after its start"}
	}
	out := outcome{done: true}
	if w.survivors() == SurvivorsAgree {
		out.breach = "I24: a restore is refused without a cause"
	}
	w.withdrawRestore()
	return out
}

// createRestored creates the server that starts with the restored data.
func (w *World) createRestored() outcome {
	out := outcome{done: true}
	for _, s := range &w.Servers {
		if s.Exists() {
			out.breach = "I21: two servers start a cluster of the same name"
		}
	}
	if w.Operation.Stage != Started || w.Operation.CopyGone {
		out.breach = "I19: a server starts with data that are not verified"
	}
	s := newServer()
	s.Restored = true
	w.Servers[max(0, w.FreeIndex())] = s
	return out
}

// deleteInRestore deletes a Machine during a restore.
func (w *World) deleteInRestore(s *Server) outcome {
	out := outcome{done: true}
	if s.Restored && s.NodeRef && s.runsEtcd() && w.Initialized {
		out.breach = "I20: the server with the restored data is deleted"
	}
	s.Machine = Deleting
	return out
}

// releaseInRestore releases a Machine without a drain. Drover excludes the drain
// in the same request.
func (s *Server) releaseInRestore() outcome {
	s.PreDrainHook = false
	s.PreTerminateHook = false
	s.DrainSkipped = true
	return outcome{done: true}
}

func (w *World) deletePreviousNodes() outcome {
	if !w.Quorum() || !w.Operation.PreviousNodes {
		return outcome{}
	}
	w.Operation.PreviousNodes = false
	return outcome{done: true}
}

func (w *World) completeRestore() outcome {
	if w.Operation.OnHost {
		return w.endOnHost(true)
	}
	out := outcome{done: true}
	if s := w.restoredServer(); s.Member != Voter || w.Operation.PreviousNodes {
		out.breach = "I3: a restore ends before the cluster is complete"
	}
	w.Operation = Operation{}
	return out
}
