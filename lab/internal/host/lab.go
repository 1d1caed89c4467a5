package host

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"

	"github.com/drover-project/drover/lab/internal/baremetal"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/infra"
	"github.com/drover-project/drover/lab/internal/machine"
)

// lab implements control.Lab.
type lab struct {
	underTest
	managements

	// core starts and stops Cluster API's manager.
	core      underTest
	machines  *machine.Manager
	cloud     *infra.Cloud
	consumers baremetal.Consumers
	down      func()
	status    control.Status // without Ready
	ready     atomic.Bool
	// prepare is set before ready, and stays nil if the management cluster starts empty.
	prepare func(wait context.Context, cluster types.NamespacedName) error
}

var _ control.Lab = (*lab)(nil)

// Status implements control.Lab.
func (l *lab) Status() control.Status {
	status := l.status
	status.Ready = l.ready.Load()
	return status
}

// RestartCore implements control.Lab.
func (l *lab) RestartCore(wait context.Context) error {
	if l.core.StopProvider() != nil {
		return errors.New("the lab runs no manager of Cluster API")
	}
	return l.core.StartProvider(wait, control.StartRequest{})
}

// Down implements control.Lab.
func (l *lab) Down() { l.down() }

// Machines implements control.Lab.
func (l *lab) Machines() []machine.Info { return l.cloud.Machines() }

// Balancers implements control.Lab.
func (l *lab) Balancers() []infra.Balancer { return l.cloud.Balancers() }

// Disturb implements control.Lab.
func (l *lab) Disturb(name string, fault control.Fault) error {
	apply := map[control.Fault]func(string) error{
		control.Kill: l.machines.Kill, control.Boot: l.machines.BootAgain, control.Freeze: l.machines.Freeze, control.Thaw: l.machines.Thaw,
		control.Cut: l.machines.Cut, control.Heal: l.machines.Heal, control.Readdress: l.machines.Readdress,
	}[fault]
	if apply == nil {
		return fmt.Errorf("unknown fault %q", fault)
	}
	return hint(apply(l.machineOf(name)))
}

// Blackhole implements control.Lab.
func (l *lab) Blackhole(cluster types.NamespacedName, on bool) error {
	if !l.cloud.Blackhole(cluster, on) {
		return fmt.Errorf("no load balancer serves Cluster %s", cluster)
	}
	return nil
}

// Exec implements control.Lab.
func (l *lab) Exec(ctx context.Context, name string, request control.ExecRequest) (control.ExecResult, error) {
	result, err := l.machines.Exec(ctx, l.machineOf(name), request.Argv, request.Stdin)
	return result, hint(err)
}

// machineOf returns the host of an infrastructure machine. Other names are returned unchanged.
func (l *lab) machineOf(name string) string { return l.consumers.HostOf(l.cloud.MachineOf(name)) }

// hint adds the solution to errors about machines that do not exist.
func hint(err error) error {
	if errors.Is(err, machine.ErrNotFound) {
		return fmt.Errorf("%w; `lab machines` lists them", err)
	}
	return err
}
