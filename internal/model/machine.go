package model

import (
	"cmp"
	"slices"
	"time"
)

// Phase is the reason of a Machine's Deleting condition, which the Machine
// controller sets during the deletion. The reason is part of Cluster API's
// contract with control planes and therefore may be read for decisions.
type Phase string

// Phases of a Machine's deletion, in the order of the Machine controller
// (sigs.k8s.io/cluster-api/api/core/v1beta2, MachineDeleting…Reason).
const (
	PhaseNone               Phase = ""
	PhaseNotDeleting        Phase = "NotDeleting" // until the Machine controller begins the deletion
	PhaseWaitingForPreDrain Phase = "WaitingForPreDrainHook"
	PhaseDraining           Phase = "DrainingNode"
	PhaseWaitingForVolumes  Phase = "WaitingForVolumeDetach"
	PhaseWaitingForPreTerm  Phase = "WaitingForPreTerminateHook"
	PhaseDeletingInfra      Phase = "WaitingForInfrastructureDeletion"
	PhaseDeletingBootstrap  Phase = "WaitingForBootstrapDeletion"
	PhaseDeletingNode       Phase = "DeletingNode"
	PhaseDeletionCompleted  Phase = "DeletionCompleted"
)

// PastHooks reports whether all deletion hooks are released and the host is
// being deleted.
func (p Phase) PastHooks() bool {
	switch p {
	case PhaseDeletingInfra, PhaseDeletingBootstrap, PhaseDeletingNode, PhaseDeletionCompleted:
		return true
	default:
		return false
	}
}

// Hook is a deletion hook of another owner on a Machine.
type Hook struct {
	// Name is the annotation key without its prefix.
	Name string `json:"name"`
	// Owner is the annotation's value, by convention the hook's owner.
	Owner string `json:"owner,omitzero"`
}

