// Package infra is the lab's infrastructure provider. The provider boots a machine for each LabMachine and runs
// a load balancer for each LabCluster, according to Cluster API's contract v1beta2 for infrastructure providers.
package infra

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// syncTimeout limits the first read of all objects.
const syncTimeout = time.Minute

// Machines is the part of the machine manager that the provider uses.
type Machines interface {
	Boot(ctx context.Context, spec machine.Spec) (machine.Info, error)
	Reprovision(ctx context.Context, spec machine.Spec, disk machine.Disk) (machine.Info, error)
	Exec(ctx context.Context, name string, argv []string, stdin []byte) (guest.ExecResult, error)
	Kill(name string) error
	Get(name string) (machine.Info, bool)
	List() []machine.Info
	Remove(name string) error
	Watch(ctx context.Context) <-chan machine.Info
	AddServiceAddress() (netip.Addr, error)
	RemoveServiceAddress(address netip.Addr) error
}

// Config configures a Cloud.
type Config struct {
	Machines Machines
	// LabBinary and KubeBinary are the binaries that machines run.
	LabBinary  string
	KubeBinary string
	// Programs are further binaries of all machines, by name. Pods can run them.
	Programs map[string]string
	// Timing of the load balancers.
	Timing balancer.Timing
	Log    logr.Logger
}

// Cloud contains machines and load balancers. A lab has one Cloud. Each management cluster has its own provider
// for the Cloud, as several management clusters may use one account of a real cloud. After a move to another management
// cluster, a cluster therefore finds its machines and load balancer.
type Cloud struct {
	config   Config
	registry *registry

	mu        sync.Mutex
	balancers map[types.NamespacedName]*entry // by LabCluster
}

// NewCloud returns a Cloud without load balancers. The Cloud works until ctx ends.
func NewCloud(ctx context.Context, config Config) *Cloud {
	c := &Cloud{config: config, registry: newRegistry(), balancers: map[types.NamespacedName]*entry{}}
	go c.followMachines(ctx)
	return c
}

// Scheme returns a scheme with the kinds that the provider reads and writes.
func Scheme() *runtime.Scheme {
	scheme := runtime.NewScheme()
	// Only types that are not Kubernetes objects fail.
	utilruntime.Must(errors.Join(clientgoscheme.AddToScheme(scheme), clusterv1.AddToScheme(scheme), labv1.AddToScheme(scheme)))
	return scheme
}

// StartProvider starts the controllers for one management cluster, and returns when the controllers have read all
// objects. The controllers end with ctx.
func (c *Cloud) StartProvider(ctx context.Context, management *rest.Config) error {
	manager, err := ctrl.NewManager(management, ctrl.Options{
		Scheme:  Scheme(),
		Metrics: metricsserver.Options{BindAddress: "0"},
		Logger:  c.config.Log,
		// The controllers of all management clusters run in this process with the same names.
		Controller: ctrlconfig.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err != nil {
		return fmt.Errorf("infrastructure provider: %w", err)
	}
	machines := &machineReconciler{client: manager.GetClient(), config: c.config, registry: c.registry, refreshBalancers: c.refreshAll}
	clusters := &clusterReconciler{client: manager.GetClient(), cloud: c}
	err = errors.Join(machines.setUp(ctx, manager), clusters.setUp(ctx, manager))
	if err == nil {
		err = await.Manager(ctx, manager, syncTimeout)
	}
	if err != nil {
		return fmt.Errorf("infrastructure provider: %w", err)
	}
	return nil
}
