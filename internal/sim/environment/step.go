package environment

// Kind is the kind of a Step.
type Kind uint8

// The kinds of steps. Those up to lastProgress happen without a fault.
const (
	// The Machine controller, for a Machine that is being deleted.
	DeletionBegins Kind = iota
	DrainBegins
	DrainEnds
	VolumesRemain
	VolumesDetach
	DrainGivenUp
	DeletionRestarts
	HostDeletionBegins
	HostDeleted
	MachineDeleted
	// The Machine controller finds the Node of a Machine that is being deleted,
	// returns to the pre-drain hook, and sets status.nodeRef a moment later:
	// conditions are written before the rest of the status. In a replay, a
	// Node without a provider ID takes the same two steps.
	NodeFound
	NodeRefSet
	// The infrastructure provider and RKE2, for a server that joins.
	HostProvisioned
	HostReported
	StartsCluster
	BecomesLearner
	MemberStarts
	MemberPromoted
	StalledLearnerEvicted
	NodeRegisters
	// The first API server has responded, and the control plane is marked as
	// initialized. That does not happen while all Machines are being deleted.
	APIResponds
	// RKE2, for a member that is to be removed.
	StaticPodsStop
	RKE2RemovesMember
	// A deleted Node disappears when RKE2 removes its finalizer.
	NodeDisappears
	// Kubelets and etcd.
	NodeTurnsUnknown
	NodeTurnsReady
	LeaderElected
	// kube-vip: a server takes the Lease that has expired, and a previous holder drops the address.
	AddressTaken
	AddressDropped
	// Durations that Drover measures.
	UnreachableTimeout
	LoadBalancerTimeout
	RemovalTimeout
	UnmatchedTimeout
	JoinTimeout
	// A MachineHealthCheck.
	HealthCheckMarks
	HealthCheckUnmarks
	// The owners of hooks and pauses.
	ForeignHookRemoved
	PauseEnds
	MachineUnpaused
	// A user follows the advice about a server without a Machine, or about a backup.
	UserRestoresMachine
	UserAcceptsBackup
	// Drover's upkeep restores the hooks, independent of the planner.
	HooksRestored
	// A restore: Drover verifies the data, the user gives each confirmation, and the bucket
	// can be reached again.
	DataAreVerified
	UserAcceptsOtherCluster
	UserAcceptsLoss
	StorageReturns
	// The user requests another restore, because the copy of the started one is gone.
	UserSupersedes
	// A user corrects a mistake.
	UserReverts
	UserRaisesVersion
	ComponentRepaired
	FirewallAccepts
	// A change in place: what the host does, and what Drover reads of that.
	ChangePrepared
	PodsEvicted
	ServerStops
	ServerStarts
	HostConfirms
	HostReverts
	HostGivesUp
	HostConfirmsLater
	ResultRead
	ChangeTimeout
	// A user does what the wait of a change in place asks for.
	UserRetries
	UserRepairsHost
	UserDeletesStuck
	HoldEnds
	// The reboot of a worker or the renewal of its certificates ends, or is dropped for a hold or a closed window.
	WorkerRestartEnds
	WorkerGivesWay
	// A maintenance window opens, or a rollout slot becomes free.
	WindowOpens
	SlotBecomesFree
	// A health check holds again, and the minimum time of health passes.
	CheckHolds
	HealthLasts
	// A rotation: the request, the snapshot, the work of the called server, and a worker.
	UserRotates
	RotationSnapshotTaken
	CallBegins
	CallEnds
	CallBreaksOff
	CallEndsUnseen
	WorkerReturns
	// A user does what the wait of a rotation asks for.
	UserAcceptsOutage
	UserRestartsServer
	UserRepairsWorker
	UserRestoresKeys
	UserDeletesCalled
	// The Node of a removed server, and the user who follows the advice about an inherited Node.
	PreviousNodeTurnsUnknown
	PreviousNodeDisappears
	UserDeletesInherited
	// The snapshot that a rollout requires is in the bucket.
	SnapshotTaken
	lastProgress = SnapshotTaken

	// Faults, each limited by the Budget.
	HostFails Kind = iota
	HostStalls
	HostRecovers
	KubeletFails
	EtcdFails
	NodeDeleted
	RemovalsStop
	ForeignHookAdded
	HooksRemoved
	InfrastructureDisappears
	HostStartsEarly
	KubeletRestarts
	MachinePaused
	MachineLosesOwner
	BackupRestored
	OlderBackupRestored
	UserPauses
	UserDeletes
	UserScalesUp
	UserScalesDown
	UserUpgrades
	UserDeletesAll
	UserRestores
	UserRestoresMember
	UserRestoresOnHost
	UserCancels
	UserCancelsRollback
	OtherClusterFound
	NewerSnapshotFound
	CopyDisappears
	StorageFails
	RestoreFails
	EtcdResets
	NodeOutlivesMachine
	// WorkerNodeRestored: the restored server has the host of a worker, and gets its Node from the snapshot.
	WorkerNodeRestored
	// NodeInherited needs no Budget: a new server gets the name or the provider ID of a removed one.
	NodeInherited
	// A bad change, one for each Defect.
	UserBreaksJoin
	UserBreaksEtcd
	UserBreaksAPIServer
	UserBreaksScheduler
	UserBreaksKubelet
	UserTriesChange
	SpecMatchesAgain
	UserChangesSurge
	ComponentFails
	FirewallRefuses
	// Faults of a change in place.
	UserHolds
	UserForbidsInPlace
	UserSwapsMode
	PrepareFails
	TaskLost
	ReadRefused
	EndInterrupted
	MarkedDespiteRestart
	// Faults of a rotation. HostReboots is HostRecovers for a host whose RKE2 starts again.
	ReloadFails
	HostSeesMore
	CallFails
	CallStopsHalfway
	RotationTurnsImpossible
	AnswerLost
	WorkerFails
	UserDeletesRotation
	HostReboots
	// Only replays include these effects of a restart.
	RestartUnreadiesNode
	RestartSilencesNode
	// Only replays include a record that shows a step as running again, such as a cached one.
	StepRunsAgain
	// Only replays include a drain that finds a new pod, or fails, during the wait for volumes.
	DrainResumes
	// PlaceholderExpires: RKE2 removes the placeholder after 5 minutes.
	PlaceholderExpires
	// LeaderLost: etcd elects a new leader because of a delay. Only replays
	// include this step: the planner waits while there is no leader.
	LeaderLost
	// A rollout has to wait again, any number of times: for a window, a rollout slot, its health checks or a new snapshot.
	WindowCloses
	SlotGoesToAnother
	CheckFails
	ContainerRestarts
	SnapshotAges
	// ControllerRestarts: Drover loses all measured durations.
	ControllerRestarts
	numKinds
)

