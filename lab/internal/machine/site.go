package machine

import (
	"errors"
	"fmt"
	"net/netip"
	"os/exec"
	"runtime"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
)

// Site is an address on the lab's bridge for a management cluster with its providers. All sites except the first
// one have a network namespace, so that ports and 127.0.0.1 do not collide.
type Site struct {
	address   netip.Addr
	namespace netns.NsHandle // netns.None() for the namespace of this process
}

// Home returns the site of this process, with the address of the bridge.
func (m *Manager) Home() *Site { return &Site{address: Gateway, namespace: netns.None()} }

// AddSite creates another site with the next address for sites. The site exists until this process ends.
func (m *Manager) AddSite() (*Site, error) {
	ip, err := m.network.sites.take()
	if err != nil {
		return nil, err
	}
	site := &Site{address: ip}
	err = inThread(func() (err error) {
		site.namespace, err = netns.New()
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("site %s: make network namespace: %w", ip, err)
	}
	if err := m.network.connect(site.namespace, ip, []*netlink.Addr{address(ip, prefixBits)}, nil); err != nil {
		m.network.unplug(ip)
		return nil, errors.Join(fmt.Errorf("site %s: %w", ip, err), site.namespace.Close())
	}
	return site, nil
}

// Address returns the address of the site, which is reachable in the whole lab.
func (s *Site) Address() netip.Addr { return s.address }

// Start starts a command in the site's network namespace.
func (s *Site) Start(cmd *exec.Cmd) error {
	if !s.namespace.IsOpen() {
		return cmd.Start()
	}
	return inThread(func() error {
		// A process starts in the namespace of the starting thread.
		if err := netns.Set(s.namespace); err != nil {
			return fmt.Errorf("enter the network of site %s: %w", s.address, err)
		}
		return cmd.Start()
	})
}

// inThread calls f in a thread whose network namespace f may change. The thread stays locked, so that Go ends the thread
// with the goroutine.
func inThread(f func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		done <- f()
	}()
	return <-done
}
