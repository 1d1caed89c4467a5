package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

func (r reporter) initializedCondition() metav1.Condition {
	const kind = controlplanev1.InitializedCondition
	if r.initialized() {
		return yes(kind, controlplanev1.InitializedReason, "")
	}
	return no(kind, controlplanev1.NotInitializedReason, "The API server of the first server has not responded yet")
}

func (r reporter) certificates() metav1.Condition {
	const kind = controlplanev1.CertificatesAvailableCondition
	switch fact := r.Observation.Cluster.Certificates; {
	case !fact.Known:
		return unknown(kind, controlplanev1.InternalErrorReason, fact.Reason)
	case !fact.Value:
		return no(kind, controlplanev1.NotAvailableReason, r.Observation.Cluster.CertificateProblem)
	default:
		return yes(kind, controlplanev1.AvailableReason, "")
	}
}

// unobserved returns a condition about the workload cluster if the workload
// cluster can't be observed now. The second result is false if the workload
// cluster can be observed.
func (r reporter) unobserved(kind string) (metav1.Condition, bool) {
	// Cluster API acts on the condition Available, which therefore stays as long as in any outage.
	staysAvailable := kind == controlplanev1.AvailableCondition && r.keepsLastConditions()
	switch refusal := r.Observation.Cluster.Refusal; {
	case r.Observation.WorkloadObserved():
		return metav1.Condition{}, false
	case refusal != "" && !staysAvailable:
		return unknown(kind, controlplanev1.ConnectionDownReason, refusal), true
	case r.keepsLastConditions():
		if last, ok := r.lastCondition(kind); ok {
			return last, true
		}
		return unknown(kind, controlplanev1.HealthUnknownReason, "The workload cluster has not been observed yet"), true
	case !r.initialized():
		return unknown(kind, controlplanev1.WaitingForRKE2ServerReason, "Waiting for the API server of the first server to respond"), true
	case r.LastContact.IsZero():
		return unknown(kind, controlplanev1.ConnectionDownReason, "The workload cluster is unreachable"), true
	default:
		return unknown(kind, controlplanev1.ConnectionDownReason,
			"The workload cluster has been unreachable since "+r.LastContact.UTC().Format("15:04:05 UTC")), true
	}
}

// etcd reports the health of the members in etcd's member list.
func (r reporter) etcd() metav1.Condition {
	const kind = controlplanev1.EtcdClusterHealthyCondition
	if len(r.Observation.Etcd.Leaderless) > 0 {
		return no(kind, controlplanev1.NotHealthyReason, quorum.LostMessage+": "+quorum.StateOf(r.Observation).Why)
	}
	if c, ok := r.unobserved(kind); ok {
		return c
	}
	members := r.Observation.Etcd.Members
	if !members.Known {
		return unknown(kind, controlplanev1.InspectionFailedReason, "etcd's member list could not be read: "+members.Reason)
	}
	var unhealthy, unclear []string
	for _, m := range members.Value {
		problem, known := r.memberProblem(m)
		switch {
		case problem == "":
		case known:
			unhealthy = append(unhealthy, problem)
		default:
			unclear = append(unclear, problem)
		}
	}
	for _, m := range r.Observation.Machines {
		if _, listed := r.Observation.MemberOf(m.Name); !listed && m.NodeName != "" && !m.Deleting {
			unhealthy = append(unhealthy, fmt.Sprintf("Machine %s has no etcd member", m.Name))
		}
	}
	if len(members.Value) == 0 {
		return no(kind, controlplanev1.NotHealthyReason, "etcd lists no members")
	}
	return healthOf(kind, unhealthy, unclear)
}

// healthOf returns False if a component or member is unhealthy, and Unknown if
// the state of one is unknown.
func healthOf(kind string, unhealthy, unclear []string) metav1.Condition {
	switch all := list(append(unhealthy, unclear...)); {
	case len(unhealthy) > 0:
		return no(kind, controlplanev1.NotHealthyReason, all)
	case len(unclear) > 0:
		return unknown(kind, controlplanev1.HealthUnknownReason, all)
	default:
		return yes(kind, controlplanev1.HealthyReason, "")
	}
}

// memberProblem returns why a member is not a healthy voter with a Machine,
// empty for none. known is false if the state of the member is unknown.
func (r reporter) memberProblem(m model.Member) (problem string, known bool) {
	name := "Member " + m.Label()
	if m.Started() && m.Learner {
		return name + " is a learner and not yet a voter", true
	}
	if what, sure := m.UnhealthyReason(); what != "" {
		return name + " " + what, sure
	}
	if m.Machine == "" && !r.Observation.IsUnmanaged(m) {
		return name + " matches no Machine", true
	}
	return "", true
}

