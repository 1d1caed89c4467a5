package environment

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// removalBreach checks the removal of a member, or the request to RKE2, in the
// World before the removal. The argument abrupt is true when RKE2 stops the
// member at the same time.
func (w *World) removalBreach(on int, abrupt bool) string {
	s := w.Servers[on]
	if w.runsPods(s) && s.Phase == WaitingForVolumes {
		return "I1: the member of a healthy server is removed before its volumes are detached"
	}
	if w.runsPods(s) {
		return "I1: the member of a healthy server is removed before the drain"
	}
	if s.Machine == Staying && s.hostMayRun() {
		return "I1: the member of a server is removed that may come back and was not deleted"
	}
	if s.Leader && w.response(s) == Responds {
		return "I5: the leader is removed without a move of the leadership"
	}
	stopsAnyway := s.Removal != NotRequested || s.stopsSoon() || s.UnreachableLong
	if s.ForeignHook && !stopsAnyway && w.kubeletHealthy(s) {
		return "I13: a foreign hook is ignored"
	}
	if breach := w.replacementBreach(on); breach != "" {
		return breach
	}
	for i := range w.Servers {
		other := &w.Servers[i]
		isBeingRemoved := other.Listed() && other.Removal != NotRequested && other.Host == Up
		if i != on && isBeingRemoved && w.kubeletHealthy(s) {
			return "I4: two members are being removed at once"
		}
	}
	others := *w
	others.Servers[on] = Server{}
	all, n := others.runningVoters()
	if abrupt && s.Member == Voter {
		all++
	}
	if !majority(all, n) {
		return "I2: a removal costs the quorum"
	}
	return ""
}

// runsPods reports whether a server works and its Node was not drained, or has volumes. The pods of
// a Node that a user has deleted end without a drain.
func (w *World) runsPods(s Server) bool {
	drained := s.Phase >= WaitingForPreTerminate && !s.DrainSkipped
	hasNode := s.nodeReports() && s.Machine != NoMachine && !s.nodeTerminating()
	return w.kubeletHealthy(s) && hasNode && !drained
}

// leaveBreach checks I4: no server begins to leave while another healthy server
// is drained or past the drain.
func (w *World) leaveBreach(on int) string {
	for i, other := range &w.Servers {
		leaves := other.Machine == Deleting && !other.Paused
		isRunningMember := other.Host == Up && other.NodeRef && other.Listed()
		if i == on || !leaves || !isRunningMember {
			continue
		}
		if other.pastPreDrain() && !other.PreDrainHook && w.kubeletHealthy(other) {
			return "I4: two servers leave at once"
		}
	}
	return ""
}

// I12, I14 and I16 hold for decisions on the current World. A user or a failure
// can bring about the same state a moment later.
const (
	earlyLeave = "I12: a server leaves before its replacement is healthy"
	wrongOrder = "I16: a healthy server is deleted before a failed server"
	earlyDrain = "I14: a server is drained before load balancers have removed it"
)

// replacementBreach checks I12: a healthy server leaves only if enough other
// servers are healthy. Enough is the number of replicas with maxSurge 1, and
// one less with maxSurge 0. Without room for another replacement, fewer are
// enough. The last server whose components work never leaves.
func (w *World) replacementBreach(on int) string {
	all, _ := w.machines()
	s := w.Servers[on]
	stopsAnyway := s.stopsSoon() || s.Removal != NotRequested
	if !w.kubeletHealthy(s) || !s.NodeRef || stopsAnyway {
		return ""
	}
	if !w.looksHealthy(s) {
		return "" // the server is not known to be healthy yet
	}
	enough := int(w.Replicas)
	if w.Surge == 0 {
		enough--
	}
	schedules := s.ComponentFailed || s.Node != Ready
	for i, other := range &w.Servers {
		if i == on || !other.NodeRef {
			continue
		}
		staysOnInheritedNode := other.Inherited && other.Machine != Deleting
		if other.remains() && !staysOnInheritedNode && w.looksHealthy(other) {
			enough--
		}
		schedules = schedules || !other.ComponentFailed
	}
	if (enough > 0 && all <= int(w.Replicas+w.Surge)) || !schedules {
		return earlyLeave
	}
	return ""
}

