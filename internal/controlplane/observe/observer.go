package observe

import (
	"context"
	"net"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/nodes"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/rotation"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/membership"
)

// Options configures an Observer.
type Options struct {
	// Client reads the management cluster. It may be cached.
	Client client.Reader
	// Live reads the management cluster without a cache.
	Live client.Reader
	// Connector opens the workload clusters.
	Connector *connect.Connector
	// BootstrapData configures the rendering of bootstrap data.
	BootstrapData bootstrapdata.Settings
	// Storage opens the bucket with the data of a restore. Nil means that the bucket is
	// not checked.
	Storage *storage.Storage
	// Workers remembers the workers that a rotation restarts, and must be the same as in the Actor. Nil means that nothing is remembered about workers.
	Workers *rotation.Workers
	// Nodes looks after the Nodes of workers, and must be the same as in the Actor. Nil means that nothing does.
	Nodes *nodes.Keeper
	// DryRuns is a client of the management cluster, which gets only dry runs of the writes that an operation needs after
	// its start. Nil means that no write is tried.
	DryRuns client.Client
	// ManagementCA contains the CAs of the management cluster's API
	// server, by which a cluster is recognized that manages itself. Empty if unknown.
	ManagementCA []byte
	// DryRunRestore tries the writes that follow the start of a restore. Nil means that they are not tried.
	DryRunRestore func(context.Context, *scope.Scope) error
	// AskSurvivors permits direct connections to etcd members to detect a lost quorum.
	AskSurvivors bool
	// AfterStart reads a workload cluster only after its start is on record. Until then, each request would last until its
	// time-out. The manager must read earlier, because it records the start.
	AfterStart bool
	// SlotState returns whether a control plane whose rollout needs a slot has one, may take one, or waits. Nil means that
	// there is no limit.
	SlotState func(*controlplanev1.RKE2ControlPlane) model.Slot
	// Watched reports whether the health of a control plane is observed at rest, too. Nil means never.
	Watched func(*controlplanev1.RKE2ControlPlane) bool
	// Waves returns the state of a control plane between the waves. Nil means that there are no waves.
	Waves func(*controlplanev1.RKE2ControlPlane) model.Waves
	// Now is the clock. Nil means the wall clock.
	Now func() time.Time
	// Dial opens TCP connections to the registration address and to joining
	// servers. Nil means the default dialer.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
}

// Observer creates Observations. An Observer remembers how long states have lasted
// and when the registration address last accepted a connection. An Observer is
// safe for concurrent use.
type Observer struct {
	Options
	memory   memory
	progress *progress
}

// New returns an Observer.
func New(o Options) *Observer {
	if o.Now == nil {
		o.Now = time.Now
	}
	if o.Dial == nil {
		o.Dial = (&net.Dialer{}).DialContext
	}
	return &Observer{Options: o, memory: newMemory(), progress: &progress{clusters: map[string]*rollouts{}}}
}

// Observe returns an Observation of the control plane. The duration depends on the
// slowest server: a server that does not respond uses up the dial timeout.
func (o *Observer) Observe(ctx context.Context, s *scope.Scope) (model.Observation, error) {
	ctx, done := workload.WithAccount(ctx, s.Cluster.Namespace)
	defer done()
	observed := model.Observation{ControlPlane: controlPlane(s), Cluster: cluster(s, o.Now())}
	if err := o.countWorkers(ctx, s, &observed); err != nil {
		return model.Observation{}, err
	}
	all := deletesAllServers(observed)
	var wg sync.WaitGroup
	var w workloadView
	wg.Go(func() { o.certificates(ctx, s, &observed.Cluster) })
	wg.Go(func() { w = o.workload(ctx, s, all) })
	wg.Wait()

	compared := o.compare(s, w)
	for _, name := range s.Names() {
		observed.Machines = append(observed.Machines, o.machine(s, s.Machines[name], w, compared.Servers[name]))
	}
	o.findRefusedMirrors(ctx, w, &observed)
	addKubeProxies(ctx, s, w, &observed)
	countRemaining(ctx, w, &observed)
	o.findProtected(ctx, s, w, &observed)
	if err := o.workerRestarts(ctx, s, &observed); err != nil {
		return model.Observation{}, err
	}
	observed.Workers = o.workerGroups(ctx, s, &observed)
	observed.ControlPlane.Problems = problems(s.ControlPlane, &observed)
	observed.ControlPlane.Initialized = observed.ControlPlane.Initialized || w.hasServer()
	observed.ControlPlane.NetworkOptional = networkOptional(s, w)
	observed.Etcd = o.etcd(ctx, s, w)
	o.matchNodes(ctx, s, w, &observed)
	findDrift(s, w, &observed)
	observed.Backup = o.backup(ctx, s, w)
	observed.StrandedWorkers = o.strandedWorkers(ctx, s, w)
	o.addAccess(ctx, s, w, &observed)
	findForgotten(&observed, w)
	explainHosts(s, w, &observed)
	o.findStartProblems(ctx, s, &observed)
	observed.UnmatchedNodes = unmatchedNodes(s, w, &observed)
	o.findLeaderless(ctx, s, &observed)
	if err := o.findRestore(ctx, s, w, &observed); err != nil {
		return model.Observation{}, err
	}
	observed.Rotation = o.rotation(ctx, s)
	observed.RolloutSnapshot = o.rolloutSnapshot(ctx, s, observed.Machines)
	observed.PendingChart = pendingChart(ctx, s, w, &observed)
	reading := o.health(ctx, s, w, observed, compared)
	observed.Health = reading.health
	observed.ControlPlane.HealthPolicy = reading.policy
	observed.Now = o.Now()
	o.schedule(s, &observed)
	o.durations(s, &observed, reading.period)
	o.slowJoins(ctx, s, &observed)
	o.nextServer(ctx, s, &observed)
	return observed, nil
}

