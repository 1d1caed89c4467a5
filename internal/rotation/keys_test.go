package rotation

import (
	"fmt"
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/need"
)

var classicCalls = []model.Call{model.AddKey, model.UseKey, model.Reencrypt}

func (w *callWorld) expectOnlyKey(name string) {
	w.t.Helper()
	w.Expect(w.stored().keys).To(Equal([]string{name}))
	w.Expect(w.inUse).To(Equal(map[string]bool{name: true}))
}

// After each fault, Drover either goes on, or names a way out that works. No call has an effect twice.
func TestKeysWithAFaultAtEachWrite(t *testing.T) {
	need.Time(t)
	const restart = "restart RKE2"
	for _, c := range []struct {
		round       int
		fault, stop string
	}{
		{0, "", ""},
		{0, "key file", ""}, {0, "Node prepare", restart}, {0, "save", ""}, {0, "answer", ""},
		{1, "key file", ""}, {1, "Node rotate", restart}, {1, "save", ""}, {1, "answer", ""},
		{2, "Node reencrypt_active", ""}, {2, "Secret", ""}, {2, "key file", restart}, {2, "Node reencrypt_finished", restart}, {2, "save", ""}, {2, "answer", ""},
	} {
		for _, servers := range []int{1, 3} {
			t.Run(fmt.Sprint(classicCalls[c.round], ", ", c.fault, ", ", servers), func(t *testing.T) {
				w := newCallWorld(t, servers, aescbc)
				w.begin(model.EncryptionKeys)
				w.Expect(w.r.Calls).To(Equal(classicCalls))
				w.finishRounds(c.round)
				if c.fault != "" {
					w.faults[c.fault] = 1
				}
				added := 1
				if c.stop != "" {
					w.Expect(w.settle()).To(And(ContainSubstring(c.stop), ContainSubstring("Machine a"), ContainSubstring(removeKeyFiles)))
					w.servers["a"].restartWithoutKeyFiles()
					if c.round == 0 {
						added = 2 // the first key has never left the server
					}
				}
				w.finishRounds(3)
				w.Expect(w.faults[c.fault]).To(BeZero())
				w.expectOnlyKey(fmt.Sprint("key-", added))
			})
		}
	}
}

func TestSecretboxWithAFaultAtEachWrite(t *testing.T) {
	for _, fault := range []string{"none", "Node reencrypt_active", "save", "answer"} {
		for _, servers := range []int{1, 3} {
			t.Run(fmt.Sprint(fault, ", ", servers), func(t *testing.T) {
				w := newCallWorld(t, servers, secretbox)
				// The second rotation begins in the stage in which it ends.
				for _, key := range []string{"key-1", "key-2"} {
					w.begin(model.EncryptionKeys)
					w.Expect(w.r.Calls).To(Equal([]model.Call{model.ReplaceKey}))
					w.faults[fault] = 1
					w.finishRounds(1)
					w.expectOnlyKey(key)
				}
			})
		}
	}
}

// The manager has crashed after the request, or has acted on an old observation.
func TestRepeatedCallHasNoEffect(t *testing.T) {
	for _, provider := range []string{aescbc, secretbox} {
		w := newCallWorld(t, 3, provider)
		w.begin(model.EncryptionKeys)
		for round := range w.r.Calls {
			w.faults["answer"] = 1
			for _, machine := range []string{"a", "a", "b"} {
				w.call(machine)
			}
			_ = w.servers["a"].endPass()
			w.call("a")
			w.finishRounds(round + 1)
		}
		w.expectOnlyKey("key-1")
	}
}

