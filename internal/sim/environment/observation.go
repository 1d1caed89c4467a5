package environment

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Now is the time of every Observation. The model has no clock, only the durations
// that the planner would measure.
var Now = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

// Durations that are clearly below or above the limits of the planner.
const (
	momentAgo          = time.Second
	longAgo            = time.Hour
	loadBalancerSettle = 5 * time.Second
)

const unreadWorkload = "the workload cluster could not be read"

// Names identify the servers of a View, by their index. The planner breaks ties
// by age, name and member ID only.
type Names struct {
	// Machine are the names of the Machines.
	Machine [MaxServers]string
	// Member are the IDs of the etcd members.
	Member [MaxServers]uint64
	// Age sorts the servers by age, the oldest first.
	Age [MaxServers]int
}

// Buffer makes Observations that share memory.
type Buffer struct {
	machines []model.Machine
	members  []model.Member
	derived  map[string]derivedNames
}

// derivedNames are the names that follow from the name of a Machine.
type derivedNames struct{ node, member string }

func (e *Buffer) namesOf(machine string) derivedNames {
	names, known := e.derived[machine]
	if !known {
		if e.derived == nil {
			e.derived = map[string]derivedNames{}
		}
		names = derivedNames{node: "node-" + machine, member: "node-" + machine + "-0000000a"}
		e.derived[machine] = names
	}
	return names
}

// Observation returns what package observe would return for the View.
func (v *View) Observation(n *Names) model.Observation { return (&Buffer{}).Observation(v, n) }

// Observation returns the Observation of a View. The result is valid until the next
// call.
func (e *Buffer) Observation(v *View, n *Names) model.Observation {
	s := model.Observation{Now: Now, ControlPlane: v.controlPlane(), Cluster: v.cluster()}
	e.machines = e.machines[:0]
	e.members = e.members[:0]
	order := v.indices(make([]int, 0, MaxServers))
	for _, i := range inOrder(order, &n.Age) {
		if v.Servers[i].Machine != NoMachine && v.Servers[i].Claim == Owned {
			e.machines = append(e.machines, model.Machine{})
			v.machine(&e.machines[len(e.machines)-1], i, n, e.namesOf(n.Machine[i]).node)
		}
	}
	s.Machines = e.machines
	s.WorkerRestarts = workerRestarts[v.Worker]
	s.Workers.Groups = workerGroups[v.Worker]
	s.Operation = v.operation()
	s.RolloutSnapshot = v.RolloutSnapshot.observation()
	s.Rotation = v.rotation(n)
	if s.Rotation != nil {
		s.Rotation.FollowsWindows = v.Schedule.RotationFollows
	}
	if !v.WorkloadUnknown {
		s.PreviousNodes = previousNodes[v.PreviousNode]
	}
	v.addUnclaimed(&s, n, func(machine string) string { return e.namesOf(machine).node })
	v.addHealth(&s)
	v.endpoint(&s.Cluster, n)
	if v.EtcdUnknown {
		s.Etcd.Members = model.Unknown[[]model.Member]("no etcd voter gave the member list", Now)
		return s
	}
	for _, i := range inOrder(v.indices(order[:0]), &n.Member) {
		if v.Servers[i].Listed() {
			e.members = append(e.members, v.member(i, n, e.namesOf(n.Machine[i]).member))
		}
	}
	s.Etcd.Members = model.Known(e.members, Now)
	if v.Placeholder {
		s.Etcd.Placeholder = math.MaxUint64
	}
	return s
}

// indices appends the indices of the servers.
func (v *View) indices(out []int) []int {
	for i := range v.Servers {
		if v.Servers[i].Exists() {
			out = append(out, i)
		}
	}
	return out
}

// inOrder sorts indices by their values.
func inOrder[T cmp.Ordered](out []int, value *[MaxServers]T) []int {
	for i := range out {
		for j := i; j > 0 && value[out[j]] < value[out[j-1]]; j-- {
			out[j], out[j-1] = out[j-1], out[j]
		}
	}
	return out
}

