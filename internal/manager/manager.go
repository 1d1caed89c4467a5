// Package manager assembles the manager from the controllers and webhooks.
package manager

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/selection"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/crdmigrator"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	bootstrapv1beta1 "github.com/drover-project/drover/api/bootstrap/v1beta1"
	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1beta1 "github.com/drover-project/drover/api/controlplane/v1beta1"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/controlplane"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload"
)

// Options configures the manager.
type Options struct {
	// Bootstrap and ControlPlane enable the providers.
	Bootstrap, ControlPlane bool
	// Namespace restricts the manager to one namespace. If empty, all namespaces
	// are watched.
	Namespace string
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter.
	// If empty, all objects are reconciled.
	WatchFilter string
	// Concurrency is the number of objects that each controller reconciles
	// simultaneously.
	Concurrency int
	// MaxConcurrentRollouts is the number of control planes that may roll out at the same time. Zero means no limit.
	MaxConcurrentRollouts int
	// WaveSoakTime is how long all earlier waves must have been healthy before a wave begins. Zero means no waves.
	WaveSoakTime time.Duration
	// FleetLabel is the label of Namespaces that groups them into fleets, each with its own waves and rollout slots.
	// If empty, all control planes are one fleet.
	FleetLabel string
	// SyncPeriod is the minimum interval at which all watched objects are
	// reconciled.
	SyncPeriod time.Duration
	// ControlPlaneSyncPeriod is the longest interval between two complete observations of a
	// control plane. With zero, control planes at rest get the cheaper checks of ADR 20.
	ControlPlaneSyncPeriod time.Duration
	// Timeouts limit the requests to workload clusters. Zero means the defaults.
	Timeouts workload.Timeouts

	// ClusterConcurrency is the number of workload clusters that are connected to
	// simultaneously. ClusterQPS and ClusterBurst limit the requests to each
	// workload cluster.
	ClusterConcurrency int
	ClusterQPS         float32
	ClusterBurst       int

	// ScratchDir is the folder for snapshots while they are verified. If empty, the
	// system's folder for temporary files is used.
	ScratchDir string
	// ScratchLimit is the number of bytes that all snapshots in ScratchDir may have together. Zero means the default.
	ScratchLimit int64
	// CloudRole restricts the buckets at which the manager uses its cloud role.
	CloudRole storage.CloudRole

	// Webhooks configures the admission and conversion webhooks.
	Webhooks Webhooks
	// RuntimeExtension serves Cluster API's in-place hooks with the webhooks. RuntimeExtension needs ControlPlane.
	RuntimeExtension bool
	// DataLimits are the maximum sizes of bootstrap data by kind of infrastructure.
	DataLimits bootstrapdata.Limits
	// SkipMigrationPhases are the phases of the CRD migration to skip.
	SkipMigrationPhases []crdmigrator.Phase

	// HealthAddress is the address of /healthz and /readyz.
	HealthAddress string
	// ProfilerAddress is the address of /debug/pprof without authentication, empty for none.
	ProfilerAddress string
	// Metrics configures the metrics endpoint.
	Metrics metricsserver.Options

	LeaderElection LeaderElection

	// Trace receives every decision about a control plane. Nil disables the trace.
	Trace controlplane.Trace
}

// LeaderElection ensures that only one of several managers is active.
type LeaderElection struct {
	Enabled bool
	// Namespace is the namespace of the lease. Defaults to the namespace of the
	// manager's pod.
	Namespace                                 string
	LeaseDuration, RenewDeadline, RetryPeriod time.Duration
}

// leaderID returns the name of the lease. The names are those of the existing
// RKE2 provider, so that its manager and Drover are never active at the same
// time.
func (o Options) leaderID() string {
	if o.ControlPlane {
		return "rke2-controlplane-manager-leader-election-capi"
	}
	return "rke2-bootstrap-manager-leader-election-capi"
}

// Scheme returns a scheme with all kinds of the controllers and webhooks, in
// every served version.
func Scheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{
		clientgoscheme.AddToScheme,
		apiextensionsv1.AddToScheme,
		clusterv1.AddToScheme,
		bootstrapv1.AddToScheme,
		controlplanev1.AddToScheme,
		bootstrapv1beta1.AddToScheme,
		controlplanev1beta1.AddToScheme,
	} {
		if err := add(scheme); err != nil {
			return nil, fmt.Errorf("failed to build the scheme: %w", err)
		}
	}
	return scheme, nil
}

