package controlplane

import (
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestRollbackOfTheCanaryStopsLaterWaves(t *testing.T) {
	canary, production := newWorld(t), newWorld(t)
	for order, w := range []*world{canary, production} {
		w.joinedServer()
		w.joinQueue()
		w.update(func(cp *controlplanev1.RKE2ControlPlane) {
			metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RolloutOrderAnnotation, strconv.Itoa(order))
			addFile(cp)
			if w == canary {
				cp.Spec.Rollout.Windows = []controlplanev1.MaintenanceWindow{{Start: time.Now().UTC().Add(6 * time.Hour).Format("15:04"), Length: "1h"}}
			}
		})
	}
	awaitReason := func(part string) {
		t.Helper()
		production.g.Eventually(func() controlplanev1.Wait { return production.awaitWait(plan.WaitForRolloutSlot) }).WithTimeout(patience).Should(And(
			HaveField("Message", ContainSubstring(part)), HaveField("NeedsOperator", false),
			HaveField("Blockers", ConsistOf(HaveField("Name", canary.namespace+"/demo-cp")))))
	}
	awaitReason("has not completed its rollout: the rollout waits for the next maintenance window")

	// Helm gives up before the window opens.
	canary.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Files = nil })
	awaitReason("had the same change of files")
	canary.awaitWait(plan.StopLaterWaves)
	cp := canary.get()
	canary.g.Expect(cp.Status.Verdict).To(And(HaveField("State", controlplanev1.VerdictNeedsOperator), HaveField("Cause", BeEquivalentTo(model.CauseWave))))
	canary.g.Expect(conditions.IsTrue(cp, controlplanev1.StalledCondition)).To(BeFalse())
	production.g.Expect(production.get().Status.Verdict.State).To(Equal(controlplanev1.VerdictWaiting))
	production.g.Expect(production.machines()).To(HaveLen(1))

	// Without the canary, production asks by itself, also outside of its window.
	setWindows := func(windows []controlplanev1.MaintenanceWindow) {
		production.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.Windows = windows })
	}
	setOrder := func(order string) {
		canary.update(func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Annotations[controlplanev1.RolloutOrderAnnotation] = order
		})
	}
	setWindows(cp.Spec.Rollout.Windows)
	setOrder(controlplanev1.RolloutOrderUnlimited)
	production.g.Eventually(production.get).WithTimeout(patience).Should(And(
		HaveField("Status.Verdict.State", controlplanev1.VerdictNeedsOperator), HaveField("Status.Verdict.Cause", BeEquivalentTo(model.CauseWave)),
		HaveField("Status.Waits", ConsistOf(HaveField("Blockers", ConsistOf(HaveField("Unblock", ContainSubstring(controlplanev1.PassStopAnnotation))))))))
	setWindows(nil)
	setOrder("0")
	awaitReason("had the same change of files")
	production.g.Expect(production.machines()).To(HaveLen(1))

	canary.update(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[controlplanev1.PassWaveAnnotation] = strconv.FormatInt(cp.Status.Wave.Revision, 10)
	})
	production.g.Eventually(production.machines).WithTimeout(patience).Should(ContainElement(
		HaveField("Annotations", HaveKeyWithValue(controlplanev1.SequenceAnnotation, "2"))))
	canary.g.Eventually(canary.get).WithTimeout(patience).Should(HaveField("Status.Waits", BeEmpty()))
}
