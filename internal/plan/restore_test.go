package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// restoring requests a restore of verified data.
func restoring(changes ...func(*model.Restore)) change {
	return func(s *model.Observation) {
		s.Restore = &model.Restore{Name: "back", Source: "snapshot nightly", TakenAt: ago(6 * time.Hour), Copy: model.Known(true, now)}
		for _, c := range changes {
			c(s.Restore)
		}
	}
}

func accepted(r *model.Restore) { r.LossAccepted = true }
func started(r *model.Restore)  { r.Started = true }

func workerGoes(paused bool) func(*model.Restore) {
	return func(r *model.Restore) { r.GoingWorker = &model.GoingWorker{Machine: "w", Paused: paused} }
}

// restored makes a server the one that starts with the data.
func restored(i int) change { return machine(i, func(m *model.Machine) { m.Restored = true }) }

func TestRestore(t *testing.T) {
	hostGone := func(m *model.Machine) { m.InfrastructureGone = model.Known(true, now) }
	bare := func(m *model.Machine) { m.PreDrainHook, m.PreTerminateHook = false, false }
	why := "restore back replaces all servers"
	run(t, []tcase{
		{name: "the data are being read", given: healthy(3, restoring(func(r *model.Restore) { r.Copy = model.Unknown[bool]("being verified", now) })), rule: "verify_data_before_restore", blames: "back"},
		{name: "the token is wrong", given: healthy(3, restoring(accepted, func(r *model.Restore) { r.Copy = model.Known(false, now) })), rule: "verify_data_before_restore"},
		{name: "the release does not fit", given: healthy(3, restoring(accepted, func(r *model.Restore) { r.Problem = "set spec.version" })), rule: "verify_data_before_restore"},
		{name: "the bucket is away in the middle", given: healthy(3, restoring(started, func(r *model.Restore) { r.Copy = model.Unknown[bool]("no route", now) })), rule: "verify_data_before_restore"},
		{name: "no confirmation", given: healthy(3, restoring()), rule: "accept_loss_before_restore", blames: "back"},
		{name: "no confirmation without quorum", given: healthy(3, membersUnknown, restoring()), rule: "accept_loss_before_restore"},
		{name: "no confirmation is needed without hosts", given: healthy(1, membersUnknown, machine(1, hostGone), restoring()), action: model.StartRestore{Restore: "back"}},
		{name: "the newest member, but there is quorum", given: healthy(3, restoring(func(r *model.Restore) { r.NewestMember = true })), action: refusedForQuorum},
		{name: "with confirmation", given: healthy(3, restoring(accepted)), action: model.StartRestore{Restore: "back"}},
		{name: "not without a template", given: healthy(3, restoring(accepted), func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }), rule: "remove_former_servers_before_restore"},
		{name: "all servers are deleted", given: healthy(3, restoring(started)), action: model.DeleteMachine{Machine: "cp-1", Why: why}},
		{name: "and released without a drain", given: healthy(1, restoring(started), deleting(1, model.PhaseWaitingForPreDrain)), action: model.ReleasePreTerminateHook{Machine: "cp-1"}},
		{name: "a host that remains is waited for", given: healthy(1, restoring(started), deleting(1, model.PhaseDeletingInfra), machine(1, bare)), rule: "remove_former_servers_before_restore", blames: "cp-1"},
		{name: "then one server starts", given: healthy(0, replicas(3), membersUnknown, restoring(started)), action: model.CreateMachine{Purpose: model.Restored}},
		{name: "not while a worker gives up its host", given: healthy(0, replicas(3), membersUnknown, restoring(started, workerGoes(false))), rule: "start_restored_server", blames: "w"},
		{name: "also if that worker is paused", given: healthy(0, replicas(3), membersUnknown, restoring(started, workerGoes(true))), rule: "start_restored_server", blames: "w"},
		{name: "not beside a server that responds", given: healthy(0, replicas(3), restoring(started)), rule: "start_restored_server"},
		{name: "which is waited for", given: healthy(0, replicas(3), membersUnknown, restoring(started), joining(1), restored(1)), rule: "start_restored_server", blames: "cp-1"},
		{name: "and replaced if the host is gone", given: healthy(0, replicas(3), membersUnknown, restoring(started), joining(1), restored(1), machine(1, hostGone)), action: model.DeleteMachine{Machine: "cp-1", Why: "its infrastructure machine no longer exists"}},
		{name: "previous Nodes are deleted", given: healthy(1, replicas(3), restored(1), restoring(started, func(r *model.Restore) { r.PreviousNodes = []string{"old"} })), action: model.DeletePreviousNodes{}},
		{name: "not while the Node is unknown", given: healthy(1, replicas(3), restored(1), restoring(started), machine(1, func(m *model.Machine) { m.Node = model.Unknown[model.Node]("no connection", now) })), rule: "delete_former_nodes"},
		{name: "the end", given: healthy(1, replicas(3), restored(1), restoring(started)), action: model.CompleteRestore{Restore: "back"}},
		{name: "afterwards the others join", given: healthy(1, replicas(3)), action: model.CreateMachine{Purpose: model.ScaleUp}},
		{name: "the deletion of everything comes first", given: healthy(1, restoring(started), func(s *model.Observation) { s.ControlPlane.Deleting = true }), action: deleteAll},
	})
}

// The message contains the time that the user has to confirm.
func TestRestoreNamesTheLoss(t *testing.T) {
	d := plan.Decide(healthy(3, restoring()))
	if unblock := d.Waits[0].Blockers[0].Unblock; !strings.Contains(unblock, `spec.acceptLossSince to "2026-01-01T06:00:00Z"`) {
		t.Error(unblock)
	}
}