func (v *View) controlPlane() model.ControlPlane {
	return model.ControlPlane{
		Namespace: "default", Name: "cp", Replicas: int(v.Replicas), MaxSurge: int(v.Surge), Version: v.version(),
		Problems: v.problems(), Deleting: v.WholeDeleted, Initialized: v.Initialized, Datastore: v.datastore(),
		ExcludeFromLoadBalancers: true, LoadBalancerSettle: loadBalancerSettle,
		Remediation: model.RemediationPolicy{SingleServer: true},
		InPlace:     modes[v.InPlace], RolloutHeld: v.held(), ClosedWindow: v.Schedule.closedWindow(), Slot: v.Schedule.Slot(),
	}
}

func (v *View) held() string {
	if v.Held {
		return "a user checks the change"
	}
	return ""
}

// serverVersion is the version of all servers.
const serverVersion = "v1.36.3+rke2r1"

func (v *View) version() string {
	if v.VersionLowered {
		return "v1.35.7+rke2r1"
	}
	return serverVersion
}

// problems returns the one fault of the spec that a scale down can cause.
func (v *View) problems() []string {
	replaces := v.InPlace == Never || (v.InPlace == Prefer && slices.ContainsFunc(v.Servers[:], func(s VisibleServer) bool { return s.NeedsReplacement }))
	hasReboot := v.Worker.awaitsRollout() || v.hasServer(func(s VisibleServer) bool { return s.RebootDue })
	onlyReboots := hasReboot && !v.hasServer(func(s VisibleServer) bool { return s.Outdated })
	if v.Surge == 0 && v.Replicas < 2 && replaces && !onlyReboots {
		return []string{"maxSurge is 0 with one server"}
	}
	return nil
}

func (v *View) datastore() model.Datastore {
	switch {
	case v.Inaccessible:
		return model.Inaccessible
	case v.External:
		return model.External
	default:
		return model.Embedded
	}
}

func (v *View) cluster() model.Cluster {
	return model.Cluster{
		Name: "cluster", InfrastructureReady: true, Endpoint: "192.0.2.1:6443", TemplateName: "MachineTemplate/cp", Deleting: v.WholeDeleted, Paused: v.Paused,
		Template: model.Known(true, Now), Certificates: model.Known(true, Now), Registration: model.Known(!v.Firewall, Now), BootstrapData: model.Known(true, Now),
		RegistrationAddress: "192.0.2.1:9345", ManagesItself: v.ManagesItself,
	}
}

var phases = [...]model.Phase{
	NotBegun: model.PhaseNone, WaitingForPreDrain: model.PhaseWaitingForPreDrain, Draining: model.PhaseDraining, WaitingForVolumes: model.PhaseWaitingForVolumes,
	WaitingForPreTerminate: model.PhaseWaitingForPreTerm, DeletingHost: model.PhaseDeletingInfra, DeletingNode: model.PhaseDeletingNode,
}

// Values that are the same in every Observation. The planner never compares
// addresses.
var (
	outdatedVersion = []string{"version"}
	versionPart     = []model.Part{model.PartVersion}
	failedCheck     = &model.RemediationRequest{Since: Now, Why: "Node not Ready"}
	failedScheduler = map[string]model.Fact[bool]{"kube-scheduler": {Known: true, Reason: "the pod is not ready", At: Now}}
	unreadPods      = map[string]model.Fact[bool]{"kube-apiserver": {Reason: unreadWorkload, At: Now}, "kube-scheduler": {Reason: unreadWorkload, At: Now}}
	foreignHook     = []model.Hook{{Name: "backup", Owner: "example"}}
	address         = []string{"192.0.2.10"}
	peer            = []string{"https://192.0.2.10:2380"}
)

