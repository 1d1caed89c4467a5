package environment

// restoreSteps are the steps of the user who requests a restore, and of the
// storage with the data.
func restoreSteps(out []Step, w World) []Step {
	o := w.Operation
	if !o.active() && !w.External && w.FaultsLeft[RestoreRequest] > 0 {
		out = add(out, UserRestores, -1)
		if w.Initialized {
			out = add(out, UserRestoresMember, -1)
		}
	}
	if o.Kind != Restore || w.External {
		return out
	}
	if o.Stage == Unverified && !o.StorageAway && (!o.FromMember || w.survives()) {
		out = add(out, DataAreVerified, -1)
	}
	switch {
	case o.Stage == Started:
	case o.FromMember && w.Quorum():
		out = add(out, UserCancels, -1)
	case !o.FromMember && !o.LossAccepted:
		out = add(out, UserAcceptsLoss, -1)
	}
	if o.StorageAway {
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

func applyRestore(w World, k Kind) World {
	switch o := &w.Operation; k {
	case UserRestores, UserRestoresMember:
		*o = Operation{Kind: Restore, FromMember: k == UserRestoresMember}
	case UserCancels:
		*o = Operation{}
	case DataAreVerified:
		o.Stage = Verified
	case UserAcceptsLoss:
		o.LossAccepted = true
	case StorageFails, StorageReturns:
		o.StorageAway = k == StorageFails
	default:
	}
	return w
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

// restoreRecovers is false for a member that can't be copied, and after the restored server
// has registered: that server needs quorum like any other.
func restoreRecovers(w World) bool {
	return !w.restoredServer().Has(NodeRef) && (!w.Operation.FromMember || w.Operation.Stage != Unverified)
}

// normalizeRestore removes what has no effect after the start: the consent, and the former
// etcd cluster when its servers are deleted.
func normalizeRestore(w World) World {
	if w.Operation.Stage != Started {
		return w
	}
	for i := range w.Servers {
		if w.Servers[i].Machine() == NoMachine {
			w.Servers[i] = 0
		}
	}
	w.Operation.LossAccepted, w.Operation.FromMember, w.Placeholder = false, false, false
	return w
}
