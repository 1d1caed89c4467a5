package restart_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"io"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/test/support/clustertest"
)

const newToken = "the-new-token"

func (w *world) rotate(what model.RotationSubject, call model.Call) {
	w.rotation = &record.Rotation{
		ID: "r", What: what, Calls: []model.Call{call}, Step: model.RotationRestart, Servers: []string{"m0"}, ToToken: secrets.TokenHash(newToken),
	}
}

func (w *world) keepToken(token string) {
	w.g.Expect(secrets.KeepToken(w.t.Context(), w.Management, w.Management, w.Scope().ClusterKey(), secrets.TokenHash(newToken), token)).To(Succeed())
}

func (w *world) editConfig(change func(*bootstrapv1.RKE2Config)) {
	config := w.subject().Config
	change(config)
	w.g.Expect(w.Management.Update(w.t.Context(), config)).To(Succeed())
}

func (w *world) podRuns() {
	pod := &w.tasks()[0]
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	pod.Status = corev1.PodStatus{Phase: corev1.PodRunning, ContainerStatuses: []corev1.ContainerStatus{{Name: "task", State: running}}}
	w.g.Expect(api.Status().Update(w.t.Context(), pod)).To(Succeed())
}

// staged prepares the change, and returns the files that the host gets.
func (w *world) staged() map[string]string {
	w.t.Helper()
	w.g.Expect(w.prepare()).To(Succeed())
	w.g.Expect(w.tasks()).To(HaveLen(1), w.record().Message)
	secret, files := &corev1.Secret{}, map[string]string{}
	pod := &w.tasks()[0]
	switch {
	case w.rotation != nil && w.rotation.What == model.EncryptionKeys:
		packed, err := base64.StdEncoding.DecodeString(pod.Spec.Containers[0].Env[0].Value)
		w.g.Expect(err).NotTo(HaveOccurred())
		secret.Data = map[string][]byte{"": packed}
	case w.rotation != nil && w.rotation.What == model.Token:
		w.g.Expect(api.Get(w.t.Context(), client.ObjectKeyFromObject(pod), secret)).To(MatchError(apierrors.IsNotFound, "no Secret"))
		w.podRuns()
		w.g.Expect([]model.ChangeState{w.follow().State, w.follow().State}).To(HaveEach(model.ChangeRunning))
		w.g.Expect(w.execs.Inputs(pod.Name)).To(HaveLen(1))
		packed, err := base64.StdEncoding.DecodeString(w.execs.Inputs(pod.Name)[0])
		w.g.Expect(err).NotTo(HaveOccurred())
		secret.Data = map[string][]byte{"": packed}
	default:
		w.g.Expect(api.Get(w.t.Context(), client.ObjectKeyFromObject(pod), secret)).To(Succeed())
	}
	for _, packed := range secret.Data {
		unpacked, err := gzip.NewReader(bytes.NewReader(packed))
		w.g.Expect(err).NotTo(HaveOccurred())
		archive := tar.NewReader(unpacked)
		for header, err := archive.Next(); err == nil; header, err = archive.Next() {
			content, _ := io.ReadAll(archive)
			files[header.Name] = string(content)
		}
	}
	return files
}

// switchTo brings a change whose preparation has begun to a result of StepSwitch.
func (w *world) switchTo(result string) {
	w.t.Helper()
	w.report("Succeeded")
	w.g.Expect(w.follow().State).To(Equal(model.ChangeSucceeded))
	w.secretsUnreadable = w.rotation != nil && w.rotation.Call() == model.ReplaceKey
	w.g.Expect(w.changer.Announce(w.t.Context(), w.subject())).To(Succeed())
	w.g.Expect(w.restart()).To(Succeed())
	w.report(result)
	w.g.Expect(w.follow().State).To(BeEquivalentTo(result))
}

func withLostSecret(spec *controlplanev1.RKE2ControlPlaneSpec) {
	spec.Files = []bootstrapv1.File{{Path: "/etc/motd", ContentFrom: &bootstrapv1.FileSource{Secret: &bootstrapv1.FileSourceRef{Name: "lost", Key: "k"}}}}
}

