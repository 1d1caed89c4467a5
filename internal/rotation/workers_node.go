package rotation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/render/hostchange"
	"github.com/drover-project/drover/internal/restart"
)

// worker is a Node with the objects that manage the Node. A Node that has joined by hand has neither.
type worker struct {
	what    model.RotationSubject
	servers collections.Machines
	// node is nil if the Node does not exist.
	node    *corev1.Node
	machine *clusterv1.Machine
	pool    *clusterv1.MachinePool
	// group is the MachineDeployment or the pool, nil for none.
	group *workers.Group
	// copied is true if the provider ID may be that of another Node. The worker then has no Machine and no pool.
	copied bool
}

// owners finds the Machine and the MachinePool of Nodes. The Machines belong to the cache, and must not be changed.
type owners struct {
	changer  *restart.Changer
	cluster  *clusterv1.Cluster
	machines []*clusterv1.Machine
	// byNode and byHost are the Machines by Node name and by provider ID. A move loses the name for a while.
	byNode, byHost map[string]*clusterv1.Machine
	pools          []clusterv1.MachinePool
	hasPools       bool
}

func (w *Workers) owners(ctx context.Context, s *scope.Scope) (*owners, error) {
	list := &clusterv1.MachineList{}
	err := w.Changer.Client.List(ctx, list, client.InNamespace(s.Cluster.Namespace),
		client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, fmt.Errorf("failed to list the Machines of Cluster %s: %w", s.Cluster.Name, err)
	}
	o := &owners{changer: w.Changer, cluster: s.Cluster, byNode: map[string]*clusterv1.Machine{}, byHost: map[string]*clusterv1.Machine{}}
	for i := range list.Items {
		m := &list.Items[i]
		if workers.Is(m) {
			o.machines = append(o.machines, m)
			o.byNode[m.Status.NodeRef.Name] = m
			o.byHost[m.Spec.ProviderID] = m
		}
	}
	delete(o.byHost, "")
	return o, nil
}

// loadPools reads the pools once.
func (o *owners) loadPools(ctx context.Context) error {
	if o.hasPools {
		return nil
	}
	list := &clusterv1.MachinePoolList{}
	if err := o.changer.Live.List(ctx, list, client.InNamespace(o.cluster.Namespace)); err != nil {
		return fmt.Errorf("failed to list the MachinePools of Cluster %s: %w", o.cluster.Name, err)
	}
	o.pools = slices.DeleteFunc(list.Items, func(p clusterv1.MachinePool) bool { return p.Spec.ClusterName != o.cluster.Name })
	o.hasPools = true
	return nil
}

// of returns the worker of a Node, which may be nil.
func (v *visit) of(ctx context.Context, name string, node *corev1.Node) (worker, error) {
	n, err := v.claimedBy(ctx, name, node)
	if node != nil && n.mayBeCopy(v.workerList.hosts[node.Spec.ProviderID]) {
		n = worker{what: n.what, servers: n.servers, node: node, copied: true}
	}
	return n, err
}

// claimedBy returns the worker that a Node claims to be, by its name or its provider ID.
func (v *visit) claimedBy(ctx context.Context, name string, node *corev1.Node) (worker, error) {
	o := v.owners
	n := worker{what: v.r.What, servers: v.s.Machines, node: node, machine: o.byNode[name]}
	if node == nil {
		return n, nil
	}
	n.machine = cmp.Or(n.machine, o.byHost[node.Spec.ProviderID])
	if n.machine != nil && workers.HasRKE2Config(&n.machine.Spec) {
		var err error
		n.group, err = workers.DeploymentOf(ctx, o.changer.Client, n.machine)
		return n, err
	}
	if err := o.loadPools(ctx); err != nil {
		return n, err
	}
	for i := range o.pools {
		pool := &o.pools[i]
		listsProviderID := node.Spec.ProviderID != "" && slices.Contains(pool.Spec.ProviderIDList, node.Spec.ProviderID)
		if listsProviderID || poolNames(pool, name) {
			n.pool = pool
			n.group = workers.OfPool(pool)
		}
	}
	return n, nil
}

func (n worker) described() workers.Worker {
	return workers.Worker{Machine: n.machine, Node: n.node, Group: n.group}
}

// exemption returns why rotations leave out the Node, empty if they do not.
func (n worker) exemption() string {
	switch w := n.described(); {
	case w.Protected() != "":
		return w.Protected()
	case !w.RunsRKE2():
		return "no RKE2"
	case n.copied:
		return copiedID
	case n.what == model.Token && n.machine == nil && n.pool == nil:
		return "no Machine" // a stranger may have joined the Node with the previous token
	default:
		return ""
	}
}

// facts describes the worker without an attempt and without marks.
func (n worker) facts() engine.Facts {
	f := engine.Facts{Purpose: model.ForRotation}
	if m := n.machine; m != nil {
		f.Rotation.HasMachine = true
		f.Frozen = n.described().Frozen()
		if m.DeletionTimestamp.IsZero() && n.hasUpdate() {
			f.Rival = "Machine " + m.Name + " has a change in place"
		}
	}
	if n.node != nil {
		f.Unfit = n.unfit()
		if !restart.IsReady(n.node) {
			f.Unproven = "the Node is not Ready after the restart"
		}
	}
	return f
}

// hasUpdate reports whether the Machine has an update that has begun or can begin. An update that waits for the upgrade
// of the servers does not count, because that upgrade waits for the rotation.
func (n worker) hasUpdate() bool {
	_, recorded := restart.RecordOf(n.machine)
	_, requested := n.machine.Annotations[clusterv1.UpdateInProgressAnnotation]
	return recorded || (requested && desired.Skew(n.machine.Spec.Version, n.servers) == "")
}

// unfit returns why the state of the worker allows no restart, empty if the state does.
func (n worker) unfit() string {
	w, unconfirmed := n.described(), ""
	if n.unconfirmed() != "" {
		unconfirmed = "the status of " + n.unconfirmed() + " does not name the Node"
	}
	return cmp.Or(w.Leaving(), w.Paused(), unconfirmed, w.Unfit())
}

// change returns the restart of the worker. The release stays.
func (v *visit) change(ctx context.Context, n worker) (hostchange.Change, error) {
	in, release, spec := render.Input{Role: render.Worker}, n.described().Release(), n.described().Spec()
	if spec != nil {
		config, err := v.config(ctx, v.s.Cluster.Namespace, spec)
		if err != nil {
			return hostchange.Change{}, err
		}
		in.Config = config.Spec
	}
	// The config of a pool may have changed since the bootstrap.
	if dir, reported := render.DataDirOf(n.node.Annotations); reported {
		in.Config.AgentConfig.DataDir = dir
	}
	change := render.Restart(in)
	change.Purpose = model.ForRotation
	change.From = release
	change.To = release
	// The token of a Node that has joined by hand may be an expired bootstrap token, so the Node needs its client
	// certificate. An agent requests new certificates at each start.
	if spec == nil && v.r.What == model.Certificates {
		return change, nil
	}
	token, err := v.token(ctx)
	if err != nil {
		return change, err
	}
	change.Rotation.Certificates = v.r.What == model.Certificates
	change.Rotation.Token, err = secrets.Password(token)
	return change, err
}

// token returns the token that workers get. Git or Vault may have written the previous token to the cluster's Secret again.
func (v *visit) token(ctx context.Context) (string, error) {
	if v.r.What == model.Token {
		return keptToken(ctx, v.Changer.Live, v.s, v.r.ToToken)
	}
	return checkedWorkerToken(ctx, v.Changer.Live, v.Connector, v.s)
}
