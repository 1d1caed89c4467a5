package failure

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// FixedNames is the scenario fixed-name.
var FixedNames = harness.Scenario{
	Name: "fixed-name",
	Purpose: "The hosts have fixed names, and no spare host exists. A host fails, and the replacement has the same name. The " +
		"old etcd member, Node and node password are removed.",
	Short: true,
	Play:  playFixedNames,
}

func playFixedNames(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{
		Name: "fixed", Servers: 3, Version: harness.VersionOld, MaxSurge: 0, DrainSeconds: 30, Hosts: harness.FixedHosts,
	}, 0)
	victim := c.Follower(ctx)
	before := c.NodeIdentities(ctx)
	c.KillHost(ctx, victim)
	c.DeleteMachine(ctx, victim)
	c.End(ctx, harness.VersionOld)
	after := c.NodeIdentities(ctx)
	name := victim.Status.NodeRef.Name
	r.Check("Node "+name, "is another one of the same name", after[name] != "" && after[name] != before[name], "%s, before %s", after[name], before[name])
	names := slices.Sorted(maps.Keys(after))
	r.Check("control plane", "has the hosts that there are", strings.Join(names, " ") == "rack-1 rack-2 rack-3", "%v", names)
	most := timeline.MostServers(r.Log.Events())
	r.Check("control plane", "makes one Machine for the host that died", most <= 4, "at most %d servers at once", most)
	checkRestart(ctx, c, name)
}

// checkRestart records that RKE2 starts on the new host. With the node password of the old host, RKE2 would not start.
func checkRestart(ctx context.Context, c *harness.Cluster, node string) {
	machines := harness.Must(c.Servers(ctx))
	i := slices.IndexFunc(machines, func(m clusterv1.Machine) bool { return m.Status.NodeRef.Name == node })
	if i < 0 {
		harness.Require(fmt.Errorf("no server has the Node %s", node))
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	out, code, err := c.Run.Lab.Exec(ctx, machines[i].Name, "systemctl", "restart", "rke2-server")
	c.Run.Check(node, "RKE2 starts again on the new host", err == nil && code == 0, "exit code %d %s %v", code, harness.OneLine(out), err)
}
