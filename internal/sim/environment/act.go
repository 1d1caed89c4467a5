package environment

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// outcome is the effect of a choice.
type outcome struct {
	// done is false when nothing had to be changed, or when etcd or an API
	// server refused.
	done bool
	// breach is the broken invariant, empty for none.
	breach string
}

// Targets calls use with the index of each server that looks like the one that
// the planner chose.
func Targets(c VisibleServer, v *View, w *World, use func(i int)) {
	for i := range v.Servers {
		if v.Servers[i] != c || !w.Servers[i].Exists() {
			continue
		}
		if i > 0 && v.Servers[i-1] == c && w.Servers[i-1] == w.Servers[i] {
			continue
		}
		use(i)
	}
}

// Act carries out a choice. It returns whether anything was changed, and the
// invariant that is broken. No precondition is checked here: Drover acts only on
// what was decided on a live observation.
func (r Assumptions) Act(w *World, c Choice, on, to int) (done bool, breach string) {
	before := *w
	mayBeInterrupted := r.Restarts && !r.Observed && !r.WholeActions
	if c.All && mayBeInterrupted {
		c = w.firstWrite(on)
	}
	if c.Verb == DeleteNode && r.Observed {
		return true, "" // a replay does not follow the Nodes without a Machine
	}
	if (c.Verb == PrepareWorker || c.Verb == UpgradeWorkers) && r.Observed {
		return true, "" // nor the workers
	}
	if c.Verb == PrepareChange && r.Observed {
		w.Servers[on].RebootDue = c.Purpose == model.ForReboot // nor the request for a reboot
		w.Servers[on].RenewalDue = c.OnlyRenews
	}
	out := w.carryOut(c, on, to)
	if !out.done {
		return false, ""
	}
	out.breach = cmp.Or(before.accountBreach(c), out.breach, before.scheduleBreach(c.Verb, on), before.upgradeBreach(c, on), before.rotationBreach(c, on), before.endpointBreach(c.Verb, on),
		before.inheritanceBreach(c, on))
	if w.Paused {
		out.breach = "I18: Drover acts on a paused control plane"
	}
	if on >= 0 && w.Servers[on].Paused {
		out.breach = "I18: Drover acts on a paused Machine"
	}
	w.Normalize()
	wasDown := c.Verb == RemoveMember && !before.Servers[on].runsEtcd() // the member gave no vote
	if out.breach == "" && !wasDown && before.outageBreach() == "" {
		out.breach = w.outageBreach()
	}
	before.Operation = Operation{} // the end of an operation is not the cause of an earlier loss
	if loss := lossBreach(w, r.HooksGetLost); loss != "" && out.breach == "" && !before.Lost() {
		out.breach = loss
	}
	return true, out.breach
}

// carryOut has no default, so that the linter finds a Verb that has no effect.
func (w *World) carryOut(c Choice, on, to int) outcome { //nolint:funlen // one switch
	switch c.Verb {
	case Create:
		if c.Restored {
			return w.operate(c.Verb)
		}
		return w.create(c.Previous)
	case Delete:
		if c.All {
			return w.deleteAll()
		}
		return w.deleteMachine(on)
	case RestoreHooks:
		return w.restoreHooks(c, on)
	case Exclude:
		return w.exclude(on)
	case ReleasePreDrain:
		return w.releasePreDrain(on)
	case MoveLeader:
		return w.moveLeader(on, to)
	case MoveVirtualIP:
		return w.moveVirtualIP(on, to)
	case RequestRemoval:
		return w.requestRemoval(on)
	case RemoveMember:
		return w.removeMember(c, on)
	case ReleasePreTerminate:
		return w.releasePreTerminate(on)
	case DropHooks:
		return w.dropHooks(on)
	case PrepareWorker:
		return w.prepareWorker(c.Purpose)
	case ConfirmBackup:
		return w.confirmBackup()
	case UpgradeWorkers:
		return w.upgradeWorkers()
	case DeleteNode:
		return w.deleteNode()
	case BlockJoins:
		return w.blockJoins()
	case AllowJoins:
		return w.allowJoins()
	case SetNodeRef:
		return outcome{done: true} // in the model, the step NodeRefSet stands for both writers
	case TakeSlot, ReleaseSlot:
		return w.setSlot(c.Verb == TakeSlot)
	case AdvanceRotation, CallSupervisor, RestartWorker, RefuseRotation, CompleteRotation:
		return w.rotate(c, on)
	case TakeSnapshot:
		if w.Rotation.active() {
			return w.rotate(c, on)
		}
		return w.takeSnapshot()
	case PrepareChange, AnnounceRestart, DrainNode, RestartServer, AllowRemediation, EndChange:
		return w.change(c, on)
	case StartRestore, RefuseRestore, DeletePreviousNodes, CompleteRestore:
		return w.operate(c.Verb)
	case Nothing, Finish: // the finalizer of the control plane is not part of a World
	}
	return outcome{}
}

