// Package bench measures what control-plane providers need to manage many
// clusters. The management cluster, Cluster API and the providers are real
// processes. The workload clusters are simulated by package fleet.
package bench

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os/exec"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/bench/fleet"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/management"
	"github.com/drover-project/drover/lab/internal/management/provider"
)

// Options says what is measured.
type Options struct {
	// Program is a key of Programs.
	Program string `json:"program"`
	// Clusters is the number of workload clusters, Workers the number of workers of
	// each.
	Clusters int `json:"clusters"`
	Workers  int `json:"workers"`
	// Created is the number of clusters that the program creates. The others are copies of these. Zero means all.
	Created int `json:"created,omitempty"`
	// Real gives each cluster a real API server.
	Real bool `json:"real,omitempty"`
	// Unreachable is the number of clusters in the outage.
	Unreachable int `json:"unreachable,omitempty"`
	// Profile saves profiles of the CPU, which needs CPU time.
	Profile bool `json:"-"`
	// Upgrades is the number of clusters that are upgraded simultaneously.
	Upgrades int `json:"upgrades"`
	// Boot is the time that each new machine needs during an upgrade. Real machines need
	// minutes, so that the work of simultaneous upgrades is distributed.
	Boot time.Duration `json:"boot,omitempty"`
	// Latency is added to each round trip to a workload cluster.
	Latency time.Duration `json:"latency,omitempty"`
	// Brief leaves out the phases without clusters.
	Brief bool `json:"brief,omitempty"`
	// Until is the last phase.
	Until Phase `json:"-"`
	// Rest is the duration of the phase Rest. The providers check each control plane at
	// least every 10 minutes, so shorter phases show a part of the work at rest.
	Rest time.Duration `json:"rest,omitempty"`
}

const (
	// bin is the folder with the programs that `make bench` builds.
	bin = "bin"
	// Dir is the folder for logs and data.
	Dir = ".bench"
	// limit is the maximum duration of a phase.
	limit = 2 * time.Hour
)

// address is the address of the management cluster.
var address = netip.MustParseAddr("127.0.0.1")

// apiPort is the port of the API servers of all workload clusters.
const apiPort = 16443

// site makes all processes run in the network of this process.
type site struct{}

// Address implements management.Site.
func (site) Address() netip.Addr { return address }

// Start implements management.Site.
func (site) Start(cmd *exec.Cmd) error { return cmd.Start() }

// run is one measurement of one program.
type run struct {
	options     Options
	program     Program
	folder      runfolder.Folder
	plane       *management.Plane
	core        *provider.Provider
	runningCore *management.Running
	provided    []*provider.Provider
	running     []*management.Running
	fleet       *fleet.Fleet
	client      client.Client
	machines    *infrastructure
	hooks       *hookWaits
}

// start starts everything except the measured program.
func start(ctx context.Context, o Options) (*run, error) {
	program, ok := Programs[o.Program]
	if !ok {
		return nil, fmt.Errorf("unknown program %q", o.Program)
	}
	r := &run{options: o, program: program, hooks: &hookWaits{since: map[string]time.Time{}}}
	var all []*provider.Provider
	for _, folder := range append([]string{"cluster-api"}, program.providers...) {
		p, err := provider.Load(filepath.Join(bin, "providers", folder))
		if err != nil {
			return nil, err
		}
		all = append(all, p)
	}
	r.core, r.provided = all[0], all[1:]
	folder, err := runfolder.At(filepath.Join(Dir, fmt.Sprint(o.Program, "-", o.Clusters, "-", o.Workers)))
	if err != nil {
		return nil, err
	}
	r.folder = folder
	claim, err := folder.Prepare()
	if err != nil {
		return nil, err
	}
	defer claim.Release()
	if r.plane, err = management.Start(ctx, management.Config{Folder: folder, Site: site{}, Bin: bin, Providers: all}); err != nil {
		return nil, err
	}
	if err := r.plane.InstallKinds(ctx, all...); err != nil {
		return nil, err
	}
	if err := r.startCore(ctx); err != nil {
		return nil, err
	}
	if err := r.startFleet(ctx); err != nil {
		return nil, err
	}
	return r, r.startInfrastructure(ctx)
}

func (r *run) startCore(ctx context.Context) (err error) {
	r.runningCore, err = r.plane.StartProvider(ctx, r.core, management.StartRequest{})
	return err
}

func (r *run) startFleet(ctx context.Context) (err error) {
	servers := fleet.APIServers{Kube: filepath.Join(bin, "kube"), Etcd: management.EtcdURL, Dir: r.folder.Plane("").Data(), Port: apiPort}
	o, ports := fleet.Options{Latency: r.options.Latency}, []int{fleet.SupervisorPort}
	if o.Discovery, err = servers.Discovery(ctx); err != nil {
		return err
	}
	if r.options.Real {
		o.Real = &servers
	} else {
		ports = append(ports, apiPort)
	}
	var listeners []net.Listener
	for _, port := range ports {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp4", fmt.Sprintf(":%d", port))
		if err != nil {
			return fmt.Errorf("serve workload clusters: %w", err)
		}
		listeners = append(listeners, listener)
	}
	r.fleet, err = fleet.New(ctx, o, listeners...)
	return err
}

func (r *run) startInfrastructure(ctx context.Context) error {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), clusterv1.AddToScheme(scheme), labv1.AddToScheme(scheme)); err != nil {
		return err
	}
	manager, err := ctrl.NewManager(r.plane.REST(), ctrl.Options{
		Scheme: scheme, Metrics: metricsserver.Options{BindAddress: "0"},
		Client:                  client.Options{Cache: &client.CacheOptions{Unstructured: true, DisableFor: []client.Object{&corev1.Secret{}}}},
		GracefulShutdownTimeout: ptr.To(time.Second),
	})
	if err != nil {
		return fmt.Errorf("infrastructure provider: %w", err)
	}
	r.client = manager.GetClient()
	r.machines = &infrastructure{client: r.client, fleet: r.fleet, clientCA: r.program.clientCA}
	if err := r.machines.setUp(manager); err != nil {
		return fmt.Errorf("infrastructure provider: %w", err)
	}
	machines, err := manager.GetCache().GetInformer(ctx, &clusterv1.Machine{}, cache.BlockUntilSynced(false))
	if err == nil {
		_, err = machines.AddEventHandler(toolscache.ResourceEventHandlerFuncs{UpdateFunc: r.hooks.updated})
	}
	if err != nil {
		return fmt.Errorf("watch Machines: %w", err)
	}
	return await.Manager(ctx, manager, limit)
}

// startProgram starts the measured program.
func (r *run) startProgram(ctx context.Context) error {
	for _, p := range r.provided {
		running, err := r.plane.StartProvider(ctx, p, management.StartRequest{})
		if err != nil {
			return err
		}
		r.running = append(r.running, running)
	}
	return nil
}

func (r *run) stopProgram() {
	for _, running := range r.running {
		running.Stop()
	}
	r.running = nil
}
