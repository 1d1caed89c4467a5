package soak

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	infrav1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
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

// inheritedNodeRule is the rule that advises to delete a Machine with the Node of a removed server.
const inheritedNodeRule = "never_accept_inherited_node"

// heirs returns the staying workers whose deletion that rule advises.
func (o *operator) heirs(ctx context.Context) []clusterv1.Machine {
	named := map[string]bool{}
	for _, w := range o.TypedPlane(ctx).Status.Waits {
		for _, blocker := range w.Blockers {
			named[blocker.Name] = named[blocker.Name] || w.Rule == inheritedNodeRule
		}
	}
	return slices.DeleteFunc(o.Workers(ctx), func(m clusterv1.Machine) bool { return !named[m.Name] || !m.DeletionTimestamp.IsZero() })
}

// dropStalePasswords deletes the node password of a previous agent that never had its own Node. RKE2 rejects the next
// Machine on the host until it deletes that Secret itself, which takes 10 minutes.
func (o *operator) dropStalePasswords(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, harness.LookTimeout)
	defer cancel()
	for _, m := range harness.Must(o.ListMachines(ctx)) {
		secret, host := &corev1.Secret{}, m.Spec.InfrastructureRef.Name
		key := client.ObjectKey{Namespace: metav1.NamespaceSystem, Name: probe.Hostname(&m) + ".node-password.rke2"}
		if m.Status.NodeRef.IsDefined() || o.Workload.Get(ctx, key, secret) != nil || len(secret.OwnerReferences) > 0 {
			continue
		}
		// In the lab, all hosts have the same clock. After a failure, the next look tries again.
		isNewer := fmt.Sprintf(`[ "$(stat -c %%Y /etc/rancher/node/password)" -gt %d ]`, secret.CreationTimestamp.Unix())
		log, err := o.Run.Script(ctx, host, isNewer+" && journalctl -u rke2-agent | tail -n 1")
		if err == nil && o.Workload.Delete(ctx, secret) == nil {
			o.stalePasswords++
			o.Run.Note("deleted the stale Secret %s for %s, whose agent logs: %s", key.Name, m.Name, harness.OneLine(log))
		}
	}
}
