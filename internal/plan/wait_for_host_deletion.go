package plan

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// WaitForHostDeletion is the name of the rule below.
const WaitForHostDeletion = "wait_for_host_deletion"

// waitForHostDeletion waits for a Machine that has passed our hooks. The next one
// may not begin before that host is gone.
var waitForHostDeletion = Rule{
	Name:     WaitForHostDeletion,
	Activity: Removing,
	Patience: stepPatience,
	Runbook:  model.RunbookHostNotDeleted,
	Why:      "Until the host is deleted, the server may still serve clients or join again. Two servers must never leave at the same time.",
	Step:     Destruction,
	Next:     "the Machine and its Node are gone, and the next server may leave",
	Options: []Option{
		{text: "check the conditions of the infrastructure machine: they show what the provider waits for"},
		{text: "check the log of the infrastructure provider, which must remove its finalizer"},
	},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if v.stage != released {
			return pass()
		}
		// RKE2 removes a placeholder after 5 minutes, and the host may still run.
		keptOut := v.Etcd.Members.Known && v.mayJoin(m) && !quorum.AfterJoinAndLoss(v.Etcd.Members.Value).OK
		if keptOut && v.Etcd.Placeholder == 0 && v.canBlockJoin(m) {
			return do(model.BlockJoins{Machine: m.Name})
		}
		member, listed := v.MemberOf(m.Name)
		isLateFollower := listed && m.NodeAbsent && !member.Leader
		if isLateFollower && v.mayRemoveMemberOf(m) && v.isSpare(m) {
			return do(model.RemoveMember{Member: member.ID, Precondition: model.Drained, Why: "the server has joined after its release", Name: member.Label(), Machine: m.Name})
		}
		var recheck time.Duration
		if m.Host != nil { // no watch reports the texts of an infrastructure machine
			recheck = later
		}
		// No watch reports that the virtual IP has returned to the host, which may run for many minutes.
		if keptOut || v.Cluster.VirtualIP != nil {
			recheck = shortly
		}
		message := fmt.Sprintf("Machine %s is released and its host is being deleted", m.Name)
		if m.Phase.PastHooks() { // before, Cluster API still reports the hooks
			message += detail(m) + hostReport(m)
		}
		return wait(model.Wait{
			Cause: model.CauseHostDeletion, Remedies: []model.WaitRemedy{model.RemedyCheckInfrastructure},
			Machine:  m.Name,
			Message:  message,
			Recheck:  recheck,
			Blockers: []model.Blocker{machineBlocker(m, "wait until the infrastructure provider has deleted the host and Cluster API the Node")},
		})
	},
}
