package inspect

import (
	"encoding/json"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

// The plugin does not wait long for the API of the only server, unless the restart is overdue.
func TestOnlyServerRestarts(t *testing.T) {
	for name, tc := range map[string]struct {
		step    model.ChangeStep
		age     time.Duration
		servers int
		want    bool
	}{
		"restart": {model.StepSwitch, 0, 1, true}, "overdue": {model.StepSwitch, 9 * time.Hour, 1, false},
		"prepare": {model.StepPrepare, 0, 1, false}, "two servers": {model.StepSwitch, 0, 2, false},
	} {
		r := restart.ChangeRecord{ID: "a", Step: tc.step, State: model.ChangeRunning, Since: metav1.NewTime(time.Now().Add(-tc.age)), HealthTimeoutSeconds: 7200}
		sc := &scope.Scope{Machines: collections.New()}
		for _, machine := range []string{"a", "b"}[:tc.servers] {
			sc.Machines.Insert(&clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: machine, Annotations: map[string]string{controlplanev1.ChangeAnnotation: encoded(t, r)}}})
		}
		if got := onlyServerRestarts(sc); got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}

// Otherwise explain hides the wait for a failed change behind an action that the manager does not take.
func TestFailedChangeIsNotOverdue(t *testing.T) {
	cp := &controlplanev1.RKE2ControlPlane{}
	cp.Status.Waits = []controlplanev1.Wait{{Rule: "wait_for_restarted_server", Machine: "m0", NeedsOperator: true}}
	for _, skips := range []bool{true, false} {
		m := &model.Machine{Name: "m0", Change: &model.Change{Step: model.StepSwitch, State: model.ChangeFailed, SkipsRemediation: skips}}
		NewWithT(t).Expect(reportedOverdue(cp, m)).To(Equal(!skips))
	}
}

func encoded(t *testing.T, r restart.ChangeRecord) string {
	text, err := json.Marshal(r)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return string(text)
}
