package verdict_test

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/test/support/pages"
)

const operate = "https://github.com/drover-project/drover/blob/main/docs/operate/"

func TestRunbookOfAWait(t *testing.T) {
	for _, c := range []struct {
		rule     string
		cause    model.WaitCause
		remedies string
		want     string
	}{
		{plan.DrainBeforeMemberRemoval, model.CauseDrain, "UnblockDrain", "stuck-drain.md"},
		{plan.DrainBeforeMemberRemoval, model.CauseForeignHook, "CorrectBlocker", "host-not-deleted.md#a-foreign-hook-blocks"},
		{plan.WaitForHostDeletion, model.CauseHostDeletion, "CheckInfrastructure", "host-not-deleted.md"},
		{plan.DeleteWholeControlPlane, model.CauseHostDeletion, "CheckInfrastructure", "host-not-deleted.md#a-cluster-is-not-deleted"},

		{plan.KeepQuorum, model.CauseQuorumLost, "RepairServer Restore", "quorum-lost.md"},
		{plan.RequireHealthyControlPlane, model.CauseAlarm, "RepairServer", "quorum-lost.md#etcd-has-an-alarm"},
		{plan.RequireHealthyControlPlane, model.CauseUnhealthy, "RepairServer DeleteMachine", "unhealthy-servers.md"},
		{plan.RequireHealthyControlPlane, model.CauseUnhealthy, "DeleteMachine", "host-gone.md"},
		{plan.ReplaceUnhealthyServer, model.CauseConfirmation, "RepairServer CorrectBlocker", "single-server.md#the-server-is-unhealthy"},
		{plan.ReplaceUnhealthyServer, model.CauseFailing, "ChangeSpec CheckInfrastructure", "change-fails.md#a-new-server-does-not-work"},
		{plan.WaitForJoinBeforeRelease, model.CauseWork, "", "several-deleted.md"},
		{plan.NeverReinitializeCluster, model.CauseFailed, "Rebuild", "management-backup.md#no-machine-exists"},

		{plan.JoinOneServerAtATime, model.CauseJoin, "CheckInfrastructure ChangeSpec", "server-does-not-join.md#the-machine-gets-no-host"},
		{plan.KeepQuorum, model.CauseJoin, "RepairServer ChangeSpec", "server-does-not-join.md"},
		{plan.KeepQuorum, model.CauseOverdue, "RepairServer ChangeSpec", "server-does-not-join.md"},
		{plan.ReplaceOutdatedServer, model.CausePrerequisite, "Reconnect ChangeSpec", "server-does-not-join.md#the-server-cant-register"},
		{plan.ReplaceOutdatedServer, model.CausePrerequisite, "CorrectBlocker ChangeSpec", "change-fails.md#an-object-is-missing-or-wrong"},
		{plan.ReplaceOutdatedServer, model.CauseFailing, "CorrectBlocker", "change-fails.md#an-action-keeps-failing"},
		{plan.NeverDowngradeServers, model.CausePrerequisite, "ChangeSpec", "change-fails.md#another-tool-has-upgraded-the-servers"},
		{plan.EtcdUpgradePath, model.CausePrerequisite, "ChangeSpec", "etcd-upgrade.md#a-rollout-waits-for-etcd"},
		{plan.RequireEtcdAccess, model.CausePrerequisite, "CorrectBlocker", "external-datastore.md#clusters-of-the-legacy-kind"},
		{plan.TakeSnapshotBeforeRollout, model.CauseFailing, "CorrectBlocker SkipSnapshot", "snapshots-missing.md"},

		{plan.HoldRollout, model.CauseHold, "Resume", "pause.md#hold-a-rollout"},
		{plan.HoldRollout, model.CausePrerequisite, "ChangeSpec", "change-fails.md"},
		{plan.RespectPause, model.CauseHold, "Resume", "pause.md#pause-a-cluster"},
		{plan.WaitForRestartedServer, model.CauseHold, "Resume", "pause.md#pause-a-cluster"},

		{plan.PrepareChangeBeforeRestart, model.CauseFailing, "CorrectBlocker ChangeSpec", "in-place-fails.md"},
		{plan.WaitForOverdueRestart, model.CauseOverdue, "RepairServer ChangeSpec DeleteMachine", "in-place-fails.md"},
		{plan.StartRotationWhenSettled, model.CauseFailed, "ChangeSpec", "in-place-fails.md"},
		{plan.WaitForCharts, model.CauseOverdue, "CorrectBlocker", "in-place-fails.md#a-chart-is-not-ready"},

		{plan.VerifyDataBeforeRestore, model.CauseUnreachable, "CorrectBlocker", "restore-stuck.md"},
		{plan.AcceptLossBeforeRestore, model.CauseConfirmation, "ConfirmRestore", "restore-stuck.md"},
		{plan.StartRestoredServer, model.CauseJoin, "RepairServer ChangeSpec Restore", "restore-stuck.md"},
		{plan.ChangeSharedSecretAlone, model.CauseFailed, "RepairServer Restore", "rotation-stuck.md"},
		{plan.RestartAllServersForRotation, model.CauseUnhealthy, "RestartServer DeleteMachine", "rotation-stuck.md"},
		{plan.KeepQuorumDuringRestart, model.CauseConfirmation, "RepairServer AcceptOutage", "rotation-stuck.md"},

		{plan.ConfirmMemberRemoval, model.CauseUnreachable, "Reconnect RepairServer", "unreachable.md"},
		{plan.WaitForEndpoint, model.CauseEndpoint, "Reconnect", "unreachable.md#the-endpoint-is-down"},
		{plan.WaitForVirtualIP, model.CauseEndpoint, "Reconnect", "unreachable.md#kube-vip-does-not-move"},

		{"rule_of_a_later_release", model.CauseDrain, "", "stuck-drain.md"},
		{"rule_of_a_later_release", "Later", "", "README.md"},
	} {
		w := model.Wait{Rule: c.rule, Cause: c.cause}
		for remedy := range strings.FieldsSeq(c.remedies) {
			w.Remedies = append(w.Remedies, model.WaitRemedy(remedy))
		}
		if got := verdict.Runbook(w); got != operate+c.want {
			t.Errorf("the runbook of %v is %s, want %s", c, got, c.want)
		}
	}
}

