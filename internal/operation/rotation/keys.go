package rotation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/supervisor"
)

// keyCall describes a call for encryption keys (k3s: pkg/server/handlers/secrets-encrypt.go).
type keyCall struct {
	request supervisor.Stage
	// before are the stages in which RKE2 accepts the request, and after is the stage that the datastore gets.
	before []supervisor.Stage
	after  supervisor.Stage
}

var (
	stagesAtRest = []supervisor.Stage{supervisor.StageStart, supervisor.StageFinished}
	keyCalls     = map[model.Call]keyCall{
		model.AddKey:     {supervisor.StagePrepare, stagesAtRest, supervisor.StagePrepare},
		model.UseKey:     {supervisor.StageRotate, []supervisor.Stage{supervisor.StagePrepare}, supervisor.StageRotate},
		model.Reencrypt:  {supervisor.StageReencrypting, []supervisor.Stage{supervisor.StageRotate}, supervisor.StageFinished},
		model.ReplaceKey: {supervisor.StageRotateKeys, stagesAtRest, supervisor.StageFinished},
	}
)

// keyServer is a server and its key file according to the Node.
type keyServer struct {
	// machine is empty for a Node without a Machine, and node is nil for a Machine without a Node.
	machine string
	node    *corev1.Node
	state   supervisor.KeyState
}

// keyView is what a cluster shows of its encryption keys.
type keyView struct {
	cluster *workload.Cluster
	// servers are the Machines, and strangers the other Nodes that RKE2's check of the stage counts.
	servers, strangers []keyServer
	stored             supervisor.Keys
}

// viewKeys reads the Nodes before the datastore, in the order of RKE2's writes, so that it sees the result of a call that ends
// meanwhile. A server in the stage suspect is asked last, because its disk may be ahead of the datastore.
func (c Caller) viewKeys(ctx context.Context, s *scope.Scope, suspect supervisor.Stage) (keyView, error) {
	session, err := c.Connector.Open(ctx, s)
	if err != nil {
		return keyView{}, err
	}
	v := keyView{cluster: session.Workload}
	nodes, err := v.cluster.Nodes(ctx, workload.ControlPlaneRoleLabel, s.NodeNames())
	if err != nil {
		return v, err
	}
	for _, name := range s.Names() {
		server := keyServer{machine: name, node: nodes[s.Machines[name].Status.NodeRef.Name]}
		if server.node != nil {
			server.state = supervisor.KeyState(server.node.Annotations[supervisor.KeysAnnotation])
			delete(nodes, server.node.Name)
		}
		v.servers = append(v.servers, server)
	}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		if state, ok := nodes[name].Annotations[supervisor.KeysAnnotation]; ok {
			v.strangers = append(v.strangers, keyServer{node: nodes[name], state: supervisor.KeyState(state)})
		}
	}
	var order []string
	for _, server := range slices.SortedStableFunc(slices.Values(v.servers), func(a, b keyServer) int {
		return cmp.Compare(a.distrust(suspect), b.distrust(suspect))
	}) {
		order = append(order, server.machine)
	}
	v.stored, err = askFirst(ctx, c, s, order, supervisor.Client.StoredKeys)
	return v, err
}

// distrust orders the servers for a question. An unreachable server uses up the time.
func (k keyServer) distrust(suspect supervisor.Stage) int {
	switch {
	case k.node == nil || !slices.ContainsFunc(k.node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
	}):
		return 2
	case k.state.Stage() == suspect || k.state.Stage() == supervisor.StageReencrypting:
		return 1
	default:
		return 0
	}
}

// differing returns the servers whose key file is not that of the datastore.
func (v keyView) differing(servers []keyServer) []keyServer {
	return slices.DeleteFunc(slices.Clone(servers), func(k keyServer) bool { return k.state == v.stored.State })
}

// disagreement returns why a server prevents a call, with the solution.
func (v keyView) disagreement(k keyServer) string {
	switch {
	case k.machine == "":
		return fmt.Sprintf("Node %s is a server without a Machine of this control plane, and RKE2 changes keys only if all such Nodes agree: "+
			"if the server no longer exists, delete the Node", k.node.Name)
	case k.state == "":
		return fmt.Sprintf("Machine %s has no Node with the annotation %s yet", k.machine, supervisor.KeysAnnotation)
	case k.state.Stage() == supervisor.StageReencrypting:
		return fmt.Sprintf("RKE2 on Machine %s encrypts all Secrets again, or has failed to: see the log of rke2-server", k.machine)
	default:
		return fmt.Sprintf("Machine %s has other encryption keys (stage %.32q) than the datastore (stage %.32q): "+
			"restart RKE2 on that server, and keep a copy of %s", k.machine, k.state.Stage(), v.stored.State.Stage(), keyFile)
	}
}
