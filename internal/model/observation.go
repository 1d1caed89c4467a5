package model

import (
	"strings"
	"time"
)

// Observation is everything that the planner knows. An Observation is never atomic: the
// management API, the workload API and etcd are read one after the other. An
// action is refused if an object has changed since the Observation.
type Observation struct {
	// Now is the time of the observation. The planner has no other clock.
	Now time.Time `json:"now"`

	ControlPlane ControlPlane `json:"controlPlane"`
	Cluster      Cluster      `json:"cluster"`

	// Machines are the Machines owned by the control plane, sorted by name,
	// including Machines that are being deleted.
	Machines []Machine `json:"machines"`

	// Etcd is the membership as etcd reports it.
	Etcd Etcd `json:"etcd"`

	// PreviousNodes are the Nodes of removed servers, sorted by name. The list is also empty while the Nodes are unknown.
	PreviousNodes []PreviousNode `json:"formerNodes,omitzero"`

	// UnmatchedNodes are the Nodes of servers that report and have no Machine, sorted by name. The list is empty if the
	// Members show the servers, and while the Nodes are unknown.
	UnmatchedNodes []UnmatchedNode `json:"unmatchedNodes,omitzero"`
	// Backup is nil unless the objects come from a backup of the management cluster, and are not confirmed yet.
	Backup *Backup `json:"backup,omitzero"`
	// StrandedWorkers are sorted by name. The list is also empty while the Nodes are unknown.
	StrandedWorkers []StrandedWorker `json:"strandedWorkers,omitzero"`

	// Workers are the groups of workers, with their availability and their versions.
	Workers Workers `json:"workers,omitzero"`
	// WorkerRestarts are the workers that have to reboot or to renew their certificates.
	WorkerRestarts WorkerRestarts `json:"workerRestarts,omitzero"`
	// WorkersExpireAt is the first expiry of a worker's certificates, zero unless a worker is due. It is for messages only.
	WorkersExpireAt time.Time `json:"workersExpireAt,omitzero"`
	// Operation is the operation that was requested or is in progress.
	Operation

	// RolloutSnapshot is the snapshot that the current rollout requires, nil for none.
	RolloutSnapshot *RolloutSnapshot `json:"rolloutSnapshot,omitzero"`

	// PendingChart is a chart of RKE2 that is not rolled out, nil for none. Charts are read only
	// between two servers of a change in place, or of an upgrade.
	PendingChart *PendingChart `json:"pendingChart,omitzero"`

	// Health is how long the servers and the user's workloads have been healthy.
	Health
}

// PendingChart is a HelmChart of RKE2 whose Job, DaemonSets or Deployments have not finished.
type PendingChart struct {
	// Name is empty if the charts could not be read.
	Name    string `json:"name,omitzero"`
	Problem string `json:"problem"`
	// PodsLeft is the number of pods that all charts still have to update.
	PodsLeft int `json:"podsLeft,omitzero"`
	// For is how long Drover has seen any chart pending with this number, by Drover's own clock.
	For time.Duration `json:"forNanoseconds,omitzero"`
}

// RolloutSnapshot is an RKE2Snapshot that must be available before the first server
// is replaced.
type RolloutSnapshot struct {
	// Name is the same as long as the rollout lasts.
	Name string `json:"name"`
	// Requested is true when the RKE2Snapshot exists.
	Requested bool `json:"requested,omitzero"`
	// Available reports whether the data are in the bucket or on the host. If the last attempt has
	// failed, the value is false, and the Reason is the cause.
	Available Fact[bool] `json:"available"`
}

