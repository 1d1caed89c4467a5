package controlplane

import (
	"encoding/json"
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/metrics"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/plan"
)

// hasSlotElsewhere lets the control plane look as if a shard that is down had given it a slot.
func hasSlotElsewhere(cp *controlplanev1.RKE2ControlPlane) {
	metav1.SetMetaDataLabel(&cp.ObjectMeta, clusterv1.WatchLabel, "down")
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RolloutPlaceAnnotation, "true")
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, clusterv1.PausedAnnotation, "")
}

func TestOnlyASlotOfTheFleetWithAClusterDelaysARollout(t *testing.T) {
	holder, w := newWorld(t), newWorld(t)
	holder.joinFleet(t.Name())
	holder.controlPlane(hasSlotElsewhere)
	w.joinedServer()
	w.controlPlane(hasSlotElsewhere, func(cp *controlplanev1.RKE2ControlPlane) { cp.Name = "copy" })
	w.joinQueue()
	w.update(addFile)
	w.g.Eventually(func() string { return w.awaitWait(plan.WaitForRolloutSlot).Message }).WithTimeout(patience).
		Should(Equal("the rollout waits for a free rollout slot of fleet " + t.Name()))
	w.g.Expect(w.get().Status.Fleet).To(Equal(t.Name()))
	w.g.Expect(json.Marshal(w.get())).NotTo(ContainSubstring(holder.namespace))
	w.g.Expect(exposed(metrics.Registry, w.namespace)).To(ContainElement(
		fmt.Sprintf(`drover_fleet_info{fleet=%q,name="demo-cp",namespace=%q} 1`, t.Name(), w.namespace)))
	w.g.Expect(w.machines()).To(HaveLen(1))

	holder.joinFleet("another")
	w.g.Eventually(w.machines).WithTimeout(patience).Should(ContainElement(
		HaveField("Annotations", HaveKeyWithValue(controlplanev1.SequenceAnnotation, "2"))))
}

func TestAnUnreadableNamespaceShowsInTheWait(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.joinQueue()
	fleetNames.Delete(w.namespace)
	w.update(addFile)
	w.g.Eventually(func() controlplanev1.Wait { return w.awaitWait(plan.WaitForRolloutSlot) }).WithTimeout(patience).Should(And(
		HaveField("Message", HaveSuffix("can't tell which control planes are in its fleet: forbidden")),
		HaveField("Blockers", ConsistOf(HaveField("Kind", "Namespace"))), HaveField("NeedsOperator", true)))
	w.g.Expect(w.machines()).To(HaveLen(1))
}
