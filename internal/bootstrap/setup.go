package bootstrap

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/predicates"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/eventseries"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/workers"
)

const controllerName = "rke2config"

// SetupWithManager registers the controller and its watches.
func (r *Reconciler) SetupWithManager(ctx context.Context, mgr ctrl.Manager, options controller.Options) error {
	if r.Recorder == nil {
		r.Recorder = eventseries.Recorder(mgr.GetEventRecorder("rke2-bootstrap-controller"), mgr.GetScheme())
	}
	log := ctrl.LoggerFrom(ctx).WithValues("controller", controllerName)
	filter := predicates.ResourceHasFilterLabel(mgr.GetScheme(), log, r.WatchFilter)
	// One resync of each RKE2Config is sufficient.
	changed := predicate.ResourceVersionChangedPredicate{}
	err := ctrl.NewControllerManagedBy(mgr).
		Named(controllerName).
		WithOptions(options).
		For(&bootstrapv1.RKE2Config{}, builder.WithPredicates(filter)).
		Watches(&clusterv1.Machine{}, handler.EnqueueRequestsFromMapFunc(r.machineToConfigs), builder.WithPredicates(changed)).
		// Cluster API always installs the MachinePool CRD, even if the feature gate is disabled.
		Watches(&clusterv1.MachinePool{}, handler.EnqueueRequestsFromMapFunc(poolToConfig),
			builder.WithPredicates(predicate.GenerationChangedPredicate{})).
		Watches(&clusterv1.Cluster{}, handler.EnqueueRequestsFromMapFunc(r.clusterToConfigs),
			builder.WithPredicates(clusterChanged())).
		Watches(&controlplanev1.RKE2ControlPlane{}, handler.EnqueueRequestsFromMapFunc(r.controlPlaneToConfigs),
			builder.WithPredicates(controlPlaneChanged())).
		WatchesMetadata(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(r.secretToConfigs),
			builder.WithPredicates(changed, predicate.NewPredicateFuncs(func(o client.Object) bool { return clusterOfSecret(o) != "" }))).
		Complete(r)
	if err != nil {
		return fmt.Errorf("failed to set up controller %s: %w", controllerName, err)
	}
	return nil
}

// machineToConfigs maps a Machine to its config. The Machine of a server is also mapped to the configs of other servers
// without data, because one of them may become the first server after the deletion of the Machine.
func (r *Reconciler) machineToConfigs(ctx context.Context, obj client.Object) []reconcile.Request {
	machine, ok := obj.(*clusterv1.Machine)
	if !ok {
		return nil
	}
	requests := configOf(machine.Namespace, &machine.Spec)
	if _, server := machine.Labels[clusterv1.MachineControlPlaneLabel]; !server {
		return requests
	}
	return append(requests, r.configsOf(ctx, machine.Namespace, machine.Spec.ClusterName, func(other *clusterv1.Machine) bool {
		_, server := other.Labels[clusterv1.MachineControlPlaneLabel]
		return server && other.Name != machine.Name && hasNoData(other)
	})...)
}

// poolToConfig maps a MachinePool to its config.
func poolToConfig(_ context.Context, obj client.Object) []reconcile.Request {
	pool, ok := obj.(*clusterv1.MachinePool)
	if !ok {
		return nil
	}
	return configOf(pool.Namespace, &pool.Spec.Template.Spec)
}

// configOf returns the RKE2Config of a Machine or of a pool's machines, none for another kind of config.
func configOf(namespace string, spec *clusterv1.MachineSpec) []reconcile.Request {
	if !workers.HasRKE2Config(spec) {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: namespace, Name: spec.Bootstrap.ConfigRef.Name}}}
}

// clusterToConfigs maps a Cluster to all its configs, because a pause also affects configs with data.
func (r *Reconciler) clusterToConfigs(ctx context.Context, obj client.Object) []reconcile.Request {
	requests := r.configsOf(ctx, obj.GetNamespace(), obj.GetName(), func(*clusterv1.Machine) bool { return true })
	return append(requests, r.poolConfigsOf(ctx, obj.GetNamespace(), obj.GetName())...)
}

// controlPlaneToConfigs maps a control plane to the configs without data, and to the configs of pools.
func (r *Reconciler) controlPlaneToConfigs(ctx context.Context, obj client.Object) []reconcile.Request {
	cluster := obj.GetLabels()[clusterv1.ClusterNameLabel]
	if ref := bootstrapdata.OwnerOf(obj, clusterv1.GroupVersion.Group, "Cluster"); ref != nil {
		cluster = ref.Name
	}
	requests := r.configsOf(ctx, obj.GetNamespace(), cluster, hasNoData)
	return append(requests, r.poolConfigsOf(ctx, obj.GetNamespace(), cluster)...)
}

