package environment

import (
	"fmt"
	"strings"
)

// Text returns the names of the sources.
func (s Sources) Text() string {
	var out []string
	for _, source := range []struct {
		is   Sources
		name string
	}{{Management, "the Machines"}, {Workload, "the Nodes"}, {EtcdItself, "etcd"}, {StaticPods, "the static pods"}, {OneMember, "the member of the leaving server"}} {
		if s.has(source.is) {
			out = append(out, source.name)
		}
	}
	return strings.Join(out, " and ")
}

// phrases are the choices in words, like those of model.Action.
var phrases = [...]string{
	ConfirmBackup: "confirm that the restored objects match the cluster",
	Nothing:       "do nothing", Create: "create a Machine", Delete: "delete Machine {on}", RestoreHooks: "restore the deletion hooks of Machine {on}",
	Exclude: "remove the Node of Machine {on} from external load balancers", ReleasePreDrain: "release the pre-drain hook of Machine {on}",
	MoveLeader: "move etcd leadership from {on} to {to}", RequestRemoval: "ask RKE2 to remove the etcd member of Machine {on}",
	RemoveMember:        "remove the etcd member of {on} through another voter: {precondition}",
	ReleasePreTerminate: "release the pre-terminate hook of Machine {on}", DropHooks: "remove the deletion hooks of Machine {on}",
	Finish: "remove the finalizer of the control plane", StartRestore: "start the restore", RefuseRestore: "refuse the restore",
	DeletePreviousNodes: "delete the Nodes of previous servers", CompleteRestore: "complete the restore", TakeSnapshot: "take a snapshot",
	SetNodeRef: "record the Node in the status of Machine {on}", BlockJoins: "add a placeholder to etcd", AllowJoins: "remove the placeholder from etcd",
	PrepareChange: "prepare the change on the host of Machine {on}", AnnounceRestart: "mark Machine {on} as restarting", DrainNode: "drain the Node of Machine {on}",
	RestartServer: "apply the change and restart RKE2 on Machine {on}", AllowRemediation: "let MachineHealthChecks mark Machine {on} again",
	EndChange: "end the change of Machine {on} ({outcome})",
	TakeSlot:  "take a rollout slot", ReleaseSlot: "release the rollout slot",
	AdvanceRotation: "begin the step {step} of the rotation", CallSupervisor: "call the supervisor of Machine {on}", RestartWorker: "restart RKE2 on a worker",
	MoveVirtualIP:  "move the virtual IP from Machine {on} to Machine {to}",
	RefuseRotation: "refuse the rotation", CompleteRotation: "complete the rotation",
	DeleteNode:     "delete the Node of a removed server",
	PrepareWorker:  "begin the restart of a worker",
	UpgradeWorkers: "give the version to a group of workers",
}

// Text returns the choice in words. The indices on and to are those of the
// servers, -1 for none.
func (c *Choice) Text(names *[MaxServers]string, on, to int) string {
	name := func(i int) string {
		if i < 0 {
			return ""
		}
		return names[i]
	}
	return strings.NewReplacer("{on}", name(on), "{to}", name(to), "{precondition}", string(c.Precondition), "{outcome}", string(c.Outcome),
		"{step}", string(rotationSteps[c.Step])).Replace(phrases[c.Verb])
}

