package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// withoutMachine removes the last Machine, whose server runs and votes.
func withoutMachine(s *model.Observation) {
	last := len(s.Machines) - 1
	s.Etcd.Members.Value[last].Machine = ""
	s.Etcd.Members.Value[last].Node = s.Machines[last].NodeName
	s.Machines = s.Machines[:last]
}

// withOtherOwner is withoutMachine for a Machine that exists.
func withOtherOwner(s *model.Observation) {
	s.ControlPlane.ForeignMachines = append(s.ControlPlane.ForeignMachines, s.Machines[len(s.Machines)-1].Name)
	withoutMachine(s)
}

func withNode(n model.UnmatchedNode) change {
	return func(s *model.Observation) { s.UnmatchedNodes = append(s.UnmatchedNodes, n) }
}

func TestNoServerComesOrGoesBesideAnUnknownOne(t *testing.T) {
	const waits = plan.AccountForEveryServer
	old := withNode(model.UnmatchedNode{Name: "node-x", Machine: "cp-x", For: time.Hour})
	scaleUp := model.CreateMachine{Purpose: model.ScaleUp}
	run(t, []tcase{
		{name: "one of three has another owner", given: healthy(3, withOtherOwner), rule: waits, blames: "cp-3"},
		{name: "one of three has no Machine", given: healthy(3, withoutMachine), rule: waits, blames: "node-cp-3"},
		{name: "no server has a Machine", given: healthy(1, withoutMachine), rule: waits, blames: "node-cp-1"},
		{name: "external datastore, other owners", given: healthy(3, withOtherOwner, withOtherOwner, withOtherOwner, external), rule: waits, blames: "cp-1"},
		{name: "external datastore, a Node", given: healthy(2, replicas(3), external, old), rule: waits, blames: "node-x"},
		{name: "a rollout", given: healthy(4, replicas(3), outdated(1), withoutMachine), rule: waits},
		{name: "a marked server", given: healthy(4, replicas(3), marked(1), withoutMachine), rule: waits},
		{name: "a drained server", given: healthy(5, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), withoutMachine), rule: waits},
		{name: "a restore", given: healthy(3, withoutMachine, unmanaged, restoring(accepted)), rule: plan.RemovePreviousServersBeforeRestore, blames: "node-cp-3"},
		{name: "the user manages the server", given: healthy(3, withoutMachine, unmanaged), action: scaleUp},
		{name: "a new server joins those of the user", given: healthy(1, withoutMachine, unmanaged), action: scaleUp},
		{
			name: "a new Node may be that of a joining Machine", given: healthy(2, replicas(3), joining(3), external, withNode(model.UnmatchedNode{Name: "node-x"})),
			rule: plan.JoinOneServerAtATime,
		},
	})
}

