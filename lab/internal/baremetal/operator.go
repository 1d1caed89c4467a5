// Package baremetal plays Metal3's bare-metal operator and Ironic: each BareMetalHost is a machine of the lab with the
// same name. States, power, cleaning and the config drive follow baremetal-operator v0.13. Images, network data,
// firmware, and detached or externally provisioned hosts have no effect.
package baremetal

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	ctrlconfig "sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/machine"
)

const (
	// stepTimeout limits the start of the operator, and one step of a host.
	stepTimeout = time.Minute
	// powerPeriod is the time between two looks at the power of a host. The real operator needs a minute.
	powerPeriod = 5 * time.Second
	// parallel is the number of hosts that take a step at the same time.
	parallel = 10
)

// Machines is the part of the machine manager that the operator uses.
type Machines interface {
	Boot(ctx context.Context, spec machine.Spec) (machine.Info, error)
	Reprovision(ctx context.Context, spec machine.Spec, disk machine.Disk) (machine.Info, error)
	BootAgain(name string) error
	Kill(name string) error
	Remove(name string) error
	Get(name string) (machine.Info, bool)
}

// Config configures the operator.
type Config struct {
	Machines Machines
	// Blank contains the programs of all hosts.
	Blank machine.Spec
	// Consumers learns which host each Metal3Machine has got.
	Consumers *Consumers
	Log       logr.Logger
}

// Consumers knows the last consumer of each host. The zero value is ready for use.
type Consumers struct{ ofHost sync.Map }

// HostOf returns the name of the host that a Metal3Machine has. Other names are returned unchanged.
func (c *Consumers) HostOf(name string) string {
	for host, consumer := range c.ofHost.Range {
		if consumer == name {
			return host.(string)
		}
	}
	return name
}

type operator struct {
	Config

	// client has no cache, because a step for a stale state would boot a host twice.
	client client.Client
}

// Start starts the operator for a management cluster. The operator ends with ctx.
func Start(ctx context.Context, management *rest.Config, config Config) error {
	direct, err := client.New(management, client.Options{})
	if err != nil {
		return fmt.Errorf("bare-metal operator: %w", err)
	}
	manager, err := ctrl.NewManager(management, ctrl.Options{
		Metrics: metricsserver.Options{BindAddress: "0"}, Logger: config.Log, Controller: ctrlconfig.Controller{SkipNameValidation: ptr.To(true)},
	})
	if err == nil {
		err = ctrl.NewControllerManagedBy(manager).For(newObject()).
			WithOptions(controller.Options{MaxConcurrentReconciles: parallel}).Complete(&operator{Config: config, client: direct})
	}
	if err == nil {
		err = await.Manager(ctx, manager, stepTimeout)
	}
	if err != nil {
		return fmt.Errorf("bare-metal operator: %w", err)
	}
	return nil
}

func newObject() *unstructured.Unstructured {
	object := &unstructured.Unstructured{}
	object.SetGroupVersionKind(HostKind)
	return object
}

// Reconcile implements reconcile.Reconciler. Each call takes one step, so that every state is visible.
func (o *operator) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	object := newObject()
	if err := o.client.Get(ctx, request.NamespacedName, object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	host, err := HostOf(object)
	if err != nil {
		return reconcile.Result{}, err
	}
	if _, paused := host.Annotations[pausedAnnotation]; paused {
		return reconcile.Result{}, nil
	}
	if changed, err := o.changeMetadata(object, host); err != nil {
		return reconcile.Result{}, err
	} else if changed {
		return reconcile.Result{}, o.client.Update(ctx, object)
	}
	before := host.Status
	if err := o.step(ctx, host); err != nil {
		return reconcile.Result{}, err
	}
	info, _ := o.Machines.Get(host.Name)
	host.Status.PoweredOn = isOn(info)
	if host.Status == before {
		return reconcile.Result{RequeueAfter: powerPeriod}, nil
	}
	ctrl.LoggerFrom(ctx).Info("host changed", "state", host.State(), "poweredOn", host.Status.PoweredOn)
	return reconcile.Result{}, o.writeStatus(ctx, object, host)
}

// changeMetadata sets or removes the finalizer, ends a reboot, and reports whether the object has changed.
func (o *operator) changeMetadata(object *unstructured.Unstructured, host *Host) (bool, error) {
	_, reboot := host.Annotations[rebootAnnotation]
	switch {
	case host.State() == Deleting:
		return controllerutil.RemoveFinalizer(object, finalizer), o.Machines.Remove(host.Name)
	case reboot && !host.Status.PoweredOn:
		delete(host.Annotations, rebootAnnotation)
		object.SetAnnotations(host.Annotations)
		return true, nil
	}
	return host.DeletionTimestamp.IsZero() && controllerutil.AddFinalizer(object, finalizer), nil
}

// writeStatus does not fail for a concurrent change of the spec, because the step has happened.
func (o *operator) writeStatus(ctx context.Context, object *unstructured.Unstructured, host *Host) (err error) {
	changed := object.DeepCopy()
	if changed.Object["status"], err = runtime.DefaultUnstructuredConverter.ToUnstructured(&host.Status); err != nil {
		return fmt.Errorf("status of BareMetalHost %s: %w", host.Name, err)
	}
	return o.client.Status().Patch(ctx, changed, client.MergeFrom(object))
}
