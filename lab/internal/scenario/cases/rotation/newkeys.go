package rotation

import (
	"context"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// renewedKey is one of the keys that RKE2 writes, without a sync, at its first start after a rotation.
const renewedKey = "/var/lib/rancher/rke2/server/tls/client-kube-proxy.key"

// watchKeys returns a function that waits until a second after RKE2 has replaced the present keys. The loop runs on the
// host, so that the power can fail at once.
func (c *rotating) watchKeys(ctx context.Context, m *clusterv1.Machine) (wait func()) {
	const present = "/run/present.key"
	host := m.Spec.InfrastructureRef.Name
	harness.Must(c.Run.Script(ctx, host, "cp "+renewedKey+" "+present))
	return func() {
		ctx, cancel := context.WithTimeout(ctx, harness.Patience)
		defer cancel()
		harness.Must(c.Run.Script(ctx, host, "until grep -qsvxFf "+present+" "+renewedKey+"; do sleep 0.05; done; sleep 1"))
	}
}

// losePower turns a server's host off and on, and records that the server comes back.
func (c *rotating) losePower(ctx context.Context, m *clusterv1.Machine, moment string) {
	c.Disturb(ctx, m, control.Kill)
	c.Run.Log.Append(timeline.Event{Kind: timeline.FaultBegan, Machine: m.Name, Node: m.Status.NodeRef.Name})
	c.Run.Note("the host of %s has lost power %s", m.Name, moment)
	c.bootAgain(ctx, m, "rke2-server", moment)
}
