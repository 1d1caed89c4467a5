package act_test

import (
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/clustertest"
)

// startedRotation creates what is left of a started rotation after a user has deleted its RKE2Rotation.
func (f *fixture) startedRotation(what model.RotationSubject, call model.Call) {
	s := f.Scope()
	rec := &record.Record{Kind: record.Rotations, Source: string(what), Phase: record.Started, Rotation: &record.Rotation{
		ID: "id", What: what, Calls: []model.Call{call}, Step: model.RotationCall, OutageAccepted: true,
	}}
	_, err := rec.Save(f.t.Context(), f.Management, s.Cluster, "audit")
	f.Expect(err).NotTo(HaveOccurred())
	metav1.SetMetaDataAnnotation(&s.ControlPlane.ObjectMeta, controlplanev1.RotationAnnotation, "audit")
	f.Expect(f.Management.Update(f.t.Context(), s.ControlPlane)).To(Succeed())
}

func TestStartedRotationThatWouldBlockDroverEnds(t *testing.T) {
	f := setUp(t, 2, 0)
	f.startedRotation(model.EncryptionKeys, model.ReplaceKey)
	f.Expect(f.observe().Rotation.Refusal).To(BeEmpty())
	s := f.Scope()
	own, err := secrets.LookupCA(t.Context(), f.Management, s.ClusterKey(), secrets.ServerCA)
	f.Expect(err).NotTo(HaveOccurred())
	seen, err := observe.New(observe.Options{Client: f.Management, Live: f.Management, Connector: f.Connector(), ManagementCA: own.Cert}).Observe(t.Context(), s)
	f.Expect(err).NotTo(HaveOccurred())
	action := plan.Decide(seen).Action
	f.Expect(action).To(HaveField("Why", ContainSubstring("its own management cluster")))
	f.Expect(f.actor.Do(t.Context(), s, seen, action)).To(Succeed())
	f.Expect(f.observe().Rotation).To(BeNil())
	f.Expect(record.Rotations.Running(f.Scope().ControlPlane)).To(BeEmpty())
}

func TestObservationTriesTheLaterWritesOfARotation(t *testing.T) {
	f := setUp(t, 1, 0)
	f.rotation(controlplanev1.RotateCertificates)
	f.Calls = func(_ string, o client.Object) error {
		if _, is := o.(*controlplanev1.RKE2ControlPlane); is {
			return apierrors.NewForbidden(schema.GroupResource{}, o.GetName(), errors.New("frozen"))
		}
		return nil
	}
	seen, err := observe.New(observe.Options{Client: f.Management, Live: f.Management, DryRuns: f.Management, Connector: f.Connector()}).Observe(t.Context(), f.Scope())
	f.Expect(err).NotTo(HaveOccurred())
	f.Expect(seen.Rotation.Possible.Reason).To(And(ContainSubstring("has to write RKE2ControlPlane"), ContainSubstring("frozen")))
}

func TestGiveUpARotationWithoutARecord(t *testing.T) {
	f := setUp(t, 1, 0)
	f.startedRotation(model.Token, model.ReplaceToken)
	rec := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: record.Rotations.SecretName("audit")}}
	f.Expect(f.Management.Delete(t.Context(), rec)).To(Succeed())
	f.Expect(f.observe().Rotation.Possible.Reason).To(ContainSubstring("remove the annotation " + controlplanev1.RotationAnnotation))
	cp := f.Scope().ControlPlane
	delete(cp.Annotations, controlplanev1.RotationAnnotation)
	f.Expect(f.Management.Update(t.Context(), cp)).To(Succeed())
	next := f.rotation(controlplanev1.RotateCertificates)
	f.Expect(f.observe().Rotation).To(And(HaveField("Name", next.Name), HaveField("Started", false), HaveField("Possible.Value", true)))
}
