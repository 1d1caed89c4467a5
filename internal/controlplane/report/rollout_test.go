package report

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

// The status contains all outdated servers with the reasons, even if the rollout does not continue.
func TestRolloutPreview(t *testing.T) {
	outdated := func(in *Input, i int, reasons ...string) {
		in.Observation.Machines[i].Outdated = reasons
	}
	held := []model.Wait{{Message: "rollouts are held: freeze"}}
	later, sooner := now.Add(48*time.Hour+time.Millisecond), now.Add(24*time.Hour)
	for name, c := range map[string]struct {
		change func(*Input)
		want   *controlplanev1.RolloutStatus
	}{
		"nothing":           {func(*Input) {}, nil},
		"held, but nothing": {func(in *Input) { in.Held = held }, nil},
		"in the planner's order": {func(in *Input) {
			outdated(in, 0, "version v1, desired v2", "RKE2 configuration changed: files")
			outdated(in, 2, "version v1, desired v2")
			in.Order, in.Held = []string{"cp-c", "cp-a"}, held
		}, &controlplanev1.RolloutStatus{
			Pending: []controlplanev1.PendingReplacement{
				{Machine: "cp-c", Reasons: []string{"version v1, desired v2"}},
				{Machine: "cp-a", Reasons: []string{"version v1, desired v2", "RKE2 configuration changed: files"}},
			},
			Held: []string{"rollouts are held: freeze"},
		}},
		"by the time": {func(in *Input) {
			in.Observation.Machines[0].OutdatedAt, in.Observation.Machines[1].OutdatedAt = later, sooner
		}, &controlplanev1.RolloutStatus{NextTime: metav1.NewTime(sooner)}},
		"who is outdated or leaves has no next time": {func(in *Input) {
			for i, at := range []time.Time{sooner, sooner, later} {
				in.Observation.Machines[i].OutdatedAt = at
			}
			outdated(in, 0, "version v1, desired v2")
			in.Observation.Machines[1].Deleting = true
		}, &controlplanev1.RolloutStatus{NextTime: metav1.NewTime(now.Add(48 * time.Hour))}},
	} {
		in := healthy(3)
		c.change(&in)
		if diff := cmp.Diff(c.want, Make(in).Status.Rollout); diff != "" {
			t.Errorf("%s:\n%s", name, diff)
		}
	}
}

// The Machine's condition also reports a node that runs another release than its Machine requests.
func TestUpToDate(t *testing.T) {
	for name, c := range map[string]struct {
		kubelet  string
		outdated []string
		want     string
	}{
		"not known":       {"", nil, ""},
		"the same":        {"v1.36.3+rke2r1", nil, ""},
		"no release":      {"v1.36.3", nil, ""},
		"another build":   {"v1.36.3+rke2r2", nil, "* the node runs v1.36.3+rke2r2, the Machine's version is v1.36.3+rke2r1"},
		"and a change":    {"v1.35.3+rke2r1", []string{"a"}, "* a\n* the node runs v1.35.3+rke2r1, the Machine's version is v1.36.3+rke2r1"},
		"only the change": {"v1.36.3+rke2r1", []string{"a"}, "* a"},
	} {
		in := healthy(1)
		if c.kubelet != "" {
			in.Machines[0].Status.NodeInfo = &corev1.NodeSystemInfo{KubeletVersion: c.kubelet}
		}
		in.Observation.Machines[0].Outdated, in.Observation.Machines[0].Runs = c.outdated, desired.OtherVersion(in.Machines[0], "")
		got, ok := find(Make(in).MachineConditions["cp-a"], controlplanev1.MachineUpToDateCondition)
		want := metav1.ConditionFalse
		if c.want == "" {
			want = metav1.ConditionTrue
		}
		if !ok || got.Status != want || got.Message != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

// The kubelet reports the new version before the host knows whether RKE2 becomes healthy.
func TestUpgradeLastsUntilTheRestartHasEnded(t *testing.T) {
	const previous, next = "v1.36.3+rke2r1", "v1.37.0+rke2r1"
	for step, want := range map[model.ChangeStep]string{model.StepSwitch: previous, model.StepPrepare: next} {
		in := healthy(1)
		in.Machines[0].Status.NodeInfo = &corev1.NodeSystemInfo{KubeletVersion: next}
		in.Observation.Machines[0].Runs = next
		in.Observation.Machines[0].Change = &model.Change{Step: step, State: model.ChangeRunning}
		if status := Make(in).Status; len(status.Versions) != 1 || status.Versions[0].Version != want || status.Version != next {
			t.Errorf("step %s: version %s, versions %v", step, status.Version, status.Versions)
		}
	}
}

// Admission lets the spec go back to status.version. After a rollback, Cluster API still has the Node of the failed release.
func TestTheVersionIsThatOfTheNodeThatDroverHasRead(t *testing.T) {
	in := healthy(1)
	in.Machines[0].Status.NodeInfo = &corev1.NodeSystemInfo{KubeletVersion: "v1.37.0+rke2r1"}
	in.Observation.Machines[0].Runs = desired.OtherVersion(in.Machines[0], "v1.36.3+rke2r1")
	if status := Make(in).Status; status.Version != "v1.36.3+rke2r1" || *status.UpToDateReplicas != 1 {
		t.Errorf("version %s, %d up to date", status.Version, *status.UpToDateReplicas)
	}
}