// ControlPlane is the desired state and the mode of the RKE2ControlPlane.
type ControlPlane struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Replicas is the desired number of servers, never below 1.
	Replicas int `json:"replicas"`
	// MaxSurge is 0 or 1: how many servers more than Replicas may exist during a
	// rollout.
	MaxSurge int    `json:"maxSurge"`
	Version  string `json:"version"`
	// InPlace is whether outdated servers are changed in place.
	InPlace InPlaceMode `json:"inPlace,omitzero"`
	// Problems are faults of the spec that stop rollouts, each a sentence that
	// names the field and the solution. Missing and failed servers are still
	// replaced.
	Problems []string `json:"problems,omitzero"`
	// ForeignMachines are control-plane Machines of the Cluster that have another
	// owner. These Machines may run servers of the same cluster.
	ForeignMachines []string `json:"foreignMachines,omitzero"`
	// UnmanagedServers are the names of the Machines, Nodes and members that the user runs beside the control plane.
	UnmanagedServers []string `json:"unmanagedServers,omitzero"`
	// RolloutHeld is the reason for which the user holds rollouts, empty for none.
	RolloutHeld string `json:"rolloutHeld,omitzero"`
	// HeldBy is the setting that holds rollouts. The value has a meaning only with RolloutHeld.
	HeldBy HoldSetting `json:"heldBy,omitzero"`
	// ClosedWindow is nil while a rollout may begin a server at this time.
	ClosedWindow *ClosedWindow `json:"closedWindow,omitzero"`
	// InvalidWindows is true if the maintenance windows can't be read. One of the Problems has the cause.
	InvalidWindows bool `json:"invalidWindows,omitzero"`
	// Slot is the state under the limit of concurrent rollouts.
	Slot Slot `json:"place,omitzero"`
	// HealthPolicy is the health that a rollout waits for.
	HealthPolicy HealthPolicy `json:"healthPolicy,omitzero"`
	// Waves is zero without waves and without a limit.
	Waves Waves `json:"waves,omitzero"`
	// NetworkOptional is true while no network plugin is expected: RKE2 installs
	// none, and no Node was ever Ready. Without a network plugin no Node is Ready.
	NetworkOptional bool `json:"networkOptional,omitzero"`
	// Deleting is true from the moment the control plane has a deletion
	// timestamp.
	Deleting bool `json:"deleting,omitzero"`
	// Initialized is true once the first API server has responded.
	Initialized bool `json:"initialized,omitzero"`
	// Datastore is the kind of datastore.
	Datastore Datastore `json:"datastore,omitzero"`
	// ExcludeFromLoadBalancers asks for the Node label that takes a leaving
	// server out of external load balancers before it is drained.
	ExcludeFromLoadBalancers bool `json:"excludeFromLoadBalancers,omitzero"`
	// LoadBalancerSettle is the wait between the label and the drain.
	LoadBalancerSettle time.Duration `json:"loadBalancerSettleNanoseconds,omitzero"`
	// Remediation limits the replacement of unhealthy servers.
	Remediation RemediationPolicy `json:"remediation,omitzero"`
}

