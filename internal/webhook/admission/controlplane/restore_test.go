package controlplane_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/webhook/admission/controlplane"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
	"github.com/drover-project/drover/test/support/clustertest"
)

// A lower version is admitted only as long as a restore has data of that version.
func TestVersionOfARestore(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	const data = "v1.34.2+rke2r1"
	stored := w.ControlPlane
	stored.Annotations, stored.Status.Version = map[string]string{controlplanev1.InitializedAnnotation: "true"}, clustertest.Version
	set := func(version string) finding.List {
		object := stored.DeepCopy()
		object.Spec.Version = version
		return controlplane.ValidateWithRestore(w.Management, stored, object, nil)
	}
	w.Create(w.Management, &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "back", UID: "back"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: "c", Source: controlplanev1.RestoreSource{File: "a"}},
	})
	g.Expect(set(data).Errors.ToAggregate()).To(MatchError(ContainSubstring("spec.restoreVersion")))

	rec := &record.Record{Source: "file:a", Request: "back", Phase: record.Verified, Data: record.Data{Version: data}}
	g.Expect(rec.Save(t.Context(), w.Management, w.Cluster, "back")).Error().NotTo(HaveOccurred())
	g.Expect(set(data).Errors).To(BeEmpty())
	g.Expect(set(data).Warnings).To(ContainElement(ContainSubstring("set the version back")))
	g.Expect(set("v1.35.1+rke2r1").Errors).NotTo(BeEmpty())

	rec.Phase = record.Refused
	g.Expect(rec.Save(t.Context(), w.Management, w.Cluster, "back")).Error().NotTo(HaveOccurred())
	g.Expect(set(data).Errors).NotTo(BeEmpty())
	stored.Spec.Version = data
	g.Expect(set(clustertest.Version).Errors).To(BeEmpty(), "the version of the servers can be set back, although that skips a minor version")
}
