package manager

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/clustercache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/preflight"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/restore"
	"github.com/drover-project/drover/internal/rotation"
	"github.com/drover-project/drover/internal/snapshot"
	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/internal/workload/monitor"
)

// userAgent identifies Drover in requests to workload clusters.
const userAgent = "drover"

// addControlPlane adds the control-plane controllers and their connections to
// workload clusters.
func addControlPlane(ctx context.Context, mgr ctrl.Manager, o Options) error {
	watched := &monitor.Monitor{}
	clusters, err := clustercache.SetupWithManager(ctx, mgr, o.connections(mgr.GetClient()),
		controller.Options{MaxConcurrentReconciles: o.ClusterConcurrency, NewQueue: watched.NewQueue})
	if err != nil {
		return fmt.Errorf("failed to set up the connections to workload clusters: %w", err)
	}
	kubeconfigs := &workload.Kubeconfigs{Secrets: mgr.GetClient(), UserAgent: userAgent}
	clusters = responding{clusters}
	members := etcd.NewPool(time.Now)
	if err := mgr.Add(members); err != nil {
		return fmt.Errorf("failed to set up the connections to etcd: %w", err)
	}
	connector := &connect.Connector{Secrets: mgr.GetClient(), Clusters: workload.New(clusters), Kubeconfigs: kubeconfigs, Members: members}
	recorder := eventseries.Recorder(mgr.GetEventRecorder("rke2-control-plane-controller"), mgr.GetScheme())
	buckets := storage.Storage{Reader: mgr.GetAPIReader(), CloudRole: o.CloudRole, CrossNamespaceReferences: o.Webhooks.CrossNamespaceReferences}
	buckets.OpenDisk = disk.Opener{Live: mgr.GetAPIReader(), Cached: mgr.GetClient(), Connector: connector}.Open
	observing := observe.Options{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Connector: connector, AskSurvivors: true, BootstrapData: o.bootstrapData(), Storage: &buckets,
		DryRuns: mgr.GetClient(), DryRunRestore: act.NewDryRun(mgr.GetClient(), mgr.GetAPIReader(), o.bootstrapData()).Restore,
	}
	if observing.ManagementCA, err = caBundle(mgr.GetConfig()); err != nil {
		return err
	}
	kinds, err := addOperations(mgr, o, observing)
	if err != nil {
		return err
	}
	queue := o.queue(mgr.GetCache(), &observing)
	keeper := &upkeep.Upkeep{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Nodes: clusters, Servers: connector, Workers: connector, CAs: connector, Now: time.Now, CrossNamespaceReferences: o.Webhooks.CrossNamespaceReferences}
	keeper.Kubeconfigs = connector.Kubeconfigs
	changer := &restart.Changer{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Clusters: connector.Clusters, Settings: o.bootstrapData()}
	observing.Workers = &rotation.Workers{Changer: changer, Connector: connector, Recorder: recorder}
	r := &controlplane.Reconciler{
		Client:      mgr.GetClient(),
		Live:        mgr.GetAPIReader(),
		Observer:    observe.New(observing),
		Actor:       act.New(act.Options{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Connector: connector, Changer: changer, Workers: observing.Workers, Slots: queue, Recorder: recorder}),
		Keeper:      keeper,
		Slots:       queue,
		Clusters:    clusters,
		Rest:        connector.Rest,
		SetAtRest:   watched.SetAtRest,
		Recorder:    recorder,
		WatchFilter: o.WatchFilter,
		Operations:  kinds,
		Trace:       o.Trace,

		DetailInterval: 10 * time.Second,
		EventDelay:     time.Second,
		SyncPeriod:     o.ControlPlaneSyncPeriod,
	}
	watched.Connections = clusters
	watched.Changed = r.WorkloadChanged
	watched.Recovered = r.WorkloadRecovered
	keeper.NodesChanged = r.WorkloadChanged
	return errors.Join(r.SetupWithManager(mgr, clusters, controller.Options{MaxConcurrentReconciles: o.Concurrency}), addPreflight(mgr, o, recorder))
}

// addPreflight adds the controller that lets workers scale while a version waits.
func addPreflight(mgr ctrl.Manager, o Options, recorder events.EventRecorder) error {
	r := &preflight.Reconciler{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Recorder: recorder,
		Namespace: o.Namespace, WatchFilter: o.WatchFilter, Delay: preflight.DefaultDelay, Now: time.Now,
	}
	return r.SetupWithManager(mgr, controller.Options{MaxConcurrentReconciles: o.Concurrency})
}