func (w *World) setSlot(taken bool) outcome {
	w.Schedule.SlotOffered = false
	w.Schedule.SlotTaken = taken && w.Schedule.hasSlots()
	return outcome{done: true}
}

func (w *World) create(previous bool) outcome {
	i := w.FreeIndex()
	if i < 0 {
		return outcome{done: true, breach: "I9: Machines are created without limit"}
	}
	out, remedy := outcome{done: true, breach: w.joinBreach()}, w.onlyServerIsMarked()
	if !remedy {
		out.breach = cmp.Or(out.breach, w.snapshotBreach(Server{}), w.replacedBreach(Server{}))
	}
	if w.VersionLowered {
		out.breach = downgrade
	}
	s := newServer()
	s.Outdated = previous
	if !previous {
		s.Defect = w.Defect
	}
	w.joinRotation(&s)
	w.Servers[i] = s
	all, staying := w.machines()
	for _, s := range &w.Servers {
		if s.Machine == Deleting && s.Paused {
			all-- // a pause may last for ever
		}
	}
	if most := int(w.Replicas+w.Surge) + 1; all > most && staying > 1 {
		out.breach = "I9: more Machines than replicas, surge and one rescue"
	}
	if out.breach == "" && staying > int(w.Replicas+w.Surge) && !remedy {
		out.breach = "I9: more Machines remain than replicas and surge"
	}
	return out
}

// onlyServerIsMarked reports whether a new server is a repair, although no server is missing.
func (w *World) onlyServerIsMarked() bool {
	all, _ := w.machines()
	return all == 1 && slices.ContainsFunc(w.Servers[:], func(s Server) bool { return s.Marked })
}

func (w *World) deleteMachine(on int) outcome {
	s := &w.Servers[on]
	if s.Machine != Staying {
		return outcome{}
	}
	if w.Operation.deletesServers() {
		return w.deleteInRestore(s)
	}
	out := outcome{done: true, breach: cmp.Or(w.orderBreach(on), w.snapshotBreach(*s), w.replacedBreach(*s))}
	if _, staying := w.machines(); w.VersionLowered && !w.WholeDeleted && staying <= int(w.Replicas) {
		out.breach = downgrade
	}
	if w.mayComeBack(s) && !w.WholeDeleted {
		out.breach = "I17: a server that may come back is deleted without a request"
	}
	if w.Operation.OnHost {
		out.breach = "I42: a restore without a bucket deletes a server"
	}
	s.Machine = Deleting
	return out
}

// mayComeBack reports whether a server is only absent for now: its member can join again after a reset of etcd, or its
// host is unresponsive and nothing has requested a replacement.
func (w *World) mayComeBack(s *Server) bool {
	if s.Forgotten && s.Host == Up {
		return true
	}
	isUnresponsive := s.NodeRef && s.Host == Unresponsive
	stuckInUndesiredChange := s.Undesired && s.Overdue
	replacementRequested := s.Marked || s.Superseded || stuckInUndesiredChange
	return isUnresponsive && !w.looksHealthy(*s) && !replacementRequested
}

// firstWrite returns the first write of the action that deletes all Machines: the removal of one Machine's hooks, or
// else its deletion. Drover may restart after that write. Otherwise the next decision continues with the next write.
func (w *World) firstWrite(on int) Choice {
	if w.Servers[on].hasHook() {
		return Choice{Verb: DropHooks}
	}
	return Choice{Verb: Delete}
}

