package act_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

func TestNewMachinesRecordTheirOrder(t *testing.T) {
	f, began := setUp(t, 1, 0), time.Now().Truncate(time.Second)
	for _, want := range []string{"1", "2"} {
		f.Expect(f.do(model.CreateMachine{Purpose: model.Surge})).To(Succeed())
		annotations := f.machine("cp-x" + want).Annotations
		f.Expect(annotations).To(HaveKeyWithValue(controlplanev1.SequenceAnnotation, want))
		f.Expect(time.Parse(time.RFC3339, annotations[controlplanev1.CreatedAtAnnotation])).To(BeTemporally(">=", began))
	}
}

// Upkeep may not have recorded the deletion yet.
func TestNoDrainWithoutARecordOfTheDeletion(t *testing.T) {
	f := setUp(t, 2, 0)
	f.Expect(f.Management.Delete(t.Context(), f.machine("m0"))).To(Succeed())
	f.Expect(f.do(model.ReleasePreDrainHook{Machine: "m0"})).To(Succeed())
	f.Expect(f.machine("m0").Annotations).To(HaveKey(controlplanev1.DeletedAtAnnotation))
}
