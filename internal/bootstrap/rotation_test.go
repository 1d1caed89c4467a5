package bootstrap

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
)

// rotates records the rotation audit, and waits until the manager's cache has the record.
func (w *world) rotates(what model.RotationSubject, phase record.Phase, step model.RotationStep) {
	w.Helper()
	stored, err := record.Rotations.Lookup(w.ctx, api, w.key("audit"))
	w.Expect(err).NotTo(HaveOccurred())
	rec := &record.Record{Kind: record.Rotations, Phase: phase, Rotation: &record.Rotation{ID: "a", What: what, Step: step, Calls: []model.Call{model.NoCall}}}
	secret, err := rec.Replacing(stored).Save(w.ctx, api, w.cluster(), "audit")
	w.Expect(err).NotTo(HaveOccurred())
	w.eventually(func(g Gomega) {
		g.Expect(underTest.Client.Get(w.ctx, w.key(secret.Name), &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Secret"}})).To(Succeed())
	})
}

func (w *world) setToken(token string) {
	w.Helper()
	secret := &corev1.Secret{}
	w.get("demo-token", secret)
	w.patch(secret, func() { secret.Data["value"] = []byte(token) })
}

func TestRotationOfASharedToken(t *testing.T) {
	w := running(t)
	w.worker("early", nil)
	early := w.hasData("early")
	w.pool(nil, nil)
	w.hasData("pool")

	w.rotates(model.Token, record.Verified, model.RotationPrepare)
	w.worker("late", nil)
	w.waits("late", bootstrapv1.DataSecretNotAvailableReason, "waiting for RKE2Rotation audit")

	w.rotates(model.Token, record.Started, model.RotationRestart)
	w.setToken("the-new-token")
	w.renewed(w.pinned("node", "the-new-token"))
	w.tells("BootstrapDataRenewed", "Renewed the bootstrap data of MachinePool pool: changed token (RKE2Rotation audit)")
	w.server("cp-2", nil)
	w.Expect(nodeConfig(w, w.hasData("cp-2"))).To(HaveKeyWithValue("token", w.pinned("server", "the-new-token")))
	w.eventually(func(g Gomega) {
		g.Expect(conditions.Get(w.config("early"), bootstrapv1.BootstrapSucceededCondition)).To(And(
			HaveField("Status", metav1.ConditionFalse), HaveField("Message", ContainSubstring("token in its bootstrap data has been replaced"))))
	})
	w.Expect(w.hasData("early").Data).To(Equal(early.Data))
	w.waits("late", bootstrapv1.DataSecretNotAvailableReason, "waiting for RKE2Rotation audit")

	w.rotates(model.Token, record.Started, model.RotationWorkers)
	w.Expect(nodeConfig(w, w.hasData("late"))).To(HaveKeyWithValue("token", w.pinned("node", "the-new-token")))
	w.Expect(conditions.GetReason(w.config("late"), bootstrapv1.BootstrapSucceededCondition)).To(Equal(bootstrapv1.WaitingForNodeReason))
}

func TestCanceledRotationEndsTheWaitOfANewPool(t *testing.T) {
	w := running(t)
	w.rotates(model.Token, record.Verified, model.RotationPrepare)
	w.pool(nil, nil)
	w.waits("pool", bootstrapv1.DataSecretNotAvailableReason, "waiting for RKE2Rotation audit")
	w.rotates(model.Token, record.Canceled, model.RotationPrepare)
	w.hasData("pool")
}

func TestOtherRotationsDelayNoWorker(t *testing.T) {
	w := running(t)
	w.rotates(model.Certificates, record.Started, model.RotationRestart)
	w.worker("md-1", nil)
	w.hasData("md-1")

	w = newWorld(t)
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations = map[string]string{controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
	})
	w.provision()
	w.secrets()
	w.initialize()
	w.rotates(model.Token, record.Started, model.RotationRestart)
	w.worker("md-1", nil)
	w.Expect(w.hasData("md-1").Annotations).To(BeEmpty())
}

// Git writes the previous token to the Secret again.
func TestNoMachineGetsAReplacedToken(t *testing.T) {
	w := running(t)
	w.setToken("the-new-token")
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		record.SetPreviousToken(cp, secrets.TokenHash("hunter2"), true)
	})
	// The worker comes first, because it changes a setting that the data of the pool contain.
	w.worker("early", nil)
	w.pool(nil, nil)
	pool := w.hasData("pool")
	w.hasData("early")

	w.setToken("hunter2")
	const cause = "Secret demo-token has a token that a rotation has replaced"
	w.worker("late", nil)
	w.server("cp-2", nil)
	w.waits("late", bootstrapv1.DataSecretNotAvailableReason, cause)
	w.waits("cp-2", bootstrapv1.DataSecretNotAvailableReason, cause)
	w.eventually(func(g Gomega) {
		g.Expect(conditions.Get(w.config("pool"), bootstrapv1.ReadyCondition)).To(And(HaveField("Status", metav1.ConditionFalse), HaveField("Message", ContainSubstring(cause))))
	})
	kept := &corev1.Secret{}
	w.get("pool", kept)
	w.Expect(kept.Data).To(Equal(pool.Data))
	w.Expect(conditions.GetReason(w.config("early"), bootstrapv1.BootstrapSucceededCondition)).To(Equal(bootstrapv1.WaitingForNodeReason))

	w.setToken("the-new-token")
	w.Expect(nodeConfig(w, w.hasData("late"))).To(HaveKeyWithValue("token", w.pinned("node", "the-new-token")))
}
