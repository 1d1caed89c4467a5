package restore

import (
	"context"
	"fmt"
	"slices"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// stopServer stops RKE2 and, like rke2-killall.sh, the static pods: their etcd would accept writes that the reset server does
// not have.
const stopServer = "systemctl stop rke2-server && pkill -f '/kube (etcd|kube-apiserver) '"

// joinAgain are the commands of docs/operate/quorum-lost.md for the other servers. Through the load balancer, a server may
// reach only itself.
const joinAgain = `set -e
rm -rf /var/lib/rancher/rke2/server/db
mkdir -p /etc/rancher/rke2/config.yaml.d
echo 'server: https://%s:9345' >/etc/rancher/rke2/config.yaml.d/joining.yaml
systemctl start rke2-server
rm /etc/rancher/rke2/config.yaml.d/joining.yaml`

// ResetByHand is the scenario reset-by-hand.
var ResetByHand = harness.Scenario{
	Name: "reset-by-hand",
	Purpose: "An administrator resets etcd on one server and lets the others join again with new members, and Drover deletes " +
		"nothing.",
	Play: playResetByHand,
}

func playResetByHand(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "reset", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60}, 0)
	machines := harness.Must(c.Servers(ctx))
	// RKE2 resets no server that has joined another one: the first server is the only one without server: in its configuration.
	slices.SortFunc(machines, func(a, b clusterv1.Machine) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	before := harness.Must(c.MachineIdentities(ctx))
	previous, _ := c.Members.Current()
	began := time.Now()
	r.Note("rke2 is stopped on all servers")
	for _, m := range slices.Backward(machines) { // the last one has all acknowledged writes
		c.OnServer(ctx, &m, stopServer)
	}
	r.Note("etcd is reset on %s", machines[0].Name)
	c.OnServer(ctx, &machines[0], "rke2 server --cluster-reset >/var/log/reset.log 2>&1; test -e /var/lib/rancher/rke2/server/db/reset-flag")
	c.OnServer(ctx, &machines[0], "systemctl start rke2-server")
	for _, m := range machines[1:] {
		r.Note("%s joins again", m.Name)
		c.OnServer(ctx, &m, fmt.Sprintf(joinAgain, harness.InternalIP(&machines[0])))
	}
	c.WaitComplete(ctx, c.Spec.Servers, harness.VersionOld)
	r.Figure(timeline.Took("from the first command to a complete cluster", time.Since(began)))
	c.CheckMachines(ctx, "none was deleted or created", before)
	now, _ := c.Members.Current()
	same := 0
	for _, m := range now {
		if slices.ContainsFunc(previous, func(f probe.Member) bool { return f.ID == m.ID }) {
			same++
		}
	}
	// A reset without a snapshot keeps the ID of the member.
	r.Check("etcd", "the members of the other servers are new", same <= 1 && len(now) == len(machines), "%d members, %d from before", len(now), same)
	c.Clients.Finish(ctx, r)
	c.CheckVoters(ctx)
	c.DrawPage(c.Spec.Name)
}