func TestRestartForARotationAppliesNothingElse(t *testing.T) {
	for _, c := range []struct {
		what        model.RotationSubject
		call        model.Call
		file, value string
	}{
		{model.Certificates, model.NoCall, "certificates", ""},
		{model.EncryptionKeys, model.NoCall, "keys", "reload"},
		{model.EncryptionKeys, model.UseKey, "keys", "reload"},
		{model.EncryptionKeys, model.ReplaceKey, "keys", "restart"},
		{model.Token, model.ReplaceToken, "token", newToken},
	} {
		t.Run(string(c.what)+string(c.call), func(t *testing.T) {
			w := newWorld(t)
			w.keepToken("K10abc::server:" + newToken)
			w.editConfig(func(config *bootstrapv1.RKE2Config) { config.Spec.AgentConfig.DataDir = "/data" })
			w.editMachine(func(m *clusterv1.Machine) { delete(m.Annotations, controlplanev1.MadeByAnnotation) })
			w.desire(withLostSecret)
			w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
				spec.Version, spec.ServerConfig.TLSSan = minor, []string{"new.example.com"}
			})
			w.rotate(c.what, c.call)
			before, files := w.subject(), w.staged()
			for name, want := range map[string]string{"to": clustertest.Version, "data-dir": "/data", "settings": "", "alone": "", c.file: c.value} {
				w.g.Expect(files).To(HaveKeyWithValue(name, want))
			}
			for _, name := range []string{"certificates", "keys", "token"} {
				_, has := files[name]
				w.g.Expect(has).To(Equal(name == c.file), name)
			}
			w.g.Expect(w.machine().Annotations[controlplanev1.ChangeAnnotation]).NotTo(ContainSubstring(newToken))
			w.g.Expect(w.record().NeedsDrain).To(BeFalse())
			w.switchTo("Succeeded")
			w.g.Expect(w.end(model.Applied)).To(Succeed())

			after, want := w.subject(), before.Machine.Annotations
			want[controlplanev1.RotatedAnnotation] = "r-1"
			if c.what == model.Certificates {
				want[controlplanev1.CertificatesRenewedAtAnnotation] = after.Machine.Annotations[controlplanev1.CertificatesRenewedAtAnnotation]
			}
			w.g.Expect(after.Machine.Annotations).To(Equal(want))
			w.g.Expect(after.Machine.Spec).To(Equal(before.Machine.Spec))
			w.g.Expect(after.Config).To(Equal(before.Config))
			w.expectNoMarks()
		})
	}
}

func TestRestartNeedsTheKeptToken(t *testing.T) {
	w := newWorld(t)
	w.rotate(model.Token, model.ReplaceToken)
	expectBlocked := func() {
		t.Helper()
		w.g.Expect(w.prepare()).To(Succeed())
		w.g.Expect(w.record()).To(And(HaveField("State", model.ChangeBlocked), HaveField("Message", ContainSubstring(secrets.KeptToken(w.rotation.ToToken)))))
		w.g.Expect(w.tasks()).To(BeEmpty())
	}
	expectBlocked()
	w.AddSecret(secrets.KeptToken(w.rotation.ToToken), map[string][]byte{"value": []byte("edited")})
	expectBlocked()
}

func TestTokenThatCannotBeSentBlocksThePreparation(t *testing.T) {
	for cause, spoil := range map[string]func(*world){
		"a policy": func(w *world) { w.execs.Refuse("a policy") },
		secrets.KeptToken(secrets.TokenHash(newToken)): func(w *world) {
			kept := metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: secrets.KeptToken(w.rotation.ToToken)}
			w.g.Expect(w.Management.Delete(t.Context(), &corev1.Secret{ObjectMeta: kept})).To(Succeed())
		},
	} {
		w := newWorld(t)
		w.keepToken(newToken)
		w.rotate(model.Token, model.ReplaceToken)
		w.g.Expect(w.prepare()).To(Succeed())
		w.podRuns()
		spoil(w)
		w.g.Expect(w.follow()).To(And(HaveField("State", model.ChangeBlocked), HaveField("Message", ContainSubstring(cause))))
		w.g.Expect(w.tasks()).To(BeEmpty())
	}
}

