package site

import (
	"context"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/changes"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

const (
	database = "/var/lib/rancher/rke2/server/db"
	// keptData exists from the moment at which a host has no data of etcd.
	keptData = database + "/drover-kept-*/etcd"
)

// startSingle creates a single server with a worker, and a MachineHealthCheck.
func startSingle(ctx context.Context, r *harness.Run, s harness.Spec) (*changes.InPlace, *clusterv1.Machine) {
	s.Servers = 1
	s.Workers = 1
	s.Hosts = harness.FixedHosts[:1]
	c := r.Create(ctx, s)
	c.WaitNodesSettled(ctx)
	c.StartClients(ctx)
	c.Clients.Gap = harness.Patience // the only server is down on purpose
	harness.Create(ctx, r.Management, c.HealthCheck())
	return changes.WatchInPlace(ctx, c), &harness.Must(c.Servers(ctx))[0]
}

func onHost(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine, script string) string {
	return harness.Must(c.Run.Script(ctx, m.Spec.InfrastructureRef.Name, script))
}

// loopOnHost waits until a command succeeds. The loop runs on the host, so that the power can fail at once.
func loopOnHost(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine, command string) {
	ctx, cancel := context.WithTimeout(ctx, 2*harness.Patience)
	defer cancel()
	onHost(ctx, c, m, "until "+command+" >/dev/null 2>&1; do sleep 0.05; done")
}

func powerOff(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine) {
	c.Disturb(ctx, m, control.Kill)
	c.Run.Note("the host of %s has lost power", m.Name)
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: m.Name, Node: m.Status.NodeRef.Name})
}

func powerOn(ctx context.Context, c *changes.InPlace, m *clusterv1.Machine) {
	c.Disturb(ctx, m, control.Boot)
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultEnded, Machine: m.Name, Node: m.Status.NodeRef.Name})
}
