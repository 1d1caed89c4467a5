package rotation

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/types"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/supervisor"
	"github.com/drover-project/drover/test/support/apiserver"
)

// gateWorld is a callWorld with a real API server, before the call ReplaceKey.
type gateWorld struct {
	*callWorld
	config *rest.Config
	writer Writer
	// apiServers contains the address of each Machine's API server.
	apiServers map[string]string
}

func (w *gateWorld) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return w.config, nil
}

func newGateWorld(t *testing.T) *gateWorld {
	w := &gateWorld{callWorld: newCallWorld(t, 3, secretbox), config: rest.CopyConfig(apiserver.Start(t, apiserver.Options{}).Config), apiServers: map[string]string{}}
	w.config.Insecure, w.config.CAData = true, nil // the test replaces one API server
	w.workload = w.as("")
	for name, server := range w.servers {
		w.addNode(name)
		server.restart()
		w.apiServers[name] = strings.Trim(strings.TrimPrefix(w.config.Host, "https://"), "/")
	}
	w.caller.Connector.Clusters = workload.New(w)
	w.caller.Connector.APIServerRoutes = func(machine string) []supervisor.Route {
		address := w.apiServers[machine]
		return []supervisor.Route{func(ctx context.Context) (net.Conn, error) { return (&net.Dialer{}).DialContext(ctx, "tcp", address) }}
	}
	w.begin(model.EncryptionKeys)
	w.r.ID, w.scope.Operation.Name, w.scope.Operation.Record.Source = "id", "audit", string(model.EncryptionKeys)
	w.scope.ControlPlane.Annotations = map[string]string{controlplanev1.RotationAnnotation: "audit"}
	w.writer = Writer{Caller: w.caller, Workers: &Workers{}}
	w.Expect(w.writer.save(t.Context(), w.scope, *w.r)).To(Succeed())
	return w
}

func (w *gateWorld) as(user string) client.Client {
	config := rest.CopyConfig(w.config)
	if user != "" {
		config.Impersonate = rest.ImpersonationConfig{UserName: user, Groups: []string{"system:masters"}}
	}
	c, err := client.New(config, client.Options{})
	w.Expect(err).NotTo(HaveOccurred())
	return c
}

// parts returns the number of policies and bindings.
func (w *gateWorld) parts() int {
	policies, bindings := &admissionv1.ValidatingAdmissionPolicyList{}, &admissionv1.ValidatingAdmissionPolicyBindingList{}
	w.Expect(w.workload.List(w.t.Context(), policies)).To(Succeed())
	w.Expect(w.workload.List(w.t.Context(), bindings)).To(Succeed())
	return len(policies.Items) + len(bindings.Items)
}

// callWithoutProof calls while the API server of Machine c accepts each Secret.
func (w *gateWorld) callWithoutProof(ctx context.Context) {
	ctx, giveUp := context.WithCancel(ctx)
	defer giveUp()
	var requests atomic.Int32
	lax := httptest.NewTLSServer(http.HandlerFunc(func(out http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) == 3 {
			giveUp()
		}
		out.Header().Set("Content-Type", "application/json")
		_, _ = out.Write([]byte(`{"apiVersion":"v1","kind":"Secret"}`))
	}))
	defer lax.Close()
	w.apiServers["c"] = lax.Listener.Addr().String()
	_, err := w.writer.Call(ctx, w.scope, model.CallSupervisor{Machine: "a", Call: model.ReplaceKey})
	w.Expect(err).To(MatchError(ContainSubstring("Machine c: the ValidatingAdmissionPolicy has no effect")))
	w.Expect(w.added).To(BeZero())
	w.apiServers["c"] = w.apiServers["a"]
}

func systemSecret(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: name}, Data: map[string][]byte{"k": []byte("v")}}
}