// remains reports whether a server stays, or is deleted and still waits at both of Drover's hooks.
func (s *Server) remains() bool {
	waitsToLeave := s.Machine == Deleting && s.hasBothHooks() && s.Host != Deleted
	return s.Machine == Staying || waitsToLeave
}

// downgrade is the breach of I25.
const downgrade = "I25: a server is created or replaced with a lower minor version than that of all servers"

// orderBreach checks I16: no healthy server is replaced before a failed server.
func (w *World) orderBreach(on int) string {
	s := w.Servers[on]
	showsProblem := s.stopsSoon() || s.ComponentFailed || s.Node != Ready
	if w.WholeDeleted || !w.knownHealthy(s) || showsProblem {
		return "" // the server is not healthy, or not known to be healthy
	}
	for i := range w.Servers {
		s := &w.Servers[i]
		if i == on || s.Machine != Staying {
			continue
		}
		if s.Member == Voter && s.needsRepair() && s.Node != Ready {
			return wrongOrder
		}
	}
	return ""
}

// drainBreach checks the release of a pre-drain hook.
func (w *World) drainBreach(on int) string {
	s := w.Servers[on]
	if w.nodeHealthy(s) && s.Excluded != Settled {
		return earlyDrain
	}
	if breach := w.replacementBreach(on); breach != "" {
		return breach
	}
	return w.leaveBreach(on)
}

// joinBreach checks I15: no server is created while another server joins.
func (w *World) joinBreach() string {
	for i := range w.Servers {
		s := &w.Servers[i]
		isNew := s.Machine == Staying && s.Member != Voter && !s.NodeRef
		if isNew && (s.Host == Unprovisioned || s.Host == Up) {
			return "I15: two servers join at once"
		}
	}
	return ""
}

// lossBreach checks I2: without a fault, the quorum is never lost for good,
// including what Cluster API and RKE2 do because of Drover's actions.
func lossBreach(after *World, fault bool) string {
	if !fault && !after.WholeDeleted && after.Lost() {
		return "I2: the quorum is lost without a fault"
	}
	return ""
}

// StepBreach checks I2 for a step of the environment. The World before must not
// be lost. If Drover's hooks get lost, I2 does not hold: the host may be
// deleted before Drover can react.
func (r Assumptions) StepBreach(st Step, before, after *World) string {
	removesMember := st.Kind == StaticPodsStop || st.Kind == RKE2RemovesMember
	needsQuorum := !before.WholeDeleted && !before.Operation.replacesData()
	if removesMember && needsQuorum && !r.HooksGetLost {
		if before.Servers[st.Server].stoppedByDrover() && before.Quorum() && !after.Quorum() {
			return "I2: the removal that Drover requested from RKE2 costs the quorum"
		}
	}
	followsFault := !st.Progress() || before.firstServerFailed()
	return cmp.Or(lossBreach(after, followsFault || r.HooksGetLost), before.rotationStepBreach(st, after))
}

// stoppedByDrover reports whether RKE2 stops a server at Drover's request, and not because a user deletes the Node.
func (s *Server) stoppedByDrover() bool {
	return s.Removal != NotRequested && !s.nodeTerminating()
}

// AwaitsOperator reports whether an operator has to act, although every server
// is healthy. Without access to etcd, Drover does not replace a single server,
// and does not scale down from two servers to one.
// The mode Require replaces no server, not even one that needs a replacement.
func (w *World) AwaitsOperator() bool {
	if w.awaitsReplacement() || w.awaitsQuorumForReboot() || w.awaitsEndOfRollback() {
		return true
	}
	if !w.Inaccessible || w.Replicas > 1 || w.WholeDeleted {
		return false
	}
	for _, s := range &w.Servers {
		if !s.Exists() {
			continue
		}
		if s.Machine == NoMachine || !w.nodeHealthy(s) {
			return false
		}
	}
	machines, _ := w.machines()
	return w.InPlace == Never || machines > 1 || slices.ContainsFunc(w.Servers[:], w.needsReplacement)
}