// Step is one thing that happens to a World, other than an action of Drover.
type Step struct {
	Kind Kind
	// Server is the index of the server, -1 for the whole control plane.
	Server int8
}

// Progress reports whether the step happens without a fault. Only such steps
// count for I3, the promise that the goal remains reachable.
func (s Step) Progress() bool { return s.Kind <= lastProgress }

// Assumptions decide which steps are possible in a run, and what is checked.
type Assumptions struct {
	// FailuresDuringRemoval lets servers fail between the request to RKE2 to
	// remove a member and the removal, and while a released server joins.
	FailuresDuringRemoval bool
	// HooksGetLost means that Drover's hooks may be removed by a user.
	HooksGetLost bool
	// NoHealthCheck means that no MachineHealthCheck marks failed servers.
	NoHealthCheck bool
	// NoSpareHost means that there are only as many hosts as replicas and surge. A further
	// Machine waits until a host is free.
	NoSpareHost bool
	// Restarts lets Drover restart at any time.
	Restarts bool
	// WholeActions lets no restart come between the writes of one action.
	WholeActions bool
	// Windows lets maintenance windows close at any time.
	Windows bool
	// SlowStarts lets a new server be unreachable for long before the server has a member. In replays, that is
	// always possible.
	SlowStarts bool
	// Elections lets etcd lose the leader without a fault.
	Elections bool
	// NodesDisappearFirst lets a Node disappear some time before its Machine.
	// No decision depends on the Node of a deleted host.
	NodesDisappearFirst bool
	// Upkeep includes the steps of Drover that are independent of the planner.
	// Explorations exclude them, so that the planner alone must keep the
	// promises.
	Upkeep bool
	// Observed is for replays, in which the cause of a change is unknown. A server
	// with a Defect counts as a slow server there.
	Observed bool
	// Sorted is for sorted Worlds, in which equal servers are neighbors: only
	// the first of equal servers has steps.
	Sorted bool
	// Unreduced turns off Reduce.
	Unreduced bool
}

// Steps appends every step that may happen next.
func (r Assumptions) Steps(out []Step, w *World) []Step {
	quorum := w.Quorum()
	for i, s := range &w.Servers {
		if !s.Exists() {
			continue
		}
		if r.Sorted && i > 0 && s == w.Servers[i-1] {
			continue
		}
		n := int8(i)
		out = r.machineSteps(r.changeSteps(out, w, n), w, n)
		if r.NodesDisappearFirst && w.deletesNode(s) {
			out = add(out, NodeDisappears, n)
		}
		if !r.NoSpareHost || !w.awaitsFreeHost(s) {
			out = hostSteps(out, w, n, quorum)
		}
		if r.Observed {
			out = providerIDSteps(out, w, n)
		}
		out = r.clockSteps(out, w, n)
		out = r.otherSteps(out, s, n)
		out = r.faultSteps(out, w, n)
		out = r.inheritanceSteps(out, w, n)
	}
	if _, staying := w.machines(); !w.Initialized && staying > 0 && w.apiResponds() {
		out = add(out, APIResponds, -1)
	}
	if leader := w.Leader(); r.Elections && leader >= 0 {
		out = add(out, LeaderLost, int8(leader))
	}
	if r.Restarts && w.measuresTime() {
		out = add(out, ControllerRestarts, -1)
	}
	if r.placeholderMayExpire(w) {
		out = add(out, PlaceholderExpires, -1)
	}
	out = r.scheduleSteps(operationSteps(r.mistakeSteps(userSteps(r.inPlaceUserSteps(out, w), w), w), w), w)
	return r.rotationSteps(endpointSteps(previousNodeSteps(backupSteps(out, w), w), w), w)
}

// add appends a step.
func add(out []Step, k Kind, server int8) []Step { return append(out, Step{Kind: k, Server: server}) }