func (w *gateWorld) expectReadOnly(ctx context.Context) {
	refused, rke2 := MatchError(ContainSubstring("rotation audit")), w.as("system:rke2-supervisor")
	update := func(c client.Client, name string, change func(*corev1.Secret)) error {
		secret := &corev1.Secret{}
		w.Expect(c.Get(ctx, client.ObjectKey{Namespace: "kube-system", Name: name}, secret)).To(Succeed())
		change(secret)
		return c.Update(ctx, secret)
	}
	label := func(s *corev1.Secret) { s.Labels = map[string]string{"by": "webhook"} }
	w.Expect(update(w.workload, "full", label)).To(refused)
	for _, c := range []client.Client{w.workload, rke2} {
		w.Expect(c.Create(ctx, systemSecret("new"))).To(refused)
		w.Expect(c.Delete(ctx, systemSecret("full"))).To(refused)
		for _, name := range []string{"full", "empty"} {
			w.Expect(update(c, name, func(*corev1.Secret) {})).To(Succeed())
			w.Expect(update(c, name, func(s *corev1.Secret) { s.Data = map[string][]byte{"k": []byte("w")} })).To(refused)
			w.Expect(update(c, name, func(s *corev1.Secret) {
				s.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "Node", Name: "a", UID: "a"}}
			})).To(refused)
		}
	}
	w.Expect(update(rke2, "full", label)).To(Succeed())
	w.Expect(update(rke2, "empty", label)).To(Succeed())
}

func TestSecretsAreReadOnlyWhileAServerHasThePreviousKey(t *testing.T) {
	w := newGateWorld(t)
	ctx := workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: time.Minute, Call: time.Minute})
	advance := func(step model.RotationStep) {
		w.Expect(w.writer.Advance(ctx, w.scope, model.AdvanceRotation{Step: step}, nil)).To(Succeed())
		w.Expect(w.writer.Continue(ctx, w.scope)).To(Succeed())
	}
	empty := systemSecret("empty")
	empty.Data = nil
	for _, secret := range []*corev1.Secret{systemSecret("full"), empty} {
		w.Expect(w.workload.Create(ctx, secret)).To(Succeed())
	}

	t.Log("without the proof of one server, there is no attempt and no gate")
	w.callWithoutProof(ctx)
	w.Expect(w.scope.Operation.Rotating().Attempt).To(BeZero())
	w.Expect(w.parts()).To(BeZero())

	t.Log("the manager crashes twice before the attempt, and the planner steps back")
	for range 2 {
		_, err := w.caller.createGate(ctx, w.scope, w.r)
		w.Expect(err).NotTo(HaveOccurred())
	}
	w.Expect(w.parts()).To(Equal(2))
	advance(model.RotationPrepare)
	w.Expect(w.parts()).To(BeZero())
	advance(model.RotationCall)

	t.Log("after an attempt, the gate stays, also for a scope from before the attempt")
	call, before := model.CallSupervisor{Machine: "a", Call: model.ReplaceKey}, w.scope.Operation
	w.faults["Node reencrypt_active"] = 1
	w.Expect(w.writer.Call(ctx, w.scope, call)).NotTo(BeEmpty())
	before, w.scope.Operation = w.scope.Operation, before
	w.callWithoutProof(ctx)
	w.scope.Operation = before
	w.Expect(w.parts()).To(Equal(2))

	t.Log("the new key is saved while another API server is down")
	w.faults["save"] = 1
	w.Expect(w.writer.Call(ctx, w.scope, call)).NotTo(BeEmpty())
	w.apiServers["c"] = ""
	w.Expect(w.writer.Call(ctx, w.scope, call)).To(BeEmpty())
	w.expectOnlyKey("key-1")
	advance(model.RotationRestart)
	w.expectReadOnly(ctx)

	t.Log("the gate stays for a server that came back with the previous key")
	w.servers["b"].restart()
	w.Expect(w.management.Create(ctx, w.scope.Machines["c"])).To(Succeed())
	advance(model.RotationWorkers)
	w.Expect(w.scope.Operation.Rotating()).To(And(HaveField("Step", model.RotationRestart), HaveField("Repeated", ConsistOf("c"))))
	w.Expect(w.parts()).To(Equal(2))

	w.servers["c"].restart()
	advance(model.RotationWorkers)
	w.Expect(w.parts()).To(BeZero())
	w.Eventually(func() error { return w.workload.Create(ctx, systemSecret("new")) }, 5*time.Minute, gatePoll).Should(Succeed())
}

func TestSecretboxNeedsAdmissionPolicies(t *testing.T) {
	for servers, refusal := range map[int]types.GomegaMatcher{1: BeEmpty(), 2: ContainSubstring("disable-admission-plugins")} {
		w := newCallWorld(t, servers, secretbox)
		w.Expect(w.workload.Create(t.Context(), &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "kube-system", Name: "kube-apiserver-a", Labels: map[string]string{"tier": "control-plane", "component": "kube-apiserver"}},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Args: []string{"--disable-admission-plugins=PodSecurity,ValidatingAdmissionPolicy"}}}},
		})).To(Succeed())
		w.Expect(w.check(model.EncryptionKeys).Refusal).To(refusal)
	}
}