// AtGoal reports whether the World matches the spec.
func (w *World) AtGoal() bool {
	if w.WholeDeleted {
		all, _ := w.machines()
		return all == 0
	}
	n := 0
	for _, s := range &w.Servers {
		if !s.Exists() {
			continue
		}
		isUpToDate := s.Machine == Staying && !s.awaitsRollout() && !s.RenewalDue && s.hasBothHooks()
		if !isUpToDate || !w.fullyHealthy(s) {
			return false
		}
		if s.Record != NoRecord || s.Excluded != Included || s.Inherited {
			return false
		}
		n++
	}
	requestPending := w.Operation.active() || w.Rotation.Subject != NoSubject || w.VersionLowered || w.Worker != NoWorkerDue
	cleanupPending := w.Placeholder || w.Schedule.SlotTaken || w.PreviousNode != NoPreviousNode
	if w.FromBackup || w.hasUnclaimed() {
		return false
	}
	if n != int(w.Replicas) || requestPending || cleanupPending {
		return false
	}
	return w.External || w.Leader() >= 0
}

// DecisionBreach checks the invariants that concern a decision alone: I6, I10,
// I43 and I46.
func DecisionBreach(d *model.Decision, v *View) string {
	for _, w := range d.Waits {
		if w.Rule == "" || w.Message == "" || len(w.Blockers) == 0 {
			return "I10: a wait without rule, message or blocker: " + w.Message
		}
		for _, b := range w.Blockers {
			if b.Kind == "" || b.Name == "" || b.Unblock == "" {
				return "I10: a blocker without name or solution: " + w.Message
			}
		}
	}
	membersUnknown := v.EtcdUnknown && !v.External
	needsQuorum := v.Initialized && !v.WholeDeleted && !v.Operation.deletesServers()
	if membersUnknown && needsQuorum && needsMembers(d.Action) {
		return "I6: etcd's members are unknown, but Drover would " + d.Action.Describe()
	}
	return cmp.Or(v.adviceBreach(d), v.renewalBreach(d))
}

// needsMembers reports whether an action depends on etcd's member list.
func needsMembers(a model.Action) bool {
	switch a.(type) {
	case model.CreateMachine, model.DeleteMachine, model.MoveLeader, model.RequestMemberRemoval, model.RemoveMember, model.ReleasePreTerminateHook, model.BlockJoins, model.AllowJoins,
		model.AnnounceRestart, model.RestartServer, model.DeleteNode:
		return true
	default:
		return false
	}
}

// CanRecover reports whether the goal must be reachable. Without a quorum, or
// if the quorum depends on a server that stops soon, nothing happens until an
// unresponsive host comes back. A restore needs no quorum. Without a MachineHealthCheck, a failed server
// whose host exists stays until an operator acts.
func (r Assumptions) CanRecover(w *World) bool {
	for i := range w.Servers {
		s := &w.Servers[i]
		if r.NoHealthCheck && s.awaitsRemediation() {
			return false
		}
	}
	if w.endpointDown() && !w.hasDetour() && !w.WholeDeleted {
		return false // the wait names the missing route
	}
	// A restart ends by itself.
	back := *w
	for i := range back.Servers {
		back.Servers[i].Task = NoTask
	}
	isStarting := !w.Initialized && !w.firstServerFailed()
	return w.operationRecovers() || back.keepsQuorum() || w.WholeDeleted || isStarting
}

// firstServerFailed reports whether a fault has hit the first server after its Node has registered, and before Drover has
// seen its API server. The server may have data, so Drover waits for an operator, as after a loss of quorum.
func (w *World) firstServerFailed() bool {
	hasFailed := func(s Server) bool {
		hasRegistered := s.Machine != NoMachine && s.NodeRef && !s.released()
		isWanted := s.stoppedByDrover() && !s.nodeGone()
		return hasRegistered && !isWanted && (s.needsRepair() || s.stopsSoon())
	}
	return !w.Initialized && slices.ContainsFunc(w.Servers[:], hasFailed)
}

// awaitsRemediation reports whether a server has failed, and Drover replaces it only on request: its host exists, and
// no bad change is the cause.
func (s *Server) awaitsRemediation() bool {
	hasFailed := s.Machine == Staying && s.needsRepair()
	return hasFailed && s.Host != Deleted && !s.Defect.harms()
}