// Machine is a control-plane Machine with what is known of its Node.
type Machine struct {
	Name          string    `json:"name"`
	UID           string    `json:"uid"`
	Created       time.Time `json:"created,omitzero"`
	Version       string    `json:"version"`
	FailureDomain string    `json:"failureDomain,omitzero"`
	// Runs is the version that the kubelet reports if that is another version of Kubernetes than
	// Version, and otherwise empty. A change in place or another tool has then changed the host.
	Runs string `json:"runs,omitzero"`
	// Outdated holds one short reason for each way in which the Machine
	// differs from the spec. Empty means up-to-date.
	Outdated []string `json:"outdated,omitzero"`
	// OutdatedParts holds the Part of each item of Outdated.
	OutdatedParts []Part `json:"outdatedParts,omitzero"`
	// ReplacementReasons holds one short reason for each difference that can't be changed in
	// place. ReplacementReasons is empty with InPlaceNever.
	ReplacementReasons []string `json:"obstacles,omitzero"`
	// Irreversible is true if the spec has a later release, from which the server could not return.
	Irreversible bool `json:"irreversible,omitzero"`
	// Renewal is the item of Outdated about expiring certificates, empty for none.
	Renewal string `json:"renewal,omitzero"`
	// CertificatesExpireAt is zero without a Renewal.
	CertificatesExpireAt time.Time `json:"certificatesExpireAt,omitzero"`
	// Change is the Machine's change in place, nil for none.
	Change *Change `json:"change,omitzero"`
	// Due lists the restarts that have a request of their own, in the order of the purposes. They do not make the Machine
	// outdated, so no rule replaces a server for them. A change and a renewal are in Outdated instead.
	Due []RestartPurpose `json:"due,omitzero"`
	// MayHaveBooted is true if a reboot is due for a Machine that is newer than the request, and its host has not answered yet.
	MayHaveBooted bool `json:"mayHaveBooted,omitzero"`
	// Superseded is true for an outdated Machine that was created for a change which
	// the spec no longer asks for, while servers from before that change exist.
	Superseded bool `json:"superseded,omitzero"`
	// Reverts is true for an outdated Machine that the spec takes back to its configuration from before a recent change.
	Reverts bool `json:"reverts,omitzero"`
	// OutdatedAt is when an up-to-date Machine becomes outdated or has to reboot only because
	// time passes. Zero for never.
	OutdatedAt time.Time `json:"outdatedAt,omitzero"`
	// DeletionPriority is the annotation cluster.x-k8s.io/delete-machine: a scale
	// down or a rollout deletes this Machine before others.
	DeletionPriority bool `json:"deletionPriority,omitzero"`

	// Unhealthy is set when a MachineHealthCheck requests a replacement.
	Unhealthy *RemediationRequest `json:"unhealthy,omitzero"`
	// RemediationFor is the replacement for which the Machine was created, nil for
	// a Machine that replaces no other.
	RemediationFor *Remediation `json:"remediationFor,omitzero"`

	// Restored is true for the server that starts with the data of the current
	// Restore.
	Restored bool `json:"restored,omitzero"`

	// Paused is true while the annotation cluster.x-k8s.io/paused keeps every
	// controller away from the Machine, Drover included.
	Paused bool `json:"paused,omitzero"`
	// SeenFor is how long Drover has seen the Machine, by Drover's own clock. A
	// restart of Drover begins with zero.
	SeenFor time.Duration `json:"seenForNanoseconds,omitzero"`
	// UnreachableFor is how long Drover has observed without interruption that
	// the server is unreachable (Observation.Unreachable), by Drover's own clock.
	UnreachableFor time.Duration `json:"unreachableForNanoseconds,omitzero"`
	// UnhealthyFor is how long Drover has observed without interruption that the
	// server is unhealthy (Observation.IsUnhealthy) or its member is unreachable.
	// Each step of a join begins with zero.
	UnhealthyFor time.Duration `json:"unhealthyForNanoseconds,omitzero"`
	// UnreadFor is how long Drover has not been able to read the Node, by Drover's own clock.
	UnreadFor time.Duration `json:"unreadForNanoseconds,omitzero"`

	// Deleting is true from the deletion timestamp on.
	Deleting bool `json:"deleting,omitzero"`
	// DeletionUndone is true for a Machine that was being deleted, and was then created
	// anew by a move to another management cluster or from a backup.
	DeletionUndone bool `json:"deletionUndone,omitzero"`
	// DeletingSince is the first deletion timestamp.
	DeletingSince time.Time `json:"deletingSince,omitzero"`
	// Phase is how far the deletion has got.
	Phase Phase `json:"phase,omitzero"`
	// PhaseSince is when the phase began.
	PhaseSince time.Time `json:"phaseSince,omitzero"`
	// DrainSkipped is true when the Machine waits for pre-terminate hooks, and
	// nothing shows that the drain and the wait for volumes were completed or waived.
	DrainSkipped bool `json:"drainSkipped,omitzero"`
	// Detail is the Machine controller's own text about the deletion. Detail is
	// for messages only.
	Detail string `json:"detail,omitzero"`
	// Remaining is the number of pods on a Node that is being drained, or of its volumes in
	// PhaseWaitingForVolumes. Nil if unknown. Remaining is for the verdict only.
	Remaining *int `json:"remaining,omitzero"`
	// Protected is what a drain has left behind that has ended without success, nil for no such drain. Protected is for
	// reports only.
	Protected *ProtectedPods `json:"protected,omitzero"`

	// PreDrainHook and PreTerminateHook are true while Drover's hooks are set.
	PreDrainHook     bool `json:"preDrainHook,omitzero"`
	PreTerminateHook bool `json:"preTerminateHook,omitzero"`
	// ForeignPreTerminate are the pre-terminate hooks of others.
	ForeignPreTerminate []Hook `json:"foreignPreTerminate,omitzero"`
	// ForeignPreDrain are the pre-drain hooks of others.
	ForeignPreDrain []Hook `json:"foreignPreDrain,omitzero"`

	// InfrastructureReady is status.initialization.infrastructureProvisioned.
	InfrastructureReady bool `json:"infrastructureReady,omitzero"`
	// InfrastructureGone is true when the infrastructure machine no longer
	// exists: the host is deleted.
	InfrastructureGone Fact[bool] `json:"infrastructureGone"`
	// Addresses are the addresses the infrastructure provider reported.
	Addresses []string `json:"addresses,omitzero"`
	// Host is nil unless the Machine has no Node yet, or its host is being deleted.
	Host *HostReport `json:"host,omitzero"`
	// StartProblems are what may keep a server without a Node from starting. StartProblems is for messages only.
	StartProblems []string `json:"startProblems,omitzero"`
	// UnlinkedNode is nil unless NodeName is empty although a Node runs on the host.
	UnlinkedNode *UnlinkedNode `json:"unlinkedNode,omitzero"`
	// Drift is zero unless the host has another name or address than the cluster has recorded.
	Drift Drift `json:"drift,omitzero"`

	// NodeName is the name of the Machine's Node, by status.nodeRef or the
	// provider ID. Empty until the Node is known.
	NodeName string `json:"nodeName,omitzero"`
	// InheritedNode is the name of a removed server's Node that the Machine has got by the same name or provider ID,
	// empty for none. NodeName is empty until the server runs on that Node.
	InheritedNode string `json:"inheritedNode,omitzero"`
	// NodeRefMissing is true when only the etcd member shows which Node belongs to
	// the Machine. The Machine controller can't find such a Node.
	NodeRefMissing bool `json:"nodeRefMissing,omitzero"`
	// NodeAbsent is true when the workload cluster was read and has no Node of the
	// Machine. An empty NodeName alone does not prove that there is no Node.
	NodeAbsent bool `json:"nodeAbsent,omitzero"`
	// JoinUnanswered is true when a join takes long although RKE2 runs on the
	// host: port 9345 is open, and etcd lists no member of the Machine. RKE2
	// opens the port before it asks another server for etcd's members.
	JoinUnanswered bool `json:"joinUnanswered,omitzero"`
	// Node is the Node object of the workload cluster, found by NodeName.
	Node Fact[Node] `json:"node"`
	// MemberForgotten is true when the Node has an etcd member that etcd does not list,
	// although RKE2 was not asked to remove the member. An administrator has reset etcd
	// or removed the member, and the server can join again.
	MemberForgotten bool `json:"memberForgotten,omitzero"`
	// Components is the health of each static pod of the control plane
	// (kube-apiserver, kube-controller-manager, kube-scheduler, etcd), and of
	// cloud-controller-manager and kube-proxy if the server has these pods.
	Components map[string]Fact[bool] `json:"components,omitzero"`
	// PendingPods are the unhealthy Components that have not failed. PendingPods is for conditions only.
	PendingPods map[string]PodState `json:"pendingPods,omitzero"`
	// MirrorRefusal is why the API server refuses the mirror pod of a static pod, empty for none. That component is unknown.
	MirrorRefusal string `json:"mirrorRefusal,omitzero"`
}