func TestRestartWithoutAnRKE2Config(t *testing.T) {
	w := newWorld(t)
	w.rotate(model.Certificates, model.NoCall)
	w.g.Expect(w.Management.Delete(t.Context(), w.subject().Config)).To(Succeed())
	w.g.Expect(w.prepare()).To(Succeed())
	w.g.Expect(w.record()).To(And(HaveField("State", model.ChangeBlocked), HaveField("Message", ContainSubstring("data directory"))))

	w.editNode(func(n *corev1.Node) {
		metav1.SetMetaDataAnnotation(&n.ObjectMeta, "rke2.io/node-args", `["server","--data-dir","/srv/rke2"]`)
	})
	w.g.Expect(w.staged()).To(HaveKeyWithValue("data-dir", "/srv/rke2"))
	w.switchTo("Succeeded")
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Annotations).To(HaveKeyWithValue(controlplanev1.RotatedAnnotation, "r-1"))
}

func TestDeletedServerRestarts(t *testing.T) {
	w := newWorld(t)
	w.rotate(model.EncryptionKeys, model.ReplaceKey)
	w.g.Expect(w.Management.Delete(t.Context(), w.machine())).To(Succeed())
	w.staged()
	w.switchTo("Succeeded")
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Annotations).To(And(HaveKey(controlplanev1.RotatedAnnotation), Not(HaveKey(controlplanev1.ChangeAnnotation))))
}

// The record of the Machine is enough, and the pending spec is not taken for what the host has.
func TestRestartEndsWithoutItsRotation(t *testing.T) {
	w := newWorld(t)
	w.rotate(model.EncryptionKeys, model.AddKey)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
	w.staged()
	w.switchTo("Succeeded")
	w.rotation = nil
	w.g.Expect(w.Management.Delete(t.Context(), w.stateSecret())).To(Succeed())
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Spec.Version).To(Equal(clustertest.Version))
	w.expectNoMarks()
}

func TestFailedRestartProvesNothing(t *testing.T) {
	for _, outcome := range []model.Outcome{model.Applied, model.Reverted} {
		w := newWorld(t)
		w.rotate(model.EncryptionKeys, model.UseKey)
		w.staged()
		w.switchTo("Failed")
		w.g.Expect(w.end(outcome)).To(Succeed())
		w.g.Expect(w.machine().Annotations).NotTo(HaveKey(controlplanev1.RotatedAnnotation))
		w.expectNoMarks()
	}
}

// expireIn makes the certificates of the server expire in some days. They are due 30 days before.
func (w *world) expireIn(days int) {
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
		spec.Replicas, spec.Rollout.InPlace.Mode, spec.Rollout.Before.CertificatesExpiryDays = ptr.To[int32](1), controlplanev1.InPlaceRequire, ptr.To[int32](30)
	})
	w.editConfig(func(config *bootstrapv1.RKE2Config) {
		metav1.SetMetaDataAnnotation(&config.ObjectMeta, clusterv1.MachineCertificatesExpiryDateAnnotation, w.now.AddDate(0, 0, days).Format(time.RFC3339))
	})
}

func (w *world) differences() []desired.Difference {
	s := w.subject()
	return desired.Differences(s.ControlPlane, s.Machine, s.Config, nil, w.now)
}

func TestRenewalAloneAndWithAnUpgrade(t *testing.T) {
	for version, changes := range map[string]bool{clustertest.Version: false, patch: true} {
		w := newWorld(t)
		w.expireIn(20)
		w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = version })
		w.g.Expect(w.staged()).To(And(HaveKey("certificates"), HaveKeyWithValue("to", version)))
		w.switchTo("Succeeded")
		w.g.Expect(w.end(model.Applied)).To(Succeed())

		s := w.subject()
		w.g.Expect(w.differences()).To(BeEmpty())
		w.g.Expect(s.Config.Annotations).NotTo(HaveKey(clusterv1.MachineCertificatesExpiryDateAnnotation))
		w.g.Expect(s.Machine.Annotations).To(And(HaveKey(controlplanev1.CertificatesRenewedAtAnnotation), Not(HaveKey(controlplanev1.RotatedAnnotation))))
		_, changed := s.Machine.Annotations[controlplanev1.ChangedAtAnnotation]
		w.g.Expect(changed).To(Equal(changes))
	}
}

