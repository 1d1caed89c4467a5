package environment

// RestoreState is the progress of a restore.
type RestoreState uint8

// The stages of a restore.
const (
	NotRestoring RestoreState = iota
	// RestoreRequested: the RKE2Restore exists, and the data are not verified.
	RestoreRequested
	// DataVerified: a verified copy of the data is in the bucket.
	DataVerified
	// RestoreStarted: former servers are deleted.
	RestoreStarted
)

// restoreSteps are the steps of the user who requests a restore, and of the
// storage with the data.
func restoreSteps(out []Step, w *World) []Step {
	if w.WholeDeleted || w.External {
		return out
	}
	switch w.Restore {
	case NotRestoring:
		if w.FaultsLeft[RestoreRequest] > 0 {
			out = add(out, UserRestores, -1)
			if w.Initialized {
				out = add(out, UserRestoresMember, -1)
			}
		}
		return out
	case RestoreRequested:
		if !w.StorageAway && (!w.FromMember || w.survives()) {
			out = add(out, DataAreVerified, -1)
		}
	default:
	}
	switch {
	case w.Restore == RestoreStarted:
	case w.FromMember && w.Quorum():
		out = add(out, UserCancels, -1)
	case !w.FromMember && !w.LossAccepted:
		out = add(out, UserAcceptsLoss, -1)
	}
	if w.StorageAway {
		return add(out, StorageReturns, -1)
	}
	if w.FaultsLeft[StorageOutage] > 0 {
		out = add(out, StorageFails, -1)
	}
	return out
}

// survives reports whether a voter runs without quorum. Only then Drover copies the
// data of a member.
func (w *World) survives() bool {
	_, n := w.voters(Server.runsEtcd)
	return n > 0 && !w.Quorum()
}

func (w *World) applyRestore(k Kind) {
	switch k {
	case UserRestores, UserRestoresMember:
		w.Restore, w.FromMember = RestoreRequested, k == UserRestoresMember
	case UserCancels:
		w.Restore = NotRestoring
	case DataAreVerified:
		w.Restore = DataVerified
	case UserAcceptsLoss:
		w.LossAccepted = true
	case StorageFails:
		w.StorageAway = true
	case StorageReturns:
		w.StorageAway = false
	default:
	}
}

// restoredServer returns the server that starts with the restored data, 0 for none.
func (w *World) restoredServer() Server {
	for _, s := range w.Servers {
		if s.Has(Restored) {
			return s
		}
	}
	return 0
}

// startRestore checks that the data are safe before the first server is deleted.
func (w *World) startRestore() outcome {
	if w.FromMember && w.Quorum() {
		return outcome{} // Drover asks the members again before the start
	}
	out := outcome{done: w.Restore != RestoreStarted}
	if w.Restore != DataVerified {
		out.breach = "I19: servers are deleted before the data are verified"
	}
	for _, s := range w.Servers {
		if w.Initialized && !w.LossAccepted && !w.FromMember && s.Machine() != NoMachine && s.Host() != Deleted {
			out.breach = "I20: data are lost without the consent of the user"
		}
	}
	w.Restore, w.FormerNodes = RestoreStarted, true
	return out
}

func (w *World) refuseRestore() outcome {
	done := w.Restore != NotRestoring && w.Restore != RestoreStarted
	if done {
		w.Restore = NotRestoring
	}
	return outcome{done: done}
}

// createRestored creates the server that starts with the restored data.
func (w *World) createRestored() outcome {
	out := outcome{done: true}
	for _, s := range w.Servers {
		if s != 0 {
			out.breach = "I21: two servers start a cluster of the same name"
		}
	}
	if w.Restore != RestoreStarted {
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
	if !w.Quorum() || !w.FormerNodes {
		return outcome{}
	}
	w.FormerNodes = false
	return outcome{done: true}
}

func (w *World) completeRestore() outcome {
	if w.Restore == NotRestoring {
		return outcome{}
	}
	out := outcome{done: true}
	if s := w.restoredServer(); s.Member() != Voter || w.FormerNodes {
		out.breach = "I3: a restore ends before the cluster is complete"
	}
	w.Restore, w.LossAccepted = NotRestoring, false
	return out
}

// normalizeRestore removes what has no effect: the former etcd cluster after the
// deletion of its servers, and the stages of a restore that is over.
func (w *World) normalizeRestore() {
	if w.WholeDeleted {
		w.Restore = NotRestoring
	}
	for i := range w.Servers {
		if w.Restore == RestoreStarted && w.Servers[i].Machine() == NoMachine {
			w.Servers[i] = 0
		}
		if w.Restore == NotRestoring {
			w.Servers[i].Clear(Restored)
		}
	}
	if w.Restore == NotRestoring {
		w.LossAccepted, w.StorageAway, w.FormerNodes, w.FromMember = false, false, false, false
	}
	if w.Restore == RestoreStarted {
		w.LossAccepted, w.FromMember, w.Placeholder = false, false, false
	}
}
