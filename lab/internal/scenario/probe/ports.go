package probe

import (
	"context"
	"net"
	"strings"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/baremetal"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// portPeriod is shorter than the start of RKE2 and of a kubelet.
const portPeriod = 100 * time.Millisecond

// Supervisor is the program of a server that each restart of RKE2 ends.
const Supervisor = "rke2"

var ports = map[timeline.Role]map[string]string{
	timeline.Server: {Supervisor: "9345", "kube-apiserver": "6443", "etcd": "2379"},
	timeline.Worker: {"kubelet": "10250"},
}

// FollowPorts notes until ctx ends when a program of a Machine with a Node closes its port, and opens the port again.
// Only a refused connection counts, because a busy computer may answer late.
func (m *Machines) FollowPorts(ctx context.Context, dial DialFunc) {
	open := map[timeline.Event]bool{}
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		for program, address := range m.programs() {
			was, known := open[program]
			is, certain := listens(ctx, dial, address)
			if !certain || is == was {
				continue
			}
			open[program] = is
			program.Kind = timeline.ProgramDown
			if is {
				program.Kind = timeline.ProgramUp
			}
			if known {
				m.log.Append(program)
			}
		}
	}, portPeriod)
}

// programs returns the address of each program, by the fields that its events have in common.
func (m *Machines) programs() map[timeline.Event]string {
	m.mu.Lock()
	defer m.mu.Unlock()
	out := map[timeline.Event]string{}
	for _, machine := range m.known {
		for _, a := range machine.Status.Addresses {
			if a.Type != clusterv1.MachineInternalIP || baremetal.OnProvisioningNetwork(a.Address) || !machine.Status.NodeRef.IsDefined() {
				continue
			}
			for name, port := range ports[roleOf(machine)] {
				out[timeline.Event{Machine: machine.Name, Node: machine.Status.NodeRef.Name, Object: name}] = net.JoinHostPort(a.Address, port)
			}
		}
	}
	return out
}

func listens(ctx context.Context, dial DialFunc, address string) (open, certain bool) {
	ctx, cancel := context.WithTimeout(ctx, 2*portPeriod)
	defer cancel()
	conn, err := dial(ctx, "tcp", address)
	if err != nil {
		// The error comes from inside the lab, as text.
		return false, strings.Contains(err.Error(), syscall.ECONNREFUSED.Error())
	}
	_ = conn.Close()
	return true, true
}