// PodState is why a static pod does not report its health.
type PodState string

// The states.
const (
	PodMissing  PodState = "Missing"
	PodStarting PodState = "Starting"
)

// HostGone reports whether the infrastructure machine is deleted, and the host with it.
func (m Machine) HostGone() Truth { return truthOfFact(m.InfrastructureGone) }

// LastProgress returns when the current phase of the deletion began, else when
// the Machine was deleted or created.
func (m Machine) LastProgress() time.Time {
	for _, at := range []time.Time{m.PhaseSince, m.DeletingSince} {
		if !at.IsZero() {
			return at
		}
	}
	return m.Created
}

// RunningVersion returns the version that the server runs.
func (m *Machine) RunningVersion() string { return cmp.Or(m.Runs, m.Version) }

// UpToDate reports whether the Machine matches the spec.
func (m Machine) UpToDate() bool { return len(m.Outdated) == 0 }

// Node is what the planner needs of a workload Node.
type Node struct {
	// Exists is false when the API server answered that there is none.
	Exists bool `json:"exists,omitzero"`
	// Ready is the Ready condition.
	Ready ConditionStatus `json:"ready,omitzero"`
	// ReadySince is when the Ready condition last changed, by the clock of the
	// workload cluster. ReadySince is for messages only.
	ReadySince time.Time `json:"readySince,omitzero"`
	// Excluded reports whether the label that takes the Node out of external
	// load balancers is set, ExcludedFor how long Drover has seen the label.
	Excluded    bool          `json:"excluded,omitzero"`
	ExcludedFor time.Duration `json:"excludedForNanoseconds,omitzero"`
	// RemovalRequested reports whether RKE2 was asked to remove the Node's member, by
	// annotation or by the deletion of the Node, RemovalRequestedFor how long Drover
	// has seen that request.
	RemovalRequested    bool          `json:"removalRequested,omitzero"`
	RemovalRequestedFor time.Duration `json:"removalRequestedForNanoseconds,omitzero"`
	// AnnotationsOutdated is true while the Node lacks an annotation of the spec.
	// AnnotationsOutdated is for conditions only.
	AnnotationsOutdated bool `json:"annotationsOutdated,omitzero"`
}

