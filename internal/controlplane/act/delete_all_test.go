package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/builder"
)

func TestAllMachinesAreDeletedInOneAction(t *testing.T) {
	f := setUp(t, 4, 0)
	f.annotate("m1", clusterv1.PausedAnnotation)
	f.leave("m2", model.PhaseWaitingForPreDrain)
	f.record(nil)
	f.Expect(f.do(model.DeleteMachine{Machine: "m0", All: true})).To(Succeed())
	f.Expect(f.writes).To(Equal([]string{"patch m0", "patch m2", "patch m3", "delete m0", "delete m3"}))
	for name, m := range f.Scope().Machines {
		_, hasHook := m.Annotations[controlplanev1.PreTerminateHookCleanupAnnotation]
		f.Expect([]bool{hasHook, m.DeletionTimestamp.IsZero()}).To(HaveEach(name == "m1"), name)
	}
}

// Cluster API would give up the drain of a worker, and delete its host.
func TestWorkersAreKeptBeforeTheLastServerIsDeleted(t *testing.T) {
	for _, c := range []struct {
		servers int
		all     bool
		want    []string
	}{
		{2, true, []string{"patch worker", "patch m0", "patch m1", "delete m0", "delete m1"}},
		{1, false, []string{"patch worker", "delete m0"}},
		{2, false, []string{"delete m0"}},
	} {
		f := setUp(t, c.servers, 0)
		worker := builder.Worker(f.Cluster, "worker")
		f.Create(f.Management, worker)
		worker.Status.NodeRef.Name = "w"
		f.Expect(f.Management.Status().Update(t.Context(), worker)).To(Succeed())
		f.record(nil)
		f.Expect(f.do(model.DeleteMachine{Machine: "m0", All: c.all})).To(Succeed())
		f.Expect(f.writes).To(Equal(c.want))
	}
}

func TestABackupDoesNotKeepTheHooksOfWorkers(t *testing.T) {
	f := setUp(t, 1, 0)
	worker := builder.Worker(f.Cluster, "worker")
	worker.Annotations = map[string]string{controlplanev1.PreTerminateHookDrainNeedsServerAnnotation: ""}
	f.Create(f.Management, worker)
	s := f.Scope()
	s.ControlPlane.Annotations = map[string]string{controlplanev1.FromBackupAnnotation: ""}
	f.Expect(s.IsFromBackup()).To(BeTrue())
	f.record(nil)
	f.Expect(f.actor.Continue(t.Context(), s)).To(Succeed())
	f.Expect(f.writes).To(Equal([]string{"patch worker"}))
}