func TestEventOfAnEarlierPassIsNoEvidence(t *testing.T) {
	w := newCallWorld(t, 3, aescbc)
	w.begin(model.EncryptionKeys)
	w.finishRounds(2)
	w.secretError = "webhook denied " + hidden
	for range 3 {
		w.faults["Secret"] = 1
		w.call("a")
		w.Expect(w.state()).To(HavePrefix("Running"))
		w.Expect(w.servers["a"].endPass()).NotTo(Succeed())
		w.Expect(w.state()).To(HavePrefix("Failed: the server a could not write a Secret (see the Event SecretsUpdateError"))
	}
	t.Log("the manager crashes between its writes")
	w.show("a", w.stored().stage)
	w.call("a")
	w.Expect(w.state()).To(HavePrefix("Running"))

	t.Log("RKE2 stops during the pass, and starts again")
	w.servers["a"].down = true
	w.Expect(w.state()).To(And(HavePrefix("Unknown"), ContainSubstring("restart RKE2, or delete the Machine")))
	w.servers["a"].down = false
	w.servers["a"].restart()
	w.Expect(w.state()).To(Equal("Failed: RKE2 has stopped before the end of the work"))
	w.finishRounds(3)
	w.expectOnlyKey("key-1")
}

func TestFailedPassOfSecretbox(t *testing.T) {
	w := newCallWorld(t, 3, secretbox)
	w.begin(model.EncryptionKeys)
	w.faults["Secret"] = 1
	w.Expect(w.settle()).To(And(HavePrefix("Unknown"), ContainSubstring("a Secret was deleted meanwhile"), ContainSubstring("do not restart RKE2"), ContainSubstring("start-HASH")))
	w.call("a")
	w.Expect(w.added).To(Equal(1))

	t.Log("the user follows the message")
	for name := range w.servers {
		w.show(name, w.servers["a"].disk.state("start"))
	}
	w.Expect(w.state()).To(And(HavePrefix("Unknown"), ContainSubstring("do not restart")))
	w.Expect(w.servers["a"].changeKeys("rotate_keys")).To(Succeed())
	w.finishRounds(1)
	w.Expect(w.stored().keys).To(Equal([]string{"key-2", "key-1"}))
}

func TestServerWithTheOnlyCopyOfTheKey(t *testing.T) {
	w := newCallWorld(t, 3, secretbox)
	w.begin(model.EncryptionKeys)
	w.faults["Secret"] = 1
	w.call("a")
	w.show("a", w.stored().stage)
	w.Expect(w.state()).To(And(HavePrefix("Unknown"), ContainSubstring("keep a copy of the file")))
	delete(w.scope.Machines, "a")
	w.Expect(w.workload.Delete(t.Context(), w.node("a"))).To(Succeed())
	w.Expect(w.state()).To(HavePrefix("Unknown: Machine a is gone"))
}

// A supervisor that can't read the datastore serves its own disk.
func TestDiskOfTheCalledServerIsNoProof(t *testing.T) {
	w := newCallWorld(t, 3, secretbox)
	w.begin(model.EncryptionKeys)
	w.faults["save"] = 1
	w.call("a")
	w.servers["a"].noDatastore = true
	w.Expect(w.state()).To(HavePrefix("Failed: the server has not written its new keys"))
	w.servers["b"].down, w.servers["c"].down = true, true
	w.Expect(w.state()).To(HavePrefix("Unknown"))
}

// The stage after Reencrypt is also the stage before a rotation. Saving the files of such a server would lose the new key.
func TestServerThatIsBehindIsNotSaved(t *testing.T) {
	w := newCallWorld(t, 3, aescbc)
	before := w.stored()
	w.begin(model.EncryptionKeys)
	w.finishRounds(2)
	w.servers["c"].disk = before
	w.show("c", before.state("reencrypt_finished"))
	w.call("a")
	w.Expect(w.state()).To(HavePrefix("Unknown: Machine c has other encryption keys"))
	w.Expect(w.stored().keys).To(Equal([]string{"key-1", "first"}))
}