// Cluster is what the planner needs of the Cluster.
type Cluster struct {
	Name     string `json:"name"`
	Deleting bool   `json:"deleting,omitzero"`
	// Paused is true while the Cluster or the control plane is paused.
	Paused bool `json:"paused,omitzero"`
	// ManagesItself is true if the cluster is its own management cluster. It is read only with restoreOnFailure.
	ManagesItself bool `json:"managesItself,omitzero"`
	// InfrastructureReady is status.initialization.infrastructureProvisioned.
	InfrastructureReady bool `json:"infrastructureReady,omitzero"`
	// Endpoint is host:port of the control-plane endpoint, empty until set.
	Endpoint string `json:"endpoint,omitzero"`
	// EndpointOutage is nil while the endpoint responds, and while no server leaves or restarts.
	EndpointOutage *EndpointOutage `json:"endpointOutage,omitzero"`
	// Refusal is why Drover does not accept the kubeconfig or a reply of the workload cluster, empty for none. Only the
	// status and the verdict use the text: to the planner, such a cluster is unreachable.
	Refusal string `json:"refusal,omitzero"`
	// VirtualIP is nil unless kube-vip runs on a server that leaves or restarts.
	VirtualIP *VirtualIP `json:"virtualIP,omitzero"`
	// FailureDomains are those usable by control planes, sorted.
	FailureDomains []string `json:"failureDomains,omitzero"`
	// PendingVersion is the next version that the Cluster's topology will set on
	// this control plane, empty for none.
	PendingVersion string `json:"pendingVersion,omitzero"`
	// Workers is the number of worker Machines and MachinePools. The control plane
	// is deleted after the last worker.
	Workers int `json:"workers,omitzero"`
	// Template is true when the infrastructure template exists.
	Template Fact[bool] `json:"template"`
	// TemplateName is kind/name of that template, for messages.
	TemplateName string `json:"templateName,omitzero"`
	// Certificates is true when the CAs, the token and the kubeconfig exist. If
	// false, CertificateProblem names the Secret and key.
	Certificates       Fact[bool] `json:"certificates"`
	CertificateProblem string     `json:"certificateProblem,omitzero"`
	// BootstrapData reports whether the bootstrap data of the next server can
	// be rendered with everything that the spec references. When the value is
	// false, the Reason names the fault and the way out. The fact is unknown
	// when something could not be read, and while no server is to be created
	// or replaced.
	BootstrapData Fact[bool] `json:"bootstrapData"`
	// Registration is true when the address at which servers join (port 9345)
	// accepts connections, and false when a connection was refused. Any other
	// failure is unknown.
	Registration Fact[bool] `json:"registration"`
	// RegistrationAddress is host:port of that address.
	RegistrationAddress string `json:"registrationAddress,omitzero"`
}

// Etcd is the membership as etcd reports it, independent of Machines.
type Etcd struct {
	// Members is etcd's own list, sorted by ID. The list is unknown when no voter
	// could be reached.
	Members Fact[[]Member] `json:"members"`
	// Path is how the list was read, empty while the list is unknown.
	Path Path `json:"path,omitzero"`
	// Placeholder is the ID of the learner that BlockJoins has added, 0 for none.
	// The placeholder is not among the Members.
	Placeholder uint64 `json:"placeholder,string,omitzero"`
	// Leaderless are the Nodes of the voters that respond, if no read with quorum
	// succeeded and none of these voters has a leader. Leaderless is for reports only.
	Leaderless []string `json:"leaderless,omitzero"`
}

// Path is a way to an etcd member.
type Path string

// The ways to etcd. PortForward needs the node's kubelet; the others need a
// network that reaches the nodes.
const (
	// PortForward goes through the API server and the node's kubelet to the
	// member's static pod.
	PortForward Path = "port-forward"
	// ClientPort goes straight to the member's client port (2379).
	ClientPort Path = "client port"
	// Supervisor is the member list of RKE2's supervisor (9345), without the
	// members' health. Members can't be removed on this path.
	Supervisor Path = "supervisor"
)