// components reports the health of the servers' static pods.
func (r reporter) components() metav1.Condition {
	const kind = controlplanev1.ControlPlaneComponentsHealthyCondition
	if c, ok := r.unobserved(kind); ok {
		return c
	}
	var unhealthy, unclear []string
	seen := 0
	for _, m := range r.Observation.Machines {
		if m.NodeName == "" || hasLeft(r.Observation, m) {
			continue
		}
		seen++
		b, u := componentProblems(m)
		unhealthy = append(unhealthy, b...)
		unclear = append(unclear, u...)
	}
	if seen == 0 {
		return unknown(kind, controlplanev1.HealthUnknownReason, "No Machine has a Node yet")
	}
	return healthOf(kind, unhealthy, unclear)
}

func componentProblems(m model.Machine) (unhealthy, unclear []string) {
	if m.InheritedNode != "" {
		unhealthy = append(unhealthy, m.InheritanceProblem())
	}
	for _, name := range slices.Sorted(maps.Keys(m.Components)) {
		switch fact := m.Components[name]; {
		case !fact.Known:
			unclear = append(unclear, fmt.Sprintf("Machine %s: %s: %s", m.Name, name, fact.Reason))
		case !fact.Value:
			unhealthy = append(unhealthy, fmt.Sprintf("Machine %s: %s: %s", m.Name, name, fact.Reason))
		}
	}
	return unhealthy, unclear
}

// hasLeft reports whether a Machine is no longer a server: its member is
// removed, or the Machine has passed all deletion hooks. The state of its pods
// is irrelevant from then on.
func hasLeft(s model.Observation, m model.Machine) bool {
	if !m.Deleting {
		return false
	}
	if m.Phase.PastHooks() {
		return true
	}
	_, listed := s.MemberOf(m.Name)
	return s.ControlPlane.HasMembers() && s.Etcd.Members.Known && !listed
}

// healthyServer reports whether a Machine serves the Kubernetes API: its
// components are healthy, and the etcd member that its API server uses.
func (r reporter) healthyServer(m model.Machine) (healthy, known bool) {
	if m.NodeName == "" || hasLeft(r.Observation, m) {
		return false, true
	}
	unhealthy, unclear := componentProblems(m)
	if len(unhealthy) > 0 {
		return false, true
	}
	if r.Observation.ControlPlane.HasMembers() {
		if !r.Observation.Etcd.Members.Known {
			return false, false
		}
		member, listed := r.Observation.MemberOf(m.Name)
		switch {
		case !listed, member.Answers.Known && !quorum.Works(member):
			return false, true
		case !member.Answers.Known:
			return false, false
		}
	}
	return len(unclear) == 0, len(unclear) == 0
}

// available reports whether the control plane can serve requests: the control
// plane is initialized and has certificates, etcd accepts writes, and at least one
// server is healthy.
func (r reporter) available(others []metav1.Condition) metav1.Condition {
	const kind = controlplanev1.AvailableCondition
	switch {
	case r.Observation.ControlPlane.Deleting:
		return no(kind, controlplanev1.NotAvailableReason, "The control plane is being deleted")
	case !r.initialized():
		return no(kind, controlplanev1.WaitingForRKE2ServerReason, "Waiting for the API server of the first server to respond")
	}
	missing, unclear := r.etcdProblems()
	if c, ok := r.unobserved(kind); ok && len(missing) == 0 {
		return c
	}
	if c, _ := find(others, controlplanev1.CertificatesAvailableCondition); c.Status == metav1.ConditionFalse {
		missing = append(missing, "Certificates are not available: "+c.Message)
	} else if c.Status == metav1.ConditionUnknown {
		unclear = append(unclear, "Certificates could not be read: "+c.Message)
	}
	if outage := r.Observation.Cluster.EndpointOutage; outage != nil && outage.For >= ContactGrace {
		missing = append(missing, "The control-plane endpoint "+r.Observation.Cluster.Endpoint+" does not respond")
	}
	healthy, undetermined := 0, 0
	for _, m := range r.Observation.Machines {
		switch ok, known := r.healthyServer(m); {
		case ok:
			healthy++
		case !known:
			undetermined++
		}
	}
	switch {
	case healthy == 0 && undetermined == 0:
		missing = append(missing, "No Machine has healthy control plane components, at least 1 is required")
	case healthy == 0:
		unclear = append(unclear, "The control plane components of no Machine are known to be healthy, at least 1 is required")
	}
	switch {
	case len(missing) > 0:
		return no(kind, controlplanev1.NotAvailableReason, list(append(missing, unclear...)))
	case len(unclear) > 0:
		return unknown(kind, controlplanev1.InspectionFailedReason, list(unclear))
	default:
		return yes(kind, controlplanev1.AvailableReason, "")
	}
}

// etcdProblems returns why etcd accepts no writes, or why that is unknown.
func (r reporter) etcdProblems() (missing, unclear []string) {
	switch q, alarms := quorum.StateOf(r.Observation), quorum.Alarms(r.Observation); {
	case !r.Observation.ControlPlane.HasMembers():
	case q.Lost:
		missing = []string{quorum.LostMessage + ": " + q.Why}
	case len(alarms) > 0:
		missing = []string{"etcd rejects writes because of the alarm " + strings.Join(alarms, ", ")}
	case !q.Confirmed:
		unclear = []string{"etcd: " + q.Why}
	}
	return missing, unclear
}
