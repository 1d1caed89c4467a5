package inspect

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// The command reads the status that the manager reported.
func TestReported(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	wait := model.Wait{
		Rule: "quorum_survives_removal", Machine: "cp-a", Message: "Machine cp-a can't leave (no quorum: 1 of 3)", NeedsOperator: true,
		Cause: model.CauseUnhealthy, Remedies: []model.WaitRemedy{model.RemedyRepairServer},
		Blockers: []model.Blocker{{Kind: "etcd member", Name: "n-b", Since: at.Add(-time.Minute), Unblock: "bring it back, or delete it"}, {Kind: "Node", Name: "n-c"}},
	}
	for name, c := range map[string]struct {
		decision model.Decision
		failures []string
		replicas int
		want     explain.Reported
	}{
		"settled": {want: explain.Reported{Settled: true}},
		"growing": {replicas: 3},
		"waiting": {decision: model.Decision{Waits: []model.Wait{wait}}, want: explain.Reported{Waits: []explain.Wait{{Wait: wait, Since: at}}}},
		"failing": {
			decision: model.Decision{Rule: "r"}, failures: []string{"Failed to create a Machine: no quota"},
			want: explain.Reported{Failures: []string{"Failed to create a Machine: no quota"}},
		},
	} {
		cp := &controlplanev1.RKE2ControlPlane{}
		written := report.Make(report.Input{
			ControlPlane: cp, Cluster: &clusterv1.Cluster{}, Decision: c.decision, Failures: c.failures,
			Observation: model.Observation{Now: at, ControlPlane: model.ControlPlane{Replicas: c.replicas}},
		})
		cp.Status = written.Status
		c.want.Verdict = &written.Verdict.Verdict
		got := Reported(cp)
		if len(got.Health) != 3 {
			t.Errorf("%s: there is no server, and the health is %q", name, got.Health)
		}
		got.Health = nil
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	if Reported(&controlplanev1.RKE2ControlPlane{}).Settled {
		t.Error("a control plane without a status is settled")
	}
}

// The status lists the reasons for servers that are not being deleted. For
// other servers, only the condition is known.
func TestReportedOutdated(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{}
	cp.Status.Rollout = &controlplanev1.RolloutStatus{Pending: []controlplanev1.PendingReplacement{{Machine: "stays", Reasons: []string{"version"}}}}
	for name, want := range map[string][]string{"stays": {"version"}, "leaves": {"not up-to-date"}, "new": nil} {
		m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: name}}
		if name != "new" {
			m.Status.Conditions = []metav1.Condition{{Type: controlplanev1.MachineUpToDateCondition, Status: metav1.ConditionFalse}}
		}
		if got := reportedOutdated(cp, m); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}
}

func TestAFailingUpkeepIsReported(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{}
	cp.Status.Conditions = []metav1.Condition{{Type: controlplanev1.UpkeepSucceededCondition, Status: metav1.ConditionFalse, Message: "no route"}}
	if got := Reported(cp).Failures; !slices.Equal(got, []string{"the upkeep fails: no route"}) {
		t.Errorf("got %q", got)
	}
}
