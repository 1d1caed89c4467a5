package upkeep

import (
	"context"
	"fmt"
	"maps"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// infrastructure applies labels and annotations of the spec to the
// infrastructure machines.
func (u *Upkeep) infrastructure(ctx context.Context, s *scope.Scope) error {
	return each(unpaused(s), "infrastructure of Machine", func(name string) error {
		infra, ok := s.Infrastructure[name]
		if !ok || infra.Object == nil || !s.Machines[name].DeletionTimestamp.IsZero() {
			return nil
		}
		return u.metadata(ctx, s, infra.Object, infra.Object.GroupVersionKind())
	})
}

// configs applies labels and annotations of the spec to the RKE2Configs.
func (u *Upkeep) configs(ctx context.Context, s *scope.Scope) error {
	return each(unpaused(s), "RKE2Config of Machine", func(name string) error {
		config, ok := s.Configs[name]
		if !ok || !s.Machines[name].DeletionTimestamp.IsZero() {
			return nil
		}
		return u.metadata(ctx, s, config, bootstrapv1.GroupVersion.WithKind("RKE2Config"))
	})
}

// metadata applies only labels and annotations, and only if they differ. Drover must
// own the entries of the spec, to find them again after they were removed from the spec. Entries
// that were applied earlier and are no longer desired are removed explicitly.
// The request that created the object also owns them, so an apply would keep
// them.
func (u *Upkeep) metadata(ctx context.Context, s *scope.Scope, obj client.Object, kind schema.GroupVersionKind) error {
	if !obj.GetDeletionTimestamp().IsZero() || isPaused(s, obj, controlplanev1.MetadataFieldManager) {
		return nil
	}
	owned := appliedBy(obj, controlplanev1.MetadataFieldManager).at("metadata")
	labels := desired.Labels(s.ControlPlane, s.Cluster.Name)
	annotations := desired.Annotations(s.ControlPlane)
	// Without the annotations of its template, an infrastructure machine counts as
	// up-to-date. The annotations are always kept.
	for _, key := range []string{clusterv1.TemplateClonedFromNameAnnotation, clusterv1.TemplateClonedFromGroupKindAnnotation} {
		if value, ok := obj.GetAnnotations()[key]; ok && owned.owns("annotations", key) {
			annotations[key] = value
		}
	}
	if err := u.dropUnwanted(ctx, obj, unwanted(owned.at("labels"), labels), unwanted(owned.at("annotations"), annotations)); err != nil {
		return err
	}
	spec := s.ControlPlane.Spec.MachineTemplate.ObjectMeta
	labelsAreApplied := includes(obj.GetLabels(), labels) && owned.at("labels").ownsAll(spec.Labels)
	annotationsAreApplied := includes(obj.GetAnnotations(), annotations) && owned.at("annotations").ownsAll(spec.Annotations)
	if labelsAreApplied && annotationsAreApplied {
		return nil
	}
	wanted := &unstructured.Unstructured{}
	wanted.SetGroupVersionKind(kind)
	wanted.SetNamespace(obj.GetNamespace())
	wanted.SetName(obj.GetName())
	// Because of the UID, the apply can't create the object again.
	wanted.SetUID(obj.GetUID())
	wanted.SetLabels(labels)
	wanted.SetAnnotations(annotations)
	return u.apply(ctx, wanted, controlplanev1.MetadataFieldManager)
}

func (u *Upkeep) dropUnwanted(ctx context.Context, obj client.Object, labels, annotations []string) error {
	if len(labels)+len(annotations) == 0 {
		return nil
	}
	updated := obj.DeepCopyObject().(client.Object)
	updated.SetLabels(without(obj.GetLabels(), labels))
	updated.SetAnnotations(without(obj.GetAnnotations(), annotations))
	if err := u.Client.Patch(ctx, updated, client.MergeFrom(obj)); err != nil {
		return fmt.Errorf("failed to remove labels and annotations: %w", err)
	}
	return nil
}

func without(have map[string]string, keys []string) map[string]string {
	out := maps.Clone(have)
	for _, key := range keys {
		delete(out, key)
	}
	return out
}
