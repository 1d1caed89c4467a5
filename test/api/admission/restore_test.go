package admission_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
)

// The served webhook admits a lower version once a restore has verified data of that version.
func TestVersionOfARestoreIsAdmitted(t *testing.T) {
	const data = "v1.34.3+rke2r1"
	g, namespace := NewWithT(t), space(t, nil)
	cluster := &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "c", UID: "c"}}
	cp := parse(t, namespace, controlPlane)
	cp.SetLabels(map[string]string{clusterv1.ClusterNameLabel: cluster.Name})
	g.Expect(kube.Create(t.Context(), cp)).To(Succeed())
	restore := &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "back"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: cluster.Name, Source: controlplanev1.RestoreSource{File: "a"}},
	}
	g.Expect(kube.Create(t.Context(), restore)).To(Succeed())
	set(t, cp, data, "spec", "version")
	refused(t, kube.Update(t.Context(), cp, client.DryRunAll), "a downgrade from v1.35.3+rke2r1 is not supported")

	rec := &record.Record{Source: "file:a", Request: restore.UID, Phase: record.Verified, Data: record.Data{Version: data}}
	g.Expect(rec.Save(t.Context(), kube, cluster, restore.Name)).Error().NotTo(HaveOccurred())
	g.Expect(kube.Update(t.Context(), cp)).To(Succeed())
}