func TestRenewalIsNotRepeatedIfThePeriodIsTheLifeOfTheCertificates(t *testing.T) {
	w := newWorld(t)
	w.expireIn(20)
	w.staged()
	w.switchTo("Succeeded")
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	renewed, _ := desired.CertificatesRenewedAt(w.machine())
	// The host has issued certificates for 30 days, some minutes after the preparation.
	w.now = renewed.Add(5 * time.Minute)
	w.expireIn(30)
	w.now = w.now.Add(time.Minute)
	w.g.Expect(w.differences()).To(BeEmpty())
	w.now = w.now.AddDate(0, 0, 23)
	w.g.Expect(w.differences()).To(ConsistOf(HaveField("Part", model.PartCertificates)))
}

func TestRenewalThatBecomesDueDuringAChangeComesAfterwards(t *testing.T) {
	w := newWorld(t)
	w.expireIn(31)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
	w.g.Expect(w.staged()).NotTo(HaveKey("certificates"))
	w.now = w.now.AddDate(0, 0, 2)
	w.switchTo("Succeeded")
	w.g.Expect(w.end(model.Applied)).To(Succeed())
	w.g.Expect(w.machine().Annotations).NotTo(HaveKey(controlplanev1.CertificatesRenewedAtAnnotation))
	w.g.Expect(w.differences()).To(ConsistOf(HaveField("Part", model.PartCertificates)))
	w.g.Expect(w.staged()).To(And(HaveKey("certificates"), HaveKey("alone")))
}

// renewAfterRevert prepares a renewal on a host that has reverted a change, and returns the record of that change.
func (w *world) renewAfterRevert() (reverted restart.ChangeRecord, to desired.State) {
	w.expireIn(20)
	w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) { spec.Version = patch })
	w.staged()
	w.switchTo("Reverted")
	w.g.Expect(w.end(model.Reverted)).To(Succeed())
	reverted = w.record()

	from, _ := w.states()
	to = from
	to.Restart.Certificates = true
	for range 2 { // a blocked renewal is prepared again
		w.g.Expect(w.changer.Prepare(w.t.Context(), w.subject(), from, to)).To(Succeed())
	}
	return reverted, to
}

func TestRenewalKeepsARevertedChange(t *testing.T) {
	for _, outcome := range []model.Outcome{model.Applied, model.Dropped} {
		w := newWorld(t)
		reverted, to := w.renewAfterRevert()
		if outcome == model.Applied {
			w.g.Expect(w.changer.Announce(t.Context(), w.subject())).To(Succeed())
			w.g.Expect(w.changer.Switch(t.Context(), w.subject(), to)).To(Succeed())
		}
		w.g.Expect(w.end(outcome)).To(Succeed())
		w.g.Expect(w.record()).To(And(HaveField("ID", reverted.ID), HaveField("Step", model.StepEnded), HaveField("Digest", reverted.Digest)))
		w.g.Expect(w.machine().Spec.Version).To(Equal(clustertest.Version))
		w.g.Expect(w.machine().Annotations).NotTo(HaveKey(controlplanev1.RevertedChangeAnnotation))
	}
}

func TestARevertOutlivesTheRemovedRecordOfARenewal(t *testing.T) {
	w := newWorld(t)
	removeRecord := func() {
		m := w.machine()
		delete(m.Annotations, controlplanev1.ChangeAnnotation)
		w.g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	}
	reverted, _ := w.renewAfterRevert()
	w.g.Expect(w.changer.Announce(t.Context(), w.subject())).To(Succeed())
	removeRecord()
	w.g.Expect(w.record().ID).To(Equal(reverted.ID))
	w.g.Expect(w.follow()).To(And(HaveField("ID", reverted.ID), HaveField("Step", model.StepEnded)))
	w.g.Expect(restart.SkipsRemediation(w.machine())).To(BeFalse())

	removeRecord()
	w.g.Expect(w.machine().Annotations).NotTo(HaveKey(controlplanev1.RevertedChangeAnnotation), "the change can be repeated")
}

func TestRecordShowsWhetherARollbackCanHappen(t *testing.T) {
	for version, reversible := range map[string]bool{patch: true, minor: false} {
		w := newWorld(t)
		w.desire(func(spec *controlplanev1.RKE2ControlPlaneSpec) {
			spec.Replicas, spec.Version, spec.Rollout.InPlace.RestoreOnFailure = ptr.To[int32](1), version, true
		})
		w.g.Expect(w.prepare()).To(Succeed())
		w.g.Expect(w.record()).To(And(HaveField("RestoresOnFailure", true), HaveField("Reversible", reversible)))
	}
}