// matchNodes adds which Nodes are new, inherited or left behind. It needs the members of etcd.
func (o *Observer) matchNodes(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) {
	findNewNodes(ctx, s, w, observed)
	findInherited(s, w, observed)
	observed.PreviousNodes = o.previousNodes(ctx, s, w)
}

// addAccess adds how the cluster is reached.
func (o *Observer) addAccess(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) {
	observed.Cluster.EndpointOutage = w.outage
	observed.Cluster.Refusal = w.refusal
	observed.Cluster.ManagesItself = desired.RestoresOnFailure(s.ControlPlane) && o.restores().ManagesItself(ctx, s)
	observed.Cluster.VirtualIP = virtualIP(ctx, s, w, observed)
}

// nextServer adds what a new server needs, if one may be created.
func (o *Observer) nextServer(ctx context.Context, s *scope.Scope, observed *model.Observation) {
	switch {
	case s.Operation.Is(record.Restores):
		if s.Operation.Phase() == record.Verified && !s.Operation.RestoresOnHost() {
			observed.Cluster.BootstrapData = o.restoredBootstrapData(ctx, s)
		}
	case awaitsFirstServer(*observed):
		if fact, fatal := o.fatalForFirstServer(ctx, s); fatal {
			observed.Cluster.BootstrapData = fact
		}
	case mayCreate(*observed):
		o.registration(ctx, s, &observed.Cluster)
		observed.Cluster.BootstrapData = o.recentBootstrapData(ctx, s)
	}
}

func (o *Observer) restores() restore.Observer {
	out := restore.Observer{Secrets: o.Client, Storage: o.Storage, ManagementCA: o.ManagementCA, DryRun: o.DryRunRestore, Now: o.Now}
	if o.AskSurvivors {
		out.Members = o.Connector
	}
	return out
}

// workloadView contains the results of one observation of the workload API
// server.
type workloadView struct {
	at time.Time
	// session is nil if nothing could be read.
	session *connect.Session
	// outage is nil unless a detour was necessary.
	outage *model.EndpointOutage
	// problem is the reason why the Nodes are unknown.
	problem string
	// refusal is the text of a workload.Refusal among the problems, empty for none.
	refusal string
	// nodes are the Nodes of servers and of Machines. A Node that a Machine's status names,
	// and that is not in the map, does not exist.
	nodes map[string]*corev1.Node
	// pods are the static pods by node name and component.
	pods        map[string]map[string]*corev1.Pod
	podsProblem string
	// kubeProxies are the pods of kube-proxy by node name, nil if they were not listed.
	kubeProxies map[string]*corev1.Pod
}

// deletesAllServers reports whether all servers are being deleted with the control plane.
// Workers are deleted before.
func deletesAllServers(observed model.Observation) bool {
	return observed.IsDeleted() && observed.Cluster.Workers == 0
}

// workload observes the workload cluster. If all servers are being deleted, no rule needs
// the workload cluster, and its API server may have stopped: each read would last until
// the time-out.
func (o *Observer) workload(ctx context.Context, s *scope.Scope, deletesAll bool) workloadView {
	if deletesAll || restore.RemovesPreviousServers(s) {
		return workloadView{at: o.Now(), problem: "the workload cluster is not read while all servers are deleted"}
	}
	if o.AfterStart && !s.InitializedOnRecord() {
		return workloadView{at: o.Now(), problem: "the cluster has not started yet"}
	}
	return o.reach(ctx, s)
}

