package explain

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/internal/verdict"
)

// outageKind is what an outage means for the advice.
type outageKind int

const (
	noOutage outageKind = iota
	// notedOutage leaves the advice to the rules.
	notedOutage
	// lostContact replaces the advice of a rule that waits only for an answer.
	lostContact
	// blockingOutage needs an operator, and replaces all advice.
	blockingOutage
)

// outage is a fault of the whole cluster, which is shown in place of the current operation.
type outage struct {
	kind   outageKind
	doing  string
	advice advice
}

// renewsAfterRevert reports whether only the last wait, for a reverted change, needs the operator.
func renewsAfterRevert(in Input) bool {
	waits := in.Decision.Waits
	return len(waits) > 1 && !waits[0].NeedsOperator && waits[len(waits)-1].Rule == plan.NeverRepeatRevertedChange
}

// outageOf returns the first outage that applies. Only the verdict makes an outage need an operator.
func outageOf(in Input, v verdict.Verdict) outage {
	s := in.Observation
	hasStarted := s.ControlPlane.Initialized && len(s.Machines) > 0
	if !hasStarted || s.IsDeleted() || s.Restore != nil {
		return outage{}
	}
	switch alarms := quorum.Alarms(s); {
	case verdict.DataAreLost(&s):
		return outage{kind: lostContact, doing: "the hosts of all servers are deleted", advice: advice{
			next: "nothing: no server has the data", options: []string{"create an RKE2Restore (" + model.Manual + "operate/restore.md)"},
		}}
	case (v.State != verdict.NeedsOperator || renewsAfterRevert(in)) && downForRestart(s):
		return outage{kind: notedOutage, doing: "the only server restarts"}
	case v.Cause == model.CauseQuorumLost:
		return blocking(quorum.LostMessage, "Drover continues when more than half of the voters work",
			"start the hosts of the other voters, and RKE2 on the hosts; do not delete hosts ("+model.Manual+"operate/quorum-lost.md)",
			"if these hosts do not return, follow the runbook: a server that remains may have the data")
	case v.Cause == model.CauseAlarm && s.Etcd.IsFull() && len(alarms) == 1:
		return blocking("etcd has the alarm "+model.AlarmNoSpace, "etcd accepts writes again when no member has the alarm",
			"follow the way out above; do not delete Machines, because a new server gets the same data")
	case v.Cause == model.CauseAlarm && len(alarms) > 0:
		return blocking("etcd has the alarm "+strings.Join(alarms, ", "), "etcd accepts writes again when all alarms are disarmed",
			"remove the cause and disarm the alarm ("+model.Manual+"operate/quorum-lost.md#etcd-has-an-alarm)")
	case v.IsRefusal():
		return blocking(v.Message, "Drover continues when the cause is corrected",
			"correct the kubeconfig, or what the cluster replies ("+model.RunbookUnreachable+"#a-refused-kubeconfig)")
	case (in.Forbidden || len(in.Denied) > 0) && !in.Reported.AvailableUnknown:
		// Only a permission is missing.
	case v.State == verdict.Settled && in.Limited != "":
		return outage{kind: notedOutage, doing: "the manager reports ready servers"}
	case !s.WorkloadObserved():
		return withoutContact("the workload cluster is unreachable")
	case s.Cluster.EndpointOutage != nil:
		return outage{kind: notedOutage, doing: "the control-plane endpoint does not respond"}
	case s.ControlPlane.HasMembers() && !quorum.StateOf(s).Confirmed:
		return withoutContact("the quorum of etcd is unknown")
	}
	if slices.ContainsFunc(s.Machines, lostNode) {
		return outage{kind: notedOutage, doing: "the Node of a server was deleted"}
	}
	return outage{}
}

func blocking(doing, next string, options ...string) outage {
	return outage{kind: blockingOutage, doing: doing, advice: keepMachines(next, options...)}
}

func withoutContact(doing string) outage {
	return outage{kind: lostContact, doing: doing, advice: keepMachines("Drover continues when a server responds",
		"check that the hosts and RKE2 run; do not delete Machines, because a host may have the only data",
		"check the network, the load balancer, and whether a host has another address ("+model.Manual+"operate/unreachable.md)",
	)}
}

// downOnPurpose reports whether the workload cluster is not read before its start or during its deletion.
func downOnPurpose(s model.Observation) bool {
	return !s.WorkloadObserved() && (s.IsDeleted() || !s.ControlPlane.Initialized)
}

// downForRestore reports whether the workload cluster is unreachable between the start of a
// restore and the first Node of the restored server.
func downForRestore(s model.Observation) bool {
	if s.Restore == nil || !s.Restore.Started || s.WorkloadObserved() {
		return false
	}
	return !slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return m.Restored && m.NodeName != "" })
}

// downForRestart reports whether the restart of the only server explains that the workload cluster or etcd does not respond.
func downForRestart(s model.Observation) bool {
	onlyServerRestarts := len(s.Machines) == 1 && s.Machines[0].MayBeDownForRestart() && s.Machines[0].Change.State == model.ChangeRunning
	if !onlyServerRestarts {
		return false
	}
	if !s.WorkloadObserved() {
		return true
	}
	return s.ControlPlane.HasMembers() && !quorum.StateOf(s).Confirmed
}
