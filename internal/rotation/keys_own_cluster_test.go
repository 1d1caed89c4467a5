package rotation

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// request makes a pending rotation the current operation of a cluster whose workers have their own token.
func (w *callWorld) request(what model.RotationSubject) {
	w.scope.ControlPlane.Spec.Replicas = new(int32(len(w.servers)))
	metav1.SetMetaDataAnnotation(&w.scope.ControlPlane.ObjectMeta, controlplanev1.FirstServerByAnnotation, controlplanev1.FirstServerByDrover)
	object := &controlplanev1.RKE2Rotation{Spec: controlplanev1.RKE2RotationSpec{What: controlplanev1.RotationSubject(what)}}
	w.scope.Operation = &record.Operation{Kind: record.Rotations, Name: "audit", Request: record.RequestOf(object)}
}

func TestOwnManagementClusterRefusesOnlyTheGate(t *testing.T) {
	for _, c := range []struct {
		provider          string
		servers, replicas int
		own, refused      bool
	}{
		{secretbox, 3, 3, true, true}, {secretbox, 2, 2, true, true}, {secretbox, 1, 3, true, true},
		{secretbox, 1, 1, true, false}, {secretbox, 2, 1, true, false}, {aescbc, 3, 3, true, false}, {secretbox, 3, 3, false, false},
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			w := newCallWorld(t, c.servers, c.provider)
			observer, calls := Observer{Caller: w.caller, ManagesItself: c.own}, w.check(model.EncryptionKeys).Calls
			w.request(model.EncryptionKeys)
			w.scope.ControlPlane.Spec.Replicas = new(int32(c.replicas))
			for _, rec := range []*record.Record{nil, {Phase: record.Verified, Rotation: &record.Rotation{Calls: calls, Step: model.RotationPrepare}}} {
				w.scope.Operation.Record = rec
				seen := observer.Observe(t.Context(), w.scope)
				w.Expect(strings.Contains(seen.Refusal, "its own management cluster")).To(Equal(c.refused), seen.Refusal)
				w.Expect(seen.Possible.Value).To(Equal(!c.refused))
			}
		})
	}
}

func TestRotationIsNotRefusedAfterAnAttempt(t *testing.T) {
	w := newCallWorld(t, 3, secretbox)
	w.request(model.EncryptionKeys)
	w.begin(model.EncryptionKeys)
	w.faults["save"] = 1
	w.call("a")
	w.Expect(Observer{Caller: w.caller, ManagesItself: true}.Observe(t.Context(), w.scope).Refusal).To(BeEmpty())
	w.Expect(Writer{Caller: w.caller}.Refuse(t.Context(), w.scope, "late")).To(MatchError(ErrOtherStep))
}

// The record and the gate are in the same API server.
func TestGateInTheOwnManagementCluster(t *testing.T) {
	w := newGateWorld(t)
	ctx := workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: time.Minute, Call: time.Minute})
	w.Expect(w.workload.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "demo"}})).To(Succeed())
	w.scope.Cluster.UID, w.scope.Operation.Stored, w.scope.ControlPlane.ResourceVersion = "c", nil, "1"
	w.writer.Caller.Client, w.writer.Caller.Live = withoutClusterAPI{w.workload}, w.workload
	w.Expect(w.writer.save(ctx, w.scope, *w.r)).To(Succeed())
	expectWritable := func() {
		w.Expect(w.parts()).To(BeZero())
		w.Eventually(func() error { return w.workload.Create(ctx, systemSecret("new"), client.DryRunAll) }, 5*time.Minute, gatePoll).Should(Succeed())
	}

	t.Log("the cluster is not recognized, and the attempt can't be saved")
	_, err := w.writer.Call(ctx, w.scope, model.CallSupervisor{Machine: "a", Call: model.ReplaceKey})
	var refusal *apierrors.StatusError
	w.Expect(errors.As(err, &refusal)).To(BeTrue())
	w.Expect(refusal).To(MatchError(ContainSubstring("Secrets are read-only")))
	expectWritable()

	t.Log("a user runs the command that removes the gate")
	w.Expect(w.caller.closeGate(ctx, w.scope, w.r)).To(Succeed())
	selector, err := labels.Parse(openGateByHand[strings.LastIndex(openGateByHand, " "):])
	w.Expect(err).NotTo(HaveOccurred())
	for _, kind := range []client.Object{&admissionv1.ValidatingAdmissionPolicyBinding{}, &admissionv1.ValidatingAdmissionPolicy{}} {
		w.Expect(w.workload.DeleteAllOf(ctx, kind, client.MatchingLabelsSelector{Selector: selector})).To(Succeed())
	}
	expectWritable()

	t.Log("an earlier release has left the gate closed")
	w.Expect(w.caller.closeGate(ctx, w.scope, w.r)).To(Succeed())
	why := Observer{Caller: w.caller, ManagesItself: true}.Observe(ctx, w.scope).Refusal
	w.Expect(why).To(ContainSubstring("its own management cluster"))
	w.Eventually(func() error { return w.writer.Refuse(ctx, w.scope, why) }, 5*time.Minute, gatePoll).Should(Succeed())
	expectWritable()
	w.Expect(record.Rotations.Lookup(ctx, w.workload, client.ObjectKey{Namespace: "demo", Name: "audit"})).To(And(HaveField("Phase", record.Refused), HaveField("Why", why)))
	w.Expect(record.Rotations.Running(w.scope.ControlPlane)).To(BeEmpty())
	w.expectOnlyKey("first")
}
