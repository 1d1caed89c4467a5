package controlplane

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// onUpdate returns a predicate that accepts updates for which changed returns
// true. Creations and deletions are always accepted. Resyncs are not: each
// reconcile sets the time of the next one, and a control plane has a dozen watched
// objects.
func onUpdate[T client.Object](changed func(before, after T) bool) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(T)
		after, okAfter := e.ObjectNew.(T)
		if !ok || !okAfter {
			return false
		}
		return changed(before, after)
	}}
}

// controlPlaneChanged ignores changes of the status, because only Drover writes
// the status. One status change is accepted: upkeep records when the first
// server has started.
func controlPlaneChanged() predicate.Predicate {
	return onUpdate(func(before, after *controlplanev1.RKE2ControlPlane) bool {
		return before.Generation != after.Generation || metadataChanged(before, after) || scope.Initialized(before) != scope.Initialized(after)
	})
}

func metadataChanged(before, after client.Object) bool {
	return !equality.Semantic.DeepEqual(before.GetLabels(), after.GetLabels()) ||
		!equality.Semantic.DeepEqual(before.GetAnnotations(), after.GetAnnotations()) ||
		!equality.Semantic.DeepEqual(before.GetOwnerReferences(), after.GetOwnerReferences()) ||
		!slices.Equal(before.GetFinalizers(), after.GetFinalizers()) ||
		before.GetDeletionTimestamp().IsZero() != after.GetDeletionTimestamp().IsZero()
}

// machineChanged ignores changes of the conditions that Drover sets.
func machineChanged() predicate.Predicate {
	owned := report.OwnedMachineConditions()
	theirs := func(m *clusterv1.Machine) clusterv1.MachineStatus {
		status := m.Status
		status.Conditions = slices.DeleteFunc(slices.Clone(status.Conditions), func(c metav1.Condition) bool {
			return slices.Contains(owned, c.Type)
		})
		return status
	}
	return onUpdate(func(before, after *clusterv1.Machine) bool {
		return before.Generation != after.Generation || metadataChanged(before, after) ||
			!equality.Semantic.DeepEqual(theirs(before), theirs(after))
	})
}

// machineChangedForUpkeep accepts the changes that are relevant for upkeep.
func machineChangedForUpkeep() predicate.Predicate {
	return onUpdate(func(before, after *clusterv1.Machine) bool {
		return before.Generation != after.Generation || metadataChanged(before, after) || before.Status.NodeRef != after.Status.NodeRef
	})
}

// workerBecameUnreachable accepts a worker that stops reporting, or that reports again.
func workerBecameUnreachable() predicate.Predicate {
	noDeletions := predicate.Funcs{DeleteFunc: func(event.DeleteEvent) bool { return false }} // see otherMachineIsGone
	return predicate.And(noCreations(), noDeletions, onUpdate(func(before, after *clusterv1.Machine) bool {
		return observe.IsUnreachableWorker(before) != observe.IsUnreachableWorker(after)
	}))
}

func noCreations() predicate.Predicate {
	return predicate.Funcs{CreateFunc: func(event.CreateEvent) bool { return false }}
}

// otherMachineIsGone accepts the deletion of a Machine that the control plane of its cluster does not control. The deletion
// of a control plane waits for the cluster's workers, and new servers wait for the servers of another controller.
func (r *Reconciler) otherMachineIsGone() predicate.Predicate {
	return predicate.Funcs{
		DeleteFunc:  func(e event.DeleteEvent) bool { return !r.isOwnMachine(e.Object) },
		CreateFunc:  func(event.CreateEvent) bool { return false },
		UpdateFunc:  func(event.UpdateEvent) bool { return false },
		GenericFunc: func(event.GenericEvent) bool { return false },
	}
}

// isOwnMachine reports whether the control plane of a Machine's cluster is the controller of the Machine.
func (r *Reconciler) isOwnMachine(machine client.Object) bool {
	owner, controlled := controlPlaneOf(machine)
	return controlled && slices.Contains(r.ofLabel(context.Background(), machine), reconcile.Request{NamespacedName: owner})
}

func clusterChanged() predicate.Predicate {
	return onUpdate(func(before, after *clusterv1.Cluster) bool {
		return ptr.Deref(before.Spec.Paused, false) != ptr.Deref(after.Spec.Paused, false) ||
			before.Spec.ControlPlaneEndpoint != after.Spec.ControlPlaneEndpoint ||
			!equality.Semantic.DeepEqual(before.Spec.ClusterNetwork, after.Spec.ClusterNetwork) ||
			before.Spec.ControlPlaneRef != after.Spec.ControlPlaneRef ||
			before.Spec.Topology.Version != after.Spec.Topology.Version ||
			before.Annotations[clusterv1.ClusterTopologyUpgradeStepAnnotation] != after.Annotations[clusterv1.ClusterTopologyUpgradeStepAnnotation] ||
			before.DeletionTimestamp.IsZero() != after.DeletionTimestamp.IsZero() ||
			ptr.Deref(before.Status.Initialization.InfrastructureProvisioned, false) !=
				ptr.Deref(after.Status.Initialization.InfrastructureProvisioned, false) ||
			!equality.Semantic.DeepEqual(before.Status.FailureDomains, after.Status.FailureDomains)
	})
}

// requestChanged accepts changes of the spec and the pause, and a new cause of a failed verification. The
// record reports all other progress.
func requestChanged() predicate.Predicate {
	return onUpdate(func(before, after client.Object) bool {
		specChanged := before.GetGeneration() != after.GetGeneration() || before.GetUID() != after.GetUID()
		stoppedOrResumed := annotations.HasPaused(before) != annotations.HasPaused(after) ||
			before.GetDeletionTimestamp().IsZero() != after.GetDeletionTimestamp().IsZero()
		return specChanged || stoppedOrResumed || record.RequestOf(before).Failure != record.RequestOf(after).Failure
	})
}

// rolloutSnapshotChanged accepts the end of a snapshot that a rollout or a rotation waits for.
func rolloutSnapshotChanged() predicate.Predicate {
	return predicate.And(predicate.NewPredicateFuncs(func(obj client.Object) bool {
		_, ok := obj.GetLabels()[controlplanev1.RolloutSnapshotLabel]
		return ok || obj.GetAnnotations()[controlplanev1.RotationAnnotation] != ""
	}), onUpdate(func(before, after *controlplanev1.RKE2Snapshot) bool {
		const available = controlplanev1.SnapshotAvailableCondition
		return conditions.GetReason(before, available) != conditions.GetReason(after, available)
	}))
}

// secretOfCluster accepts the Secrets that a control plane depends on.
func secretOfCluster() predicate.Predicate {
	return predicate.And(predicate.ResourceVersionChangedPredicate{}, predicate.NewPredicateFuncs(func(obj client.Object) bool {
		cluster := obj.GetLabels()[clusterv1.ClusterNameLabel]
		names := secrets.Names(cluster)
		return cluster != "" && (record.IsRecord(obj) || slices.Contains([]string{
			names.ServerCA, names.ClientCA, names.EtcdCA, names.EtcdPeerCA,
			names.Token, names.AgentToken, names.Kubeconfig,
		}, obj.GetName()))
	}))
}
