package environment

// Fault is a failure or an action of a user that happens a limited number of
// times.
type Fault uint8

// The faults.
const (
	// HostFailure: a host fails and does not come back.
	HostFailure Fault = iota
	// HostOutage: a host stops responding and may come back.
	HostOutage
	// UserDelete: a user deletes a Machine.
	UserDelete
	// KubeletFailure: a kubelet fails for good while its host runs.
	KubeletFailure
	// EtcdFailure: the data of an etcd member are damaged, and etcd does not
	// start again.
	EtcdFailure
	// NodeDelete: a user deletes a Node while its server runs.
	NodeDelete
	// RemovalOutage: RKE2 stops serving removal annotations, for good.
	RemovalOutage
	// ForeignHookAddition: another controller adds a pre-terminate hook to a
	// Machine.
	ForeignHookAddition
	// HookLoss: a user removes Drover's hooks from a Machine.
	HookLoss
	// InfrastructureLoss: an infrastructure machine disappears with its host.
	InfrastructureLoss
	// EarlyStart: a host runs for a while before the infrastructure provider
	// reports the host.
	EarlyStart
	// KubeletRestart: a kubelet restarts. Until the restart ends, the Node is
	// not Ready, and the kubelet is no path to the etcd member.
	KubeletRestart
	// MachinePause: a user pauses a Machine and ends the pause later.
	MachinePause
	// Pause: a user pauses the control plane and ends the pause later.
	Pause
	// ScaleUp and ScaleDown: a user changes spec.replicas by one.
	ScaleUp
	ScaleDown
	// Upgrade: a user changes the version.
	Upgrade
	// WholeDelete: a user deletes the control plane.
	WholeDelete
	// RestoreRequest: a user requests a restore.
	RestoreRequest
	// StorageOutage: the bucket with the restored data is unreachable for a while.
	StorageOutage
	// RestoreFailure: RKE2 fails to start with the restored data.
	RestoreFailure
	// RestoreCancel: a user deletes the RKE2Restore before the start, and may have lowered
	// spec.version for the restore.
	RestoreCancel
	// CopyLoss: the copy of a started restore is deleted from the bucket.
	CopyLoss
	// DoubtfulData: the data belong to another cluster, or the bucket has newer data than
	// the member.
	DoubtfulData
	// HostRestoreRequest: a user requests a restore of a cluster without a bucket.
	HostRestoreRequest
	// EtcdReset: a user resets etcd on one server by hand, and lets the others join
	// again.
	EtcdReset
	// BadChange: a user changes the spec so that new servers do not work, and sets
	// the spec back later.
	BadChange
	// SurgeChange: a user changes maxSurge.
	SurgeChange
	// ComponentFailure: a scheduler crashes until a user repairs the server.
	ComponentFailure
	// FirewallRule: connections from Drover to port 9345 are refused for a while.
	FirewallRule
	// TaskFailure: a step of a change in place goes wrong. The preparation is blocked, a task
	// is lost, Drover stops between two writes, or the restarting server gets a mark.
	TaskFailure
	// Hold: a user holds a rollout in place for a while.
	Hold
	// ModeChange: a user changes the mode of changes in place.
	ModeChange
	// ReloadFailure: a restart for a rotation has no effect.
	ReloadFailure
	// CallFailure: a call of a rotation fails, ends halfway, or loses its answer.
	CallFailure
	// WorkerFailure: a worker does not come back from its restart.
	WorkerFailure
	// RotationProblem: a rotation becomes impossible before its call.
	RotationProblem
	// RotationCancel: a user deletes the RKE2Rotation before the start.
	RotationCancel
	// NodeLeftBehind: a Node outlives its Machine, and the next server may get the same host.
	NodeLeftBehind
	// OwnerLoss: a Machine loses its owner, or the management cluster is restored from a backup that may lack a Machine.
	OwnerLoss
	NumFaults
)

// Budget is how often each fault may still happen.
type Budget [NumFaults]uint8

// MaxFaults is the maximum of each fault in an exploration.
const MaxFaults = 3

// BudgetOf returns a Budget with one of each given fault. A fault that is given
// twice may happen twice.
func BudgetOf(faults ...Fault) Budget {
	var b Budget
	for _, f := range faults {
		b[f]++
	}
	return b
}

// payer returns the fault whose count pays for f. The wider fault comes last, because it allows more.
func (b *Budget) payer(f Fault) Fault {
	if b[f] == 0 && f.IsPart() {
		return *faults[f].partOf
	}
	return f
}

// allows reports whether a fault may still happen, also as a part of a wider fault.
func (b *Budget) allows(f Fault) bool { return b[b.payer(f)] > 0 }

// spend counts a fault. A replay has some faults without a Budget.
func (b *Budget) spend(f Fault) {
	if b.allows(f) {
		b[b.payer(f)]--
	}
}
