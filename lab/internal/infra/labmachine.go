package infra

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

const (
	// bootTimeout limits the start of a machine, which takes a fraction of a second.
	bootTimeout = time.Minute
	// nameRetry is the time between two checks whether a name is available.
	nameRetry = 5 * time.Second
	// parallel is the number of machines that are booted or removed at the same time.
	parallel = 10
)

// machineReconciler reconciles LabMachines.
type machineReconciler struct {
	client   client.Client
	config   Config
	registry *registry
	// refreshBalancers applies a change of the registry.
	refreshBalancers func()
}

func (r *machineReconciler) setUp(ctx context.Context, manager ctrl.Manager) error {
	changes := make(chan event.GenericEvent)
	go r.forward(ctx, changes)
	toLabMachines, err := util.ClusterToTypedObjectsMapper(manager.GetClient(), &labv1.LabMachineList{}, manager.GetScheme())
	if err != nil {
		return err
	}
	return ctrl.NewControllerManagedBy(manager).
		For(&labv1.LabMachine{}).
		Watches(&clusterv1.Machine{}, handler.EnqueueRequestsFromMapFunc(util.MachineToInfrastructureMapFunc(labv1.GroupVersion.WithKind("LabMachine")))).
		Watches(&clusterv1.Cluster{}, handler.EnqueueRequestsFromMapFunc(toLabMachines)).
		WatchesRawSource(source.Channel(changes, &handler.EnqueueRequestForObject{})).
		WithOptions(controller.Options{MaxConcurrentReconciles: parallel}).
		Complete(r)
}

// forward converts changes of machines to events about their LabMachines.
func (r *machineReconciler) forward(ctx context.Context, events chan<- event.GenericEvent) {
	for info := range r.config.Machines.Watch(ctx) {
		owner, ok := r.registry.ownerOfMachine(info.Name)
		if !ok {
			continue
		}
		object := &labv1.LabMachine{ObjectMeta: metav1.ObjectMeta{Namespace: owner.key.Namespace, Name: owner.key.Name}}
		select {
		case <-ctx.Done():
			return
		case events <- event.GenericEvent{Object: object}:
		}
	}
}

