package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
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
