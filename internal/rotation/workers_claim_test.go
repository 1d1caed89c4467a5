package rotation

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

func (w *workerWorld) removeAnnotation(machine, key string) {
	m := w.machine(machine)
	delete(m.Annotations, key)
	w.Expect(w.Management.Update(w.ctx, m)).To(Succeed())
}

// The update waits for the claim, and the rotation for the update.
func TestClaimEndsAfterAPause(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a", "b")
	w.answers["a prepare"] = ""
	w.answers["b switch"] = ""
	w.run()
	w.annotate("a", clusterv1.PausedAnnotation, "")
	w.run()
	w.Expect(restart.Claimant(w.machine("a"))).To(Equal("audit"))
	w.annotate("a", clusterv1.UpdateInProgressAnnotation, "")
	w.removeAnnotation("a", clusterv1.PausedAnnotation)
	w.nameNode("b", "")
	w.run()
	w.Expect(w.machine("a").Annotations).To(Equal(map[string]string{clusterv1.UpdateInProgressAnnotation: ""}))
	w.Expect(restart.Claimant(w.machine("b"))).To(Equal("audit"))
}

func TestClaimOfARepairedWorkerYieldsToAnUpdate(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	w.answers["a switch"] = "Failed\nRKE2 was not healthy."
	w.run()
	w.annotate("a", clusterv1.UpdateInProgressAnnotation, "")
	w.run()
	w.Expect(restart.Claimant(w.machine("a"))).To(Equal("audit"))
	w.now = w.now.Add(5 * time.Minute)
	w.run()
	w.Expect(restart.Claimant(w.machine("a"))).To(BeEmpty())
	clear(w.answers)
	w.removeAnnotation("a", clusterv1.UpdateInProgressAnnotation)
	w.completes("a", "a")
}

func TestClaimOutlivesAStaleRecord(t *testing.T) {
	w := newWorkerWorld(t, model.Certificates)
	w.addWorkers("a")
	w.answers["a switch"] = ""
	w.run()
	w.setReady("a", corev1.ConditionFalse)
	preparing := w.stored.Worker
	preparing.Step = model.StepPrepare
	cached := &record.Record{Kind: record.Rotations, Phase: record.Started}
	w.Expect(cached.Save(w.ctx, w.Management, w.Cluster, "audit")).NotTo(BeNil())
	current := *cached
	current.Rotation = &w.stored
	w.Expect(current.Save(w.ctx, w.Management, w.Cluster, "audit")).NotTo(BeNil())
	w.s.Operation.Stored = cached
	for _, earlier := range []record.WorkerRestart{preparing, {}} {
		r := w.stored
		r.Worker = earlier
		w.Expect(w.workers.Drive(w.ctx, w.s, &r, func() error { return nil })).To(Succeed())
		w.Expect(restart.Claimant(w.machine("a"))).To(Equal("audit"))
		w.Expect(w.pods()).NotTo(BeEmpty())
	}
}

func TestClaimIsNeededForAnAnnouncedRestart(t *testing.T) {
	for _, claimed := range []bool{true, false} {
		w := newWorkerWorld(t, model.Certificates)
		w.addWorkers("a")
		if claimed {
			w.annotate("a", controlplanev1.RotationAnnotation, "audit")
		}
		w.stored.Worker = record.WorkerRestart{Node: "a", Task: "earlier", Step: model.StepAnnounce, State: model.ChangeRunning}
		w.completes("a")
		w.Expect(w.begun["earlier"]).To(Equal(claimed))
	}
}
