package act_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

func TestMachinesRecordThePrefixOfSnapshots(t *testing.T) {
	f := setUp(t, 0, 0)
	f.Expect(f.do(model.CreateMachine{Purpose: model.First})).To(Succeed())
	s := f.Scope()
	prefix := desired.SnapshotPrefix(s.ControlPlane)
	f.Expect(prefix).To(MatchRegexp(`^id-[0-9a-f]{9}-$`))
	f.Expect(desired.SnapshotPrefix(desired.UpdatedMachine(s.ControlPlane, s.Cluster, f.machine("cp-x1")))).To(Equal(prefix), "upkeep keeps the record")

	t.Log("kubectl replace removes the annotation, and upkeep has not restored it yet")
	delete(s.ControlPlane.Annotations, desired.SnapshotPrefixAnnotation)
	f.Expect(f.Management.Update(t.Context(), s.ControlPlane)).To(Succeed())
	f.Expect(f.do(model.CreateMachine{Purpose: model.ScaleUp})).To(Succeed())
	f.Expect(desired.SnapshotPrefix(f.machine("cp-x2"))).To(Equal(prefix))

	t.Log("the same manifest, applied again, has another UID")
	s.ControlPlane.UID = "another"
	f.Expect(desired.NewSnapshotPrefix(s.ControlPlane)).NotTo(Equal(prefix))
}
