package rotation

import (
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
)

// editSecret changes a Secret of the management cluster, and returns the Secret.
func (w *callWorld) editSecret(name string, change func(*corev1.Secret)) *corev1.Secret {
	w.t.Helper()
	secret := &corev1.Secret{}
	w.Expect(w.management.Get(w.t.Context(), client.ObjectKey{Namespace: "demo", Name: name}, secret)).To(Succeed())
	if change != nil {
		change(secret)
		w.Expect(w.management.Update(w.t.Context(), secret)).To(Succeed())
	}
	return secret
}

func (w *callWorld) kept(hash string) string {
	w.t.Helper()
	token, cluster, err := secrets.LookupKeptToken(w.t.Context(), w.management, "demo", hash)
	w.Expect(err).NotTo(HaveOccurred())
	w.Expect(cluster).To(Equal("c"))
	return token
}

func TestTokenWithAFaultAtEachWrite(t *testing.T) {
	for _, fault := range []string{"passwd", "create", "delete", "save", "answer"} {
		for _, servers := range []int{1, 3} {
			// With three faults, each server has failed.
			for _, times := range []int{0, 1, 3} {
				t.Run(fmt.Sprint(fault, ", ", servers, " servers, ", times, " times"), func(t *testing.T) {
					w := newCallWorld(t, servers, aescbc)
					w.begin(model.Token)
					token := w.kept(w.r.ToToken)
					w.Expect(token).To(MatchRegexp(`^[0-9a-f]{32}$`))
					w.Expect(w.kept(w.r.FromToken)).To(Equal(firstToken))
					w.faults[fault] = times
					w.finishRounds(1)
					w.Expect(w.faults[fault]).To(BeZero())
					w.Expect(w.datastore).To(HaveKey(token))
					w.Expect(w.stored().password).To(Equal(token))
					w.Expect(secrets.LookupToken(t.Context(), w.management, w.scope.ClusterKey())).To(Equal(token))
				})
			}
		}
	}
}

func TestOnlyServerHasStoppedBetweenTwoEntries(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.begin(model.Token)
	token, a := w.kept(w.r.ToToken), w.servers["a"]
	w.datastore[token] = w.stored()
	a.accepts, a.token, a.disk.password = token, token, token
	w.finishRounds(1)
	w.Expect(w.datastore).To(HaveKey(token))
	w.Expect(w.stored().password).To(Equal(token))
}

func TestSupervisorsAnswerWithEitherToken(t *testing.T) {
	w := newCallWorld(t, 2, aescbc)
	w.begin(model.Token)
	w.faults["answer"] = 1
	w.call("a")
	w.Expect(w.state()).To(HavePrefix("Failed: the supervisor has not answered"))
	w.servers["b"].restart()
	ask := func() {
		for machine := range w.servers {
			server, err := w.caller.Connector.Supervisor(t.Context(), w.scope, machine)
			w.Expect(err).NotTo(HaveOccurred())
			w.Expect(server.KeyNames(t.Context())).To(Equal([]string{"first"}))
		}
	}
	ask()
	w.call("b")
	w.Expect(w.state()).To(Equal("Done: "))
	w.Expect(w.caller.Finish(t.Context(), w.scope, w.r)).To(Succeed())
	ask()
}

func TestFailureNamesTheLineOfTheLog(t *testing.T) {
	w := newCallWorld(t, 3, aescbc)
	w.begin(model.Token)
	w.faults["create"] = 1
	w.call("a")
	w.Expect(w.state()).To(Equal(`Failed: the supervisor returned status 500 Internal Server Error; search the log of rke2-server for "error ID 00042"`))
}

func TestSecretOfTheTokenKeepsItsForm(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.editSecret("c-token", func(s *corev1.Secret) {
		s.Data = map[string][]byte{secrets.ValueKey: []byte("K10abc::server:" + firstToken + "\n"), "other": []byte("stays")}
	})
	w.begin(model.Token)
	w.finishRounds(1)
	w.r.Round = 0
	token, written := w.kept(w.r.ToToken), w.editSecret("c-token", nil)
	w.Expect(written.Data).To(Equal(map[string][]byte{secrets.ValueKey: []byte("K10abc::server:" + token), "other": []byte("stays")}))
	w.Expect(w.caller.Finish(t.Context(), w.scope, w.r)).To(Succeed())
	w.Expect(w.editSecret("c-token", nil).ResourceVersion).To(Equal(written.ResourceVersion))

	t.Log("a token that a user has written meanwhile is kept")
	w.editSecret("c-token", func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("mine") })
	w.Expect(w.caller.Finish(t.Context(), w.scope, w.r)).To(Succeed())
	w.Expect(w.kept(secrets.TokenHash("mine"))).To(Equal("mine"))

	t.Log("the way out of a Secret that has become immutable")
	frozen := w.editSecret("c-token", func(s *corev1.Secret) { s.Data[secrets.ValueKey], s.Immutable = []byte(firstToken), ptr.To(true) })
	w.Expect(w.caller.Finish(t.Context(), w.scope, w.r)).To(MatchError(ContainSubstring("delete the Secret")))
	w.Expect(w.management.Delete(t.Context(), frozen)).To(Succeed())
	w.Expect(w.caller.Finish(t.Context(), w.scope, w.r)).To(Succeed())
	w.Expect(secrets.LookupToken(t.Context(), w.management, w.scope.ClusterKey())).To(Equal(token))
}

func TestChangedKeptTokenIsNotSent(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.begin(model.Token)
	w.editSecret(secrets.KeptToken(w.r.ToToken), func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("typo") })
	w.call("a")
	w.Expect(w.state()).To(ContainSubstring("has changed"))
	w.Expect(w.stored().password).To(Equal(firstToken))
}

func TestTokenThatCannotRotate(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.editSecret("c-token", func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("wrong-" + hidden) })
	w.Expect(w.check(model.Token)).To(And(HaveField("Refusal", ""), HaveField("Possible.Reason", HavePrefix("RKE2 refuses the token in Secret c-token"))))
	w.Expect(w.check(model.EncryptionKeys).Possible).To(And(HaveField("Known", true), HaveField("Reason", HavePrefix("RKE2 refuses the token"))))
	w.editSecret("c-token", func(s *corev1.Secret) { s.Immutable = ptr.To(true) })
	w.Expect(w.check(model.Token)).To(And(HaveField("Refusal", ""), HaveField("Possible.Reason", HavePrefix("Secret c-token is immutable"))))
	w.scope.ControlPlane.Spec.Version = "v1.28.2+rke2r1"
	w.Expect(w.check(model.Token).Refusal).To(ContainSubstring("can't rotate the token"))
}

func TestCertificatesWaitForATokenThatWorkersCanUse(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.Expect(w.check(model.Certificates).Possible.Value).To(BeTrue())
	w.editSecret("c-token", func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("former-" + hidden) })
	w.Expect(w.check(model.Certificates)).To(And(HaveField("Refusal", ""), HaveField("Possible.Value", false),
		HaveField("Possible.Reason", HavePrefix("RKE2 refuses the token in Secret c-token, which workers need"))))
}
