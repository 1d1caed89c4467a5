package rotation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// admission answers all creations and patches, which must be dry runs.
type admission struct {
	client.Client
	t      *testing.T
	answer func(client.Object) error
}

func (a admission) admit(o client.Object, dryRun []string) error {
	if !slices.Contains(dryRun, metav1.DryRunAll) {
		a.t.Errorf("%T %s is written", o, o.GetName())
	}
	return a.answer(o)
}

func (a admission) Create(_ context.Context, o client.Object, options ...client.CreateOption) error {
	return a.admit(o, new(client.CreateOptions).ApplyOptions(options).DryRun)
}

func (a admission) Patch(_ context.Context, o client.Object, _ client.Patch, options ...client.PatchOption) error {
	return a.admit(o, new(client.PatchOptions).ApplyOptions(options).DryRun)
}

// prepare moves a pending rotation to the step Prepare.
func (w *callWorld) prepare(what model.RotationSubject, calls ...model.Call) {
	w.scope.Operation.Record = &record.Record{Phase: record.Verified, Rotation: &record.Rotation{What: what, Calls: calls, Step: model.RotationPrepare}}
}

func TestRefusedLaterWriteDelaysTheStart(t *testing.T) {
	for _, c := range []struct {
		what         model.RotationSubject
		kind, object string
	}{
		{model.Token, "*v1.Secret", "Secret c-token"},
		{model.Token, "*v1beta2.RKE2ControlPlane", "RKE2ControlPlane cp"},
		{model.Token, "*v1.Node", "Node a in the workload cluster"},
		{model.Certificates, "*v1beta2.Machine", "Machine a"},
		{model.Certificates, "*v1beta2.RKE2Config", "RKE2Config of-b"},
		{model.EncryptionKeys, "*v1.ValidatingAdmissionPolicy", "a ValidatingAdmissionPolicy in the workload cluster"},
		{model.EncryptionKeys, "*v1.ValidatingAdmissionPolicyBinding", "a ValidatingAdmissionPolicyBinding in the workload cluster"},
	} {
		t.Run(c.object, func(t *testing.T) {
			w := newCallWorld(t, 2, secretbox)
			w.scope.ControlPlane.Name = "cp"
			w.scope.Configs = map[string]*bootstrapv1.RKE2Config{"b": {ObjectMeta: metav1.ObjectMeta{Name: "of-b"}}}
			var problem error
			answer := func(o client.Object) error {
				if fmt.Sprintf("%T", o) == c.kind {
					return problem
				}
				return nil
			}
			w.workload = admission{w.workload, t, answer}
			observer, calls := Observer{Caller: w.caller, DryRuns: admission{w.management, t, answer}}, w.check(c.what).Calls
			w.request(c.what)
			for range 2 {
				cause := "no"
				if c.kind == "*v1.Secret" {
					cause = firstToken
				}
				problem = apierrors.NewForbidden(schema.GroupResource{}, "", errors.New(cause))
				seen := observer.Observe(t.Context(), w.scope)
				w.Expect(seen).To(And(HaveField("Refusal", ""), HaveField("Possible.Known", true), HaveField("Possible.Value", false)))
				w.Expect(w.public(seen.Possible.Reason)).To(And(HavePrefix("the rotation has to write "+c.object+","), HaveSuffix(allowWrite)))

				problem = apierrors.NewInternalError(errors.New(cause))
				seen = observer.Observe(t.Context(), w.scope)
				w.Expect(seen.Possible.Known).To(BeFalse())
				w.Expect(w.public(seen.Possible.Reason)).To(ContainSubstring(c.object))

				problem = nil
				w.Expect(observer.Observe(t.Context(), w.scope)).To(And(HaveField("Possible.Value", true), HaveField("Calls", calls)))
				w.prepare(c.what, calls...)
			}
		})
	}
}

// withoutClusterAPI is an API server that has only the Secrets of the management cluster.
type withoutClusterAPI struct{ client.Client }

func (c withoutClusterAPI) Patch(ctx context.Context, o client.Object, p client.Patch, options ...client.PatchOption) error {
	if _, is := o.(*corev1.Secret); !is {
		return nil
	}
	return c.Client.Patch(ctx, o, p, options...)
}

func TestLaterWritesOnARealAPIServer(t *testing.T) {
	w := newGateWorld(t)
	ctx := workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: time.Minute, Call: time.Minute})
	w.Expect(w.workload.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "demo"}})).To(Succeed())
	token := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "c-token"}, Immutable: new(true),
		Data: map[string][]byte{secrets.ValueKey: []byte(firstToken), "other": []byte("stays")},
	}
	w.Expect(w.workload.Create(ctx, token.DeepCopy())).To(Succeed())
	observer := Observer{Caller: w.caller, DryRuns: withoutClusterAPI{w.workload}}
	observer.Caller.Live = w.workload
	problem := func() string { return w.public(observer.Observe(ctx, w.scope).Possible.Reason) }

	t.Log("the Secret becomes immutable while the hosts are prepared")
	w.request(model.Token)
	w.prepare(model.Token, model.ReplaceToken)
	w.Expect(problem()).To(And(ContainSubstring("Secret c-token"), HaveSuffix(makeMutable)))
	w.Expect(w.workload.Delete(ctx, token)).To(Succeed())
	token.Immutable = nil
	w.Expect(w.workload.Create(ctx, token)).To(Succeed())
	w.Expect(problem()).To(BeEmpty())

	t.Log("a policy protects the value")
	object := metav1.ObjectMeta{Name: "protect"}
	policy := gatePolicy(object, "")
	policy.Spec.Validations = []admissionv1.Validation{{Expression: "request.operation != 'UPDATE' || object.data == oldObject.data"}}
	w.Expect(errors.Join(w.workload.Create(ctx, policy), w.workload.Create(ctx, gateBinding(object)))).To(Succeed())
	w.Eventually(problem, 5*time.Minute, gatePoll).Should(And(ContainSubstring("Secret c-token"), HaveSuffix(allowWrite)))
	w.Expect(errors.Join(w.workload.Delete(ctx, policy), w.workload.Delete(ctx, gateBinding(object)))).To(Succeed())
	w.Eventually(problem, 5*time.Minute, gatePoll).Should(BeEmpty())

	t.Log("nothing is written")
	w.request(model.EncryptionKeys)
	w.Expect(problem()).To(BeEmpty())
	all := &corev1.SecretList{}
	w.Expect(w.workload.List(ctx, all, client.InNamespace("demo"))).To(Succeed())
	w.Expect(all.Items).To(ConsistOf(HaveField("ResourceVersion", token.ResourceVersion)))
	w.Expect(w.parts()).To(BeZero())
	w.Expect(w.node("a").Labels).NotTo(HaveKey(corev1.LabelNodeExcludeBalancers))
}
