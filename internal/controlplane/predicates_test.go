package controlplane

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/drover-project/drover/internal/controlplane/report"
)

// Nodes are not watched: the conditions that Cluster API sets on Machines report their
// health.
func TestMachineChanged(t *testing.T) {
	machine := func(condition string, status metav1.ConditionStatus) *clusterv1.Machine {
		return &clusterv1.Machine{Status: clusterv1.MachineStatus{Conditions: []metav1.Condition{{Type: condition, Status: status}}}}
	}
	for condition, want := range map[string]bool{
		clusterv1.MachineNodeReadyCondition: true,
		report.OwnedMachineConditions()[0]:  false,
	} {
		update := event.UpdateEvent{ObjectOld: machine(condition, metav1.ConditionTrue), ObjectNew: machine(condition, metav1.ConditionUnknown)}
		if got := machineChanged().Update(update); got != want {
			t.Errorf("condition %s: %v, want %v", condition, got, want)
		}
	}
}
