package labclient

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/machine"
)

// ListenApplet is the hidden command that opens a listener for Listen.
const ListenApplet = "lab-listen"

// Listen returns a listener at a free port of the first management cluster's address. Everything in the lab reaches the
// listener, and nothing outside does.
func (l *Lab) Listen(ctx context.Context) (net.Listener, error) {
	program, err := beside.Program("lab")
	if err != nil {
		return nil, err
	}
	// A socket stays in the network in which it was made. So a process in the lab makes the socket, and hands it over.
	cmd, err := l.Inside(ctx, program, ListenApplet)
	if err != nil {
		return nil, err
	}
	pair, err := unix.Socketpair(unix.AF_UNIX, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, fmt.Errorf("failed to listen in the lab: %w", err)
	}
	ours, theirs := os.NewFile(uintptr(pair[0]), "ours"), os.NewFile(uintptr(pair[1]), "theirs")
	defer func() { _, _ = ours.Close(), theirs.Close() }()
	cmd.Stdin = theirs
	if output, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("failed to listen in the lab: %w: %s", err, output)
	}
	listener, err := receiveListener(pair[0])
	if err != nil {
		return nil, fmt.Errorf("failed to take the listener from the lab: %w", err)
	}
	return listener, nil
}

func receiveListener(socket int) (net.Listener, error) {
	const descriptorBytes = 4
	control := make([]byte, unix.CmsgSpace(descriptorBytes))
	_, length, _, _, err := unix.Recvmsg(socket, make([]byte, 1), control, unix.MSG_DONTWAIT|unix.MSG_CMSG_CLOEXEC)
	if err != nil {
		return nil, err
	}
	messages, err := unix.ParseSocketControlMessage(control[:length])
	if len(messages) != 1 {
		return nil, errors.Join(errors.New("the message has no socket"), err)
	}
	descriptors, err := unix.ParseUnixRights(&messages[0])
	if err != nil {
		return nil, err
	}
	file := os.NewFile(uintptr(descriptors[0]), "listener")
	defer func() { _ = file.Close() }()
	return net.FileListener(file)
}

// ListenMain sends a new listener through the unix socket that is its standard input.
func ListenMain([]string) int {
	if err := sendListener(unix.Stdin); err != nil {
		fmt.Fprintln(os.Stderr, ListenApplet+":", err)
		return 1
	}
	return 0
}

func sendListener(socket int) error {
	listener, err := net.ListenTCP("tcp4", net.TCPAddrFromAddrPort(netip.AddrPortFrom(machine.Gateway, 0)))
	if err != nil {
		return err
	}
	defer func() { _ = listener.Close() }()
	file, err := listener.File()
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }()
	return unix.Sendmsg(socket, []byte{0}, unix.UnixRights(int(file.Fd())), nil, 0)
}