// Member is one entry of etcd's member list, together with the member's own
// status.
type Member struct {
	ID uint64 `json:"id,string"`
	// Name is empty until the member has started for the first time.
	Name     string   `json:"name"`
	PeerURLs []string `json:"peerURLs,omitzero"`
	// ClientURLs are those that the member has published at its last start.
	ClientURLs []string `json:"clientURLs,omitzero"`
	Learner    bool     `json:"learner,omitzero"`
	// Version is the etcd version that the member reports, empty if unknown.
	Version string `json:"version,omitzero"`
	// Path is how the member's status was read, empty for unreachable members.
	Path Path `json:"path,omitzero"`
	// Leader is true when all members that respond name this member.
	Leader bool `json:"leader,omitzero"`
	// Answers is whether the member itself responded to a status call. Unknown when
	// there was no path to the member, for Drover or for its peers.
	Answers Fact[bool] `json:"answers"`
	// SilentFor is how long Drover has found no path to the member without interruption, by Drover's own clock.
	SilentFor time.Duration `json:"silentForNanoseconds,omitzero"`
	// Alarms are the alarms raised for this member: NOSPACE, CORRUPT.
	Alarms []string `json:"alarms,omitzero"`
	// Database is zero unless the member has responded.
	Database Database `json:"database,omitzero"`
	// Lag is how many raft entries the member is behind the furthest one.
	Lag uint64 `json:"lag,omitzero"`
	// HostDeletionPending is true when the member's host may be deleted at any
	// moment: the Machine is being deleted, and Drover's hook is released.
	HostDeletionPending bool `json:"hostDeletionPending,omitzero"`
	// Machine is the control-plane Machine of the member, empty for an unmatched
	// member. Members are matched by the Node's annotation, the exact name or the
	// peer address, never by a part of a name.
	Machine string `json:"machine,omitzero"`
	// NodeReady is the Ready condition of the Node that runs the member, with or
	// without a Machine. ConditionFalse also means that there is no such Node, or
	// only the remains of a deleted Machine's Node.
	NodeReady ConditionStatus `json:"nodeReady,omitzero"`
	// Node is the name of the Node that runs the member, empty if unknown.
	Node string `json:"node,omitzero"`
	// UnmatchedFor is how long Drover has found no Machine for the member, by
	// Drover's own clock. Zero when Machine is set.
	UnmatchedFor time.Duration `json:"unmatchedForNanoseconds,omitzero"`
}

// MaxLag is the number of raft entries a member may be behind and still count
// as healthy. etcd itself promotes a learner at 90 % of the leader's index;
// a voter that serves requests is behind by far less than this.
const MaxLag = 5000

// Voter reports whether the member counts for quorum. A voter counts as soon as
// etcd lists the member, started or not.
func (m Member) Voter() bool { return !m.Learner }

// Started reports whether the member has ever started: until then etcd lists no
// name.
func (m Member) Started() bool { return m.Name != "" }

// Responds reports whether the member itself has responded to a status call.
func (m Member) Responds() Truth { return truthOfFact(m.Answers) }

// IsBrieflySilent reports whether Drover has no path to the member, for too short a time to conclude anything.
func (m Member) IsBrieflySilent() bool { return m.Responds().IsUnread() && m.SilentFor < FailureAfter }

// Healthy reports whether the member is known to be healthy and to remain healthy:
// started, responding, without alarm, not far behind, and on a host that is not
// being deleted. Unknown is not healthy.
func (m Member) Healthy() bool {
	return m.Started() && m.Answers.Known && m.Answers.Value && len(m.Alarms) == 0 && m.Lag <= MaxLag && !m.HostDeletionPending
}

// UnhealthyReason returns why a member is not healthy, as a predicate whose subject
// is the member, and empty for a healthy member. Known is false for an unreachable
// member, which may be healthy.
func (m Member) UnhealthyReason() (reason string, known bool) {
	switch {
	case !m.Started():
		return "has not started yet", true
	case !m.Answers.Known:
		return "is unreachable: " + m.Answers.Reason, false
	case !m.Answers.Value:
		return strings.TrimSuffix("does not respond: "+m.Answers.Reason, ": "), true
	case len(m.Alarms) > 0:
		return "has the alarm " + strings.Join(m.Alarms, ", "), true
	case m.Lag > MaxLag:
		return "is far behind", true
	case m.HostDeletionPending:
		return "runs on a host that is being deleted", true
	default:
		return "", true
	}
}

// HealthyVoter reports whether the member is a healthy voter.
func (m Member) HealthyVoter() bool { return m.Voter() && m.Healthy() }

// Label returns the name of the member for messages.
func (m Member) Label() string {
	switch {
	case m.Name != "":
		return m.Name
	case len(m.PeerURLs) > 0:
		return "unnamed member at " + m.PeerURLs[0]
	default:
		return "unnamed member"
	}
}
