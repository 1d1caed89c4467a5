package rotation

// These tests do what a message says, and expect the rotation to end.

import (
	"fmt"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
)

// removeKeyFiles matches the advice to move the files, and the advice to remove them.
const removeKeyFiles = "move " + keyFile + " and " + stageFile + " on that server"

// deleteMachine removes a server with its Node, as the Machine controller does after the planner has stepped back.
func (w *callWorld) deleteMachine(name string) {
	w.Expect(w.workload.Delete(w.t.Context(), w.node(name))).To(Succeed())
	delete(w.scope.Machines, name)
	delete(w.servers, name)
}

func TestDeleteTheMachineOfAHalfDoneCall(t *testing.T) {
	for round, faults := range [][]string{{"Node prepare"}, {"Node rotate"}, {"key file", "Node reencrypt_finished"}} {
		for _, fault := range faults {
			t.Run(fmt.Sprint(classicCalls[round], ", ", fault), func(t *testing.T) {
				w := newCallWorld(t, 3, aescbc)
				w.begin(model.EncryptionKeys)
				w.finishRounds(round)
				w.faults[fault] = 1
				w.Expect(w.settle()).To(ContainSubstring("or delete the Machine"))
				w.deleteMachine("a")
				w.finishRounds(3)
				w.expectOnlyKey(fmt.Sprint("key-", w.added))
			})
		}
	}
}

// After a failed start, no supervisor of a single server is left that could lead to another message.
func TestRestartAfterAStoppedPassNamesTheFiles(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.begin(model.EncryptionKeys)
	w.finishRounds(2)
	w.faults["Node reencrypt_finished"] = 1
	w.Expect(w.settle()).To(And(
		ContainSubstring("restart RKE2 on that server. If RKE2 does not start again: the datastore has all keys that are in use, so re"+removeKeyFiles),
		ContainSubstring("do not delete the only Machine"),
	))
	w.servers["a"].restart()
	w.Expect(w.state()).To(ContainSubstring("connection refused"))
	w.servers["a"].restartWithoutKeyFiles()
	w.finishRounds(3)
	w.expectOnlyKey("key-1")
}

func TestRestartAServerWithOtherKeys(t *testing.T) {
	w := newCallWorld(t, 3, aescbc)
	w.faults["save"] = 1
	w.Expect(w.servers["b"].changeKeys("prepare")).NotTo(Succeed())
	w.Expect(w.check(model.EncryptionKeys).Possible.Reason).To(And(HavePrefix("Machine b has other encryption keys"), ContainSubstring(removeKeyFiles)))
	w.servers["b"].restartWithoutKeyFiles()
	w.begin(model.EncryptionKeys)
	w.finishRounds(3)
	w.expectOnlyKey("key-2")
}

func TestFinishARotationOfSecretboxByHand(t *testing.T) {
	w := newCallWorld(t, 3, secretbox)
	w.Expect(w.servers["a"].changeKeys("rotate_keys")).To(Succeed())
	w.Expect(w.check(model.EncryptionKeys).Possible.Reason).To(ContainSubstring("has succeeded. Then restart RKE2 on all other servers"))
	w.servers["b"].restart()
	w.servers["c"].restart()
	w.begin(model.EncryptionKeys)
	w.finishRounds(1)
	w.expectOnlyKey("key-2")
}

func TestDeleteTheNodeOfAPreviousServer(t *testing.T) {
	w := newCallWorld(t, 2, aescbc)
	w.begin(model.EncryptionKeys)
	w.addNode("former")
	w.show("former", w.shown("a"))
	w.finishRounds(1)
	w.Expect(w.settle()).To(HaveSuffix("delete the Node"))
	w.Expect(w.workload.Delete(t.Context(), w.node("former"))).To(Succeed())
	w.finishRounds(3)
	w.expectOnlyKey("key-1")
}

func TestContinueKeysThatWereChangedByHand(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.begin(model.EncryptionKeys)
	a := w.servers["a"]
	byHand := func(stages ...string) {
		for _, stage := range stages {
			w.Expect(a.changeKeys(stage)).To(Succeed())
			w.Expect(a.endPass()).To(Succeed())
		}
	}
	byHand("prepare", "rotate")
	w.Expect(w.state()).To(ContainSubstring("continue with rke2 secrets-encrypt until the stage is prepare"))
	byHand("reencrypt_active", "prepare")
	w.finishRounds(3)
	w.expectOnlyKey("key-2")
}

func TestRotateKeysAfterTheCalledServerIsGone(t *testing.T) {
	w := newCallWorld(t, 3, secretbox)
	w.begin(model.EncryptionKeys)
	w.faults["Node reencrypt_active"] = 1
	w.call("a")
	w.deleteMachine("a")
	w.Expect(w.state()).To(ContainSubstring("run rke2 secrets-encrypt rotate-keys on one server"))
	w.Expect(w.servers["b"].changeKeys("rotate_keys")).To(Succeed())
	w.finishRounds(1)
	w.expectOnlyKey("key-1")
}

