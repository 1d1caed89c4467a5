package drift

import (
	"context"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
)

// Renamed is the scenario host-renamed.
var Renamed = harness.Scenario{
	Name: "host-renamed",
	Purpose: "A server and a worker get long host names, and keep their Nodes. Without the pinned name, as on earlier hosts, both " +
		"register a second Node. The steps of `explain` end that, and no Machine or etcd member is lost.",
	WithoutModel: true,
	Plugin:       true,
	Play:         playRenamed,
}

const domain = ".example.com"

func playRenamed(ctx context.Context, r *harness.Run) {
	c, checkData := begin(ctx, r, harness.Spec{Name: "renamed", Servers: 1, Workers: 1, MaxSurge: 1})
	server, worker := harness.Must(c.Servers(ctx))[0], c.Workers(ctx)[0]
	hosts := []struct {
		machine *clusterv1.Machine
		service string
	}{{&server, "rke2-server"}, {&worker, "rke2-agent"}}
	machines, nodes := harness.Must(c.MachineIdentities(ctx)), c.NodeIdentities(ctx)

	r.Note("both hosts get their long names, and RKE2 restarts")
	for _, h := range hosts {
		c.OnServer(ctx, h.machine, "hostname "+h.machine.Status.NodeRef.Name+domain+" && systemctl restart "+h.service)
		user := harness.Must(r.Script(ctx, h.machine.Spec.InfrastructureRef.Name,
			withKubectl+"kubectl --kubeconfig /var/lib/rancher/rke2/agent/kubelet.kubeconfig auth whoami -o 'jsonpath={.status.userInfo.username}'"))
		r.Check(h.machine.Name, "the kubelet keeps its name", strings.TrimSpace(user) == "system:node:"+h.machine.Status.NodeRef.Name, "%s", user)
	}

	r.Note("both hosts lose their pinned names, and RKE2 restarts")
	for _, h := range hosts {
		c.OnServer(ctx, h.machine, "rm /etc/rancher/rke2/config.yaml.d/00-node-name.yaml && systemctl restart "+h.service)
	}
	awaitVerdict(ctx, c, server.Status.NodeRef.Name+domain)
	for _, h := range hosts {
		node := h.machine.Status.NodeRef.Name
		output := awaitExplanation(ctx, c, "Cause ", "runs as Node "+node+domain)
		r.Check(h.machine.Name, "explain does not blame the kubelet", !strings.Contains(output, "kubelet"), "%s", harness.FoundLine(output, "kubelet"))
		commands := wayOut(output, node+domain, 2)
		c.OnServer(ctx, h.machine, commands[0])
		awaitReady(ctx, c, node, "")
		c.OnServer(ctx, &server, withKubectl+commands[1])
	}
	checkData()
	r.CheckNone("Nodes", "are those from before", harness.Diff(nodes, c.NodeIdentities(ctx)), "%d Nodes", len(nodes))
	c.CheckMachines(ctx, "none was deleted or created", machines)
	c.CheckVoters(ctx)
}
