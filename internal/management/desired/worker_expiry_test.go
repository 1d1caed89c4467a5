package desired

import (
	"slices"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func TestWorkerCertificates(t *testing.T) {
	g := NewWithT(t)
	// worker is a Machine of a pool. Without a kubelet, the Machine has no status, as after a move.
	worker := func(name, kubelet, date string) (m clusterv1.Machine) {
		m.Name, m.Annotations = name, map[string]string{controlplanev1.WorkerCertificatesExpiryAnnotation: date}
		if kubelet != "" {
			m.Status.NodeRef.Name, m.Status.NodeInfo = name, &corev1.NodeSystemInfo{KubeletVersion: kubelet}
		}
		return m
	}
	const rke2 = "v1.36.3+rke2r1"
	machines := []clusterv1.Machine{worker("joining", "", ""), worker("virtual", "v1.36.3", "")}
	g.Expect(WorkerCertificates(machines)).To(BeNil())
	machines = append(machines,
		worker("later", rke2, "2027-01-01T00:00:00Z"), worker("moved", "", "2026-01-01T00:00:00Z"), worker("same", rke2, "2026-01-01T00:00:00Z"),
		worker("invalid", rke2, "soon"), worker("new", rke2, ""))
	for range 2 {
		got := WorkerCertificates(machines)
		g.Expect(got).To(And(HaveField("Machine", "moved"), HaveField("Unknown", int32(2)), HaveField("UnknownMachine", "invalid")))
		g.Expect(got.ExpireAt.Year()).To(Equal(2026))
		slices.Reverse(machines)
	}
}
