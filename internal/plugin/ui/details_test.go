package ui

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/restart"
)

func TestTheStepOfALeavingServer(t *testing.T) {
	now := metav1.Now()
	for _, c := range []struct {
		name, rule, machine, phase string
		allDeleted                 bool
		step                       plan.Step
	}{
		{name: "by the wait", rule: "move_leader_first", machine: "m", phase: "WaitingForPreTerminateHook", step: plan.Leadership},
		{name: "by the phase", rule: "move_leader_first", machine: "other", phase: "DrainingNode", step: plan.Drain},
		{name: "queued", rule: plan.OneServerLeavesAtATime, machine: "m", phase: "WaitingForPreDrainHook", step: plan.NoOtherLeaves},
		{name: "a restore has no steps", rule: "remove_former_servers_before_restore", phase: "DrainingNode"},
		{name: "a deletion has no steps", rule: "delete_whole_control_plane", phase: "DrainingNode", allDeleted: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := NewWithT(t)
			g.Expect(plan.Of(c.rule).Name).To(Equal(c.rule))
			cp := &controlplanev1.RKE2ControlPlane{}
			cp.Status.Waits = []controlplanev1.Wait{{Rule: c.rule, Machine: c.machine}}
			if c.allDeleted {
				cp.DeletionTimestamp = &now
			}
			m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: "m", DeletionTimestamp: &now}}
			m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineDeletingCondition, Reason: c.phase}}
			g.Expect(serverOf(cp, m).Progress).To(And(HaveField("Step", int(c.step)), HaveField("Title", Not(BeEmpty()))))
		})
	}
}

func TestOnlyThePluginChoosesTheRunbookOfAWait(t *testing.T) {
	got := waitsOf([]controlplanev1.Wait{
		{Rule: plan.WaitForForeignHooks, NeedsOperator: true},
		{Rule: plan.WaitForForeignHooks, NeedsOperator: true, Runbook: "https://example.com"},
		{Rule: plan.WaitForForeignHooks, Runbook: "https://example.com"},
	})
	NewWithT(t).Expect(got).To(HaveExactElements(
		HaveField("Runbook", model.RunbookForeignHook), HaveField("Runbook", model.RunbookForeignHook), HaveField("Runbook", ""),
	))
}

func TestARestartShowsItsPurpose(t *testing.T) {
	g, r := NewWithT(t), restart.ChangeRecord{}
	g.Expect(changing(r).Activity).To(Equal("Changing in place"))
	r.Restart.Mark = "abc-1"
	g.Expect(changing(r).Activity).To(Equal("Restarting for a rotation"))
	r = restart.ChangeRecord{Step: model.StepSwitch, State: model.ChangeRunning}
	r.Restart.Reboot = "2026-09-01T00:00:00Z"
	g.Expect(changing(r)).To(And(HaveField("Activity", "Restarting for a reboot"), HaveField("Title", ContainSubstring("the host reboots"))))
}

func TestAnEventShowsItsLastOccurrence(t *testing.T) {
	g, first, last := NewWithT(t), time.Unix(100, 0), time.Unix(200, 0)
	for _, e := range []*corev1.Event{
		{FirstTimestamp: metav1.NewTime(first), LastTimestamp: metav1.NewTime(last), Count: 7},
		{EventTime: metav1.NewMicroTime(first), Series: &corev1.EventSeries{Count: 7, LastObservedTime: metav1.NewMicroTime(last)}},
	} {
		g.Expect(eventOf(e)).To(Equal(event{Time: last, Count: 7}))
	}
}

func TestALongListKeepsTheNewestItems(t *testing.T) {
	var all []backup
	for i := range int64(53) {
		all = append(all, backup{Time: time.Unix(i, 0)})
	}
	g, p := NewWithT(t), newestFirst(all)
	g.Expect(p).To(And(HaveField("Items", HaveLen(50)), HaveField("More", 3)))
	g.Expect(p.Items[0].Time.Unix()).To(BeEquivalentTo(52))
}

func TestTheDefaultStatusHasNoAge(t *testing.T) {
	g, cp := NewWithT(t), &controlplanev1.RKE2ControlPlane{}
	cp.Status.Conditions = []metav1.Condition{{LastTransitionTime: metav1.Unix(0, 0)}, {LastTransitionTime: metav1.Unix(1, 0)}}
	g.Expect(conditionsOf(cp)).To(Equal([]metav1.Condition{{}, {LastTransitionTime: metav1.Unix(1, 0)}}))
	g.Expect(cp.Status.Conditions[0].LastTransitionTime).To(Equal(metav1.Unix(0, 0)))
}