func (w *World) deleteAll() outcome {
	if !w.WholeDeleted {
		return outcome{done: true, breach: "I17: all servers are deleted without a request"}
	}
	before := w.Servers
	for i := range w.Servers {
		if s := &w.Servers[i]; s.Machine != NoMachine && !s.Paused {
			w.dropHooks(i)
			s.Machine = Deleting
		}
	}
	return outcome{done: w.Servers != before}
}

func (w *World) restoreHooks(c Choice, on int) outcome {
	s := &w.Servers[on]
	if s.Machine == NoMachine || s.Phase >= DeletingHost {
		return outcome{}
	}
	before := *s
	s.PreTerminateHook = true
	if !c.PreTerminateOnly {
		s.PreDrainHook = true
		if s.Phase == WaitingForPreTerminate {
			s.DrainSkipped = true // an earlier drain no longer counts
		}
	}
	return outcome{done: *s != before}
}

func (w *World) exclude(on int) outcome {
	s := &w.Servers[on]
	goesDown := s.Machine == Deleting || s.Record.restarting()
	getsTraffic := s.Node != NoNode && s.Excluded == Included
	if !w.Quorum() || !goesDown || !getsTraffic {
		return outcome{}
	}
	s.Excluded = JustExcluded
	return outcome{done: true}
}

func (w *World) releasePreDrain(on int) outcome {
	s := &w.Servers[on]
	if !s.PreDrainHook {
		return outcome{}
	}
	out := outcome{done: true, breach: w.drainBreach(on)}
	s.PreDrainHook = false
	s.DrainSkipped = false
	return out
}

func (w *World) moveLeader(from, to int) outcome {
	if !w.Servers[from].Leader || !w.Servers[to].healthyVoter() {
		return outcome{}
	}
	w.Servers[from].Leader = false
	w.Servers[to].Leader = true
	return outcome{done: true}
}

func (w *World) requestRemoval(on int) outcome {
	s := &w.Servers[on]
	if !w.Quorum() || !s.Listed() || s.Node == NoNode || s.Removal != NotRequested {
		return outcome{}
	}
	out := outcome{done: true, breach: w.removalBreach(on, true)}
	s.Removal = Requested
	return out
}

func (w *World) removeMember(c Choice, on int) outcome {
	s := &w.Servers[on]
	if !s.Listed() || !w.canRemove(on) {
		return outcome{}
	}
	out := outcome{done: true, breach: w.removalBreach(on, false)}
	if c.Precondition == model.NoMachine && s.Host == Up && s.runsEtcd() {
		out.breach = "I1: the member of a healthy server is removed as unmatched"
	}
	s.Member = NoMember
	return out
}

func (w *World) releasePreTerminate(on int) outcome {
	s := &w.Servers[on]
	if !s.hasHook() || (!w.Operation.deletesServers() && !s.PreTerminateHook) {
		return outcome{}
	}
	if w.Operation.deletesServers() {
		return s.releaseInRestore()
	}
	out := outcome{done: true, breach: w.lastServerBreach(on)}
	if s.ForeignHook {
		out.breach = "I13: a foreign hook is ignored"
	}
	if s.Phase != WaitingForPreTerminate || w.runsPods(*s) {
		out.breach = "I1: a server is released before its drain"
	}
	seesMember := s.Listed() && s.matched() && !w.membersHidden()
	if seesMember && w.Initialized {
		out.breach = "I11: a host is released while etcd lists its member"
	}
	s.PreDrainHook = false
	s.PreTerminateHook = false
	return out
}

func (w *World) dropHooks(on int) outcome {
	s := &w.Servers[on]
	if !w.WholeDeleted || s.Machine == NoMachine || !s.hasHook() {
		return outcome{}
	}
	s.PreDrainHook = false
	s.PreTerminateHook = false
	return outcome{done: true}
}

// pastPreDrain reports whether the drain has begun or may begin.
func (s *Server) pastPreDrain() bool {
	return s.Machine == Deleting && (s.Phase >= Draining || !s.PreDrainHook)
}