// machine fills an empty Machine, which is too large to be copied for each decision.
func (v *View) machine(m *model.Machine, i int, n *Names, node string) {
	s := &v.Servers[i].Server
	m.Name = n.Machine[i]
	m.UID = m.Name
	m.Created = Now.Add(-longAgo + time.Duration(n.Age[i])*time.Second)
	m.Version = serverVersion
	m.PreDrainHook = s.PreDrainHook
	m.PreTerminateHook = s.PreTerminateHook
	m.Restored = s.Restored
	m.InfrastructureReady = s.Provisioned
	m.InfrastructureGone = model.Known(s.Host == Deleted, Now)
	m.SeenFor = longAgo
	m.Paused = s.Paused
	if !s.JoinTimedOut && !s.NodeRef {
		m.Created = Now.Add(-momentAgo)
		m.SeenFor = model.FailureAfter // before, the planner only waits
	}
	membersKnown := v.External || !v.EtcdUnknown
	if s.UnreachableLong && !v.WorkloadUnknown && membersKnown {
		m.UnreachableFor = longAgo
	}
	m.MemberForgotten = s.Forgotten && !v.WorkloadUnknown && !v.EtcdUnknown
	if s.Outdated || v.VersionLowered {
		m.Outdated = outdatedVersion
		m.OutdatedParts = versionPart
	}
	m.Irreversible = v.isIrreversible(s)
	m.Superseded = s.Superseded
	m.DrainSkipped = s.DrainSkipped
	if s.ComponentFailed && s.NodeRef && !v.WorkloadUnknown {
		m.Components = failedScheduler
	}
	if v.PodsUnknown && s.NodeRef {
		m.Components = unreadPods
	}
	kubeletFailsInRotation := v.Rotation.Started && s.Node == Unknown && s.Response == Responds
	if s.ComponentFailed || s.Superseded || kubeletFailsInRotation {
		m.UnhealthyFor = longAgo
	}
	if v.WorkloadUnknown && !v.ReadFailsOnce {
		m.UnreadFor = longAgo
	}
	if s.Marked {
		m.Unhealthy = failedCheck
	}
	if s.ForeignHook {
		m.ForeignPreTerminate = foreignHook
	}
	if s.Provisioned {
		m.Addresses = address
	}
	if s.Machine == Deleting {
		m.Deleting = true
		m.Phase = phases[s.Phase]
		m.DeletingSince = Now.Add(-longAgo + time.Duration(n.Age[i])*time.Second)
		m.PhaseSince = m.DeletingSince
	}
	v.node(s, m, node)
	v.change(s, m)
}

func (v *View) node(s *Server, m *model.Machine, name string) {
	if s.NodeRef || (s.Node != NoNode && !v.WorkloadUnknown) {
		m.NodeName = name
	}
	if s.Inherited && !v.WorkloadUnknown {
		m.InheritedNode = name
	}
	m.NodeAbsent = !v.WorkloadUnknown && m.NodeName == ""
	switch {
	case m.NodeName == "":
		m.Node = model.Unknown[model.Node]("no Node is known for the Machine yet", Now)
		return
	case v.WorkloadUnknown:
		m.Node = model.Unknown[model.Node](unreadWorkload, Now)
		return
	}
	m.Node = model.Known(model.Node{
		Exists: s.Node != NoNode, Ready: readiness[s.Node], ReadySince: Now.Add(-longAgo),
		Excluded: s.Excluded != Included, ExcludedFor: [...]time.Duration{Settled: longAgo}[s.Excluded],
		RemovalRequested: s.Removal != NotRequested, RemovalRequestedFor: [...]time.Duration{RemovalTimeoutPassed: longAgo}[s.Removal],
	}, Now)
}

// readiness is the Ready condition by the state of the Node. ReadySince is
// always long ago, because the clock of the workload cluster may be wrong.
var readiness = [...]model.ConditionStatus{NoNode: model.ConditionFalse, Ready: model.ConditionTrue, NotReady: model.ConditionFalse, Unknown: model.ConditionUnknown}

func (v *View) member(i int, n *Names, name string) model.Member {
	s := &v.Servers[i].Server
	m := model.Member{ID: n.Member[i], PeerURLs: peer, Learner: s.Member != Voter, Leader: s.Leader}
	if s.Member != Unstarted {
		m.Name = name
	}
	switch s.Response {
	case Responds:
		m.Answers = model.Known(true, Now)
	case Fails:
		m.Answers = model.Known(false, Now)
	default:
		m.Answers = model.Unknown[bool]("no answer", Now)
		if (s.Superseded || s.UnreachableLong) && !v.ReadFailsOnce {
			m.SilentFor = longAgo
		}
	}
	m.HostDeletionPending = s.hostDeletionPending()
	m.HostDeletionPending = m.HostDeletionPending && s.matched()
	// The remains of a deleted Machine's Node are no Node.
	m.NodeReady = model.ConditionFalse
	if s.Node != Unknown || s.Machine != NoMachine {
		m.NodeReady = readiness[s.Node]
	}
	switch {
	case s.matched():
		m.Machine = n.Machine[i]
	case s.Unmatched:
		m.UnmatchedFor = longAgo
	}
	return m
}
