package environment

import "fmt"

// Apply carries out a step, which must be possible.
func (w *World) Apply(st Step) { //nolint:funlen // a table
	if fault, limited := FaultOf(st.Kind); limited {
		w.FaultsLeft.spend(fault)
	}
	s := &w.Servers[max(st.Server, 0)]
	w.followRotation(st.Kind, s)
	// Without a default, the linter finds a Kind that has no effect.
	switch st.Kind {
	// Progress of one server.
	case DeletionBegins, DrainBegins, DrainEnds, VolumesRemain, VolumesDetach, DrainGivenUp, DeletionRestarts, HostDeletionBegins, HostDeleted, MachineDeleted, NodeFound, NodeRefSet:
		w.applyMachine(st, s)
	case HostProvisioned, HostReported, StartsCluster, BecomesLearner, MemberStarts, MemberPromoted, StalledLearnerEvicted, NodeRegisters, APIResponds:
		w.applyJoin(st, s)
	case ChangePrepared, PodsEvicted, ServerStops, ServerStarts, HostConfirms, HostReverts, HostGivesUp, HostConfirmsLater, ResultRead, ChangeTimeout, UserRetries, UserRepairsHost, UserDeletesStuck:
		s.applyChange(st.Kind)
	case StaticPodsStop:
		s.PodsStopped = true
	case RKE2RemovesMember:
		s.Member = NoMember
	case NodeDisappears:
		s.Node = NoNode
	case NodeTurnsUnknown:
		s.Node = Unknown
	case NodeTurnsReady:
		s.Node = Ready
	case LeaderElected:
		s.Leader = true
	case AddressTaken:
		w.giveAddress(s)
	case UnreachableTimeout:
		s.UnreachableLong = true
	case LoadBalancerTimeout:
		s.Excluded = Settled
	case RemovalTimeout:
		s.Removal++
	case UnmatchedTimeout:
		s.Unmatched = true
	case JoinTimeout:
		s.JoinTimedOut = true
	case HealthCheckMarks:
		s.Marked = true
	case HealthCheckUnmarks:
		s.Marked = false
	case ForeignHookRemoved:
		s.ForeignHook = false
	case UserRestoresMachine, UserAcceptsBackup, MachineLosesOwner, BackupRestored, OlderBackupRestored:
		w.applyBackup(st.Kind, s)
	case MachineUnpaused:
		s.Paused = false
	case HooksRestored:
		s.PreDrainHook = true
		s.PreTerminateHook = true
	case ComponentRepaired:
		s.ComponentFailed = false

	// Progress of the control plane.
	case PauseEnds:
		w.Paused = false
	case AddressDropped:
		w.Endpoint.Shared = false
	case WorkerRestartEnds, WorkerGivesWay:
		w.Worker = w.Worker.after(st.Kind)
	case HoldEnds:
		w.Held = false
	case WindowOpens:
		w.Schedule.WindowClosed = false
	case SlotBecomesFree:
		w.Schedule.SlotOffered = true
	case CheckHolds:
		w.Schedule.Gates.Failing = false
	case HealthLasts:
		w.Schedule.Gates.Proven = true
	case UserReverts:
		w.revertSpec()
	case UserRaisesVersion:
		w.VersionLowered = false
	case FirewallAccepts:
		w.Firewall = false
	case PreviousNodeTurnsUnknown, PreviousNodeDisappears, UserDeletesInherited:
		w.applyInheritance(st)
	case SnapshotTaken:
		w.RolloutSnapshot = SnapshotAvailable
	case UserRotates, RotationSnapshotTaken, CallBegins, CallEnds, CallBreaksOff, CallEndsUnseen, WorkerReturns, UserAcceptsOutage, UserRestartsServer, UserRepairsWorker, UserRestoresKeys,
		UserDeletesCalled:
		w.applyRotation(st)
	case DataAreVerified, UserAcceptsOtherCluster, UserAcceptsLoss, StorageReturns, UserSupersedes:
		w.applyOperation(st.Kind)

	// Faults of one server.
	case HostFails, HostStalls, HostRecovers, KubeletFails, EtcdFails, NodeDeleted, ForeignHookAdded, HooksRemoved, InfrastructureDisappears,
		HostStartsEarly, KubeletRestarts, MachinePaused, UserDeletes, ComponentFails, SpecMatchesAgain, DrainResumes, LeaderLost, RestoreFails:
		s.suffer(st.Kind)
	case PrepareFails, TaskLost, ReadRefused, ReloadFails, HostSeesMore, EndInterrupted, StepRunsAgain, MarkedDespiteRestart, RestartUnreadiesNode,
		RestartSilencesNode:
		s.sufferInChange(st.Kind)

	// Faults of the control plane.
	case RemovalsStop:
		w.RemovalsIgnored = true
	case UserScalesUp:
		w.Replicas++
	case UserScalesDown:
		w.Replicas--
	case UserUpgrades:
		w.outdateAll()
	case UserDeletesAll:
		w.WholeDeleted = true
	case UserPauses:
		w.Paused = true
	case UserRestores, UserRestoresMember, UserRestoresOnHost, UserCancels, UserCancelsRollback, OtherClusterFound, NewerSnapshotFound, CopyDisappears, StorageFails:
		w.applyOperation(st.Kind)
	case CallFails, CallStopsHalfway, RotationTurnsImpossible, AnswerLost, WorkerFails, UserDeletesRotation, HostReboots:
		w.applyRotation(st)
	case EtcdResets:
		w.resetEtcd(st.Server)
	case UserBreaksJoin, UserBreaksEtcd, UserBreaksAPIServer, UserBreaksScheduler, UserBreaksKubelet, UserTriesChange:
		w.breakSpec(NoJoin + Defect(st.Kind-UserBreaksJoin))
	case NodeOutlivesMachine, WorkerNodeRestored, NodeInherited:
		w.applyInheritance(st)
	case UserChangesSurge:
		w.Surge = 1 - w.Surge
	case FirewallRefuses:
		w.Firewall = true
	case UserHolds:
		w.Held = true
	case UserForbidsInPlace:
		w.InPlace = Never
	case UserSwapsMode:
		w.InPlace = Prefer + Require - w.InPlace
	case WindowCloses:
		w.Schedule.WindowClosed = true
	case CheckFails:
		w.Schedule.Gates.Failing = true
	case ContainerRestarts:
		w.Schedule.Gates.Proven = false
	case SnapshotAges:
		w.RolloutSnapshot = SnapshotMissing
	case SlotGoesToAnother:
		w.Schedule.SlotOffered = false
	case PlaceholderExpires:
		w.Placeholder = false
	case ControllerRestarts:
		w.forgetTimes()
	case numKinds:
	}
	w.Normalize()
}

// noEffect is the panic of a function that gets a Kind from Apply, and has no case for it.
func noEffect(k Kind) string { return fmt.Sprintf("the step %q has no effect", sentences[k]) }