// queue returns the queue of rollouts, nil without a limit and without waves. The observer gets its view of the queue.
func (o Options) queue(cache client.Reader, observing *observe.Options) *rolloutlimit.Queue {
	if o.MaxConcurrentRollouts == 0 && o.WaveSoakTime == 0 {
		return nil
	}
	q := &rolloutlimit.Queue{Limit: o.MaxConcurrentRollouts, Soak: o.WaveSoakTime, Cache: cache, WatchFilter: o.WatchFilter, Now: time.Now}
	observing.SlotState = q.SlotState
	if q.Soak > 0 {
		observing.Waves, observing.Watched = q.Waves, q.Watched
	}
	return q
}

// caBundle returns the CAs of an API server in PEM format.
func caBundle(config *rest.Config) ([]byte, error) {
	only := &rest.Config{TLSClientConfig: rest.TLSClientConfig{CAData: config.CAData, CAFile: config.CAFile}}
	if err := rest.LoadTLSFiles(only); err != nil {
		return nil, fmt.Errorf("failed to read the CA of the management cluster: %w", err)
	}
	return only.CAData, nil
}

// installed returns the kinds of operations whose CustomResourceDefinitions exist: a Deployment of the previous provider,
// or of an earlier release, may run this image. Each kind needs snapshots and the kinds before it.
func installed(mapper meta.RESTMapper, log logr.Logger) ([]record.Kind, error) {
	var out []record.Kind
	for _, k := range record.Kinds() {
		for _, kind := range []string{k.String(), "RKE2Snapshot"} {
			_, err := mapper.RESTMapping(controlplanev1.GroupVersion.WithKind(kind).GroupKind(), controlplanev1.GroupVersion.Version)
			switch {
			case meta.IsNoMatchError(err) && len(out) == 0:
				log.Info("Snapshots, restores and rotations are not available, because a kind is not installed", "kind", kind)
				return nil, nil
			case meta.IsNoMatchError(err):
				log.Info("An operation is not available, because its kind is not installed", "kind", kind)
				return out, nil
			case err != nil:
				return nil, fmt.Errorf("failed to look for kind %s: %w", kind, err)
			}
		}
		out = append(out, k)
	}
	return out, nil
}

// addOperations adds the controllers of snapshots and operations, and returns the installed kinds of operations.
func addOperations(mgr ctrl.Manager, o Options, observing observe.Options) ([]record.Kind, error) {
	kinds, err := installed(mgr.GetRESTMapper(), mgr.GetLogger())
	if len(kinds) == 0 {
		return nil, err
	}
	if err := removeCopies(o.ScratchDir); err != nil {
		return nil, err
	}
	buckets, members := *observing.Storage, observing.Connector
	verifier := &restore.Reconciler{
		Lifecycle: operation.Lifecycle{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), WatchFilter: o.WatchFilter},
		Verifier:  &restore.Verifier{Live: mgr.GetAPIReader(), Storage: buckets, Members: members, ScratchDir: o.ScratchDir},
		Observe: func(ctx context.Context, s *scope.Scope) (model.Observation, error) {
			return observe.New(observing).Observe(ctx, s)
		},
	}
	taker := &snapshot.Reconciler{Lifecycle: verifier.Lifecycle, Storage: buckets, Members: members, ScratchDir: o.ScratchDir}
	if slices.Contains(kinds, record.Rotations) {
		err = (&rotation.Reconciler{Lifecycle: verifier.Lifecycle}).SetupWithManager(mgr)
	}
	return kinds, errors.Join(err, verifier.SetupWithManager(mgr), taker.SetupWithManager(mgr))
}

// connections returns the options for the connections to workload clusters.
// Clusters of other control-plane providers get no connection.
func (o Options) connections(secrets client.Reader) clustercache.Options {
	return clustercache.Options{
		SecretClient:     checkedKubeconfigs{secrets},
		WatchFilterValue: o.WatchFilter,
		ClusterFilter: func(cluster *clusterv1.Cluster) bool {
			_, ok := scope.ControlPlaneOf(cluster)
			return ok
		},
		Client: clustercache.ClientOptions{QPS: o.ClusterQPS, Burst: o.ClusterBurst, UserAgent: userAgent, Timeout: o.Timeouts.Total()},
	}
}