// read reads the Nodes and the static pods on one route.
func (o *Observer) read(ctx context.Context, s *scope.Scope, open func(context.Context, *scope.Scope) (*connect.Session, error)) workloadView {
	session, err := open(ctx, s)
	if err != nil {
		return workloadView{at: o.Now(), problem: err.Error(), refusal: workload.RefusalOf(err)}
	}
	began := o.Now() // the age of an observation counts from here
	var nodes map[string]*corev1.Node
	var pods staticPods
	var nodesErr, podsErr error
	var wg sync.WaitGroup
	wg.Go(func() { nodes, nodesErr = session.Workload.Nodes(ctx, serverRole(s), s.NodeNames()) })
	wg.Go(func() { pods, podsErr = o.readStaticPods(ctx, s, session.Workload) })
	wg.Wait()
	if nodesErr != nil {
		return workloadView{at: o.Now(), problem: nodesErr.Error(), refusal: workload.RefusalOf(nodesErr)}
	}
	w := workloadView{at: began, session: session, nodes: nodes, pods: podsByNode(pods.ofServers), kubeProxies: pods.kubeProxies}
	if podsErr != nil {
		w.podsProblem = podsErr.Error()
	}
	return w
}

// serverRole returns the label that the Nodes of all servers have. With embedded
// etcd that includes Nodes which an operator added without an API server.
func serverRole(s *scope.Scope) string {
	if datastore(s) == model.External {
		return workload.ControlPlaneRoleLabel
	}
	return workload.EtcdRoleLabel
}

// hasServer reports whether the workload API server returned the Node of a
// server.
func (w workloadView) hasServer() bool {
	for _, node := range w.nodes {
		if workload.IsServer(node) {
			return true
		}
	}
	return false
}

func (o *Observer) etcd(ctx context.Context, s *scope.Scope, w workloadView) model.Etcd {
	unknown := func(reason string) model.Etcd {
		return model.Etcd{Members: model.Unknown[[]model.Member](reason, o.Now())}
	}
	switch datastore(s) {
	case model.Inaccessible:
		return unknown("no Secret contains etcd's CAs yet")
	case model.External:
		return unknown("the control plane uses an external datastore")
	case model.Embedded:
	}
	if w.session == nil {
		return unknown(w.problem)
	}
	members, err := w.session.Etcd(ctx)
	if err != nil {
		return unknown(err.Error())
	}
	servers := membership.Servers(s.Machines, w.nodes)
	read := membership.Read(ctx, members, servers, o.Now)
	if !read.Members.Known {
		if list, err := w.session.ListFromSupervisors(ctx); err == nil {
			read = membership.FromList(list, model.Supervisor, servers, o.Now())
		}
	}
	if read.Members.Known {
		addNodes(s, w, read)
		addQuotas(s, read)
	}
	return model.Etcd{Members: read.Members, Path: read.Path, Placeholder: read.Placeholder}
}

// findForgotten marks the Machines whose etcd member was not removed by RKE2 or Drover,
// and is not listed. RKE2 records the name of a member that it has removed.
func findForgotten(observed *model.Observation, w workloadView) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		node := w.nodes[m.NodeName]
		if !lacksMember(observed, m.Name) || node == nil || m.Node.Value.RemovalRequested {
			continue
		}
		m.MemberForgotten = node.Annotations[controlplanev1.EtcdNodeNameAnnotation] != "" && node.Annotations[controlplanev1.EtcdRemovedNodeNameAnnotation] == ""
	}
}

// lacksMember reports whether etcd's member list is known, and has no member of a Machine.
func lacksMember(observed *model.Observation, machine string) bool {
	_, listed := observed.MemberOf(machine)
	return observed.Etcd.Members.Known && !listed
}

// addNodes adds the Nodes of the members, which etcd does not know.
func addNodes(s *scope.Scope, w workloadView, read membership.Membership) {
	for i := range read.Members.Value {
		m := &read.Members.Value[i]
		m.Node = read.Node[m.ID]
		m.NodeReady = readyOf(w.nodes[m.Node])
		if m.NodeReady == model.ConditionUnknown && isLeftBehind(s, w.nodes[m.Node]) {
			m.NodeReady = model.ConditionFalse
		}
	}
}

// isLeftBehind reports whether a deleted Machine left the Node behind. Cluster
// API records the name of the Machine on the Node, and deletes the Node only if
// another control-plane Machine exists.
func isLeftBehind(s *scope.Scope, node *corev1.Node) bool {
	machine := node.Annotations[clusterv1.MachineAnnotation]
	return machine != "" && s.Machines[machine] == nil && s.Foreign[machine] == nil
}
