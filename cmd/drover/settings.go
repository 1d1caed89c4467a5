package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/component-base/logs"
	logsv1 "k8s.io/component-base/logs/api/v1"
	"k8s.io/klog/v2"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controllers/crdmigrator"
	"sigs.k8s.io/cluster-api/feature"
	capiflags "sigs.k8s.io/cluster-api/util/flags"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/input/duration"
	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/internal/workload"
)

// settings are the command line flags. The names are those of the existing RKE2
// provider, so that an existing Deployment only has to change its image.
type settings struct {
	rolloutSettings
	storageSettings
	flags         *pflag.FlagSet
	timeouts      workload.Timeouts
	provider      string
	namespace     string
	watchFilter   string
	concurrency   int
	syncPeriod    time.Duration
	healthAddress string
	profiler      string
	contention    bool
	qps           float32
	burst         int
	clusters      int
	clusterQPS    float32
	clusterBurst  int
	leaderElect   bool
	leaseDuration time.Duration
	renewDeadline time.Duration
	retryPeriod   time.Duration
	webhooks      manager.Webhooks
	extension     bool
	skipMigration []string
	decisionTrace string
	traceMaxSize  traceSize
	dataLimits    map[string]int
	diagnostics   capiflags.ManagerOptions
	logging       *logsv1.LoggingConfiguration
}

// The values of --provider.
const (
	bootstrapProvider    = "bootstrap"
	controlPlaneProvider = "control-plane"
	bothProviders        = "both"
)

// allPhases selects every phase of --skip-crd-migration-phases.
const allPhases = "All"

// withoutEffect are flags of existing Deployments that Drover accepts and
// ignores, with the reason.
var withoutEffect = map[string]string{
	"runtime-extension-client-cert-file": "Drover calls no runtime extensions",
	"runtime-extension-client-key-file":  "Drover calls no runtime extensions",
}

