package explain

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// leadWithOutage puts a fault of the whole cluster before the current operation. The
// advice of a rule is replaced, because such advice assumes that etcd works.
func (e *Explanation) leadWithOutage(in Input) {
	s := in.Observation
	isDeleted := s.ControlPlane.Deleting || s.Cluster.Deleting
	hasStarted := s.ControlPlane.Initialized && len(s.Machines) > 0
	if !hasStarted || isDeleted || s.Restore != nil {
		return
	}
	operation := e.Doing
	defer func() { e.isOutage = e.Doing != operation || e.Doing == nodeDeleted }()
	switch q, alarms := quorum.StateOf(s), quorum.Alarms(s); {
	case e.DownForRestart:
		e.Doing = "the only server restarts"
	case q.Lost, !q.Confirmed && in.Reported.QuorumLost:
		e.block(quorum.LostMessage, model.RunbookQuorumLost, "Drover continues when more than half of the voters work",
			"start the hosts of the other voters, and RKE2 on the hosts; do not delete hosts ("+model.Manual+"operate/quorum-lost.md)",
			"if too many servers are lost, create an RKE2Restore ("+model.Manual+"operate/restore.md)")
	case s.Etcd.IsFull() && len(alarms) == 1:
		e.block("etcd has the alarm "+model.AlarmNoSpace, model.RunbookAlarm, "etcd accepts writes again when no member has the alarm",
			"follow the way out above; do not delete Machines, because a new server gets the same data")
	case len(alarms) > 0:
		e.block("etcd has the alarm "+strings.Join(alarms, ", "), model.RunbookAlarm, "etcd accepts writes again when all alarms are disarmed",
			"remove the cause and disarm the alarm ("+model.Manual+"operate/quorum-lost.md#etcd-has-an-alarm)")
	case in.refusal() != "":
		e.block(in.refusal(), model.RunbookUnreachable, "Drover continues when the cause is corrected",
			"correct the kubeconfig, or what the cluster replies ("+model.RunbookUnreachable+"#a-refused-kubeconfig)")
	case (in.Forbidden || len(in.Denied) > 0) && !in.Reported.AvailableUnknown:
		// Only a permission is missing.
	case !s.WorkloadObserved():
		e.Doing = "the workload cluster is unreachable"
		e.adviseOnContact()
	case s.Cluster.EndpointOutage != nil:
		e.Doing = "the control-plane endpoint does not respond"
	case s.ControlPlane.HasMembers() && !q.Confirmed:
		e.Doing = "the quorum of etcd is unknown"
		e.adviseOnContact()
	}
}

// refusal returns what Drover does not accept, empty for nothing. Only the manager limits replies, and a viewer can't
// read the kubeconfig.
func (in Input) refusal() string {
	if s := in.Observation; s.Cluster.Refusal != "" && !s.WorkloadObserved() {
		return s.Cluster.Refusal
	}
	if v := in.Reported.Verdict; v != nil && v.IsRefusal() {
		return v.Message
	}
	return ""
}

// adviseOnContact replaces the advice of a rule that waits only for an answer. That advice may be to delete a Machine.
func (e *Explanation) adviseOnContact() {
	cause := model.CauseUnreachable
	if len(e.Waits) > 0 {
		cause = e.Waits[0].Cause
	}
	needsAnswer := cause == model.CauseUnreachable || cause == model.CauseEndpoint
	if e.State == Paused || e.Action != "" || !needsAnswer {
		return
	}
	e.Next = "Drover continues when a server responds"
	e.keepMachines(
		"check that the hosts and RKE2 run; do not delete Machines, because a host may have the only data",
		"check the network, the load balancer, and whether a host has another address ("+model.Manual+"operate/unreachable.md)",
		"if the servers are lost, create an RKE2Restore ("+model.Manual+"operate/restore.md)",
	)
}

func (e *Explanation) block(doing, runbook, next string, options ...string) {
	e.Doing = doing
	if e.State != Paused {
		e.Next = next
		e.keepMachines(options...)
		e.blockAsBefore(runbook)
	}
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
