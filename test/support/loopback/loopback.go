// Package loopback provides addresses for tests that no other process uses.
package loopback

import (
	"context"
	"net"
	"net/netip"
	"os"
	"strconv"
	"sync"
)

// The ports are below the range that the kernel assigns to clients (net.ipv4.ip_local_port_range), so that no outgoing
// connection uses them.
const (
	firstPort = 20000
	endOfPort = 32768
)

var (
	mu sync.Mutex
	// next is the port to try first. Every process begins at another one.
	next = os.Getpid() * 32 % (endOfPort - firstPort)
	// claims are kept until the process ends. Otherwise the garbage collector would close the sockets.
	claims []net.Listener
)

// Address returns an address that only this process uses: a host in 127.0.0.0/8 for this process, and a port that no
// other process gets, so that programs can also listen on all hosts. The address is reserved until the process ends,
// even if no program listens there.
//
// Port 0 is no alternative: the kernel returns a port that is free at this moment, and another process may use the port
// a moment later.
func Address() netip.AddrPort {
	mu.Lock()
	defer mu.Unlock()
	for range endOfPort - firstPort {
		port := uint16(firstPort + next)
		next = (next + 1) % (endOfPort - firstPort)
		if claimed := claim(port); claimed != nil {
			claims = append(claims, claimed)
			return netip.AddrPortFrom(host(), port)
		}
	}
	panic("every port for tests is in use")
}

// host returns an address with the process ID, of which Linux has at most 2^22.
func host() netip.Addr {
	pid := os.Getpid()
	return netip.AddrFrom4([4]byte{127, byte(64 + pid>>16&0x3f), byte(pid >> 8), byte(pid)})
}

// claim returns a listener that reserves the port, or nil if another process has reserved the port. The listener is a
// socket with an abstract name, which exists until the process ends, in the same network namespace as the port.
func claim(port uint16) net.Listener {
	var listen net.ListenConfig
	number := strconv.Itoa(int(port))
	claimed, err := listen.Listen(context.Background(), "unix", "@drover-test-port-"+number)
	if err != nil {
		return nil
	}
	// Processes that do not use this package may also listen on the port.
	listener, err := listen.Listen(context.Background(), "tcp", ":"+number)
	if err != nil {
		_ = claimed.Close()
		return nil
	}
	_ = listener.Close()
	return claimed
}
