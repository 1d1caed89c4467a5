package bench

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/patch"
	"sigs.k8s.io/cluster-api/util/secret"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/bench/fleet"
)

// infrastructure provides the clusters and machines of a Fleet to Cluster API. An
// infrastructure object has the name of its Cluster or Machine.
type infrastructure struct {
	client client.Client
	fleet  *fleet.Fleet
	// clientCA names the Secret of the CA that signs the certificates of clients.
	clientCA secret.Purpose
	// bootTime is the time.Duration from the creation of a machine until its server runs.
	bootTime atomic.Int64
}

func (i *infrastructure) setUp(manager ctrl.Manager) error {
	many := controller.Options{MaxConcurrentReconciles: 20}
	if err := ctrl.NewControllerManagedBy(manager).For(&labv1.LabCluster{}).WithOptions(many).Complete(reconcile.Func(i.cluster)); err != nil {
		return err
	}
	ofMachine := util.MachineToInfrastructureMapFunc(labv1.GroupVersion.WithKind("LabMachine"))
	return ctrl.NewControllerManagedBy(manager).For(&labv1.LabMachine{}).WithOptions(many).
		Watches(&clusterv1.Machine{}, handler.EnqueueRequestsFromMapFunc(ofMachine)).Complete(reconcile.Func(i.machine))
}

func (i *infrastructure) cluster(ctx context.Context, r reconcile.Request) (reconcile.Result, error) {
	object := &labv1.LabCluster{}
	err := i.client.Get(ctx, r.NamespacedName, object)
	if apierrors.IsNotFound(err) {
		i.fleet.Delete(r.Name)
		return reconcile.Result{}, nil
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	if ptr.Deref(object.Status.Initialization.Provisioned, false) {
		return reconcile.Result{}, nil
	}
	helper, err := patch.NewHelper(object, i.client)
	if err != nil {
		return reconcile.Result{}, err
	}
	object.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: i.fleet.Endpoint(r.Name).String(), Port: apiPort}
	object.Status.Initialization.Provisioned = ptr.To(true)
	return reconcile.Result{}, helper.Patch(ctx, object)
}

func (i *infrastructure) machine(ctx context.Context, r reconcile.Request) (reconcile.Result, error) {
	object, machine := &labv1.LabMachine{}, &clusterv1.Machine{}
	hostErr, machineErr := i.client.Get(ctx, r.NamespacedName, object), i.client.Get(ctx, r.NamespacedName, machine)
	// The Machine of a copy can reach the cache before its host.
	isDeleted := apierrors.IsNotFound(machineErr) || !machine.DeletionTimestamp.IsZero()
	if apierrors.IsNotFound(hostErr) && isDeleted {
		return reconcile.Result{}, i.fleet.PowerOff(ctx, r.Name)
	}
	if err := cmp.Or(hostErr, machineErr); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if machine.Spec.Bootstrap.DataSecretName == nil || ptr.Deref(object.Status.Initialization.Provisioned, false) {
		return reconcile.Result{}, nil
	}
	if left := time.Duration(i.bootTime.Load()) - time.Since(object.CreationTimestamp.Time); left > 0 {
		return reconcile.Result{RequeueAfter: left}, nil
	}
	address, err := i.boot(ctx, machine)
	if err != nil {
		return reconcile.Result{}, err
	}
	helper, err := patch.NewHelper(object, i.client)
	if err != nil {
		return reconcile.Result{}, err
	}
	object.Spec.ProviderID = fleet.ProviderID(r.Name)
	object.Status.Addresses = []clusterv1.MachineAddress{{Type: clusterv1.MachineInternalIP, Address: address.String()}}
	object.Status.Initialization.Provisioned = ptr.To(true)
	return reconcile.Result{}, helper.Patch(ctx, object)
}

func (i *infrastructure) boot(ctx context.Context, m *clusterv1.Machine) (netip.Addr, error) {
	cas, err := i.cas(ctx, m.Spec.ClusterName)
	if err != nil {
		return netip.Addr{}, err
	}
	return i.fleet.Boot(ctx, m, cas)
}

func (i *infrastructure) cas(ctx context.Context, cluster string) (fleet.CAs, error) {
	all := secret.Certificates{{Purpose: secret.ClusterCA}, {Purpose: i.clientCA}, {Purpose: secret.EtcdCA}}
	err := all.Lookup(ctx, i.client, client.ObjectKey{Namespace: namespace, Name: cluster})
	if err == nil {
		err = all.EnsureAllExist()
	}
	if err != nil {
		return fleet.CAs{}, fmt.Errorf("read certificate authorities: %w", err)
	}
	return fleet.CAs{Server: all[0].KeyPair, Client: all[1].KeyPair, Etcd: all[2].KeyPair}, nil
}
