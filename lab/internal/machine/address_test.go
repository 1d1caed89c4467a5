package machine

import (
	"net"
	"testing"

	. "github.com/onsi/gomega"
	"github.com/vishvananda/netlink"
)

func TestVirtualAddressMoves(t *testing.T) {
	const ip = "10.77.0.200"
	g, m := NewWithT(t), newManager(t)
	for _, name := range []string{"m1", "m2"} {
		boot(t, m, name, userData)
	}
	expect(t, m, "m1", [][2]string{
		{"lab-address await-dropped " + ip + " >/dev/null; echo $?", "0"},
		{"timeout 0.5 lab-address await-taken " + ip + "; echo $?", "124"},
		{"lab-address take 10.77.0 2>&1", `lab-address: "10.77.0" is not an IPv4 address`},
		{"{ lab-address await-taken " + ip + " & lab-address take " + ip + " && wait $!; } >/dev/null; echo $?", "0"},
		{"timeout 0.5 lab-address await-dropped " + ip + "; echo $?", "124"},
	})
	conn, err := net.Dial("tcp", ip+":9345")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(conn.Close()).To(Succeed())
	neighbor := func() string {
		for _, n := range must(netlink.NeighList(m.network.bridge.Index, netlink.FAMILY_V4)) {
			if n.IP.String() == ip {
				return n.HardwareAddr.String()
			}
		}
		return ""
	}
	first := neighbor()
	g.Expect(first).NotTo(BeEmpty())
	shell(t, m, "m2", "lab-address take "+ip)
	g.Eventually(neighbor, deadline).ShouldNot(BeElementOf(first, ""), "the new holder announces the address")
}
