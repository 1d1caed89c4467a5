package restart_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func (w *world) kubeletReports(version string) {
	node := w.getNode()
	node.Status.NodeInfo.KubeletVersion = version
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	w.g.Expect(api.Status().Update(w.t.Context(), node)).To(Succeed())
}

// fail lets a minor upgrade fail, while the Node reports a version.
func (w *world) fail(version string) {
	w.announce(minor)
	w.g.Expect(w.restart()).To(Succeed())
	w.kubeletReports(version)
	w.report("Failed\nno scheduler")
}

func TestServerThatIsTakenBackKeepsItsVersion(t *testing.T) {
	w := newWorld(t)
	w.fail(minor)
	w.g.Expect(w.follow().State).To(Equal(model.ChangeFailed))

	// The planner sees a healthy server first.
	w.kubeletReports(clustertest.Version)
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Spec.Version).To(Equal(clustertest.Version))
	w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
	w.now = w.now.Add(time.Minute)
	w.g.Expect(w.follow().State).To(Equal(model.ChangeReverted))
}

func TestLateReportOfTheKubeletIsNoRevert(t *testing.T) {
	w := newWorld(t)
	w.fail(clustertest.Version)
	w.g.Expect(w.follow().State).To(Equal(model.ChangeRunning))
	w.kubeletReports(minor)
	w.now = w.now.Add(time.Minute)
	w.g.Expect(w.follow()).To(And(HaveField("State", model.ChangeFailed), HaveField("Message", "no scheduler")))
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Spec.Version).To(Equal(minor))
}

func TestOnlyTheHostEndsAFailure(t *testing.T) {
	w := newWorld(t)
	w.fail(minor)
	w.follow()
	for _, answer := range []string{"Failed\nno scheduler", "Succeeded"} {
		before := w.tasks()[0].UID
		w.g.Expect(w.follow().State).To(Equal(model.ChangeFailed))
		w.g.Expect(w.tasks()).To(ConsistOf(HaveField("UID", before)), "the host is not asked at once")
		w.now = w.now.Add(time.Minute)
		w.g.Expect(w.follow().State).To(Equal(model.ChangeFailed))
		w.g.Expect(w.tasks()).To(ConsistOf(And(HaveField("Name", HavePrefix("drover-read")), Not(HaveField("UID", before)))))
		w.report(answer)
	}
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
}

func TestBlockedDownloadsAreCounted(t *testing.T) {
	w := newWorld(t)
	w.addNode()
	attempt := func(version string) int {
		w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = version })
		w.g.Expect(w.prepare()).To(Succeed())
		w.report("Blocked\nwrong checksum")
		return w.follow().Retries
	}
	w.g.Expect([]int{attempt(patch), attempt(patch), attempt(patch), attempt(minor)}).To(Equal([]int{0, 1, 2, 0}))
}

func TestMarksDoNotOutliveTheRecord(t *testing.T) {
	for name, edit := range map[string]func(map[string]string){
		"removed": func(a map[string]string) { delete(a, controlplanev1.ChangeAnnotation) },
		"damaged": func(a map[string]string) { a[controlplanev1.ChangeAnnotation] = "{" },
		"removed with another mark": func(a map[string]string) {
			delete(a, controlplanev1.ChangeAnnotation)
			delete(a, clusterv1.MachineSkipRemediationAnnotation)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.addNode()
			w.drain()
			w.follow()
			w.editMachine(func(m *clusterv1.Machine) { edit(m.Annotations) })
			w.follow()
			w.expectNoMarks()
		})
	}
}

// After a move to another management cluster, the Machine has no status at first.
func TestChangeContinuesAfterAMove(t *testing.T) {
	w := newWorld(t)
	w.addNode()
	w.drain()
	w.follow()
	w.g.Expect(w.restart()).To(Succeed())
	m := w.machine()
	m.Status = clusterv1.MachineStatus{}
	w.g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())

	w.report("Succeeded")
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.expectNoMarks()
}
