package model

import (
	"fmt"
	"strconv"
)

// Action is one step that changes a cluster. Actions are plain comparable
// values. Every action is idempotent.
type Action interface {
	// Describe returns the action as a short phrase without a full stop.
	Describe() string
}

// Purpose is the reason for which a Machine is created.
type Purpose string

// The purposes.
const (
	// First is the server that starts the cluster.
	First Purpose = "first server"
	// ScaleUp adds a server until the desired number is reached.
	ScaleUp Purpose = "scale up"
	// Surge is the extra server of a rollout.
	Surge Purpose = "replacement of an outdated server"
	// Rescue replaces a server that is already being deleted, so that the server
	// can leave without a loss of quorum.
	Rescue Purpose = "replacement of a server that is being deleted"
	// Remedy replaces the only server, which is unhealthy, before that server is deleted.
	Remedy Purpose = "replacement of an unhealthy server"
	// Restored is the server that starts the cluster with restored data.
	Restored Purpose = "first server with the restored data"
)

// CreateMachine creates a server.
type CreateMachine struct {
	Purpose Purpose `json:"purpose"`
	// FailureDomain is empty when the cluster has none.
	FailureDomain string `json:"failureDomain,omitzero"`
	// Replaces is the unhealthy Machine of a Remedy. The replacement is recorded as the Retry-th in a row.
	Replaces string `json:"replaces,omitzero"`
	Retry    int    `json:"retry,omitzero"`
	// Like is the Machine whose version and configuration the server gets instead of the spec, empty for none.
	Like string `json:"like,omitzero"`
}

// DeleteMachine asks the Machine controller to delete a Machine.
type DeleteMachine struct {
	Machine string `json:"machine"`
	// Why is one of the reasons of the rule, for the event.
	Why string `json:"why"`
	// Remediate is true when a MachineHealthCheck requests the replacement. The
	// replacement is then recorded as the Retry-th in a row.
	Remediate bool `json:"remediate,omitzero"`
	Retry     int  `json:"retry,omitzero"`
	// All is true when the whole control plane is deleted. Each Machine that is not paused then loses Drover's hooks, and
	// is deleted. Machine is written first. A refused action may have done a part of its writes.
	All bool `json:"all,omitzero"`
}

// RestoreHooks adds Drover's deletion hooks to a Machine that lost them.
type RestoreHooks struct {
	Machine string `json:"machine"`
	// PreTerminateOnly is true for a Machine that is being deleted and past the
	// drain: a pre-drain hook would come too late.
	PreTerminateOnly bool `json:"preTerminateOnly,omitzero"`
}

// ExcludeFromLoadBalancers labels the Machine's Node so that external load
// balancers and VIPs remove the Node, and records the time.
type ExcludeFromLoadBalancers struct {
	Machine string `json:"machine"`
}

// SetNodeRef sets status.nodeRef of a Machine that is being deleted, so that the
// Machine controller drains and deletes the Node.
type SetNodeRef struct {
	Machine string `json:"machine"`
	Node    string `json:"node"`
}

// BlockJoins adds a placeholder to etcd: a learner that never starts. etcd accepts
// one learner at a time, so the server of the Machine can't join any more.
type BlockJoins struct {
	Machine string `json:"machine"`
}

// AllowJoins removes the placeholder from etcd.
type AllowJoins struct{}

// ReleasePreDrainHook allows the Machine controller to drain the Machine's Node,
// also if the Machine controller has skipped the drain before.
type ReleasePreDrainHook struct {
	Machine string `json:"machine"`
}

// MoveLeader moves etcd's leadership from one voter to another.
type MoveLeader struct {
	From uint64 `json:"from,string"`
	To   uint64 `json:"to,string"`
	// FromName and ToName are for messages only.
	FromName string `json:"fromName"`
	ToName   string `json:"toName"`
}

// RequestMemberRemoval sets RKE2's removal annotation on the Machine's Node.
// RKE2 removes the member and stops the local API server.
type RequestMemberRemoval struct {
	Machine string `json:"machine"`
	Member  uint64 `json:"member,string"`
}

// Precondition is what must still hold when a member is removed.
type Precondition string

// The preconditions of a removal.
const (
	// Drained means that the Machine waits for Drover's pre-terminate hook, with
	// its Node drained and its volumes detached.
	Drained Precondition = "its node is drained"
	// HostFailed means that the Machine's host is proven not to come back.
	HostFailed Precondition = "its host has failed"
	// NoMachine means that the member is unmatched and gives no sign of life.
	NoMachine Precondition = "no Machine runs the member"
)

// RemoveMember removes an etcd member by a call to another voter.
type RemoveMember struct {
	Member       uint64       `json:"member,string"`
	Precondition Precondition `json:"precondition"`
	// Why is the evidence for a failed host, for messages only.
	Why string `json:"why,omitzero"`
	// Name is for messages only.
	Name string `json:"name"`
	// Machine is the Machine of the member, empty for an unmatched member.
	Machine string `json:"machine,omitzero"`
}

// ReleasePreTerminateHook allows the Machine controller to delete the host. One
// patch removes both of Drover's hooks (a Machine without a Node never passed the
// pre-drain hook) and excludes further draining and volume waits.
type ReleasePreTerminateHook struct {
	Machine string `json:"machine"`
}

