package environment

func actInRestore(w World, v Verb) (World, outcome) {
	var out outcome
	switch v {
	case StartRestore:
		out = w.startRestore()
	case RefuseRestore:
		out = w.refuseRestore()
	case Create:
		out = w.createRestored()
	case DeleteFormerNodes:
		out = w.deleteFormerNodes()
	case CompleteRestore:
		out = w.completeRestore()
	default:
	}
	return w, out
}

// startRestore checks that the data are safe before the first server is deleted.
func (w *World) startRestore() outcome {
	o := &w.Operation
	if o.FromMember && w.Quorum() {
		return outcome{} // Drover asks the members again before the start
	}
	out := outcome{done: o.Stage != Started}
	if o.Stage != Verified {
		out.breach = "I19: servers are deleted before the data are verified"
	}
	for _, s := range w.Servers {
		if w.Initialized && !o.LossAccepted && !o.FromMember && s.Machine() != NoMachine && s.Host() != Deleted {
			out.breach = "I20: data are lost without the consent of the user"
		}
	}
	o.Stage, o.FormerNodes = Started, true
	return out
}

func (w *World) refuseRestore() outcome {
	if w.Operation.Stage == Started {
		return outcome{}
	}
	w.Operation = Operation{}
	return outcome{done: true}
}

// createRestored creates the server that starts with the restored data.
func (w *World) createRestored() outcome {
	out := outcome{done: true}
	for _, s := range w.Servers {
		if s != 0 {
			out.breach = "I21: two servers start a cluster of the same name"
		}
	}
	if w.Operation.Stage != Started {
		out.breach = "I19: a server starts with data that are not verified"
	}
	s := PreDrainHook | PreTerminateHook | Restored
	s.SetMachine(Staying)
	w.Servers[max(0, w.FreePlace())] = s
	return out
}

// deleteInRestore deletes a Machine during a restore.
func (w *World) deleteInRestore(s *Server) outcome {
	out := outcome{done: true}
	if s.Has(Restored|NodeRef) && s.runsEtcd() && w.Initialized {
		out.breach = "I20: the server with the restored data is deleted"
	}
	s.SetMachine(Deleting)
	return out
}

// releaseInRestore releases a Machine without a drain. Drover excludes the drain
// in the same request.
func (s *Server) releaseInRestore() outcome {
	s.Clear(bothHooks)
	s.Set(DrainSkipped)
	return outcome{done: true}
}

func (w *World) deleteFormerNodes() outcome {
	if !w.Quorum() || !w.Operation.FormerNodes {
		return outcome{}
	}
	w.Operation.FormerNodes = false
	return outcome{done: true}
}

func (w *World) completeRestore() outcome {
	out := outcome{done: true}
	if s := w.restoredServer(); s.Member() != Voter || w.Operation.FormerNodes {
		out.breach = "I3: a restore ends before the cluster is complete"
	}
	w.Operation = Operation{}
	return out
}
