package upkeep

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
)

// machines applies labels, annotations, timeouts, readiness gates and taints of
// the spec to the Machines that are not being deleted, and makes the control
// plane their controller.
func (u *Upkeep) machines(ctx context.Context, s *scope.Scope) error {
	return each(unpaused(s), "Machine", func(name string) error {
		m := s.Machines[name]
		if !m.DeletionTimestamp.IsZero() || s.LacksOwner(m) {
			return nil
		}
		m, err := u.ownMachine(ctx, s, m)
		if err != nil {
			return err
		}
		want := desired.UpdatedMachine(s.ControlPlane, s.Cluster, m)
		desired.KeepCertifiedEndpoint(want, s.Cluster, m, s.Configs[name])
		if !machineDiffers(m, want) {
			return nil
		}
		return u.applyMachine(ctx, m, want)
	})
}

// ownMachine corrects the owner reference in place and returns the updated
// Machine. An apply would add a second reference if the existing reference has
// another UID, and the API server rejects two controllers.
func (u *Upkeep) ownMachine(ctx context.Context, s *scope.Scope, m *clusterv1.Machine) (*clusterv1.Machine, error) {
	refs := withController(m.OwnerReferences, desired.Controller(s.ControlPlane))
	if equality.Semantic.DeepEqual(refs, m.OwnerReferences) {
		return m, nil
	}
	updated := m.DeepCopy()
	updated.OwnerReferences = refs
	if err := u.Client.Patch(ctx, updated, optimistic.From(m), client.FieldOwner(controlplanev1.FieldManager)); err != nil {
		return nil, fmt.Errorf("failed to set the owner: %w", err)
	}
	return updated, nil
}

func machineDiffers(m, want *clusterv1.Machine) bool {
	owned := appliedBy(m, controlplanev1.FieldManager)
	labels, annotations := owned.at("metadata", "labels"), owned.at("metadata", "annotations")
	return !includes(m.Labels, want.Labels) || len(unwanted(labels, want.Labels)) > 0 ||
		!includes(m.Annotations, want.Annotations) || len(unwanted(annotations, want.Annotations)) > 0 ||
		timeoutsDiffer(m.Spec.Deletion, want.Spec.Deletion, owned.at("spec", "deletion")) ||
		elementsDiffer(m.Spec.ReadinessGates, want.Spec.ReadinessGates, owned.at("spec", "readinessGates"), gateKey) ||
		elementsDiffer(m.Spec.Taints, want.Spec.Taints, owned.at("spec", "taints"), taintKey)
}

// gateKey and taintKey return the keys of the elements of the two associative
// lists.
func gateKey(gate clusterv1.MachineReadinessGate) map[string]string {
	return map[string]string{"conditionType": gate.ConditionType}
}

func taintKey(taint clusterv1.MachineTaint) map[string]string {
	return map[string]string{"key": taint.Key, "effect": string(taint.Effect)}
}

// timeoutsDiffer ignores a timeout that is not in the spec and belongs to
// another field manager, such as a default of Cluster API's webhook.
func timeoutsDiffer(have, want clusterv1.MachineDeletionSpec, owned fields) bool {
	differs := func(have, want *int32, name string) bool {
		if want == nil {
			return owned.owns(name)
		}
		return !ptr.Equal(have, want)
	}
	return differs(have.NodeDrainTimeoutSeconds, want.NodeDrainTimeoutSeconds, "nodeDrainTimeoutSeconds") ||
		differs(have.NodeVolumeDetachTimeoutSeconds, want.NodeVolumeDetachTimeoutSeconds, "nodeVolumeDetachTimeoutSeconds") ||
		differs(have.NodeDeletionTimeoutSeconds, want.NodeDeletionTimeoutSeconds, "nodeDeletionTimeoutSeconds")
}

// applyMachine applies the complete desired configuration of the Machine. The
// apply fails if the Machine has changed since the read, because the hooks may
// have been released in the meantime and must not be restored.
func (u *Upkeep) applyMachine(ctx context.Context, m, want *clusterv1.Machine) error {
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(want)
	if err != nil {
		return fmt.Errorf("failed to convert: %w", err)
	}
	delete(content, "status")
	obj := &unstructured.Unstructured{Object: content}
	unstructured.RemoveNestedField(obj.Object, "metadata", "creationTimestamp")
	obj.SetResourceVersion(m.ResourceVersion)
	return u.apply(ctx, obj, controlplanev1.FieldManager)
}

func (u *Upkeep) apply(ctx context.Context, obj *unstructured.Unstructured, manager string) error {
	err := u.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(obj), client.FieldOwner(manager), client.ForceOwnership)
	if err != nil {
		return fmt.Errorf("failed to apply: %w", err)
	}
	return nil
}

// deletions records on each deleted Machine that the Machine is being deleted. A move to another management cluster
// keeps the annotation, but not the deletion timestamp.
func (u *Upkeep) deletions(ctx context.Context, s *scope.Scope) error {
	return each(unpaused(s), "Machine", func(name string) error {
		m := s.Machines[name]
		if desired.Stays(m) || metav1.HasAnnotation(m.ObjectMeta, controlplanev1.DeletedAtAnnotation) {
			return nil
		}
		updated := m.DeepCopy()
		desired.RecordDeletion(updated)
		// The Machine controller writes at this very moment, and no write undoes a deletion.
		if err := u.Client.Patch(ctx, updated, optimistic.SameObject(m)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("failed to annotate: %w", err)
		}
		return nil
	})
}

// timeouts applies the timeouts of the spec to the Machines that are being
// deleted, so that a user can unblock a deletion.
func (u *Upkeep) timeouts(ctx context.Context, s *scope.Scope) error {
	want := desired.Deletion(s.ControlPlane)
	return each(unpaused(s), "Machine", func(name string) error {
		m := s.Machines[name]
		if m.DeletionTimestamp.IsZero() {
			return nil
		}
		updated := m.DeepCopy()
		updated.Spec.Deletion = withTimeouts(m.Spec.Deletion, want, appliedBy(m, controlplanev1.FieldManager).at("spec", "deletion"))
		if updated.Spec.Deletion == m.Spec.Deletion {
			return nil
		}
		if err := u.Client.Patch(ctx, updated, client.MergeFrom(m), client.FieldOwner(controlplanev1.FieldManager)); err != nil {
			return fmt.Errorf("failed to set the timeouts: %w", err)
		}
		return nil
	})
}

// withTimeouts returns the new timeouts. Unchanged values keep their pointer, so
// that the result can be compared with ==.
func withTimeouts(have, want clusterv1.MachineDeletionSpec, owned fields) clusterv1.MachineDeletionSpec {
	choose := func(have, want *int32, name string) *int32 {
		if ptr.Equal(have, want) || (want == nil && !owned.owns(name)) {
			return have
		}
		return want
	}
	return clusterv1.MachineDeletionSpec{
		NodeDrainTimeoutSeconds:        choose(have.NodeDrainTimeoutSeconds, want.NodeDrainTimeoutSeconds, "nodeDrainTimeoutSeconds"),
		NodeVolumeDetachTimeoutSeconds: choose(have.NodeVolumeDetachTimeoutSeconds, want.NodeVolumeDetachTimeoutSeconds, "nodeVolumeDetachTimeoutSeconds"),
		NodeDeletionTimeoutSeconds:     choose(have.NodeDeletionTimeoutSeconds, want.NodeDeletionTimeoutSeconds, "nodeDeletionTimeoutSeconds"),
	}
}