func TestNoCallWhileAServerLacksTheKeys(t *testing.T) {
	for _, round := range []int{1, 2} {
		w := newCallWorld(t, 3, aescbc)
		w.begin(model.EncryptionKeys)
		w.finishRounds(round - 1)
		before := w.shown("c")
		w.finishRounds(round)
		stored := w.stored()
		for state, want := range map[string]string{before: "Machine c has other encryption keys", "": "Machine c has no Node with the annotation"} {
			w.show("c", state)
			w.Expect(w.state()).To(HavePrefix("Unknown: " + want))
			w.call("a")
			w.Expect(w.r.Attempt.Failure).To(HavePrefix(want))
		}
		w.servers["c"].restart()
		w.addNode("former")
		w.show("former", before)
		w.Expect(w.state()).To(And(HavePrefix("Unknown: Node former"), HaveSuffix("delete the Node")))
		w.Expect(w.stored()).To(Equal(stored))
	}
}

// A server gets its keys from another supervisor, which may answer from its disk. The host then proves the wrong file.
func TestServerThatComesBackWithPreviousKeys(t *testing.T) {
	w := newCallWorld(t, 3, aescbc)
	w.begin(model.EncryptionKeys)
	w.finishRounds(1)
	w.Expect(w.settle()).To(Equal("Done: "))
	writer, lagging := Writer{Caller: w.caller}, w.shown("b")
	w.servers["b"].restart()
	w.show("b", lagging) // only the Node is behind
	w.r.Step, w.r.Servers = model.RotationRestart, []string{"a", "b"}
	for _, m := range w.scope.Machines {
		m.Annotations = map[string]string{controlplanev1.RotatedAnnotation: w.r.Mark()}
		w.Expect(w.management.Create(t.Context(), m)).To(Succeed())
	}
	w.scope.Operation.Name = "audit"
	advance := func() error {
		return writer.Advance(t.Context(), w.scope, model.AdvanceRotation{Step: model.RotationPrepare, Round: 2}, nil)
	}
	due := func() []string {
		return slices.DeleteFunc(w.scope.Names(), func(name string) bool {
			m := &clusterv1.Machine{}
			w.Expect(w.management.Get(t.Context(), client.ObjectKey{Name: name}, m)).To(Succeed())
			return !w.scope.Operation.Rotating().IsDue(name, m.Annotations[controlplanev1.RotatedAnnotation])
		})
	}
	w.Expect(advance()).To(Succeed())
	w.Expect(w.scope.Operation.Rotating().Round).To(Equal(1))
	w.Expect(due()).To(ConsistOf("c"))

	t.Log("there is no third restart")
	w.Expect(advance()).To(MatchError(And(ContainSubstring("Machine c"), ContainSubstring("pause the Cluster"))))
	w.servers["c"].restart()
	w.Expect(advance()).To(Succeed())
	w.Expect(w.scope.Operation.Rotating()).To(And(HaveField("Round", 2), HaveField("Repeated", BeEmpty())))
}

func TestRotationThatHasBegunEarlier(t *testing.T) {
	for done, rest := range [][]model.Call{{model.NoCall, model.UseKey, model.Reencrypt}, {model.NoCall, model.Reencrypt}, {model.NoCall}} {
		for _, restarted := range []bool{false, true} {
			w := newCallWorld(t, 3, aescbc)
			w.begin(model.EncryptionKeys)
			w.finishRounds(done)
			w.Expect(w.settle()).To(Equal("Done: "))
			want := slices.Concat(rest, classicCalls)
			if restarted {
				w.finishRounds(done + 1)
				if done == 2 {
					want = classicCalls
				}
			}
			w.begin(model.EncryptionKeys)
			w.Expect(w.r.Calls).To(Equal(want))
			w.finishRounds(len(want))
			w.expectOnlyKey("key-2")
		}
	}
}

func TestKeysChangedByHand(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.begin(model.EncryptionKeys)
	w.Expect(w.servers["a"].changeKeys("prepare")).To(Succeed())
	w.Expect(w.caller.Begin(t.Context(), w.scope, &record.Rotation{What: model.EncryptionKeys, Calls: classicCalls})).To(MatchError(ContainSubstring("have changed")))
	w.Expect(w.servers["a"].changeKeys("rotate")).To(Succeed())
	w.Expect(w.state()).To(HavePrefix("Unknown: the encryption keys were changed outside"))
}

