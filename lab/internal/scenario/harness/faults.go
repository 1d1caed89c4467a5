package harness

import (
	"context"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// LoseEndpoint blackholes the load balancer until meanwhile returns.
func (c *Cluster) LoseEndpoint(ctx context.Context, meanwhile func()) {
	c.Run.Note("the load balancer swallows everything")
	Require(c.Run.Lab.DisturbBalancer(ctx, c.Spec.Key(), control.Blackhole), "blackhole the endpoint")
	meanwhile()
	Require(c.Run.Lab.DisturbBalancer(ctx, c.Spec.Key(), control.Heal), "heal the endpoint")
	c.Run.Note("the load balancer passes on again")
}

// KillHost stops a machine permanently, and skips the checks that this server can't pass.
func (c *Cluster) KillHost(ctx context.Context, m *clusterv1.Machine) {
	c.Run.Note("the host of %s loses its power", m.Name)
	c.Disturb(ctx, m, control.Kill)
	c.Hurt[m.Name] = append(c.Hurt[m.Name], DeadHost...)
}

// DeleteNode deletes a Node, like a user who should have deleted the Machine. RKE2 treats the deletion as a request to
// leave the cluster and removes the member.
func (c *Cluster) DeleteNode(ctx context.Context, workload client.Client, m *clusterv1.Machine) {
	node := &corev1.Node{}
	node.Name = m.Status.NodeRef.Name
	c.Run.Note("deleting Node %s by hand", node.Name)
	Require(workload.Delete(ctx, node), "delete Node", node.Name)
	c.Hurt[m.Name] = append(append(c.Hurt[m.Name], DeadHost...), timeline.RuleStep)
}

// Mistake is the only item of a list in the spec of a control plane.
type Mistake struct{ List, Value string }

// Mistakes are changes that admission accepts, and with which a new server does not work.
var Mistakes = map[string]Mistake{
	"apiserver":          {"serverConfig.kubeAPIServer.extraArgs", "audit-log-maxagee=30"},
	"etcd":               {"serverConfig.etcd.customConfig.extraArgs", "log-outputs=[/var/log/etcdd/etcd.log]"},
	"scheduler":          {"serverConfig.kubeScheduler.extraArgs", "profilingg=false"},
	"controller-manager": {"serverConfig.kubeControllerManager.extraArgs", "profilingg=false"},
	"kubelet":            {"agentConfig.kubelet.extraArgs", "max-podss=200"},
	"join":               {"preRKE2Commands", "exit 1"},
}

// AddTo puts the mistake into the spec of a control plane, in place of the list's values.
func (m Mistake) AddTo(spec Fields) {
	Require(unstructured.SetNestedField(spec, []any{m.Value}, strings.Split(m.List, ".")...))
}
