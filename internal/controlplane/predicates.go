package controlplane

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// controlPlaneChanged ignores changes of the status, because only Drover writes
// the status. One status change is accepted: upkeep records when the first
// server has started.
func controlPlaneChanged() predicate.Predicate {
	return scope.OnUpdate(func(before, after *controlplanev1.RKE2ControlPlane) bool {
		return specOrMetadataChanged(before, after) || scope.Initialized(before) != scope.Initialized(after)
	})
}

func metadataChanged(before, after client.Object) bool {
	return !equality.Semantic.DeepEqual(before.GetLabels(), after.GetLabels()) ||
		!equality.Semantic.DeepEqual(before.GetAnnotations(), after.GetAnnotations()) ||
		!equality.Semantic.DeepEqual(before.GetOwnerReferences(), after.GetOwnerReferences()) ||
		!slices.Equal(before.GetFinalizers(), after.GetFinalizers()) ||
		before.GetDeletionTimestamp().IsZero() != after.GetDeletionTimestamp().IsZero()
}

func specOrMetadataChanged(before, after client.Object) bool {
	return before.GetGeneration() != after.GetGeneration() || metadataChanged(before, after)
}

func clusterChanged() predicate.Predicate {
	return scope.OnUpdate(func(before, after *clusterv1.Cluster) bool {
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
	return scope.OnUpdate(func(before, after client.Object) bool {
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
	}), scope.OnUpdate(func(before, after *controlplanev1.RKE2Snapshot) bool {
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
