package manager

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/controller"

	"github.com/drover-project/drover/internal/controlplane"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/nodes"
	"github.com/drover-project/drover/internal/preflight"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/rotation"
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
	kubeconfigs := &workload.Kubeconfigs{Secrets: mgr.GetClient(), UserAgent: userAgent}
	clusters := o.monitor(mgr, *kubeconfigs)
	if err := clusters.SetupWithManager(mgr, o.ClusterConcurrency); err != nil {
		return fmt.Errorf("failed to set up the connections to workload clusters: %w", err)
	}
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
	var err error
	if observing.ManagementCA, err = caBundle(mgr.GetConfig()); err != nil {
		return err
	}
	kinds, err := addOperations(mgr, o, observing)
	if err != nil {
		return err
	}
	queue, err := o.queue(ctx, mgr, &observing)
	if err != nil {
		return err
	}
	keeper := &upkeep.Upkeep{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Nodes: clusters, Servers: connector, Workers: connector, CAs: connector, Now: time.Now, CrossNamespaceReferences: o.Webhooks.CrossNamespaceReferences}
	keeper.Kubeconfigs = connector.Kubeconfigs
	changer := &restart.Changer{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Clusters: connector.Clusters, Settings: o.bootstrapData()}
	observing.Workers = &rotation.Workers{Changer: changer, Connector: connector, Recorder: recorder}
	observing.Nodes = &nodes.Keeper{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Clusters: connector.Clusters, Recorder: recorder, Now: time.Now}
	r := &controlplane.Reconciler{
		Client:      mgr.GetClient(),
		Live:        mgr.GetAPIReader(),
		Observer:    observe.New(observing),
		Actor:       act.New(act.Options{Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Connector: connector, Changer: changer, Workers: observing.Workers, Nodes: observing.Nodes, Slots: queue, Recorder: recorder}),
		Keeper:      keeper,
		Slots:       queue,
		Clusters:    clusters,
		Rest:        connector.Rest,
		SetAtRest:   clusters.SetAtRest,
		Recorder:    recorder,
		WatchFilter: o.WatchFilter,
		Operations:  kinds,
		Trace:       o.Trace,

		DetailInterval: 10 * time.Second,
		EventDelay:     time.Second,
		SyncPeriod:     o.ControlPlaneSyncPeriod,
	}
	clusters.Changed = r.WorkloadChanged
	clusters.Recovered = r.WorkloadRecovered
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

// caBundle returns the CAs of an API server in PEM format.
func caBundle(config *rest.Config) ([]byte, error) {
	only := &rest.Config{TLSClientConfig: rest.TLSClientConfig{CAData: config.CAData, CAFile: config.CAFile}}
	if err := rest.LoadTLSFiles(only); err != nil {
		return nil, fmt.Errorf("failed to read the CA of the management cluster: %w", err)
	}
	return only.CAData, nil
}

// monitor returns the connections to workload clusters.
func (o Options) monitor(mgr ctrl.Manager, kubeconfigs workload.Kubeconfigs) *monitor.Monitor {
	kubeconfigs.Adjust = func(config *rest.Config) {
		config.QPS = cmp.Or(o.ClusterQPS, 20)
		config.Burst = cmp.Or(o.ClusterBurst, 30)
		config.Timeout = cmp.Or(o.Timeouts.Total(), workload.DialTimeout+workload.CallTimeout)
	}
	m := &monitor.Monitor{Clusters: mgr.GetClient(), Kubeconfigs: kubeconfigs, WatchFilter: o.WatchFilter, Management: mgr.GetConfig(), Grace: report.ContactGrace}
	pod := metav1.ObjectMeta{Namespace: os.Getenv("POD_NAMESPACE"), Name: os.Getenv("POD_NAME"), UID: types.UID(os.Getenv("POD_UID"))}
	if pod.Namespace != "" && pod.Name != "" && pod.UID != "" {
		m.Pod = &pod
	}
	return m
}
