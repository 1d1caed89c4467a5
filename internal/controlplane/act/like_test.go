package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/clustertest"
)

// withPendingUpgrade returns a control plane whose spec differs from its only server m0 in each part.
func withPendingUpgrade(t *testing.T) *fixture {
	t.Helper()
	f := setUp(t, 1, 0)
	f.Create(f.Management, clustertest.Template("next"))
	cp := f.Scope().ControlPlane
	cp.Spec.Version, cp.Spec.PreRKE2Commands, cp.Spec.ServerConfig.TLSSan = "v1.37.1+rke2r1", []string{"true"}, []string{"next.example"}
	cp.Spec.MachineTemplate.Spec.InfrastructureRef.Name = "next"
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
	return f
}

var likeM0 = model.CreateMachine{Purpose: model.ScaleUp, Like: "m0"}

func TestAServerLikeAnotherGetsNothingOfTheChange(t *testing.T) {
	f := withPendingUpgrade(t)
	f.Expect(f.do(likeM0)).To(Succeed())
	machines := f.observe().Machines
	f.Expect(machines[0].Outdated).To(And(HaveLen(4), Equal(machines[1].Outdated)))
	f.Expect(machines).To(HaveEach(And(HaveField("Version", clustertest.Version), HaveField("Irreversible", true), HaveField("Superseded", false))))
	f.Expect(f.Scope().ControlPlane.Spec.Version).To(Equal("v1.37.1+rke2r1"))
}

func TestAServerLikeAnotherWhoseTemplateIsGone(t *testing.T) {
	f := withPendingUpgrade(t)
	f.Expect(f.Management.Delete(t.Context(), clustertest.Template("t"))).To(Succeed())
	config := f.Scope().Configs["m0"]
	airGapped := func(is bool) {
		config.Spec.AgentConfig.AirGapped = is
		f.Expect(f.Management.Update(t.Context(), config)).To(Succeed())
	}
	airGapped(true)
	f.Expect(f.do(likeM0)).To(MatchError(ContainSubstring("LabMachineTemplate t no longer exists")))
	f.Expect(f.Scope().Machines).To(HaveLen(1))

	airGapped(false)
	f.Expect(f.do(likeM0)).To(Succeed())
	f.Expect(f.machine("cp-x1").Spec.Version).To(Equal(clustertest.Version))
	f.Expect(f.Scope().Infrastructure["cp-x1"].Object.GetAnnotations()).To(HaveKeyWithValue(clusterv1.TemplateClonedFromNameAnnotation, "next"))
}

func TestAPlaceWithoutALimitRecordsTheRollout(t *testing.T) {
	f := withPendingUpgrade(t)
	f.Expect(f.do(model.TakePlace{})).To(Succeed())
	f.Expect(f.Scope().ControlPlane.Annotations).To(And(HaveKey(controlplanev1.RolloutPlaceAnnotation), HaveKey(controlplanev1.RolloutFromAnnotation)))
}

func TestAServerLikeAnotherWhoseSecretIsGone(t *testing.T) {
	f := withPendingUpgrade(t)
	config := f.Scope().Configs["m0"]
	config.Spec.Files = []bootstrapv1.File{{Path: "/etc/site", ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: "pruned", Key: "site"}}}}
	f.Expect(f.Management.Update(t.Context(), config)).To(Succeed())
	f.Expect(f.do(likeM0)).To(Succeed())
	f.Expect(f.Scope().Configs["cp-x1"].Spec.Files).To(BeEmpty())
	f.Expect(f.machine("cp-x1").Spec.Version).To(Equal(clustertest.Version))
}

func TestAChangeWithoutAPlaceCanBeReverted(t *testing.T) {
	f := setUp(t, 1, 0)
	// replace gives the only server a command, and returns whether that was a revert.
	replace := func(commands ...string) bool {
		cp := f.Scope().ControlPlane
		cp.Spec.PreRKE2Commands = commands
		f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
		waived, previous := f.observe().ControlPlane.HealthPolicy.Waived, f.machine(f.Scope().Names()[0])
		f.Expect(f.do(model.CreateMachine{Purpose: model.Rescue})).To(Succeed())
		f.Expect(f.observe().ControlPlane.HealthPolicy.AfterChange).To(BeTrue())
		previous.Finalizers = nil
		f.Expect(f.Management.Update(t.Context(), previous)).To(Succeed())
		f.Expect(f.Management.Delete(t.Context(), previous)).To(Succeed())
		return waived
	}
	f.Expect([]bool{replace("good"), replace("bad"), replace("good"), replace("bad")}).To(Equal([]bool{false, false, true, false}))
}
