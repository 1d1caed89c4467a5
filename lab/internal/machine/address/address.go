// Package address takes and observes a virtual IPv4 address inside a machine.
package address

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// Applet is the name of the command in the lab's binary. The arguments are a verb and the address.
const Applet = "lab-address"

// The verbs of the command. Each verb prints the time of its success, as time.RFC3339Nano.
const (
	// Take adds the address and announces the address to the network.
	Take = "take"
	// AwaitTaken and AwaitDropped wait until the machine has the address, or does not have the address.
	AwaitTaken   = "await-taken"
	AwaitDropped = "await-dropped"
)

// Main runs the command for a network device, and returns the exit code.
func Main(device string, args []string) int {
	if err := run(device, args); err != nil {
		fmt.Fprintln(os.Stderr, Applet+":", err)
		return 1
	}
	fmt.Print(time.Now().Format(time.RFC3339Nano))
	return 0
}

func run(device string, args []string) error {
	if len(args) != 2 || !slices.Contains([]string{Take, AwaitTaken, AwaitDropped}, args[0]) {
		return fmt.Errorf("expected %s, %s or %s, and an address", Take, AwaitTaken, AwaitDropped)
	}
	ip, err := netip.ParseAddr(args[1])
	if err != nil || !ip.Is4() {
		return fmt.Errorf("%q is not an IPv4 address", args[1])
	}
	link, err := netlink.LinkByName(device)
	if err != nil {
		return fmt.Errorf("failed to find %s: %w", device, err)
	}
	if args[0] != Take {
		return await(link, ip, args[0] == AwaitTaken)
	}
	if err := netlink.AddrReplace(link, &netlink.Addr{IPNet: netlink.NewIPNet(ip.AsSlice())}); err != nil {
		return fmt.Errorf("failed to add %s: %w", ip, err)
	}
	return announce(link, ip)
}

func await(link netlink.Link, ip netip.Addr, taken bool) error {
	// The subscription comes before the first look, so that no change is missed.
	changes := make(chan netlink.AddrUpdate)
	if err := netlink.AddrSubscribe(changes, nil); err != nil {
		return fmt.Errorf("failed to follow the addresses: %w", err)
	}
	current, err := netlink.AddrList(link, netlink.FAMILY_V4)
	if err != nil {
		return fmt.Errorf("failed to list the addresses: %w", err)
	}
	if slices.ContainsFunc(current, func(a netlink.Addr) bool { return a.IP.Equal(ip.AsSlice()) }) == taken {
		return nil
	}
	for change := range changes {
		if change.LinkAddress.IP.Equal(ip.AsSlice()) && change.NewAddr == taken {
			return nil
		}
	}
	return errors.New("the kernel reports no more changes of addresses")
}

// announce sends a gratuitous ARP request (RFC 5227), so that the neighbors forget the previous holder.
func announce(link netlink.Link, ip netip.Addr) error {
	socket, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return fmt.Errorf("failed to open a socket for ARP: %w", err)
	}
	defer func() { _ = unix.Close(socket) }()
	// Ethernet, IPv4, the lengths of their addresses, and the operation "request".
	header := []byte{0, 1, 8, 0, 6, 4, 0, 1}
	request := slices.Concat(header, link.Attrs().HardwareAddr, ip.AsSlice(), make([]byte, 6), ip.AsSlice())
	everyone := &unix.SockaddrLinklayer{
		Protocol: binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_ARP)),
		Ifindex:  link.Attrs().Index, Halen: 6, Addr: [8]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff},
	}
	if err := unix.Sendto(socket, request, 0, everyone); err != nil {
		return fmt.Errorf("failed to announce %s: %w", ip, err)
	}
	return nil
}
