package machine

import (
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/guest"
)

const (
	bridgeName = "lab0"
	prefixBits = 16
)

// Gateway is the address of the bridge, and of everything outside of machines and sites, such as the first management
// cluster.
var Gateway = netip.AddrFrom4([4]byte{10, 77, 0, 1})

// FirstServiceAddress is the address of the first load balancer of a lab.
var FirstServiceAddress = netip.AddrFrom4([4]byte{10, 77, 0, 10})

// pool contains addresses. Each address is used only once, so that a late packet for a removed machine reaches no other
// machine.
type pool struct {
	what string

	mu         sync.Mutex
	next, last netip.Addr
}

func newPool(what string, first, last [4]byte) *pool {
	return &pool{what: what, next: netip.AddrFrom4(first), last: netip.AddrFrom4(last)}
}

// take returns the next address, without addresses that end in 0 or 255.
func (p *pool) take() (netip.Addr, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	ip := p.next
	if p.last.Less(ip) {
		return netip.Addr{}, fmt.Errorf("all %s are used up", p.what)
	}
	for p.next = ip.Next(); p.next.As4()[3] == 0 || p.next.As4()[3] == 255; {
		p.next = p.next.Next()
	}
	return ip, nil
}

// network is the bridge with its links.
type network struct {
	bridge                    *netlink.Bridge
	sites, services, machines *pool
}

func newNetwork() (*network, error) {
	// Without an address of its own, a bridge takes that of a port, and changes it when that machine goes.
	bridge := &netlink.Bridge{LinkAttrs: netlink.LinkAttrs{Name: bridgeName, HardwareAddr: net.HardwareAddr{0x06, 0, 0, 0, 0, 1}}}
	if err := netlink.LinkAdd(bridge); err != nil {
		return nil, fmt.Errorf("make bridge %s: %w", bridgeName, err)
	}
	if err := netlink.AddrAdd(bridge, address(Gateway, prefixBits)); err != nil {
		return nil, fmt.Errorf("give bridge %s its address: %w", bridgeName, err)
	}
	if err := netlink.LinkSetUp(bridge); err != nil {
		return nil, fmt.Errorf("bring bridge %s up: %w", bridgeName, err)
	}
	return &network{
		bridge:   bridge,
		sites:    newPool("8 addresses for further management clusters", [4]byte{10, 77, 0, 2}, [4]byte{10, 77, 0, 9}),
		services: newPool("service addresses of this lab", FirstServiceAddress.As4(), [4]byte{10, 77, 0, 254}),
		machines: newPool("machine addresses of this lab", [4]byte{10, 77, 1, 1}, [4]byte{10, 77, 254, 254}),
	}, nil
}

func address(ip netip.Addr, bits int) *netlink.Addr {
	return &netlink.Addr{IPNet: &net.IPNet{IP: ip.AsSlice(), Mask: net.CIDRMask(bits, ip.BitLen())}}
}

// cable returns the name of the bridge's end of the cable to an address.
func cable(ip netip.Addr) string { return fmt.Sprintf("m%d-%d", ip.As4()[2], ip.As4()[3]) }

// nowheres are routes to addresses that do not exist in the lab: the metadata service of clouds, and addresses
// for documentation. Without an immediate error, user data would wait for minutes.
var nowheres = []netlink.Route{
	{Type: unix.RTN_UNREACHABLE, Dst: &net.IPNet{IP: net.IPv4(169, 254, 0, 0), Mask: net.CIDRMask(16, 32)}},
	{Type: unix.RTN_UNREACHABLE, Dst: &net.IPNet{IP: net.IPv4(192, 0, 2, 0), Mask: net.CIDRMask(24, 32)}},
}

// plug connects the machine with this first process. RKE2 uses the address of the interface with the default route, so
// the IP family decides which default routes exist.
func (n *network) plug(pid int, ip netip.Addr, family string) error {
	namespace, err := netns.GetFromPid(pid)
	if err != nil {
		return fmt.Errorf("find its network: %w", err)
	}
	defer func() { _ = namespace.Close() }()
	addresses, routes := []*netlink.Addr{address(ip, prefixBits)}, slices.Clone(nowheres)
	if family != guest.IPv6 {
		routes = append(routes, netlink.Route{Gw: Gateway.AsSlice()})
	}
	if family == guest.IPv6 || family == guest.DualStack {
		second := address(ipv6(ip), 64)
		second.Flags = unix.IFA_F_NODAD
		addresses = append(addresses, second)
		routes = append(routes, netlink.Route{Gw: ipv6(Gateway).AsSlice()})
	}
	return n.connect(namespace, ip, addresses, routes)
}