func TestUnknownServerNeedsAnOperatorUnlessItMayPass(t *testing.T) {
	for name, tc := range map[string]struct {
		given model.Observation
		needs bool
	}{
		"a member that responds":        {healthy(3, withoutMachine), true},
		"beside a Machine without Node": {healthy(3, withoutMachine, joining(4)), false},
		"the Node of a deleted host":    {healthy(3, external, withNode(model.UnmatchedNode{Name: "node-x", Machine: "cp-x", For: time.Minute})), false},
		"a Node that goes on reporting": {healthy(3, external, withNode(model.UnmatchedNode{Name: "node-x", Machine: "cp-x", For: model.FailureAfter})), true},
	} {
		if d := plan.Decide(tc.given); d.Rule != plan.AccountForEveryServer || d.Waits[0].NeedsOperator != tc.needs {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestNoDataCountAsLostWithoutProof(t *testing.T) {
	for name, s := range map[string]model.Observation{
		"another owner":         healthy(1, withOtherOwner),
		"another owner, unread": healthy(1, withOtherOwner, membersUnknown),
		"no Machine":            healthy(3, withoutMachine, withoutMachine, withoutMachine),
	} {
		for _, w := range plan.Decide(s).Waits {
			if w.Offers(model.RemedyRebuild) || w.Offers(model.RemedyRestore) || w.Offers(model.RemedyDeleteMachine) {
				t.Errorf("%s: %+v", name, w)
			}
		}
	}

	d := plan.Decide(healthy(1, withoutMachine, membersUnknown))
	rule := plan.Of(d.Rule)
	said := strings.Join(append(rule.OptionsFor(model.Observation{}, d.Waits[0]), rule.Next, d.Waits[0].Message, d.Waits[0].Blockers[0].Unblock), "\n")
	if d.Rule != plan.NeverReinitializeCluster || !strings.Contains(said, "a host may still have the data") {
		t.Errorf("%s: %s", d.Rule, said)
	}
	for _, claim := range []string{"lost", "deleted", "delete the Cluster"} {
		if strings.Contains(said, claim) {
			t.Errorf("nothing proves %q:\n%s", claim, said)
		}
	}
}

func fromBackup(s *model.Observation) { s.Backup = &model.Backup{TokenWorks: model.Known(true, now)} }

func TestBackupIsComparedFirst(t *testing.T) {
	const waits = plan.CompareBackupWithCluster
	backup := func(f func(*model.Backup)) change { return func(s *model.Observation) { f(s.Backup) } }
	newest := func(runs string) change {
		return backup(func(b *model.Backup) { b.NewestNode, b.NewestVersion = "node-cp-2", runs })
	}
	runs := func(i int, version string) change { return machine(i, func(m *model.Machine) { m.Runs = version }) }
	recorded := machine(1, func(m *model.Machine) { m.Version = "v1.36.3+rke2r2" })
	upgraded := func(s *model.Observation) {
		runs(2, "v1.36.9+rke2r1")(s)
		newest("v1.36.9+rke2r1")(s)
	}
	followsServers := func(s *model.Observation) { s.ControlPlane.Version = "v1.36.9+rke2r1" }
	replaced := func(s *model.Observation) {
		removed(1)(s)
		s.Machines[0].NodeName = ""
		s.Machines[0].NodeAbsent = true
		s.Machines[0].Node = model.Unknown[model.Node]("no Node", now)
	}
	confirm := model.ConfirmBackup{}
	run(t, []tcase{
		{name: "nothing differs", given: healthy(3, fromBackup), action: confirm},
		{name: "a rollout was under way", given: healthy(3, fromBackup, outdated(1, 2)), action: confirm},
		{name: "not adopted yet", given: healthy(3, fromBackup, backup(func(b *model.Backup) { b.Unadopted = []string{"cp-2"} })), rule: waits, blames: "cp-2"},
		{name: "the members are unread", given: healthy(3, fromBackup, membersUnknown), rule: waits},
		{name: "the Nodes are unread", given: healthy(3, fromBackup, external, nodesUnread, backup(func(b *model.Backup) { b.NodesUnread = "timeout" })), rule: waits},
		{name: "the token is unread", given: healthy(3, fromBackup, backup(func(b *model.Backup) { b.TokenWorks.Known = false })), rule: waits},
		{name: "another token", given: healthy(3, fromBackup, backup(func(b *model.Backup) { b.TokenWorks.Value = false })), rule: waits, blames: healthy(1).Cluster.Name + "-token"},
		{name: "another version", given: healthy(3, fromBackup, upgraded), rule: waits, blames: "cp"},
		{name: "the spec has that version now", given: healthy(3, fromBackup, upgraded, followsServers), action: confirm},
		{name: "two later versions", given: healthy(3, fromBackup, upgraded, runs(1, "v1.36.5+rke2r1"), followsServers), action: confirm},
		{name: "only the spec is old, or the server has no Machine", given: healthy(3, fromBackup, newest("v1.36.9+rke2r1")), rule: waits, blames: "cp"},
		{name: "an upgrade is due", given: healthy(3, fromBackup, newest("v1.35.3+rke2r1")), action: confirm},
		{name: "the spec skips a minor version", given: healthy(3, fromBackup, newest("v1.34.3+rke2r1")), rule: waits, blames: "cp"},
		{name: "a restore has undone an upgrade", given: healthy(1, fromBackup, recorded, runs(1, "v1.35.3+rke2r1"), newest("v1.35.3+rke2r1")), rule: waits, blames: "cp"},
		{name: "a newer server", given: healthy(4, replicas(3), fromBackup, withoutMachine), rule: waits, blames: "node-cp-4"},
		{name: "a newer server that is off", given: healthy(4, replicas(3), fromBackup, dead(4), withoutMachine), rule: waits, blames: "node-cp-4"},
		{name: "a removed server", given: healthy(3, fromBackup, replaced), rule: waits, blames: "cp-1"},
		{name: "its Machine is deleted now", given: healthy(3, fromBackup, replaced, deleting(1, model.PhaseWaitingForPreTerm)), action: confirm},
		{name: "a host has got another server", given: healthy(3, fromBackup, machine(1, func(m *model.Machine) { m.InheritedNode = m.NodeName })), rule: waits, blames: "cp-1"},
		{name: "a confirmed restore", given: healthy(3, fromBackup, restoring(accepted)), rule: waits},
		{name: "a started restore", given: healthy(3, fromBackup, restoring(accepted, started)), rule: waits},
		{name: "a requested rotation", given: rotating(3, []model.Call{model.NoCall}, model.RotationPending, fromBackup), rule: waits},
		{name: "a started rotation", given: rotating(3, []model.Call{model.ReplaceToken}, model.RotationCall, fromBackup), rule: waits},
	})
}

func TestFailedUpgradeNamesTheWayBack(t *testing.T) {
	base := healthy(1)
	command := "kubectl drover upgrade " + base.Cluster.Name + " -n " + base.ControlPlane.Namespace + " --version v1.36.3+rke2r1"
	mistyped := func(s *model.Observation) {
		s.ControlPlane.Version = "v1.36.30+rke2r1"
		for i := range s.Machines {
			s.Machines[i].Version = "v1.36.3+rke2r1"
		}
	}
	hasIt := func(i int) change { return machine(i, func(m *model.Machine) { m.Version = "v1.36.30+rke2r1" }) }
	for name, tc := range map[string]struct {
		given model.Observation
		names bool
	}{
		"the new server does not join":  {healthy(1, mistyped, outdated(1), joining(2), hasIt(2)), true},
		"a host can't prepare":          {inPlace(1, mistyped, at(1, model.StepPrepare, model.ChangeBlocked)), true},
		"a host has reverted":           {inPlace(1, mistyped, at(1, model.StepEnded, model.ChangeReverted)), true},
		"a host keeps the failed state": {inPlace(3, mistyped, at(2, model.StepSwitch, model.ChangeFailed)), false},
		"no upgrade":                    {healthy(1, replicas(3), joining(2)), false},
	} {
		if unblock := plan.Decide(tc.given).Waits[0].Blockers[0].Unblock; strings.HasSuffix(unblock, command) != tc.names {
			t.Errorf("%s: %s", name, unblock)
		}
	}
}

func TestSlotIsKeptWhileTheGroupsAreUnread(t *testing.T) {
	hasSlot := func(s *model.Observation) { s.ControlPlane.Slot = model.SlotTaken }
	unread := func(s *model.Observation) { s.Workers.Unread = "timeout" }
	run(t, []tcase{
		{name: "read", given: healthy(3, hasSlot), action: model.ReleaseSlot{}},
		{name: "unread", given: healthy(3, hasSlot, unread), rule: plan.UpgradeWorkersAfterServers},
	})
}