func TestKeysAreRefused(t *testing.T) {
	type spec = controlplanev1.RKE2ControlPlaneSpec
	for want, change := range map[string]func(*callWorld, *spec, *sharedFiles){
		"encryption of Secrets is off":    func(_ *callWorld, _ *spec, f *sharedFiles) { f.providers = []string{identity, aescbc} },
		"Secrets is off":                  func(_ *callWorld, _ *spec, f *sharedFiles) { f.providers, f.stage = nil, "" },
		"both aescbc and secretbox":       func(_ *callWorld, _ *spec, f *sharedFiles) { f.providers = []string{secretbox, aescbc, identity} },
		"not a file that RKE2 can rotate": func(_ *callWorld, _ *spec, f *sharedFiles) { f.providers = []string{"kms", identity} },
		"and then identity":               func(_ *callWorld, _ *spec, f *sharedFiles) { f.providers = []string{aescbc} },
		`stage "reencrypt_request"`:       func(_ *callWorld, _ *spec, f *sharedFiles) { f.stage = f.state("reencrypt_request") },
		"v1.31.6+rke2r1 does not report":  func(_ *callWorld, s *spec, _ *sharedFiles) { s.Version = "v1.31.6+rke2r1" },
		"an external datastore": func(_ *callWorld, s *spec, _ *sharedFiles) {
			s.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{}
		},
		"spec.files contains": func(_ *callWorld, s *spec, _ *sharedFiles) { s.Files = []bootstrapv1.File{{Path: "/data/" + keyFile}} },
		"secretsEncryption.provider is secretbox": func(_ *callWorld, s *spec, _ *sharedFiles) {
			s.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{Provider: secretbox}
		},
		"does not load new keys": func(_ *callWorld, s *spec, _ *sharedFiles) {
			s.ServerConfig.KubeAPIServer = &bootstrapv1.ComponentConfig{ExtraArgs: []string{"encryption-provider-config-automatic-reload=false"}}
		},
		"its own argument": func(w *callWorld, _ *spec, _ *sharedFiles) { w.addAPIServer("/etc/own.yaml") },
	} {
		t.Run(want, func(t *testing.T) {
			w := newCallWorld(t, 1, aescbc)
			files := w.stored()
			change(w, &w.scope.ControlPlane.Spec, &files)
			w.datastore[firstToken] = files
			w.Expect(w.check(model.EncryptionKeys)).To(And(HaveField("Refusal", ContainSubstring(want)), HaveField("Calls", BeEmpty()), HaveField("Possible.Value", false)))
		})
	}
}

func (w *callWorld) addAPIServer(config string) {
	w.Expect(w.workload.Create(w.t.Context(), &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "kube-apiserver-a", Labels: map[string]string{"tier": "control-plane", "component": "kube-apiserver"}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Args: []string{"--encryption-provider-config=" + config}}}},
	})).To(Succeed())
}

func TestKeysWaitWithoutARefusal(t *testing.T) {
	for want, change := range map[string]func(*callWorld){
		"Node former is a server without a Machine": func(w *callWorld) { w.addNode("former"); w.show("former", w.shown("a")) },
		"Machine b encrypts all Secrets again":      func(w *callWorld) { w.show("b", "reencrypt_active-0") },
		"Machine b has other encryption keys":       func(w *callWorld) { w.show("b", "prepare-0") },
		"connection refused":                        func(w *callWorld) { w.servers["a"].down, w.servers["b"].down = true, true },
	} {
		w := newCallWorld(t, 2, aescbc)
		w.addAPIServer("/data/" + keyFile)
		w.Expect(w.check(model.EncryptionKeys).Calls).To(Equal(classicCalls))
		w.Expect(w.requests).To(Equal(1))
		change(w)
		w.Expect(w.check(model.EncryptionKeys)).To(And(HaveField("Refusal", ""), HaveField("Possible.Value", false), HaveField("Possible.Reason", ContainSubstring(want))))
	}
}