// ipv6 returns a private IPv6 address that ends with an IPv4 address.
func ipv6(ipv4 netip.Addr) netip.Addr {
	ip := [16]byte{0xfd, 0x77}
	copy(ip[12:], ipv4.AsSlice())
	return netip.AddrFrom16(ip)
}

// connect lays the cable of ip from the bridge to a network namespace, and configures the interface there.
func (n *network) connect(namespace netns.NsHandle, ip netip.Addr, addresses []*netlink.Addr, routes []netlink.Route) error {
	veth := &netlink.Veth{
		LinkAttrs:     netlink.LinkAttrs{Name: cable(ip), MasterIndex: n.bridge.Index},
		PeerName:      guest.Interface,
		PeerNamespace: netlink.NsFd(int(namespace)),
		// A machine that boots again keeps its network card, so its neighbors reach the machine at once.
		PeerHardwareAddr: append(net.HardwareAddr{0x02, 0}, ip.AsSlice()...),
	}
	if err := netlink.LinkAdd(veth); err != nil {
		return fmt.Errorf("lay cable %s: %w", veth.Name, err)
	}
	if err := n.setUp(ip, true); err != nil {
		return err
	}
	inside, err := netlink.NewHandleAt(namespace)
	if err != nil {
		return fmt.Errorf("configure its network: %w", err)
	}
	defer inside.Close()
	var device netlink.Link
	for _, name := range []string{"lo", guest.Interface} {
		if device, err = inside.LinkByName(name); err == nil {
			err = inside.LinkSetUp(device)
		}
		if err != nil {
			return fmt.Errorf("bring %s up: %w", name, err)
		}
	}
	for _, a := range addresses {
		if err := inside.AddrAdd(device, a); err != nil {
			return fmt.Errorf("give %s the address %s: %w", guest.Interface, a, err)
		}
	}
	for _, route := range routes {
		if route.Gw != nil {
			route.LinkIndex = device.Attrs().Index
		}
		if err := inside.RouteAdd(&route); err != nil {
			return fmt.Errorf("add the route %s: %w", route, err)
		}
	}
	return nil
}

// unplug removes a cable. The cable may no longer exist if the machine's namespace has ended.
func (n *network) unplug(ip netip.Addr) {
	if found, err := netlink.LinkByName(cable(ip)); err == nil {
		_ = netlink.LinkDel(found)
	}
}

func (n *network) setUp(ip netip.Addr, up bool) error {
	found, err := netlink.LinkByName(cable(ip))
	if err != nil {
		return fmt.Errorf("find cable %s: %w", cable(ip), err)
	}
	change := netlink.LinkSetDown
	if up {
		change = netlink.LinkSetUp
	}
	if err := change(found); err != nil {
		return fmt.Errorf("switch cable %s: %w", cable(ip), err)
	}
	return nil
}

// AddServiceAddress adds an address to the bridge, for a load balancer or another service. Each address is used only
// once.
func (m *Manager) AddServiceAddress() (netip.Addr, error) {
	ip, err := m.network.services.take()
	if err != nil {
		return ip, err
	}
	return ip, m.AddAddress(ip)
}

// AddAddress adds an address to the bridge. Machines reach addresses outside of the lab's network through their
// gateway.
func (m *Manager) AddAddress(ip netip.Addr) error {
	if err := netlink.AddrAdd(m.network.bridge, address(ip, ip.BitLen())); err != nil {
		return fmt.Errorf("add address %s: %w", ip, err)
	}
	return nil
}

// RemoveServiceAddress removes an address of AddServiceAddress.
func (m *Manager) RemoveServiceAddress(ip netip.Addr) error {
	if err := netlink.AddrDel(m.network.bridge, address(ip, ip.BitLen())); err != nil {
		return fmt.Errorf("remove address %s: %w", ip, err)
	}
	return nil
}
