package apiproxy

import (
	"io"
	"net"
	"net/netip"
	"testing"

	. "github.com/onsi/gomega"
)

// server answers each byte with its name.
func server(t *testing.T, ip string, name byte) (net.Listener, netip.AddrPort) {
	listener, err := net.Listen("tcp", ip+":0")
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				for _, err := conn.Read([]byte{0}); err == nil; _, err = conn.Read([]byte{0}) {
					_, _ = conn.Write([]byte{name})
				}
				_ = conn.Close()
			}()
		}
	}()
	return listener, netip.MustParseAddrPort(listener.Addr().String())
}

// ask returns the name of the server behind a connection, "" if the connection has ended.
func ask(conn net.Conn) string {
	_, _ = conn.Write([]byte{0})
	name, _ := io.ReadAll(io.LimitReader(conn, 1))
	return string(name)
}

func TestPodsGoThroughAnotherServer(t *testing.T) {
	g := NewWithT(t)
	_, own := server(t, "127.0.0.1", 'a')
	secondListener, second := server(t, "127.0.0.2", 'b')
	thirdListener, third := server(t, "127.0.0.3", 'c')
	p := newProxy(func(e netip.AddrPort) bool { return e == own })
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = listener.Close() }()
	go func() { _ = p.serve(listener) }()
	connect := func() net.Conn {
		conn, err := net.Dial("tcp", listener.Addr().String())
		g.Expect(err).NotTo(HaveOccurred())
		t.Cleanup(func() { _ = conn.Close() })
		return conn
	}
	g.Expect(ask(connect())).To(BeEmpty(), "no endpoint")

	p.setEndpoints([]netip.AddrPort{own})
	alone := connect()
	g.Expect(ask(alone)).To(Equal("a"))

	p.setEndpoints([]netip.AddrPort{third, own, second})
	g.Expect(ask(alone)).To(BeEmpty(), "other servers have joined")
	through := connect()
	g.Expect(ask(through)).To(Equal("b"), "the oldest other server")

	p.setEndpoints([]netip.AddrPort{own, third})
	g.Expect(ask(through)).To(Equal("b"), "a connection outlives its endpoint")
	g.Expect(ask(connect())).To(Equal("c"))

	p.setEndpoints([]netip.AddrPort{own, second, third})
	g.Expect(secondListener.Close()).To(Succeed())
	g.Expect(thirdListener.Close()).To(Succeed())
	last := connect()
	g.Expect(ask(last)).To(Equal("a"), "no other server accepts")
	p.setEndpoints([]netip.AddrPort{own, second, third})
	g.Expect(ask(last)).To(Equal("a"), "no server is new")
}
