package environment

// faults has a row for each Fault.
var faults = [NumFaults]struct {
	// name and usage are those of the flag of `kubectl drover simulate`. The name is public.
	name, usage string
	// steps are the steps that cost the fault.
	steps []Kind
	// partOf is a wider fault that also pays for these steps, nil for none.
	partOf *Fault
}{
	HostFailure: {
		name: "host-failures", steps: []Kind{HostFails},
		usage: "Maximum number of hosts that fail permanently",
	},
	HostOutage: {
		name: "host-outages", steps: []Kind{HostStalls},
		usage: "Maximum number of hosts that stop responding and may come back",
	},
	UserDelete: {
		name: "user-deletes", steps: []Kind{UserDeletes},
		usage: "Maximum number of Machines that a user deletes",
	},
	KubeletFailure: {
		name: "kubelet-failures", steps: []Kind{KubeletFails},
		usage: "Maximum number of kubelets that fail permanently while the host runs",
	},
	EtcdFailure: {
		name: "etcd-failures", steps: []Kind{EtcdFails},
		usage: "Maximum number of etcd members that fail permanently while the host runs",
	},
	NodeDelete: {
		name: "node-deletes", steps: []Kind{NodeDeleted},
		usage: "Maximum number of Nodes that a user deletes while the server runs",
	},
	RemovalOutage: {
		name: "removal-outages", steps: []Kind{RemovalsStop},
		usage: "RKE2 permanently stops serving removal annotations (0 or 1)",
	},
	ForeignHookAddition: {
		name: "foreign-hooks", steps: []Kind{ForeignHookAdded},
		usage: "Maximum number of foreign pre-terminate hooks that are added to Machines",
	},
	HookLoss: {
		name: "hook-losses", steps: []Kind{HooksRemoved},
		usage: "Maximum number of Machines from which a user removes Drover's hooks",
	},
	InfrastructureLoss: {
		name: "infrastructure-losses", steps: []Kind{InfrastructureDisappears},
		usage: "Maximum number of infrastructure machines that disappear with the host",
	},
	EarlyStart: {
		name: "early-starts", steps: []Kind{HostStartsEarly},
		usage: "Maximum number of hosts that run before the infrastructure provider reports them",
	},
	KubeletRestart: {
		name: "kubelet-restarts", steps: []Kind{KubeletRestarts},
		usage: "Maximum number of kubelet restarts",
	},
	MachinePause: {
		name: "machine-pauses", steps: []Kind{MachinePaused},
		usage: "Maximum number of Machines that a user pauses for a while",
	},
	Pause: {
		name: "pauses", steps: []Kind{UserPauses},
		usage: "Maximum number of pauses of the control plane",
	},
	ScaleUp: {
		name: "scale-ups", steps: []Kind{UserScalesUp},
		usage: "Maximum number of times a user adds a replica",
	},
	ScaleDown: {
		name: "scale-downs", steps: []Kind{UserScalesDown},
		usage: "Maximum number of times a user removes a replica",
	},
	Upgrade: {
		name: "upgrades", steps: []Kind{UserUpgrades},
		usage: "Maximum number of further version changes",
	},
	WholeDelete: {
		name: "control-plane-deletes", steps: []Kind{UserDeletesAll},
		usage: "A user deletes the control plane (0 or 1)",
	},
	RestoreRequest: {
		name: "restores", steps: []Kind{UserRestores, UserRestoresMember},
		usage: "Maximum number of restores that a user requests",
	},
	HostRestoreRequest: {
		name: "host-restores", steps: []Kind{UserRestoresOnHost},
		usage: "Maximum number of restores without a bucket that a user requests",
	},
	StorageOutage: {
		name: "storage-outages", steps: []Kind{StorageFails},
		usage: "Maximum number of times the bucket of a restore is unreachable",
	},
	RestoreFailure: {
		name: "restore-failures", steps: []Kind{RestoreFails},
		usage: "Maximum number of servers on which RKE2 fails to restore the data",
	},
	RestoreCancel: {
		name: "restore-cancels", steps: []Kind{UserCancels, UserCancelsRollback},
		usage: "Maximum number of restores and rotations that a user cancels before the start",
	},
	CopyLoss: {
		name: "copy-losses", steps: []Kind{CopyDisappears},
		usage: "Maximum number of started restores whose copy is deleted from the bucket",
	},
	DoubtfulData: {
		name: "doubtful-data", steps: []Kind{OtherClusterFound, NewerSnapshotFound},
		usage: "Maximum number of restores whose data belong to another cluster, or are older than a snapshot",
	},
	EtcdReset: {
		name: "etcd-resets", steps: []Kind{EtcdResets},
		usage: "Maximum number of times a user resets etcd by hand",
	},
	BadChange: {
		name: "bad-changes", steps: []Kind{UserBreaksJoin, UserBreaksEtcd, UserBreaksAPIServer, UserBreaksScheduler, UserBreaksKubelet, SpecMatchesAgain, UserTriesChange},
		usage: "Maximum number of changes with which new servers do not work, and which a user reverts",
	},
	SurgeChange: {
		name: "surge-changes", steps: []Kind{UserChangesSurge},
		usage: "Maximum number of times a user changes maxSurge",
	},
	ComponentFailure: {
		name: "component-failures", steps: []Kind{ComponentFails},
		usage: "Maximum number of schedulers that crash until a user repairs the server",
	},
	FirewallRule: {
		name: "firewall-rules", steps: []Kind{FirewallRefuses},
		usage: "Maximum number of times a firewall refuses connections from Drover to port 9345",
	},
	TaskFailure: {
		name: "task-failures", steps: []Kind{PrepareFails, TaskLost, ReadRefused, EndInterrupted, MarkedDespiteRestart, HostSeesMore},
		usage: "Maximum number of steps of a change in place or a rotation that are blocked, lost or interrupted",
	},
	Hold: {
		name: "holds", steps: []Kind{UserHolds},
		usage: "Maximum number of times a user holds a rollout in place",
	},
	ModeChange: {
		name: "mode-changes", steps: []Kind{UserForbidsInPlace, UserSwapsMode},
		usage: "Maximum number of times a user changes the mode of changes in place",
	},
	ReloadFailure: {
		name: "reload-failures", steps: []Kind{ReloadFails}, partOf: new(TaskFailure),
		usage: "Maximum number of restarts in a rotation that do not load the new state, in addition to --task-failures",
	},
	CallFailure: {
		name: "call-failures", steps: []Kind{CallFails, AnswerLost, CallStopsHalfway}, partOf: new(TaskFailure),
		usage: "Maximum number of calls of a rotation that fail, end halfway or lose the answer, in addition to --task-failures",
	},
	WorkerFailure: {
		name: "worker-failures", steps: []Kind{WorkerFails}, partOf: new(TaskFailure),
		usage: "Maximum number of workers that do not come back in a rotation, in addition to --task-failures",
	},
	RotationProblem: {
		name: "rotation-obstacles", steps: []Kind{RotationTurnsImpossible}, partOf: new(TaskFailure),
		usage: "Maximum number of rotations that become impossible before the call, in addition to --task-failures",
	},
	RotationCancel: {
		name: "rotation-cancels", steps: []Kind{UserDeletesRotation}, partOf: new(RestoreCancel),
		usage: "Maximum number of rotations that a user cancels before the start, in addition to --restore-cancels",
	},
	OwnerLoss: {
		name: "owner-losses", steps: []Kind{MachineLosesOwner, BackupRestored, OlderBackupRestored},
		usage: "Maximum number of Machines that lose their owner, and of restores of the management cluster",
	},
	NodeLeftBehind: {
		name: "nodes-left-behind", steps: []Kind{NodeOutlivesMachine, WorkerNodeRestored},
		usage: "Maximum number of Nodes that outlive their Machine, and that a new server may inherit",
	},
}

// String returns the name of the flag that limits the Fault.
func (f Fault) String() string { return faults[f].name }

// Usage describes that flag.
func (f Fault) Usage() string { return faults[f].usage }

// IsPart reports whether the Budget of a wider fault also allows this one.
func (f Fault) IsPart() bool { return faults[f].partOf != nil }

var faultOf = func() map[Kind]Fault {
	out := map[Kind]Fault{}
	for f := range NumFaults {
		for _, k := range faults[f].steps {
			out[k] = f
		}
	}
	return out
}()

// FaultOf returns the fault of the Budget that a step costs. The second result
// is false for a step without a limit.
func FaultOf(k Kind) (Fault, bool) {
	if k <= lastProgress {
		return 0, false // most steps of an exploration
	}
	f, limited := faultOf[k]
	return f, limited
}