// Reconcile implements reconcile.Reconciler.
func (r *machineReconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	object := &labv1.LabMachine{}
	if err := r.client.Get(ctx, request.NamespacedName, object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	owner, err := util.GetOwnerMachine(ctx, r.client, object.ObjectMeta)
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	cluster, err := util.GetClusterByName(ctx, r.client, object.Namespace, object.Labels[clusterv1.ClusterNameLabel])
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	l := lifecycle{client: r.client, finalizer: labv1.MachineFinalizer, conditions: []string{
		labv1.InstanceRunningCondition, labv1.UserDataSucceededCondition, labv1.BootstrapExecSucceededCondition,
	}}
	return l.reconcile(ctx, object, cluster,
		func() (reconcile.Result, error) { return r.reconcile(ctx, object, owner, cluster) },
		func() error { return r.remove(ctx, object) })
}

func (r *machineReconciler) reconcile(ctx context.Context, object *labv1.LabMachine, owner *clusterv1.Machine, cluster *clusterv1.Cluster) (reconcile.Result, error) {
	switch {
	case owner == nil || cluster == nil:
		return waitFor(object, labv1.WaitingForMachineReason, "No Machine owns this LabMachine yet", 0)
	case object.Spec.ProviderID != "":
		r.adopt(object)
		if r.registry.setDeleting(object.Name, object.UID, !owner.DeletionTimestamp.IsZero()) {
			r.refreshBalancers()
		}
		r.observe(object)
		return r.identifyNode(ctx, object, owner), nil
	case !ptr.Deref(cluster.Status.Initialization.InfrastructureProvisioned, false):
		return waitFor(object, labv1.WaitingForClusterReason, "The infrastructure of Cluster "+cluster.Name+" is not provisioned yet", 0)
	case owner.Spec.Bootstrap.DataSecretName == nil:
		return waitFor(object, labv1.WaitingForBootstrapDataReason, "Machine "+owner.Name+" has no bootstrap data yet", 0)
	}
	if wait := bootDelay(object); wait > 0 {
		return waitFor(object, labv1.BootDelayedReason, "spec.bootDelay is "+object.Spec.BootDelay.Duration.String(), wait)
	}
	return r.boot(ctx, object, owner, cluster)
}

func (r *machineReconciler) boot(ctx context.Context, object *labv1.LabMachine, machineOwner *clusterv1.Machine, cluster *clusterv1.Cluster) (reconcile.Result, error) {
	data, format, err := r.bootstrapData(ctx, machineOwner)
	if err != nil {
		setWaiting(object, labv1.WaitingForBootstrapDataReason, err.Error())
		return reconcile.Result{}, err
	}
	claimed := r.registry.claim(object.Name, owner{
		uid: object.UID, key: client.ObjectKeyFromObject(object), cluster: client.ObjectKeyFromObject(cluster),
	})
	if !claimed {
		return waitFor(object, labv1.NameTakenReason, "Another LabMachine named "+object.Name+" exists in this lab; machine names are unique in a lab", nameRetry)
	}
	hostname := ""
	if pool := object.Spec.Hostnames; len(pool) > 0 {
		var free bool
		if hostname, free = r.registry.takeHostname(object.Name, pool); !free {
			return waitFor(object, labv1.NoHostFreeReason, "Every host of spec.hostnames is another machine's", nameRetry)
		}
	}
	spec := r.specOf(object, machineOwner, hostname)
	spec.BootstrapData, spec.Format = data, format
	start := r.startMachine
	if object.Spec.Pool != nil {
		start = r.startHost
	}
	bootCtx, cancel := context.WithTimeout(ctx, bootTimeout)
	defer cancel()
	if err := start(bootCtx, object, spec); err != nil {
		setWaiting(object, labv1.BootFailedReason, err.Error())
		return reconcile.Result{}, err
	}
	return r.report(object)
}

// specOf describes the machine of a LabMachine, without its bootstrap data.
func (r *machineReconciler) specOf(object *labv1.LabMachine, owner *clusterv1.Machine, hostname string) machine.Spec {
	cluster := object.Labels[clusterv1.ClusterNameLabel]
	spec := machine.Spec{
		Name: object.Name, Hostname: hostname, Cluster: cluster, Role: machine.Worker,
		ProviderID: "lab://" + cluster + "/" + object.Name, FailureDomain: cmp.Or(owner.Spec.FailureDomain, object.Spec.FailureDomain),
		LabBinary: r.config.LabBinary, KubeBinary: r.config.KubeBinary, Programs: r.config.Programs,
		Release: object.Spec.Release, IPFamily: object.Spec.IPFamily,
	}
	if util.IsControlPlaneMachine(owner) {
		spec.Role = machine.ControlPlane
	}
	return spec
}

// startMachine boots a machine that ends with its LabMachine.
func (r *machineReconciler) startMachine(ctx context.Context, _ *labv1.LabMachine, spec machine.Spec) error {
	// If the machine exists, an earlier attempt booted the machine and failed to write the result. A failed machine has
	// the state Failed in the manager's list.
	if _, err := r.config.Machines.Boot(ctx, spec); err != nil && !errors.Is(err, machine.ErrExists) {
		ctrl.LoggerFrom(ctx).Error(err, "machine does not boot")
		if _, listed := r.config.Machines.Get(spec.Name); !listed {
			return err
		}
	}
	return nil
}

// report writes the provider ID and the status of a machine that has booted, as soon as the spec allows that.
func (r *machineReconciler) report(object *labv1.LabMachine) (reconcile.Result, error) {
	info, _ := r.machineOf(object)
	if pool := object.Spec.Pool; pool != nil && pool.ReportAfterBootstrap && info.Bootstrap.State != guest.BootSucceeded {
		observeResults(object, info)
		return waitFor(object, labv1.WaitingForBootstrapReason, "The bootstrap has not succeeded on host "+info.Hostname, 0)
	}
	if wait := reportDelay(object); wait > 0 {
		return waitFor(object, labv1.ReportDelayedReason, "The machine runs, and spec.reportDelay is "+object.Spec.ReportDelay.Duration.String(), wait)
	}
	object.Spec.ProviderID = providerID(info)
	r.observe(object)
	return reconcile.Result{}, nil
}

func (r *machineReconciler) bootstrapData(ctx context.Context, owner *clusterv1.Machine) ([]byte, machine.Format, error) {
	secret := &corev1.Secret{}
	key := types.NamespacedName{Namespace: owner.Namespace, Name: *owner.Spec.Bootstrap.DataSecretName}
	if err := r.client.Get(ctx, key, secret); err != nil {
		return nil, "", fmt.Errorf("bootstrap data of Machine %s: %w", owner.Name, err)
	}
	data, ok := secret.Data["value"]
	if !ok {
		return nil, "", fmt.Errorf("bootstrap data of Machine %s: Secret %s has no key \"value\"", owner.Name, secret.Name)
	}
	format := machine.Format(secret.Data["format"])
	if err := format.Validate(); err != nil {
		return nil, "", fmt.Errorf("bootstrap data of Machine %s: %w", owner.Name, err)
	}
	return data, format, nil
}

// adopt records the LabMachine as owner of the machine with its provider ID, after a move from another management
// cluster.
func (r *machineReconciler) adopt(object *labv1.LabMachine) {
	known, _ := r.registry.ownerOf(object.Name)
	info, found := r.config.Machines.Get(known.machine())
	if !found || object.Spec.ProviderID != providerID(info) {
		return
	}
	r.registry.adopt(object.Name, client.ObjectKeyFromObject(object), object.UID)
}

func (r *machineReconciler) remove(ctx context.Context, object *labv1.LabMachine) error {
	setWaiting(object, labv1.DeletingReason, "The machine is being removed")
	if object.Spec.ProviderID != "" {
		r.adopt(object)
	}
	known, ok := r.registry.ownerOf(object.Name)
	if !ok || known.uid != object.UID {
		return nil
	}
	var err error
	if known.pooled {
		err = r.cleanHost(ctx, known.hostname, object.Spec.Pool)
	} else {
		err = r.config.Machines.Remove(object.Name)
	}
	if err != nil {
		return err
	}
	r.registry.release(object.Name)
	if known.pooled {
		r.refreshBalancers() // the host may still run
	}
	return nil
}