func (s *settings) addTo(f *pflag.FlagSet) {
	s.flags = f
	s.timeouts.AddFlags(f, workload.CallTimeout)
	f.Lookup("workload-dial-timeout").Usage += " A port-forward to etcd needs five round trips. Each address of a Machine gets a quarter of the time to accept the connection (docs/install.md#slow-networks)."
	f.StringVar(&s.provider, "provider", bothProviders, "Provider to run: bootstrap, control-plane or both.")
	f.StringVar(&s.namespace, "namespace", "", "Namespace that the controllers watch. If empty, all namespaces are watched (docs/install.md#one-namespace-only).")
	f.StringVar(&s.watchFilter, "watch-filter", "",
		fmt.Sprintf("Value of the label %s that the controllers watch. Also set the label in spec.machineTemplate.metadata.labels of each control plane (docs/performance.md#distribute-clusters-over-several-managers). If empty, all objects are watched.", clusterv1.WatchLabel))
	f.IntVar(&s.concurrency, "concurrency", 10, "Number of objects that each controller reconciles simultaneously.")
	f.DurationVar(&s.syncPeriod, "sync-period", 10*time.Minute, "Interval at which watched objects are reconciled, and each reachable control plane is observed completely (e.g. 15m). Without this flag, a healthy control plane gets a short check at the default interval, and is observed completely every 2 hours.")
	f.StringVar(&s.healthAddress, "health-addr", ":9440", "Address of the health endpoints /healthz and /readyz.")
	f.StringVar(&s.profiler, "profiler-address", "", "Address of the pprof profiler, without authentication (e.g. localhost:6060). If empty, only the diagnostics endpoint serves profiles.")
	f.BoolVar(&s.contention, "contention-profiling", false, "Record where goroutines block, for the profile /debug/pprof/block.")
	f.Float32Var(&s.qps, "kube-api-qps", 100, "Maximum requests per second to the management cluster.")
	f.IntVar(&s.burst, "kube-api-burst", 200, "Maximum burst of requests to the management cluster.")
	f.IntVar(&s.clusters, "clustercache-concurrency", 100, "Number of workload clusters to connect to simultaneously. An attempt counts for at most 2 seconds. Probes, and attempts after a failure, do not count.")
	f.Float32Var(&s.clusterQPS, "clustercachetracker-client-qps", 20, "Maximum requests per second to each workload cluster.")
	f.IntVar(&s.clusterBurst, "clustercachetracker-client-burst", 30, "Maximum burst of requests to each workload cluster.")

	f.BoolVar(&s.leaderElect, "leader-elect", false, "Enable leader election. Enabling this ensures that only one manager is active.")
	f.DurationVar(&s.leaseDuration, "leader-elect-lease-duration", time.Minute, "Interval after which a new leader is elected if the leader does not renew its lease.")
	f.DurationVar(&s.renewDeadline, "leader-elect-renew-deadline", 40*time.Second, "Duration for which the leader retries to renew its lease before it gives up leadership. The leader tolerates this long without the management cluster.")
	f.DurationVar(&s.retryPeriod, "leader-elect-retry-period", 5*time.Second, "Interval between attempts to acquire or renew the lease.")

	s.addWebhooksTo(f)
	s.addReferencesTo(f)
	s.addRolloutsTo(f)
	s.addStorageTo(f)
	f.StringSliceVar(&s.skipMigration, "skip-crd-migration-phases", nil,
		fmt.Sprintf("Phases of the CRD migration to skip: %s, %s or %s. The migration rewrites objects that are stored in an older API version.", crdmigrator.StorageVersionMigrationPhase, crdmigrator.CleanupManagedFieldsPhase, allPhases))

	f.StringToIntVar(&s.dataLimits, "bootstrap-data-limit", bootstrapdata.DefaultLimits(),
		fmt.Sprintf("Maximum size of bootstrap data in bytes by kind of infrastructure, as KIND=BYTES. 0 disables the limit. Both providers render bootstrap data, and need the same limits. The annotation %s of an RKE2Config takes precedence (docs/bootstrap.md).", bootstrapv1.DataLimitAnnotation))
	f.StringVar(&s.decisionTrace, "decision-trace", "",
		"File to which every decision about a control plane is appended as a line of JSON: observation, decision and result (docs/decision-trace.md). If empty, no decisions are recorded.")
	s.traceMaxSize = defaultTraceSize
	f.Var(&s.traceMaxSize, "decision-trace-max-size",
		"Maximum size of the file of --decision-trace (e.g. 500Mi). A full file is renamed to FILE.1 and replaces that file, so the trace needs twice this size. 0 disables the limit.")

	for name, why := range withoutEffect {
		f.String(name, "", "Accepted for compatibility, has no effect: "+why+".")
	}
	capiflags.AddManagerOptions(f, &s.diagnostics)
	feature.MutableGates.AddFlag(f)
	s.logging = logs.NewOptions()
	logsv1.AddFlags(s.logging, f)
	acceptKlogFlags(f)
	duration.UseIn(f)
}

// acceptKlogFlags adds the flags for log files and headers, which CAPRKE2 has from klog. Kubernetes has removed them,
// and they have no effect.
func acceptKlogFlags(f *pflag.FlagSet) {
	var all flag.FlagSet
	klog.InitFlags(&all)
	all.VisitAll(func(given *flag.Flag) {
		if f.Lookup(given.Name) == nil {
			f.String(given.Name, "", "Accepted for compatibility, has no effect.")
			added := f.Lookup(given.Name)
			added.NoOptDefVal = pflag.PFlagFromGoFlag(given).NoOptDefVal
			added.Hidden = true
		}
	})
}

func (s *settings) startLogging() error {
	return logsv1.ValidateAndApply(s.logging, nil)
}

func (s *settings) startProfiling() {
	if s.contention {
		runtime.SetBlockProfileRate(1)
	}
}

