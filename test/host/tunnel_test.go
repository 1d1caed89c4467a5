//go:build host

package host

import (
	"io"
	"net"
	"os"
	"runtime"
	"sync"

	"golang.org/x/sys/unix"
)

// forward lets the processes in the host's network reach a loopback address of the test, under the same address.
func (h *Host) forward(address string) {
	h.t.Helper()
	network, err := os.Open("/proc/" + h.init + "/ns/net")
	must(h.t, err)
	defer func() { _ = network.Close() }()
	var listener net.Listener
	var entered sync.WaitGroup
	entered.Go(func() {
		// The thread stays locked, and so ends with this function.
		runtime.LockOSThread()
		if err = unix.Setns(int(network.Fd()), unix.CLONE_NEWNET); err == nil {
			listener, err = (&net.ListenConfig{}).Listen(h.t.Context(), "tcp", address)
		}
	})
	entered.Wait()
	must(h.t, err)
	h.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			inside, err := listener.Accept()
			if err != nil {
				return
			}
			go h.relay(inside, address)
		}
	}()
}

// relay copies in both directions until one side closes. The client notices a failure, and tries again.
func (h *Host) relay(inside net.Conn, address string) {
	defer func() { _ = inside.Close() }()
	outside, err := (&net.Dialer{Timeout: patience}).DialContext(h.t.Context(), "tcp", address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(outside, inside)
		_ = outside.Close()
	}()
	_, _ = io.Copy(inside, outside)
}