func TestRemoveWhatTheRefusalNames(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	spec := &w.scope.ControlPlane.Spec
	spec.Files = []bootstrapv1.File{{Path: "/etc/motd"}, {Path: "/data/" + keyFile}}
	spec.ServerConfig.KubeAPIServer = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"v=2", "encryption-provider-config-automatic-reload=false"}}
	spec.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{Provider: aescbc}
	w.Expect(w.check(model.EncryptionKeys).Refusal).To(HaveSuffix("remove the entry first"))
	spec.Files = spec.Files[:1]
	w.Expect(w.check(model.EncryptionKeys).Refusal).To(HaveSuffix("remove the argument encryption-provider-config-automatic-reload first"))
	spec.ServerConfig.KubeAPIServer.ExtraArgs = []string{"v=2"}
	w.begin(model.EncryptionKeys)
	w.finishRounds(3)
}

// The tests write the files that RKE2's commands leave: enable puts identity last, and rotate-keys removes the other provider.
func TestPrepareTheKeysWithRKE2sCommands(t *testing.T) {
	for name, c := range map[string]struct {
		provider string
		before   []string
		advice   string
		rounds   int
	}{
		"encryption is off":        {aescbc, []string{identity, aescbc}, "run rke2 secrets-encrypt enable", 3},
		"two providers":            {secretbox, []string{secretbox, aescbc, identity}, "complete the change of the provider", 1},
		"the spec has another one": {secretbox, []string{aescbc, identity}, "change the provider with rke2 secrets-encrypt rotate-keys", 1},
	} {
		t.Run(name, func(t *testing.T) {
			w := newCallWorld(t, 1, c.provider)
			w.scope.ControlPlane.Spec.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{Provider: controlplanev1.SecretsEncryptionProvider(c.provider)}
			before, after := w.stored(), w.stored()
			before.providers = c.before
			w.datastore[firstToken] = before
			w.Expect(w.check(model.EncryptionKeys).Refusal).To(ContainSubstring(c.advice))
			w.datastore[firstToken] = after
			w.begin(model.EncryptionKeys)
			w.finishRounds(c.rounds)
			w.expectOnlyKey("key-1")
		})
	}
}

func TestTurnOnAdmissionPolicies(t *testing.T) {
	w := newCallWorld(t, 2, secretbox)
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "kube-apiserver-a", Labels: map[string]string{"tier": "control-plane", "component": "kube-apiserver"}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Args: []string{"--disable-admission-plugins=PodSecurity,ValidatingAdmissionPolicy"}}}},
	}
	w.Expect(w.workload.Create(t.Context(), pod)).To(Succeed())
	w.Expect(w.check(model.EncryptionKeys).Refusal).To(ContainSubstring("remove ValidatingAdmissionPolicy"))
	pod.Spec.Containers[0].Args = []string{"--disable-admission-plugins=PodSecurity"}
	w.Expect(w.workload.Update(t.Context(), pod)).To(Succeed())
	w.begin(model.EncryptionKeys)
	w.finishRounds(1)
	w.expectOnlyKey("key-1")
}

// RKE2's files have the full format and end with a newline. Without a token for agents, both files are the same.
func TestCopyTheTokenFromAServer(t *testing.T) {
	for what, file := range map[model.RotationSubject]string{model.Token: "server/token", model.EncryptionKeys: "server/token", model.Certificates: "server/agent-token"} {
		w := newCallWorld(t, 1, aescbc)
		w.editSecret("c-token", func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("wrong") })
		w.Expect(w.check(what).Possible.Reason).To(ContainSubstring("write the content of " + file))
		w.editSecret("c-token", func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("K10abc::server:" + firstToken + "\n") })
		w.begin(what)
		w.finishRounds(len(w.r.Calls))
	}
}

func TestWriteAKeptTokenAgain(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.begin(model.Token)
	token, name := w.kept(w.r.ToToken), secrets.KeptToken(w.r.ToToken)
	w.editSecret(name, func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte("typo") })
	w.call("a")
	w.Expect(w.state()).To(ContainSubstring("write the previous value to the Secret again"))
	w.editSecret(name, func(s *corev1.Secret) { s.Data[secrets.ValueKey] = []byte(token) })
	w.finishRounds(1)
	w.Expect(w.stored().password).To(Equal(token))
}

func TestDeleteAJoiningWorker(t *testing.T) {
	w := newWorkerWorld(t, model.Token)
	w.addWorkers("a")
	w.nameNode("a", "")
	m := w.machine("a")
	m.Spec.Bootstrap.DataSecretName = new("a")
	w.Expect(w.Management.Update(w.ctx, m.DeepCopy())).To(Succeed())
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(ContainSubstring("Machine a"))
	w.Expect(w.Management.Delete(w.ctx, m)).To(Succeed())
	w.Expect(w.workers.Problem(w.ctx, w.s, model.Token)).To(BeEmpty())
}
