package bootstrapdata

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

// Only the Machine has the record, as after a replacement of the control plane's object.
func TestChangeInPlaceKeepsThePrefixOfSnapshots(t *testing.T) {
	g := NewWithT(t)
	m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{
		Labels:      map[string]string{clusterv1.MachineControlPlaneLabel: ""},
		Annotations: map[string]string{desired.SnapshotPrefixAnnotation: "id-012345678-"},
	}}
	named := func(name string) desired.State {
		return stateOf(t, "server: {etcd: {backupConfig: {snapshotName: '"+name+"', s3: {endpoint: e, bucket: b}}}}")
	}
	for to, want := range map[string][]string{
		"nightly": {"server"},
		"daily":   {"server", "etcd-snapshot-name[id-012345678-daily]"},
		"":        {"server", "etcd-snapshot-name[id-012345678-etcd-snapshot]"},
	} {
		change, err := (&Renderer{}).Change(t.Context(), &Target{Machine: m, Cluster: &clusterv1.Cluster{}}, &controlplanev1.RKE2ControlPlane{}, named("nightly"), named(to))
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(outline(change)).To(Equal(want))
	}
}
