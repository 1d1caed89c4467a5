// Package report computes the output for users and for Cluster API from an
// observation and a decision: conditions, status, events and metrics.
//
// The package is pure: the same Input gives the same Report. All texts are based
// on the Observation that the decision was made on, so that the displayed reasons
// are the actual reasons. Texts contain no durations and no counters that change
// in each reconcile. If nothing changes, the Report stays the same.
package report

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/internal/verdict"
)

// Input is the input of a Report. Make does not modify the Input.
type Input struct {
	// ControlPlane is the object as read, with its previous status.
	ControlPlane *controlplanev1.RKE2ControlPlane
	// Cluster is the owner of the control plane.
	Cluster *clusterv1.Cluster
	// Machines are the owned Machines, with the conditions of the Machine
	// controller.
	Machines []*clusterv1.Machine
	// Observation and Decision are the last ones that the reconcile has made.
	Observation model.Observation
	Decision    model.Decision
	// Order contains the names of the Machines that are to be replaced or deleted,
	// in order.
	Order []string
	// Restarts contains the names of the Machines that are to be changed in place, in order.
	Restarts []string
	// ReplacementReasons are the reasons why a Machine can't be changed in place, by Machine name.
	ReplacementReasons map[string][]string
	// UpgradesWorkers is true if the servers are done, and the rollout has come to the version of the workers.
	UpgradesWorkers bool
	// Held are the waits that block all rollouts.
	Held []model.Wait
	// LastContact is when the workload cluster was last observed, zero for never.
	LastContact time.Time
	// Failures are the errors of this reconcile, one sentence each.
	Failures []string
	// Refused is true if the action of the Decision was refused several times in a row.
	Refused bool
	// UpkeepFailures are the steps of the upkeep that fail repeatedly, one sentence
	// each. Unknown until the first upkeep after a start.
	UpkeepFailures model.Fact[[]string]
	// WorkerCertificates are the dates that the upkeep has recorded, nil without workers.
	WorkerCertificates *controlplanev1.WorkerCertificatesStatus
}

// Report is the computed output.
type Report struct {
	// Status is the complete new status of the control plane.
	Status controlplanev1.RKE2ControlPlaneStatus
	// MachineConditions are the Machine conditions that Drover owns, by Machine
	// name.
	MachineConditions map[string][]metav1.Condition
	// Verdict is the verdict of the Status, for events and metrics.
	Verdict verdict.Result
}

// ContactGrace is how long the previous conditions stay if the workload API
// server is unreachable. Cluster API's health probe fails after 50 s. A failover
// of a load balancer takes less.
const ContactGrace = 2 * time.Minute

// Make returns the Report.
func Make(in Input) Report {
	in.Machines = slices.Clone(in.Machines)
	slices.SortFunc(in.Machines, func(a, b *clusterv1.Machine) int { return cmp.Compare(a.Name, b.Name) })
	r := reporter{Input: in}
	status := *in.ControlPlane.Status.DeepCopy()
	if r.initialized() {
		status.Initialization.ControlPlaneInitialized = new(true)
	}
	machineConditions := map[string][]metav1.Condition{}
	for _, m := range in.Machines {
		machineConditions[m.Name] = r.machineConditions(m)
	}
	r.machines = withConditions(in.Machines, machineConditions, in.Observation.Now)
	r.counters(&status)
	status.ObservedGeneration = in.ControlPlane.Generation
	status.Selector = selector(in.Cluster.Name)
	status.AvailableServerIPs = r.serverAddresses()
	status.LastRemediation = r.lastRemediation()
	status.Etcd = r.etcdStatus()
	status.CertificatesExpireAt = r.certificatesExpireAt()
	status.WorkerCertificates = in.WorkerCertificates.DeepCopy()
	status.Workers = r.workers()
	status.Rollout = r.rollout()
	others := r.conditions()
	r.verdict = r.judge(others)
	status.Verdict = stored(r.verdict.Memory)
	status.Waits = r.waits()
	for _, c := range r.withVerdict(others) {
		set(&status.Conditions, c, in.ControlPlane.Generation, in.Observation.Now)
	}
	if !r.Observation.ControlPlane.HasMembers() {
		status.Conditions = remove(status.Conditions, controlplanev1.EtcdClusterHealthyCondition)
	}
	return Report{Status: status, MachineConditions: machineConditions, Verdict: r.verdict}
}

type reporter struct {
	Input
	// machines are copies of the Machines with the new conditions.
	machines []*clusterv1.Machine
	verdict  verdict.Result
}

func (r reporter) conditions() []metav1.Condition {
	out := []metav1.Condition{
		r.initializedCondition(),
		r.certificates(),
		r.components(),
		r.machinesReady(),
		r.machinesUpToDate(),
		r.remediating(),
	}
	if r.Observation.ControlPlane.HasMembers() {
		out = append(out, r.etcd())
	}
	if c, ok := r.upkeep(); ok {
		out = append(out, c)
	}
	out = append(out, r.progress()...)
	return append(out, r.available(out))
}

// initialized reports whether the first server has started: the workload API
// server returned the server's Node, and etcd lists a started voter. The result
// never becomes false again. If the only server is already being deleted, the
// cluster is not initialized, because its replacement starts a new cluster.
func (r reporter) initialized() bool {
	if was := r.ControlPlane.Status.Initialization.ControlPlaneInitialized; was != nil && *was {
		return true
	}
	stays := func(m model.Machine) bool { return !m.Deleting }
	if !r.Observation.ControlPlane.Initialized || !slices.ContainsFunc(r.Observation.Machines, stays) {
		return false
	}
	joined := func(m model.Member) bool { return m.Voter() && m.Started() }
	return !r.Observation.ControlPlane.HasMembers() || slices.ContainsFunc(r.Observation.Etcd.Members.Value, joined)
}

// keepsLastConditions reports whether the previous conditions stay because the
// workload cluster has been unreachable for a short time only.
func (r reporter) keepsLastConditions() bool {
	if !r.initialized() || r.Observation.WorkloadObserved() || quorum.StateOf(r.Observation).Lost {
		return false
	}
	return !r.LastContact.IsZero() && r.Observation.Now.Sub(r.LastContact) < ContactGrace
}

// lastCondition returns a condition of the control plane's current status.
func (r reporter) lastCondition(kind string) (metav1.Condition, bool) {
	return find(r.ControlPlane.Status.Conditions, kind)
}
