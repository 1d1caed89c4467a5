package rotation

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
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

// restartAndReload is the only safe way to give a server the datastore's keys by hand. The Node shows the new file at
// once, but the API server reads the file once a minute. A pass over all Secrets in between would use the previous key.
const restartAndReload = "pause the Cluster, restart RKE2 on that server, and unpause the Cluster two minutes after the start"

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
// meanwhile. suspect reports whether a server may have keys that the datastore lacks.
func (c Caller) viewKeys(ctx context.Context, s *scope.Scope, suspect func(supervisor.KeyState) bool) (keyView, error) {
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
	v.stored, err = askFirst(ctx, c, s, v.witnesses(suspect), supervisor.Client.StoredKeys)
	return v, err
}

// witnesses returns the Machines to ask for the datastore's keys. A supervisor that fails to read the datastore answers
// from its disk, so a server whose disk may be ahead counts only if no other server is ready. Servers that are not ready
// come last, because they use up the time.
func (v keyView) witnesses(suspect func(supervisor.KeyState) bool) []string {
	var ready, notReady, suspects []string
	for _, k := range v.servers {
		switch {
		case k.node == nil: // the server has not joined
		case suspect(k.state) || k.state.Stage() == supervisor.StageReencrypting:
			suspects = append(suspects, k.machine)
		case restart.IsReady(k.node):
			ready = append(ready, k.machine)
		default:
			notReady = append(notReady, k.machine)
		}
	}
	if len(ready) == 0 {
		return slices.Concat(suspects, notReady)
	}
	return slices.Concat(ready, notReady)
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
	}
	// RKE2 does not start with a file that is newer than that of the datastore.
	solution := "move " + keyFile + " and " + stageFile + " on that server to a safe place, " + restartAndReload
	if slices.Contains(v.stored.Providers, secretbox) {
		solution = "complete rke2 secrets-encrypt rotate-keys, and do not restart a server before that command has succeeded. " +
			"Then restart RKE2 on all other servers, one at a time"
	}
	return fmt.Sprintf("Machine %s has other encryption keys (stage %.32q) than the datastore (stage %.32q): %s",
		k.machine, k.state.Stage(), v.stored.State.Stage(), solution)
}