func TestEveryRuleHasARunbook(t *testing.T) {
	for _, r := range append(plan.Rules(), plan.Of(plan.OneServerLeavesAtATime), plan.Of(plan.Settled)) {
		if verdict.Runbook(model.Wait{Rule: r.Name}) == model.RunbookIndex {
			t.Errorf("rule %s has no runbook", r.Name)
		}
	}
}

func TestEveryRunbookExists(t *testing.T) {
	g := NewWithT(t)
	source, err := os.ReadFile("../model/runbook.go")
	g.Expect(err).NotTo(HaveOccurred())
	links := regexp.MustCompile(`Manual \+ "(.+)"`).FindAllSubmatch(source, -1)
	g.Expect(links).NotTo(BeEmpty())
	for _, link := range links {
		pages.ExpectTarget(t, "../../docs/"+string(link[1]))
	}
}

func TestTheStatusLinksToARunbookOnlyWhileAnOperatorIsNeeded(t *testing.T) {
	g := NewWithT(t)
	p := rollout(t)
	p.Replace("cp-d", model.PhaseDraining)
	expect := func(after time.Duration, url string) {
		t.Helper()
		status := p.After(after).Status
		g.Expect(status.Verdict.Runbook).To(Equal(url))
		g.Expect(status.Waits).To(ConsistOf(HaveField("Runbook", url)))
	}
	expect(4*time.Minute, "")
	expect(2*time.Minute, operate+"stuck-drain.md")
	g.Expect(conditions.GetMessage(p.Object, controlplanev1.StalledCondition)).To(HaveSuffix("] (runbook: " + operate + "stuck-drain.md)"))
	p.Machines[0].Phase = model.PhaseWaitingForVolumes
	expect(time.Second, "")
}
