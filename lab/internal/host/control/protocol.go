// Package control is the lab's remote control: HTTP over a unix socket in the
// run directory, the only way from outside into the lab's network.
//
//	POST /dial?addr=IP:PORT                  a raw TCP connection (101 Switching Protocols)
//	GET  /status                             Status
//	GET  /machines                           []machine.Info
//	POST /machines/NAME/{kill,boot,freeze,thaw,cut,heal}
//	POST /machines/NAME/exec                 ExecRequest → ExecResult
//	GET  /balancers                          []infra.Balancer
//	POST /balancers/NAMESPACE/NAME/{blackhole,heal}   the load balancer of a Cluster
//	POST /provider/start                     StartRequest; starts the provider under test, answers when it is ready
//	POST /provider/stop                      ends the provider under test
//	POST /core/restart                       restarts Cluster API's manager, answers when it is ready
//	POST /managements/NAME                   starts one more management cluster, answers when it is ready
//	POST /clusters/NAMESPACE/NAME/management   prepares a workload cluster for `clusterctl init`
//	POST /down                               ends the lab
//
// Failures are answered with a 4xx or 5xx status and {"error": "…"}.
package control

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/drover-project/drover/lab/internal/machine/guest"
	"github.com/drover-project/drover/lab/internal/management"
)

// tunnel is the protocol name of /dial in the Upgrade header.
const tunnel = "lab-tcp"

// Status is the status of the lab.
type Status struct {
	// Ready is true once the management cluster and all providers have started.
	Ready bool `json:"ready"`
	// Provider is the name of the provider under test, empty for none.
	Provider  string    `json:"provider,omitempty"`
	StartedAt time.Time `json:"startedAt"`
}

// ExecRequest is a command to run inside a machine as root.
type ExecRequest = guest.ExecRequest

// ExecResult contains the output and exit code of a command.
type ExecResult = guest.ExecResult

// StartRequest configures the start of the provider under test.
type StartRequest = management.StartRequest

// Fault is a disturbance of a machine, or the end of a disturbance.
type Fault string

// The faults of a machine. Boot ends Kill, Thaw ends Freeze, and Heal ends Cut.
const (
	Kill   Fault = "kill"
	Boot   Fault = "boot"
	Freeze Fault = "freeze"
	Thaw   Fault = "thaw"
	Cut    Fault = "cut"
	Heal   Fault = "heal"
	// Readdress is Boot with another address, as after an expired lease of DHCP.
	Readdress Fault = "readdress"
)

// Blackhole makes a load balancer accept all data without forwarding any. Heal ends the fault.
const Blackhole Fault = "blackhole"

// Faults lists all faults of a machine.
var Faults = []Fault{Kill, Boot, Freeze, Thaw, Cut, Heal, Readdress}

// viaFolder calls f with a short path of the socket, because a socket address is limited to 108 bytes (unix(7)).
func viaFolder(socket string, f func(path string) error) error {
	folder, err := os.Open(filepath.Dir(socket))
	if err != nil {
		return err
	}
	defer func() { _ = folder.Close() }()
	return f(filepath.Join("/proc/self/fd", strconv.Itoa(int(folder.Fd())), filepath.Base(socket)))
}

// Listen creates the socket at path. Only the owner can use the socket.
func Listen(ctx context.Context, path string) (net.Listener, error) {
	var listener net.Listener
	err := viaFolder(path, func(short string) (err error) {
		listener, err = (&net.ListenConfig{}).Listen(ctx, "unix", short)
		if err != nil {
			return err
		}
		listener.(*net.UnixListener).SetUnlinkOnClose(false)
		return os.Chmod(path, 0o600)
	})
	if err != nil {
		return nil, fmt.Errorf("make control socket %s: %w", path, err)
	}
	return listener, nil
}

func dialSocket(ctx context.Context, path string) (net.Conn, error) {
	var conn net.Conn
	err := viaFolder(path, func(short string) (err error) {
		conn, err = (&net.Dialer{}).DialContext(ctx, "unix", short)
		return err
	})
	return conn, err
}