// DropHooks removes both of Drover's hooks without any precondition. The action
// is only for the deletion of a whole control plane.
type DropHooks struct {
	Machine string `json:"machine"`
}

// FinishDeletion removes the finalizer of the control plane after the last
// Machine is gone.
type FinishDeletion struct{}

// StartRestore records that the restore has begun. From then on previous servers
// are deleted, and the restore can't be canceled.
type StartRestore struct {
	Restore string `json:"restore"`
}

// RefuseRestore records that the restore will never start, or that a host has not restored the data.
type RefuseRestore struct {
	Restore string `json:"restore"`
	// Why is the cause and the advice, for the condition of the RKE2Restore.
	Why string `json:"why"`
}

// DeletePreviousNodes deletes the Nodes of the previous servers after a restore. RKE2 then accepts new servers with the
// same host names. Restore.PreviousNodes lists the Nodes.
type DeletePreviousNodes struct{}

// DeleteNode deletes the Node of a removed server, which has outlived its Machine.
type DeleteNode struct {
	Node string `json:"node"`
}

// CompleteRestore records that the restore is complete.
type CompleteRestore struct {
	Restore string `json:"restore"`
}

// TakeSnapshot creates the RKE2Snapshot that a rollout requires.
type TakeSnapshot struct {
	Snapshot string `json:"snapshot"`
}

// Describe implements Action.
func (a CreateMachine) Describe() string {
	if a.FailureDomain == "" {
		return fmt.Sprintf("create a Machine (%s)", a.Purpose)
	}
	return fmt.Sprintf("create a Machine in failure domain %s (%s)", a.FailureDomain, a.Purpose)
}

// Describe implements Action.
func (a DeleteMachine) Describe() string {
	if a.All {
		return fmt.Sprintf("remove the deletion hooks, and delete all Machines (%s)", a.Why)
	}
	return fmt.Sprintf("delete Machine %s (%s)", a.Machine, a.Why)
}

// Describe implements Action.
func (a RestoreHooks) Describe() string {
	return fmt.Sprintf("restore the deletion hooks of Machine %s", a.Machine)
}

// Describe implements Action.
func (a ExcludeFromLoadBalancers) Describe() string {
	return fmt.Sprintf("remove the Node of Machine %s from external load balancers", a.Machine)
}

// Describe implements Action.
func (a ReleasePreDrainHook) Describe() string {
	return fmt.Sprintf("release the pre-drain hook of Machine %s", a.Machine)
}

// Describe implements Action.
func (a SetNodeRef) Describe() string {
	return fmt.Sprintf("record Node %s in the status of Machine %s", a.Node, a.Machine)
}

// Describe implements Action.
func (a BlockJoins) Describe() string {
	return fmt.Sprintf("add a placeholder to etcd, so that Machine %s can't join", a.Machine)
}

// Describe implements Action.
func (AllowJoins) Describe() string { return "remove the placeholder from etcd" }

// Describe implements Action.
func (a MoveLeader) Describe() string {
	return fmt.Sprintf("move etcd leadership from %s to %s", a.FromName, a.ToName)
}

// Describe implements Action.
func (a RequestMemberRemoval) Describe() string {
	return fmt.Sprintf("ask RKE2 to remove etcd member %s of Machine %s", hex(a.Member), a.Machine)
}

// Describe implements Action.
func (a RemoveMember) Describe() string {
	if a.Machine == "" {
		return fmt.Sprintf("remove unmatched etcd member %s (%s)", a.Name, hex(a.Member))
	}
	if a.Why != "" {
		return fmt.Sprintf("remove etcd member %s (%s) of Machine %s: %s", a.Name, hex(a.Member), a.Machine, a.Why)
	}
	return fmt.Sprintf("remove etcd member %s (%s) of Machine %s through another voter", a.Name, hex(a.Member), a.Machine)
}

// Describe implements Action.
func (a ReleasePreTerminateHook) Describe() string {
	return fmt.Sprintf("release the pre-terminate hook of Machine %s", a.Machine)
}

// Describe implements Action.
func (a DropHooks) Describe() string {
	return fmt.Sprintf("remove the deletion hooks of Machine %s", a.Machine)
}

// Describe implements Action.
func (FinishDeletion) Describe() string {
	return "remove the finalizer of the control plane"
}

// Describe implements Action.
func (a StartRestore) Describe() string { return "start restore " + a.Restore }

// Describe implements Action.
func (a RefuseRestore) Describe() string {
	return fmt.Sprintf("refuse restore %s (%s)", a.Restore, a.Why)
}

// Describe implements Action.
func (DeletePreviousNodes) Describe() string { return "delete the Nodes of previous servers" }

// Describe implements Action.
func (a DeleteNode) Describe() string { return "delete Node " + a.Node + " of a removed server" }

// Describe implements Action.
func (a CompleteRestore) Describe() string { return "complete restore " + a.Restore }

// Describe implements Action.
func (a TakeSnapshot) Describe() string { return "take snapshot " + a.Snapshot }

// hex returns a member ID as etcdctl prints it.
func hex(id uint64) string { return strconv.FormatUint(id, 16) }
