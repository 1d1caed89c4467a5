package disk_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestTheDiskOfAServerOpensWithoutItsNode(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	node := w.AddServer(0).Status.NodeRef.Name
	g.Expect(w.Workload.Delete(t.Context(), clustertest.Node(node))).To(Succeed())
	d, err := disk.Opener{Live: w.Management, Cached: w.Management, Connector: w.Connector()}.Open(t.Context(), w.ControlPlane)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(d).To(And(HaveField("Node", node), HaveField("Former", BeNil())))
}