// sentences are the steps in words, with %s for the server.
var sentences = [numKinds]string{
	DeletionBegins:     "the Machine controller begins the deletion of %s",
	DrainBegins:        "the Machine controller drains %s",
	DrainEnds:          "the Machine controller has drained %s",
	VolumesRemain:      "the Machine controller waits for the volumes of %s",
	VolumesDetach:      "the Machine controller ends the wait for the volumes of %s",
	DrainResumes:       "the Machine controller drains %s again",
	DrainGivenUp:       "the Machine controller gives up the drain of %s",
	DeletionRestarts:   "the Machine controller returns to the pre-drain hook of %s",
	HostDeletionBegins: "the Machine controller begins to delete the host of %s",
	HostDeleted:        "the host of %s is deleted",
	MachineDeleted:     "Machine %s is gone",
	NodeFound:          "the Machine controller finds Node %s and waits for the pre-drain hook",
	NodeRefSet:         "the Machine controller reports Node %s",

	HostProvisioned:       "the host of %s starts",
	HostReported:          "the infrastructure provider reports the host of %s",
	StartsCluster:         "%s starts the cluster",
	BecomesLearner:        "%s joins etcd as a learner",
	MemberStarts:          "the etcd member of %s starts",
	MemberPromoted:        "the etcd member of %s becomes a voter",
	StalledLearnerEvicted: "RKE2 removes the stalled learner of %s",
	NodeRegisters:         "Node %s registers",
	APIResponds:           "the first API server responds",

	StaticPodsStop:    "RKE2 stops the static pods of %s",
	RKE2RemovesMember: "RKE2 removes the etcd member of %s",
	NodeDisappears:    "Node %s is gone",

	NodeOutlivesMachine:      "Machine %s is gone, and its Node remains",
	WorkerNodeRestored:       "%s gets the Node of a worker from the snapshot",
	NodeInherited:            "%s inherits the Node of a removed server",
	PreviousNodeTurnsUnknown: "the kubelet of the removed server no longer reports",
	PreviousNodeDisappears:   "the Node of the removed server is gone",
	UserDeletesInherited:     "a user deletes Machine %s, which has inherited its Node",

	NodeTurnsUnknown: "the kubelet of %s no longer reports",
	NodeTurnsReady:   "Node %s becomes Ready",
	LeaderElected:    "etcd elects %s as leader",
	AddressTaken:     "kube-vip on %s takes the virtual IP",
	AddressDropped:   "the previous holder drops the virtual IP",

	UnreachableTimeout:  "%s stays unreachable",
	LoadBalancerTimeout: "load balancers have removed %s",
	RemovalTimeout:      "RKE2 has not removed the etcd member of %s in time",
	UnmatchedTimeout:    "the etcd member of %s stays unmatched",
	JoinTimeout:         "%s does not join in time",

	HealthCheckMarks:    "a MachineHealthCheck marks %s as unhealthy",
	HealthCheckUnmarks:  "a MachineHealthCheck marks %s as healthy",
	ForeignHookRemoved:  "the foreign hook of %s is removed",
	PauseEnds:           "the pause of the control plane ends",
	UserRestoresMachine: "a user gives Machine %s back to the control plane",
	UserAcceptsBackup:   "a user accepts the restored objects as they are",
	MachineUnpaused:     "the pause of Machine %s ends",
	HooksRestored:       "Drover restores the hooks of %s",

	DataAreVerified:         "the data to restore are verified",
	UserAcceptsLoss:         "a user accepts the loss of newer data",
	StorageReturns:          "the bucket with the data is reachable again",
	UserCancels:             "a user cancels the restore",
	UserCancelsRollback:     "a user lowers spec.version and cancels the restore",
	UserRaisesVersion:       "a user sets spec.version back",
	OtherClusterFound:       "the data belong to another cluster",
	UserAcceptsOtherCluster: "a user accepts the data of the other cluster",
	NewerSnapshotFound:      "the bucket has newer data than the member",
	CopyDisappears:          "the copy of the data is deleted from the bucket",
	UserSupersedes:          "a user supersedes the restore by another one",
	SnapshotTaken:           "the snapshot is available",

	WindowOpens:       "a maintenance window opens",
	WindowCloses:      "the maintenance window closes",
	SlotBecomesFree:   "a rollout slot becomes free",
	CheckFails:        "a health check fails",
	CheckHolds:        "all health checks hold",
	HealthLasts:       "the minimum time of health has passed",
	ContainerRestarts: "a container restarts",
	SnapshotAges:      "the snapshot becomes too old",
	SlotGoesToAnother: "another control plane takes the free rollout slot",

	HostFails:                "the host of %s fails",
	HostStalls:               "the host of %s stops responding",
	HostRecovers:             "the host of %s responds again",
	KubeletFails:             "the kubelet of %s fails",
	EtcdFails:                "the etcd process of %s fails",
	NodeDeleted:              "a user deletes Node %s",
	RemovalsStop:             "RKE2 no longer serves removal annotations",
	ForeignHookAdded:         "a foreign hook is added to %s",
	HooksRemoved:             "a user removes Drover's hooks from %s",
	InfrastructureDisappears: "the infrastructure machine of %s disappears",
	HostStartsEarly:          "the host of %s starts, but is not reported yet",
	KubeletRestarts:          "the kubelet of %s restarts",
	MachineLosesOwner:        "Machine %s loses its owner and its label",
	BackupRestored:           "the management cluster is restored from a backup",
	OlderBackupRestored:      "the management cluster is restored from a backup that lacks Machine %s",
	MachinePaused:            "a user pauses Machine %s",
	UserPauses:               "a user pauses the control plane",
	UserDeletes:              "a user deletes Machine %s",
	UserScalesUp:             "a user adds a replica",
	UserScalesDown:           "a user removes a replica",
	UserUpgrades:             "a user changes the version",
	UserDeletesAll:           "a user deletes the control plane",
	UserRestores:             "a user requests a restore",
	UserRestoresOnHost:       "a user requests a restore without a bucket",
	UserRestoresMember:       "a user requests a restore of the newest member",
	StorageFails:             "the bucket with the data is unreachable",
	RestoreFails:             "RKE2 fails to restore the data on %s",
	EtcdResets:               "a user resets etcd on %s",
	LeaderLost:               "%s loses the leadership",
	ControllerRestarts:       "Drover restarts",

	UserBreaksJoin:      "a user changes the spec so that RKE2 does not start",
	UserBreaksEtcd:      "a user changes the spec so that etcd does not start",
	UserBreaksAPIServer: "a user changes the spec so that the API server does not start",
	UserBreaksScheduler: "a user changes the spec so that the scheduler crashes",
	UserBreaksKubelet:   "a user changes the spec so that the kubelet crashes",
	UserReverts:         "a user sets the spec back",
	SpecMatchesAgain:    "a user sets the spec back to that of %s",
	UserChangesSurge:    "a user changes maxSurge",
	ComponentFails:      "the scheduler of %s crashes",
	ComponentRepaired:   "a user repairs the scheduler of %s",
	FirewallRefuses:     "a firewall refuses connections from Drover to port 9345",
	FirewallAccepts:     "the firewall accepts connections to port 9345",
	PlaceholderExpires:  "RKE2 removes the placeholder",

	ChangePrepared:       "the host of %s has prepared the change",
	PodsEvicted:          "the pods of %s are evicted",
	ServerStops:          "the host of %s applies the change and stops RKE2",
	ServerStarts:         "RKE2 starts on %s",
	HostConfirms:         "the host of %s finds RKE2 healthy",
	HostReverts:          "the host of %s reverts the change and stops RKE2",
	HostGivesUp:          "the host of %s finds RKE2 unhealthy and can't revert",
	HostConfirmsLater:    "the host of %s checks again and finds RKE2 healthy",
	ResultRead:           "the host of %s reports the result",
	ChangeTimeout:        "the change of %s is overdue",
	UserRetries:          "a user makes the change again that %s has reverted",
	UserRepairsHost:      "a user repairs RKE2 on %s",
	UserDeletesStuck:     "a user deletes Machine %s, which can't be changed in place",
	WorkerRestartEnds:    "the worker has restarted or its group is upgraded, and is healthy",
	WorkerGivesWay:       "the restart of the worker is dropped before its begin",
	HoldEnds:             "the hold of rollouts ends",
	UserTriesChange:      "a user makes a change that works",
	UserHolds:            "a user holds rollouts",
	UserForbidsInPlace:   "a user sets the mode to Never",
	UserSwapsMode:        "a user changes the mode between Prefer and Require",
	PrepareFails:         "the host of %s can't prepare the change",
	TaskLost:             "the task of %s is lost before its start",
	ReadRefused:          "the pod that reads the result of %s is refused until the restart is overdue",
	EndInterrupted:       "Drover stops after it has removed its marks from Node %s",
	MarkedDespiteRestart: "%s is marked as unhealthy during its restart",
	RestartUnreadiesNode: "Node %s is not Ready during its restart",
	RestartSilencesNode:  "the kubelet of %s does not report during its restart",
	StepRunsAgain:        "the change of %s shows no result again",

	UserRotates:           "a user requests a rotation",
	RotationSnapshotTaken: "the snapshot before the rotation is available",
	CallBegins:            "the called server encrypts with a new key",
	CallEnds:              "the called server has changed the datastore",
	CallBreaksOff:         "the call breaks off",
	CallEndsUnseen:        "the called server has changed the datastore, and does not answer",
	WorkerReturns:         "the worker is healthy again",
	UserAcceptsOutage:     "a user accepts a short outage",
	UserRestartsServer:    "a user restarts RKE2 on %s",
	UserRepairsWorker:     "a user repairs the worker",
	UserRestoresKeys:      "a user requests a restore of the snapshot from before the rotation",
	HostSeesMore:          "the host of %s finds a fault that Drover does not see, and can't revert",
	ReloadFails:           "RKE2 starts on %s, and the host reports that the previous state is still in use",
	CallFails:             "the call fails",
	CallStopsHalfway:      "the call ends after the write of the key file",
	UserDeletesCalled:     "a user deletes Machine %s to end its call",
	AnswerLost:            "the answer to the call is lost",
	WorkerFails:           "the worker does not come back",
	UserDeletesRotation:   "a user deletes the RKE2Rotation",

	RotationTurnsImpossible: "the cluster becomes its own management cluster",
	HostReboots:             "the host of %s has rebooted",
}