// JoinTime is how long a server may take to join, counted from when Drover first
// saw its Machine. A server that has not joined by then does not join in the
// moments between the release of its host and the end of the host. RKE2 retries
// a join for as long as RKE2 runs, but a server whose first boot succeeds joins
// within minutes.
const JoinTime = 20 * time.Minute

// LastRenewalDays is how long before the expiry certificates are renewed in place at the latest. A server with expired
// certificates runs no task.
const LastRenewalDays = 7

// SlowJoin is how long a server may be without an etcd member before its join
// counts as slow.
const SlowJoin = 5 * time.Minute

// NodeIsUnread reports whether Drover can't tell if the Machine has a Node, or what the Node reports.
func (m *Machine) NodeIsUnread() bool { return !m.Node.Known && !m.NodeAbsent }

// NodeReady reports whether the Machine's Node is Ready.
func (m Machine) NodeReady() Truth {
	if m.NodeIsUnread() {
		return Unread
	}
	return TruthOf(m.Node.Value.Exists && m.Node.Value.Ready == ConditionTrue)
}

// KubeletReports reports whether the Node exists and its kubelet reports, Ready or not.
func (m *Machine) KubeletReports() Truth {
	if m.NodeIsUnread() {
		return Unread
	}
	return TruthOf(m.Node.Value.Exists && m.Node.Value.Ready != ConditionUnknown)
}

// ServesAPI reports whether the API server of a server works. A kubelet reports only through that API server.
func (m *Machine) ServesAPI() Truth {
	pod, observed := m.Components["kube-apiserver"]
	if reports := m.KubeletReports(); !reports.IsYes() || !observed {
		return reports
	}
	return truthOfFact(pod)
}

// MachineByName returns the Machine of that name.
func (s *Observation) MachineByName(name string) (Machine, bool) {
	for _, m := range s.Machines {
		if m.Name == name {
			return m, true
		}
	}
	return Machine{}, false
}

// IsDeleted reports whether the control plane or its Cluster is being deleted.
func (s *Observation) IsDeleted() bool { return s.ControlPlane.Deleting || s.Cluster.Deleting }

// CountMachines returns the number of Machines for which is returns true.
func (s *Observation) CountMachines(is func(Machine) bool) (n int) {
	for _, m := range s.Machines {
		if is(m) {
			n++
		}
	}
	return n
}

// MemberOf returns the etcd member of a Machine. The second result is false when
// etcd lists no member of the Machine or the list is unknown.
func (s *Observation) MemberOf(machine string) (Member, bool) {
	for _, m := range s.Etcd.Members.Value {
		if m.Machine == machine {
			return m, true
		}
	}
	return Member{}, false
}

// MatchesSpec reports whether the desired servers exist, and no others, and no host has to reboot.
func (s *Observation) MatchesSpec() bool {
	differs := func(m Machine) bool { return m.Deleting || !m.UpToDate() }
	if s.HasRestartAfterChanges() {
		return false
	}
	return !s.ControlPlane.Deleting && len(s.Machines) == s.ControlPlane.Replicas && !slices.ContainsFunc(s.Machines, differs)
}
