package infra

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/cluster-api/util/secret"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
)

// kubeconfigPeriod is the time between two checks whether a cluster has a new kubeconfig.
const kubeconfigPeriod = 5 * time.Second

// clusterReconciler reconciles LabClusters.
type clusterReconciler struct {
	client client.Client
	cloud  *Cloud
}

func (r *clusterReconciler) setUp(ctx context.Context, manager ctrl.Manager) error {
	kind := labv1.GroupVersion.WithKind("LabCluster")
	return ctrl.NewControllerManagedBy(manager).
		For(&labv1.LabCluster{}).
		Watches(&clusterv1.Cluster{}, handler.EnqueueRequestsFromMapFunc(util.ClusterToInfrastructureMapFunc(ctx, kind, manager.GetClient(), &labv1.LabCluster{}))).
		Complete(r)
}

// Reconcile implements reconcile.Reconciler.
func (r *clusterReconciler) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	object := &labv1.LabCluster{}
	if err := r.client.Get(ctx, request.NamespacedName, object); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	cluster, err := util.GetOwnerCluster(ctx, r.client, object.ObjectMeta)
	if client.IgnoreNotFound(err) != nil {
		return reconcile.Result{}, err
	}
	l := lifecycle{client: r.client, finalizer: labv1.ClusterFinalizer, conditions: []string{labv1.LoadBalancerReadyCondition}}
	return l.reconcile(ctx, object, cluster,
		func() (reconcile.Result, error) {
			return reconcile.Result{RequeueAfter: kubeconfigPeriod}, r.reconcile(ctx, object, cluster)
		},
		func() error { return r.cloud.remove(object) })
}

func (r *clusterReconciler) reconcile(ctx context.Context, object *labv1.LabCluster, cluster *clusterv1.Cluster) error {
	if cluster == nil {
		setListening(object, metav1.ConditionFalse, "WaitingForCluster", "No Cluster owns this LabCluster yet")
		return nil
	}
	address, err := r.cloud.ensure(object, client.ObjectKeyFromObject(cluster))
	if err != nil {
		setListening(object, metav1.ConditionFalse, "LoadBalancerFailed", err.Error())
		return err
	}
	endpoint := clusterv1.APIEndpoint{Host: address.String(), Port: portsOf(object.Spec.LoadBalancer)[0]}
	if object.Spec.ControlPlaneEndpoint.Host != "" && object.Spec.ControlPlaneEndpoint != endpoint {
		setListening(object, metav1.ConditionFalse, "EndpointMismatch", fmt.Sprintf(
			"spec.controlPlaneEndpoint is %s, but the load balancer is at %s; leave the field empty, the lab sets it",
			object.Spec.ControlPlaneEndpoint.String(), endpoint.String()))
		return nil
	}
	object.Spec.ControlPlaneEndpoint = endpoint
	object.Status.FailureDomains = object.Spec.FailureDomains
	object.Status.Initialization.Provisioned = ptr.To(true)
	setListening(object, metav1.ConditionTrue, "Listening", "")
	return r.followNodes(ctx, object, cluster)
}

// followNodes starts a watch on the cluster's Nodes when a kubeconfig exists, and after each change of the kubeconfig.
func (r *clusterReconciler) followNodes(ctx context.Context, object *labv1.LabCluster, cluster *clusterv1.Cluster) error {
	kubeconfig := &corev1.Secret{}
	key := types.NamespacedName{Namespace: cluster.Namespace, Name: secret.Name(cluster.Name, secret.Kubeconfig)}
	if err := r.client.Get(ctx, key, kubeconfig); err != nil {
		return client.IgnoreNotFound(err)
	}
	return r.cloud.followNodes(client.ObjectKeyFromObject(object), kubeconfig.Data[secret.KubeconfigDataName])
}

func setListening(object *labv1.LabCluster, status metav1.ConditionStatus, reason, message string) {
	conditions.Set(object, metav1.Condition{Type: labv1.LoadBalancerReadyCondition, Status: status, Reason: reason, Message: message})
}