// secretToConfigs maps a Secret to the configs without a Node, and to the configs of pools.
func (r *Reconciler) secretToConfigs(ctx context.Context, obj client.Object) []reconcile.Request {
	cluster := clusterOfSecret(obj)
	requests := r.configsOf(ctx, obj.GetNamespace(), cluster, func(m *clusterv1.Machine) bool { return hasNoData(m) || !m.Status.NodeRef.IsDefined() })
	return append(requests, r.poolConfigsOf(ctx, obj.GetNamespace(), cluster)...)
}

func hasNoData(machine *clusterv1.Machine) bool {
	return ptr.Deref(machine.Spec.Bootstrap.DataSecretName, "") == ""
}

// configsOf returns the configs of the selected Machines. The Machines of the cache are not copied, because a cluster can
// have thousands, and each event of a server lists all of them.
func (r *Reconciler) configsOf(ctx context.Context, namespace, cluster string, keep func(*clusterv1.Machine) bool) []reconcile.Request {
	if cluster == "" {
		return nil
	}
	machines := &clusterv1.MachineList{}
	err := r.Client.List(ctx, machines, client.InNamespace(namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: cluster}, client.UnsafeDisableDeepCopy)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to list the Machines of a cluster", "Cluster", cluster)
		return nil
	}
	var requests []reconcile.Request
	for i := range machines.Items {
		if keep(&machines.Items[i]) {
			requests = append(requests, configOf(namespace, &machines.Items[i].Spec)...)
		}
	}
	return requests
}

// poolConfigsOf returns the configs of all MachinePools of a cluster, because their data depend on many objects.
func (r *Reconciler) poolConfigsOf(ctx context.Context, namespace, cluster string) []reconcile.Request {
	if cluster == "" {
		return nil
	}
	pools := &clusterv1.MachinePoolList{}
	if err := r.Client.List(ctx, pools, client.InNamespace(namespace)); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to list the MachinePools of a cluster", "Cluster", cluster)
		return nil
	}
	var requests []reconcile.Request
	for i := range pools.Items {
		if pool := &pools.Items[i]; pool.Spec.ClusterName == cluster {
			requests = append(requests, configOf(namespace, &pool.Spec.Template.Spec)...)
		}
	}
	return requests
}

// clusterOfSecret returns the cluster of a CA, a token or a rotation, empty for any other Secret.
// Without the cluster label, the name of the Secret decides, because users can provide their own Secrets.
func clusterOfSecret(obj client.Object) string {
	labelled := obj.GetLabels()[clusterv1.ClusterNameLabel]
	if rotationOf(obj) != "" {
		return labelled
	}
	suffixes := secrets.Names("")
	for _, suffix := range []string{
		suffixes.ServerCA, suffixes.ClientCA, suffixes.EtcdPeerCA, suffixes.EtcdCA, suffixes.Token, suffixes.AgentToken,
	} {
		cluster, ok := strings.CutSuffix(obj.GetName(), suffix)
		labelAgrees := labelled == "" || labelled == cluster
		if ok && cluster != "" && labelAgrees {
			return cluster
		}
	}
	return ""
}

// clusterChanged accepts changes of a Cluster that can end a wait.
func clusterChanged() predicate.Predicate {
	return scope.OnUpdate(func(before, after *clusterv1.Cluster) bool {
		return ptr.Deref(before.Spec.Paused, false) != ptr.Deref(after.Spec.Paused, false) ||
			before.Spec.ControlPlaneEndpoint != after.Spec.ControlPlaneEndpoint ||
			before.Spec.ControlPlaneRef != after.Spec.ControlPlaneRef ||
			scope.ClusterInitialized(before) != scope.ClusterInitialized(after) ||
			ptr.Deref(before.Status.Initialization.InfrastructureProvisioned, false) !=
				ptr.Deref(after.Status.Initialization.InfrastructureProvisioned, false)
	})
}

// controlPlaneChanged accepts changes of a control plane that can end a wait.
func controlPlaneChanged() predicate.Predicate {
	return scope.OnUpdate(func(before, after *controlplanev1.RKE2ControlPlane) bool {
		return before.Generation != after.Generation ||
			firstServerBy(before) != firstServerBy(after) ||
			before.Status.Version != after.Status.Version ||
			len(waitsBeforeWorkers(before)) > len(waitsBeforeWorkers(after)) ||
			scope.Initialized(before) != scope.Initialized(after) ||
			!slices.Equal(before.Status.AvailableServerIPs, after.Status.AvailableServerIPs)
	})
}

func firstServerBy(obj metav1.Object) string {
	return obj.GetAnnotations()[controlplanev1.FirstServerByAnnotation]
}
