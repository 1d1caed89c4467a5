package connect

import (
	"net"
	"strconv"
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
	"github.com/drover-project/drover/test/support/loopback"
)

func TestMemberOfAMachineWithoutANode(t *testing.T) {
	g, host := NewWithT(t), loopback.Address().Addr().String()
	member, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(etcd.Port)))
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = member.Close() })
	s := serversAt(host)
	s.Machines["m-"+host].Status.NodeRef.Name = ""
	s.Machines.Insert(&clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: "new"}})
	routes := (&Session{connector: &Connector{}, scope: s}).routes()

	_, err = routes[0].Dial(t.Context(), etcd.MachineTarget("m-"+host))
	g.Expect(err).To(MatchError(etcd.ErrNoRoute), "no port-forward")
	conn, err := routes[1].Dial(t.Context(), etcd.MachineTarget("m-"+host))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(conn.RemoteAddr().String()).To(Equal(member.Addr().String()))
	g.Expect(conn.Close()).To(Succeed())

	access, err := etcd.NewPool(nil).Cluster("uid", etcdtest.NewCA(t, t.TempDir()), routes...)
	g.Expect(err).NotTo(HaveOccurred())
	_, err = access.Status(t.Context(), etcd.MachineTarget("new"))
	g.Expect(err).To(MatchError(etcd.ErrUnreachable))
	g.Expect(err).To(MatchError(MatchRegexp("^etcd of Machine new: .*the Machine has no IP address")))
}
