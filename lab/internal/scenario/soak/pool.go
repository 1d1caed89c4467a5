package soak

import (
	"context"
	"fmt"
	"math/rand/v2"

	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// noPool is the value of --pool with which each Machine gets a new host.
const noPool = "off"

// soakPools are the values of --pool.
var soakPools = []string{noPool, "wiped", "uninstalled", "uncleaned"}

var cleanups = map[string]infrav1.HostCleanup{"wiped": infrav1.CleanupWipe, "uninstalled": infrav1.CleanupUninstall, "uncleaned": infrav1.CleanupNone}

const (
	// firstPoolSeed is the lowest seed that may choose a pool. Random seeds are below twice this number.
	firstPoolSeed = 1_000_000
	// poolSize is more than the number of servers that exist at one time. The first free host is used, so hosts come back soon.
	poolSize = harness.CoverPods
)

// randomPool has a generator of its own, so that the choice changes no steps of a seed.
func randomPool(seed uint64) string {
	if seed < firstPoolSeed {
		return noPool
	}
	return pick(rand.New(rand.NewPCG(seed, 2)), soakPools[1:])
}

// withPool returns the spec with the hosts of a value of --pool.
func withPool(spec harness.Spec, pool string) harness.Spec {
	if pool == noPool {
		return spec
	}
	spec.Pool = &infrav1.HostPool{Cleanup: cleanups[pool], KubeletWithoutProviderID: cleanups[pool] == infrav1.CleanupUninstall}
	size := poolSize
	if spec.Workers > 0 {
		size += 2 * mostWorkers
	}
	for i := range size {
		spec.Hosts = append(spec.Hosts, fmt.Sprintf("host-%c", 'a'+i))
	}
	return spec
}

// cleanHost is the advice of a refused bootstrap. An uninstall beside a running bootstrap can leave data, but no script.
const cleanHost = "rke2-uninstall.sh || { systemctl stop rke2-server rke2-agent; rm -rf /etc/rancher/rke2 /var/lib/rancher/rke2; }"

// tendHosts cleans each host whose bootstrap has refused the data of another Machine, and repeats the bootstrap.
func (o *operator) tendHosts(ctx context.Context) {
	if o.Spec.Pool == nil || o.Spec.Pool.Cleanup == infrav1.CleanupWipe {
		return
	}
	// A failed read or command is repeated at the next look.
	look, cancel := context.WithTimeout(ctx, harness.LookTimeout)
	defer cancel()
	machines, _ := o.ListMachines(look)
	for _, m := range machines {
		host := m.Spec.InfrastructureRef.Name
		if m.Status.NodeRef.IsDefined() || !m.DeletionTimestamp.IsZero() {
			continue
		}
		failure, _ := o.Run.Script(look, host, "cat "+paths.BootstrapFailure)
		script := harness.ScriptAfterCleanup(failure)
		if script == "" {
			continue
		}
		o.Run.Note("cleaning the host of %s", m.Name)
		clean, cancel := context.WithTimeout(ctx, o.stall)
		_, _ = o.Run.Script(clean, host, cleanHost+"; rm "+paths.BootstrapFailure+"; setsid sh "+script+" >/dev/null 2>&1 &")
		cancel()
	}
}