// Text returns the step in words.
func (s Step) Text(names *[MaxServers]string) string {
	sentence := sentences[s.Kind]
	if s.Server >= 0 {
		sentence = fmt.Sprintf(sentence, names[s.Server])
	}
	return sentence
}

// String describes a server in one line.
func (s Server) String() string {
	var parts []string
	say := func(ok bool, text string) {
		if ok {
			parts = append(parts, text)
		}
	}
	parts = append(parts, [...]string{"no Machine", "Machine", "Machine being deleted"}[s.Machine])
	if s.Machine == Deleting {
		parts[0] += [...]string{"", " (waits for the pre-drain hook)", " (is drained)", " (waits for volumes)", " (waits for the pre-terminate hook)", " (host deletion)", " (Node deletion)"}[s.Phase]
	}
	say(s.Machine != NoMachine && !s.PreDrainHook, "without pre-drain hook")
	say(s.Machine != NoMachine && !s.PreTerminateHook, "without pre-terminate hook")
	say(s.DrainSkipped && s.NodeRef, "drain skipped")
	say(s.ForeignHook, "with a foreign hook")
	say(s.Outdated, "outdated")
	say(s.RebootDue, "has to reboot")
	say(s.RenewalDue, "certificates due")
	say(s.AfterRevert, "keeps a revert")
	say(s.NeedsReplacement, "needs a replacement")
	say(s.Record != NoRecord, recordWords[s.Record])
	say(s.Task != NoTask, taskWords[s.Task])
	say(s.Undesired, "change not desired")
	say(s.Overdue, "overdue")
	say(s.RestartDue, "restart due")
	say(s.Called, "called")
	say(s.Generation != Previous, generationWords[s.Generation])
	say(s.Restored, "starts with restored data")
	say(s.PreviousRestored, "starts with the data of a superseded restore")
	say(s.Ahead, "newer data than the copy")
	parts = append(parts, "host "+[...]string{"being created", "up", "unresponsive", "failed", "deleted"}[s.Host])
	say(s.Machine != NoMachine && s.Host != Unprovisioned && !s.Provisioned, "host not reported")
	say(s.KubeletFailed, "kubelet failed")
	say(s.EtcdFailed, "etcd failed")
	say(s.ComponentFailed, "scheduler failed")
	say(s.Defect.harms(), "runs a bad spec")
	say(s.PodsStopped, "static pods stopped")
	say(s.Forgotten, "can join again")
	parts = append(parts, [...]string{"no Node", "Node Ready", "Node not Ready", "Node Unknown"}[s.Node])
	say(s.Inherited, "Node inherited")
	say(s.UnreachableLong, "unreachable for long")
	say(s.Paused, "paused")
	say(s.Marked, "marked as unhealthy")
	say(s.nodeTerminating(), "Node being deleted")
	say(s.Node == NoNode && s.NodeRef, "Node deleted")
	say(s.Excluded != Included, [...]string{"", "excluded from load balancers", "removed from load balancers"}[s.Excluded])
	say(s.Removal != NotRequested, [...]string{"", "removal requested", "removal timed out"}[s.Removal])
	parts = append(parts, [...]string{"no member", "unstarted learner", "learner", "voter"}[s.Member])
	say(s.Leader, "leader")
	say(s.HoldsAddress, "holds the virtual IP")
	return strings.Join(parts, ", ")
}
