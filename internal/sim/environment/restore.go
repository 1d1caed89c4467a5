package environment

import "slices"

// restoreSteps are the steps of the user who requests a restore, and of the
// storage with the data.
func restoreSteps(out []Step, w World) []Step {
	o := w.Operation
	if w.External {
		return out
	}
	maySupersede := o.Stage == Started && !o.StorageAway
	if w.FaultsLeft.allows(RestoreRequest) && (!o.active() || maySupersede) {
		out = add(out, UserRestores, -1)
		isIdle := !o.active() && !w.Rotation.Started
		if w.Initialized && (isIdle || w.survives()) {
			out = add(out, UserRestoresMember, -1)
		}
	}
	if w.FaultsLeft.allows(HostRestoreRequest) && !o.active() && w.Initialized {
		out = add(out, UserRestoresOnHost, -1)
	}
	if o.Kind != Restore {
		return out
	}
	switch {
	case o.Stage != Started:
		out = stepsBeforeStart(out, &w)
	case !o.CopyGone && w.FaultsLeft.allows(CopyLoss):
		out = add(out, CopyDisappears, -1)
	case o.CopyGone && !o.StorageAway && !w.restoredServer().Restored:
		out = add(out, UserSupersedes, -1)
	}
	if o.StorageAway {
		return add(out, StorageReturns, -1)
	}
	if w.FaultsLeft.allows(StorageOutage) {
		out = add(out, StorageFails, -1)
	}
	return out
}

// stepsBeforeStart are the verification of the data, and the answers of the user.
func stepsBeforeStart(out []Step, w *World) []Step {
	o := w.Operation
	verifies := o.Stage == Unverified && !o.StorageAway
	if o.OnHost {
		verifies = verifies && w.apiResponds()
	}
	if verifies && (!o.FromMember || w.survives()) {
		out = add(out, DataAreVerified, -1)
	}
	if o.OtherCluster && !o.OtherClusterAccepted {
		out = add(out, UserAcceptsOtherCluster, -1)
	}
	if !o.LossAccepted {
		out = add(out, UserAcceptsLoss, -1)
	}
	if w.FaultsLeft.allows(DoubtfulData) && !o.OtherCluster && !o.NewerSnapshot {
		out = add(out, NewerSnapshotFound, -1)
		if !o.FromMember {
			out = add(out, OtherClusterFound, -1)
		}
	}
	if w.FaultsLeft.allows(RestoreCancel) {
		out = add(out, UserCancels, -1)
		if w.Initialized && !o.Supersedes {
			out = add(out, UserCancelsRollback, -1)
		}
	}
	return out
}

// survives reports whether a voter runs without quorum. Only then Drover copies the
// data of a member.
func (w *World) survives() bool {
	_, n := w.runningVoters()
	return n > 0 && !w.Quorum()
}

func applyRestore(w World, k Kind) World {
	switch o := &w.Operation; k {
	case UserRestores, UserRestoresMember, UserRestoresOnHost, UserSupersedes:
		if o.active() || w.Rotation.Started {
			o.Stage = Verified // until the data are verified, the started operation stays the current operation
			o.Supersedes = true
		}
		o.Kind = Restore
		o.OnHost = k == UserRestoresOnHost
		o.FromMember = k == UserRestoresMember
	case UserCancels, UserCancelsRollback:
		w.withdrawRestore()
		w.VersionLowered = w.VersionLowered || k == UserCancelsRollback
	case DataAreVerified:
		o.Stage = Verified
	case OtherClusterFound:
		o.OtherCluster = true
	case NewerSnapshotFound:
		o.NewerSnapshot = true
	case UserAcceptsLoss:
		o.LossAccepted = true
	case UserAcceptsOtherCluster:
		o.OtherClusterAccepted = true
	case StorageFails, StorageReturns:
		o.StorageAway = k == StorageFails
	case CopyDisappears:
		o.CopyGone = true
	default:
	}
	return w
}

// withdrawRestore ends a restore before its start. An operation that was to be superseded goes on.
func (w *World) withdrawRestore() {
	if w.supersedesRestore() {
		w.Operation.Stage = Started
		return
	}
	w.Operation = Operation{}
}

func (w *World) supersedesRestore() bool { return w.Operation.Supersedes && !w.Rotation.Started }

// restoredServer returns the server that starts with the restored data, the zero Server for none.
func (w *World) restoredServer() Server {
	for _, s := range &w.Servers {
		if s.Restored {
			return s
		}
	}
	return Server{}
}

// acceptsWrites reports whether etcd has quorum and a leader. During an election, no
// member can tell the quorum from its loss, and no member gets new data.
func (w *World) acceptsWrites() bool { return w.Quorum() && w.Leader() >= 0 }

// survivors returns what the running members answer when Drover asks them before the restore of a member.
func (w *World) survivors() Survivors {
	switch {
	case !w.Operation.FromMember:
		return SurvivorsAgree
	case w.acceptsWrites():
		return SurvivorHasLeader
	case slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.Ahead && s.healthyVoter() }):
		return SurvivorIsAhead
	default:
		return SurvivorsAgree
	}
}

// restoreRecovers reports whether the restore leads to the goal without quorum. It does not if the data of a member
// are not copied yet or are refused. It also does not after the restored server has registered: that server needs
// quorum like any other.
func restoreRecovers(w World) bool {
	o := w.Operation
	if o.OnHost {
		return false
	}
	if o.Stage != Started && w.restoreCanStart() {
		return true
	}
	return (o.Stage == Started || w.supersedesRestore()) && !w.restoredServer().NodeRef
}

// restoreCanStart reports whether the data are a snapshot, or a verified copy of a member that no running member contradicts.
func (w *World) restoreCanStart() bool {
	return !w.Operation.FromMember || (w.Operation.Stage == Verified && w.survivors() == SurvivorsAgree)
}

// normalizeRestore marks the members that get newer data than the copy. It removes what has
// no effect after the start: the request, and the previous etcd cluster when its servers are
// deleted.
func normalizeRestore(w World) World {
	o := &w.Operation
	if o.OnHost {
		return w
	}
	if o.Stage == Started {
		*o = Operation{Kind: Restore, Stage: Started, StorageAway: o.StorageAway, PreviousNodes: o.PreviousNodes, CopyGone: o.CopyGone}
		w.Placeholder = false
	}
	outruns := o.FromMember && o.Stage == Verified && w.acceptsWrites()
	for i := range w.Servers {
		switch s := &w.Servers[i]; {
		case s.Machine == NoMachine && (o.Stage == Started || w.supersedesRestore()):
			*s = Server{}
		case !o.FromMember:
			s.Ahead = false
		case outruns && s.healthyVoter():
			s.Ahead = true
		}
	}
	return w
}
