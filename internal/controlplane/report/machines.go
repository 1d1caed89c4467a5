package report

import (
	"cmp"
	"net/url"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// counters sets the replica counts and versions of the status.
func (r reporter) counters(status *controlplanev1.RKE2ControlPlaneStatus) {
	count := func(kind string) *int32 {
		n := 0
		for _, m := range r.machines {
			if is(m.Status.Conditions, kind, metav1.ConditionTrue) {
				n++
			}
		}
		return ptr.To(int32(n))
	}
	status.Replicas = ptr.To(int32(len(r.machines)))
	status.ReadyReplicas = count(clusterv1.MachineReadyCondition)
	status.AvailableReplicas = count(clusterv1.MachineAvailableCondition)
	status.UpToDateReplicas = count(clusterv1.MachineUpToDateCondition)
	status.Versions = versions(r.machines, r.provenVersionOf)
	status.Version = ""
	// Admission compares a lower spec.version with status.version, so a node counts as soon as its data may be newer.
	if running := versions(r.machines, r.runningVersionOf); len(running) > 0 {
		status.Version = running[0].Version
	}
}

// provenVersionOf returns the previous version until a restart has ended, because the host may still revert the change.
// Cluster API's topology controller continues an upgrade as soon as status.versions has no lower version.
func (r reporter) provenVersionOf(m *clusterv1.Machine) string {
	if seen, _ := r.Observation.MachineByName(m.Name); seen.Restarting() {
		return m.Spec.Version
	}
	return r.runningVersionOf(m)
}

func (r reporter) runningVersionOf(m *clusterv1.Machine) string {
	seen, _ := r.Observation.MachineByName(m.Name)
	return versionOf(m, seen)
}

// maxVersions is the maximum number of versions in the schema and in Cluster
// API.
const maxVersions = 100

// versions returns the number of Machines for each release, lowest release
// first.
func versions(machines []*clusterv1.Machine, of func(*clusterv1.Machine) string) []clusterv1.StatusVersion {
	counts := map[string]int32{}
	for _, m := range machines {
		if v := of(m); v != "" {
			counts[v]++
		}
	}
	var out []clusterv1.StatusVersion
	for v, n := range counts {
		out = append(out, clusterv1.StatusVersion{Version: v, Replicas: n})
	}
	slices.SortFunc(out, func(a, b clusterv1.StatusVersion) int { return compareVersions(a.Version, b.Version) })
	if len(out) > maxVersions {
		out = out[:maxVersions]
	}
	return out
}

// versionOf returns the release that the node reports, or else that of the spec. Cluster API's copy of the Node's status
// stays out of date after a rollback, so it only tells builds of one version of Kubernetes apart.
func versionOf(m *clusterv1.Machine, seen model.Machine) string {
	if v, err := version.Parse(seen.Runs); err == nil {
		return v.String()
	}
	if info := m.Status.NodeInfo; info != nil && version.SameKubernetes(info.KubeletVersion, m.Spec.Version) {
		if v, err := version.Parse(info.KubeletVersion); err == nil {
			return v.String()
		}
	}
	return m.Spec.Version
}

// compareVersions compares two releases. Texts that are not releases come first.
func compareVersions(a, b string) int {
	left, errLeft := version.Parse(a)
	right, errRight := version.Parse(b)
	switch {
	case errLeft != nil && errRight != nil:
		return cmp.Compare(a, b)
	case errLeft != nil:
		return -1
	case errRight != nil:
		return 1
	default:
		return left.Compare(right)
	}
}

func selector(cluster string) string {
	return collections.ControlPlaneSelectorForCluster(cluster).String()
}

func (r reporter) machinesReady() metav1.Condition {
	return r.summary(clusterv1.MachineReadyCondition, controlplanev1.MachinesReadyCondition,
		controlplanev1.NotReadyReason, controlplanev1.ReadyUnknownReason, controlplanev1.ReadyReason)
}

func (r reporter) machinesUpToDate() metav1.Condition {
	return r.summary(clusterv1.MachineUpToDateCondition, controlplanev1.MachinesUpToDateCondition,
		controlplanev1.NotUpToDateReason, controlplanev1.UpToDateUnknownReason, controlplanev1.UpToDateReason)
}

// summary aggregates one condition of all Machines, with the aggregation of
// Cluster API.
func (r reporter) summary(of, kind, notReason, unknownReason, reason string) metav1.Condition {
	if len(r.machines) == 0 {
		return yes(kind, controlplanev1.NoReplicasReason, "")
	}
	c, err := conditions.NewAggregateCondition(r.machines, of,
		conditions.TargetConditionType(kind),
		conditions.CustomMergeStrategy{MergeStrategy: conditions.DefaultMergeStrategy(
			conditions.ComputeReasonFunc(conditions.GetDefaultComputeMergeReasonFunc(notReason, unknownReason, reason)),
		)},
	)
	if err != nil {
		return unknown(kind, controlplanev1.InternalErrorReason, err.Error())
	}
	return *c
}

// serverAddresses returns the addresses that nodes can join through.
func (r reporter) serverAddresses() []string {
	switch method := r.ControlPlane.Spec.RegistrationMethodOrDefault(); method {
	case controlplanev1.RegistrationControlPlaneEndpoint:
		return listOf(address.Bare(r.Cluster.Spec.ControlPlaneEndpoint.Host))
	case controlplanev1.RegistrationAddress:
		return listOf(address.Bare(r.ControlPlane.Spec.RegistrationAddress))
	default:
		return r.machineAddresses(method)
	}
}

func listOf(address string) []string {
	if address == "" {
		return nil
	}
	return []string{address}
}

// machineAddresses returns one address of each server that accepts new nodes.
// Servers that are about to be replaced or deleted come last, so that nodes join
// through servers that stay. The other servers are sorted by age, so that the
// order is stable. If no healthy server stays, the result has the servers that
// may still work: a replacement has to join through one of them.
func (r reporter) machineAddresses(method controlplanev1.RegistrationMethod) []string {
	if r.initialized() && !r.Observation.WorkloadObserved() {
		// Unreachable servers may still accept nodes. An empty list would prevent
		// nodes from joining.
		return r.ControlPlane.Status.AvailableServerIPs
	}
	machines := slices.Clone(r.Machines)
	slices.SortStableFunc(machines, func(a, b *clusterv1.Machine) int {
		return cmp.Or(cmp.Compare(r.departureRank(a.Name), r.departureRank(b.Name)), controlplanev1.CreatedAt(a).Compare(controlplanev1.CreatedAt(b)))
	})
	addresses := func(fits func(model.Machine) bool) (out []string) {
		for _, m := range machines {
			seen, ok := r.Observation.MachineByName(m.Name)
			if !ok || !fits(seen) {
				continue
			}
			if address := desired.AddressFor(m, method, r.peers(m.Name)...); address != "" && !slices.Contains(out, address) {
				out = append(out, address)
			}
		}
		return out
	}
	if out := addresses(r.accepts); len(out) > 0 {
		return out
	}
	return addresses(r.mayAccept)
}

// peers returns the hosts at which the other servers reach the etcd member of a Machine. The hosts are known before
// upkeep has recorded the addresses of the Node, and a worker gets its address only once.
func (r reporter) peers(machine string) (hosts []string) {
	member, _ := r.Observation.MemberOf(machine)
	for _, peer := range member.PeerURLs {
		if u, err := url.Parse(peer); err == nil {
			hosts = append(hosts, u.Hostname())
		}
	}
	return hosts
}

// departureRank returns 0 for a server that stays. For the other servers, a
// higher rank means an earlier departure.
func (r reporter) departureRank(machine string) int {
	i := slices.Index(r.Order, machine)
	if i < 0 {
		return 0
	}
	return len(r.Order) - i
}

// accepts reports whether a server stays and is known to accept new nodes.
func (r reporter) accepts(m model.Machine) bool {
	if !r.mayAccept(m) || m.Deleting || !m.NodeReady().IsYes() {
		return false
	}
	if !r.Observation.ControlPlane.HasMembers() {
		return true
	}
	member, listed := r.Observation.MemberOf(m.Name)
	return listed && member.HealthyVoter()
}

// mayAccept reports whether a server runs, and no known fact prevents a join.
func (r reporter) mayAccept(m model.Machine) bool {
	if !m.Node.Value.Exists || r.Observation.Unreachable(&m).IsYes() || m.HostGone().IsYes() {
		return false
	}
	api := m.Components["kube-apiserver"]
	apiServerIsUnhealthy := api.Known && !api.Value
	hookIsReleased := m.Deleting && !m.PreTerminateHook
	if hookIsReleased || apiServerIsUnhealthy {
		return false
	}
	if !r.Observation.ControlPlane.HasMembers() || !r.Observation.Etcd.Members.Known {
		return true
	}
	member, listed := r.Observation.MemberOf(m.Name)
	memberIsDown := member.Answers.Known && !member.Answers.Value
	return listed && member.Voter() && !memberIsDown
}