// New returns a manager with the enabled providers. Call Start to run the
// manager.
func New(ctx context.Context, config *rest.Config, o Options) (ctrl.Manager, error) {
	scheme, err := Scheme()
	if err != nil {
		return nil, err
	}
	config = reconnecting(config, workload.HangTime)
	server, err := o.webhookServer(config, scheme)
	if err != nil {
		return nil, err
	}
	mgr, err := ctrl.NewManager(config, managerOptions(scheme, server, o))
	if err != nil {
		return nil, fmt.Errorf("failed to create the manager: %w", err)
	}
	if err := o.indexByCluster(ctx, mgr.GetFieldIndexer()); err != nil {
		return nil, fmt.Errorf("failed to index objects by cluster: %w", err)
	}
	for _, add := range []func(string, healthz.Checker) error{mgr.AddHealthzCheck, mgr.AddReadyzCheck} {
		if err := add("ping", healthz.Ping); err != nil {
			return nil, fmt.Errorf("failed to add a health check: %w", err)
		}
	}
	if server != nil {
		if err := addWebhooks(mgr, o); err != nil {
			return nil, err
		}
	}
	if err := addMigration(ctx, mgr, o); err != nil {
		return nil, err
	}
	if o.Bootstrap {
		r := &bootstrap.Reconciler{
			Client: mgr.GetClient(), APIReader: mgr.GetAPIReader(), WatchFilter: o.WatchFilter, Settings: o.bootstrapData(),
		}
		if err := r.SetupWithManager(ctx, mgr, controller.Options{MaxConcurrentReconciles: o.Concurrency}); err != nil {
			return nil, err
		}
	}
	if o.ControlPlane {
		if err := addControlPlane(ctx, mgr, o); err != nil {
			return nil, err
		}
	}
	return mgr, nil
}

// bootstrapData returns the settings for bootstrap data, which are equal for
// both providers.
func (o Options) bootstrapData() bootstrapdata.Settings {
	return bootstrapdata.Settings{CrossNamespaceReferences: o.Webhooks.CrossNamespaceReferences, Limits: o.DataLimits}
}

func managerOptions(scheme *runtime.Scheme, server webhook.Server, o Options) ctrl.Options {
	options := ctrl.Options{
		BaseContext:                func() context.Context { return workload.WithTimeouts(context.Background(), o.Timeouts) },
		Scheme:                     scheme,
		LeaderElection:             o.LeaderElection.Enabled,
		LeaderElectionID:           o.leaderID(),
		LeaderElectionNamespace:    o.LeaderElection.Namespace,
		LeaderElectionResourceLock: "leases",
		// A stopped manager releases the lease immediately.
		LeaderElectionReleaseOnCancel: true,
		HealthProbeBindAddress:        o.HealthAddress,
		PprofBindAddress:              o.ProfilerAddress,
		Metrics:                       o.Metrics,
		WebhookServer:                 server,
		NewCache:                      newCache,
		NewClient:                     newClient,
		// Infrastructure machines and their templates are unstructured objects.
		Client: client.Options{Cache: &client.CacheOptions{Unstructured: true, DisableFor: []client.Object{&corev1.ConfigMap{}}}},
		Cache: cache.Options{
			SyncPeriod:       &o.SyncPeriod,
			DefaultTransform: o.cached,
			// The cache contains only Secrets of clusters. Other Secrets, which users
			// provide, are read from the API server (newClient).
			ByObject: map[client.Object]cache.ByObject{&corev1.Secret{}: {Label: hasLabel(clusterv1.ClusterNameLabel), Transform: o.cached}},
		},
	}
	if o.Namespace != "" {
		options.Cache.DefaultNamespaces = map[string]cache.Config{o.Namespace: {}}
	}
	if o.LeaderElection.Enabled {
		options.LeaseDuration = &o.LeaderElection.LeaseDuration
		options.RenewDeadline = &o.LeaderElection.RenewDeadline
		options.RetryPeriod = &o.LeaderElection.RetryPeriod
	}
	return options
}

func hasLabel(key string) labels.Selector {
	requirement, err := labels.NewRequirement(key, selection.Exists, nil)
	if err != nil {
		panic(fmt.Sprintf("label %s: %v", key, err))
	}
	return labels.NewSelector().Add(*requirement)
}
