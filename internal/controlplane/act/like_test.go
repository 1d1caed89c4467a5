package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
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

func TestASlotWithoutALimitRecordsTheRollout(t *testing.T) {
	f := withPendingUpgrade(t)
	f.Expect(f.do(model.TakeSlot{})).To(Succeed())
	f.Expect(f.Scope().ControlPlane.Annotations).To(And(
		HaveKeyWithValue(controlplanev1.RolloutPlaceAnnotation, "true"), HaveKey(controlplanev1.RolloutFromAnnotation),
		HaveKeyWithValue(controlplanev1.RolloutChangeAnnotation, rolloutlimit.ChangeOf(f.Scope().ControlPlane))))
	f.Expect(f.do(model.ReleaseSlot{})).To(Succeed())
	f.Expect(f.Scope().ControlPlane.Annotations).NotTo(Or(HaveKey(controlplanev1.RolloutPlaceAnnotation), HaveKey(controlplanev1.RolloutChangeAnnotation)))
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

func TestAChangeWithoutASlotCanBeReverted(t *testing.T) {
	f := setUp(t, 1, 0)
	// replace gives the only server a command, and returns whether that was a revert.
	replace := func(commands ...string) bool {
		cp := f.Scope().ControlPlane
		cp.Spec.PreRKE2Commands = commands
		f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
		return f.replaceOnlyServer()
	}
	f.Expect([]bool{replace("good"), replace("bad"), replace("good"), replace("bad")}).To(Equal([]bool{false, false, true, false}))
}

func TestARestartInPlaceRecordsWhatARevertReturnsTo(t *testing.T) {
	f := withPendingUpgrade(t)
	m := f.machine("m0")
	m.Annotations[controlplanev1.ChangeAnnotation] = `{"id":"a","step":"` + string(model.StepPrepare) + `"}`
	f.Expect(f.Management.Update(t.Context(), m)).To(Succeed())
	before := comparison.From(f.Scope(), f.observe().Machines)
	f.Expect(before).NotTo(BeEmpty())
	f.Expect(f.do(model.AnnounceRestart{Machine: "m0"})).To(Succeed())
	f.Expect(f.machine("m0").Annotations).To(HaveKeyWithValue(controlplanev1.PreviousConfigurationAnnotation, before))
}

func TestAServerLikeAnotherGetsTheReleaseOfAnotherTool(t *testing.T) {
	f := withPendingUpgrade(t)
	observed := f.observe()
	observed.Machines[0].Runs = "v1.36.9+rke2r2"
	f.Expect(f.actor.Do(t.Context(), f.Scope(), observed, likeM0)).To(Succeed())
	f.Expect(f.machine("cp-x1").Spec.Version).To(Equal("v1.36.9+rke2r2"))
}

// rotateTemplate changes the template as a topology does: each change has a new name, and the previous template is deleted.
func (f *fixture) rotateTemplate(name, size string) {
	template, previous := clustertest.Template(name), f.Scope().Template.Object
	f.Expect(unstructured.SetNestedField(template.Object, size, "spec", "template", "spec", "size")).To(Succeed())
	f.Create(f.Management, template)
	cp := f.Scope().ControlPlane
	metav1.SetMetaDataLabel(&cp.ObjectMeta, clusterv1.ClusterTopologyOwnedLabel, "")
	cp.Spec.MachineTemplate.Spec.InfrastructureRef.Name = name
	f.Expect(f.Management.Update(f.t.Context(), cp)).To(Succeed())
	f.Expect(f.Management.Delete(f.t.Context(), previous)).To(Succeed())
}

func TestATopologyCanRevertItsTemplate(t *testing.T) {
	f := setUp(t, 1, 0)
	isRevert := func(name, size string) bool {
		f.rotateTemplate(name, size)
		return f.replaceOnlyServer()
	}
	f.Expect([]bool{isRevert("a", "good"), isRevert("b", "bad"), isRevert("c", "good"), isRevert("d", "bad")}).To(Equal([]bool{false, false, true, false}))
}

func TestAServerLikeAnotherGetsTheTemplateThatATopologyHasDeleted(t *testing.T) {
	f := setUp(t, 1, 0)
	f.rotateTemplate("a", "previous")
	f.replaceOnlyServer()
	f.rotateTemplate("b", "next")
	f.Expect(f.do(model.CreateMachine{Purpose: model.ScaleUp, Like: "cp-x1"})).To(Succeed())
	infra := f.Scope().Infrastructure["cp-x2"].Object
	f.Expect(infra.Object).To(HaveKeyWithValue("spec", HaveKeyWithValue("size", "previous")))
	f.Expect(infra.GetAnnotations()).To(And(HaveKeyWithValue(clusterv1.TemplateClonedFromNameAnnotation, "a"), HaveKey(controlplanev1.TemplateRecordAnnotation)))
}

// replaceOnlyServer returns whether the change was a revert.
func (f *fixture) replaceOnlyServer() bool {
	waived, previous := f.observe().ControlPlane.HealthPolicy.Waived, f.machine(f.Scope().Names()[0])
	f.Expect(f.do(model.CreateMachine{Purpose: model.Rescue})).To(Succeed())
	f.Expect(f.observe().ControlPlane.HealthPolicy.AfterChange).To(BeTrue())
	previous.Finalizers = nil
	f.Expect(f.Management.Update(f.t.Context(), previous)).To(Succeed())
	f.Expect(f.Management.Delete(f.t.Context(), previous)).To(Succeed())
	return waived
}