// options validates the flags and converts them into the options of the manager.
func (s *settings) options(rest []string) (manager.Options, error) {
	if len(rest) > 0 {
		return manager.Options{}, fmt.Errorf("unexpected argument %q: drover takes flags only", rest[0])
	}
	if s.concurrency < 1 || s.clusters < 1 {
		return manager.Options{}, fmt.Errorf("--concurrency and --clustercache-concurrency must be at least 1")
	}
	tlsOptions, metrics, err := capiflags.GetManagerOptions(s.diagnostics)
	if err != nil {
		return manager.Options{}, fmt.Errorf("diagnostics flags: %w", err)
	}
	o := manager.Options{
		Namespace:          s.namespace,
		WatchFilter:        s.watchFilter,
		Concurrency:        s.concurrency,
		ClusterConcurrency: s.clusters,
		ClusterQPS:         s.clusterQPS,
		ClusterBurst:       s.clusterBurst,
		HealthAddress:      s.healthAddress,
		ProfilerAddress:    s.profiler,
		Webhooks:           s.webhooks,
		RuntimeExtension:   s.extension,
		Metrics:            *metrics,
		LeaderElection: manager.LeaderElection{
			Enabled:       s.leaderElect,
			Namespace:     os.Getenv("POD_NAMESPACE"),
			LeaseDuration: s.leaseDuration,
			RenewDeadline: s.renewDeadline,
			RetryPeriod:   s.retryPeriod,
		},
	}
	o.DataLimits = bootstrapdata.DefaultLimits()
	for kind, bytes := range s.dataLimits {
		if bytes < 0 {
			return manager.Options{}, fmt.Errorf("--bootstrap-data-limit: %s=%d is invalid: use a number of bytes, or 0 for no limit", kind, bytes)
		}
		o.DataLimits[kind] = bytes
	}
	o.Webhooks.TLS = tlsOptions
	for _, phase := range s.skipMigration {
		if phase == allPhases {
			o.SkipMigrationPhases = []crdmigrator.Phase{crdmigrator.StorageVersionMigrationPhase, crdmigrator.CleanupManagedFieldsPhase}
			break
		}
		o.SkipMigrationPhases = append(o.SkipMigrationPhases, crdmigrator.Phase(phase))
	}
	err = errors.Join(s.setProviders(&o), s.setStorage(&o), s.setTimes(&o), s.setRollouts(&o))
	return o, err
}

// setProviders enables the providers, and validates the flags that need one of them.
func (s *settings) setProviders(o *manager.Options) error {
	switch s.provider {
	case bootstrapProvider:
		o.Bootstrap = true
	case controlPlaneProvider:
		o.ControlPlane = true
	case bothProviders:
		o.Bootstrap = true
		o.ControlPlane = true
	default:
		return fmt.Errorf("--provider %q is invalid: use %s, %s or %s", s.provider, bootstrapProvider, controlPlaneProvider, bothProviders)
	}
	if s.decisionTrace != "" && !o.ControlPlane {
		return fmt.Errorf("--decision-trace requires --provider %s or %s", controlPlaneProvider, bothProviders)
	}
	if s.extension && !o.ControlPlane {
		return fmt.Errorf("--runtime-extension requires --provider %s or %s", controlPlaneProvider, bothProviders)
	}
	return nil
}

// setTimes validates and sets the intervals and timeouts.
func (s *settings) setTimes(o *manager.Options) error {
	if s.syncPeriod < 0 {
		return fmt.Errorf("--sync-period %s is invalid: the interval must not be negative", s.syncPeriod)
	}
	o.SyncPeriod = s.syncPeriod
	o.Timeouts = s.timeouts
	if s.flags.Changed("sync-period") {
		o.ControlPlaneSyncPeriod = s.syncPeriod
	}
	// A command line that shortens only the lease must remain valid.
	election := &o.LeaderElection
	if !s.flags.Changed("leader-elect-renew-deadline") {
		election.RenewDeadline = min(election.RenewDeadline, election.LeaseDuration*2/3)
	}
	if !s.flags.Changed("leader-elect-retry-period") {
		election.RetryPeriod = min(election.RetryPeriod, election.RenewDeadline/5)
	}
	return s.timeouts.Validate()
}
