package harness

import (
	"context"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const (
	// OneSlot is the flag of a manager with one rollout slot.
	OneSlot = "--max-concurrent-rollouts=1"
	// SlotRule is the rule that Drover reports while a rollout waits for a slot.
	SlotRule = "wait_for_rollout_place"
)

// occupant returns a paused Cluster, and its control plane, which has a rollout slot and keeps it during the pause.
func occupant() (cluster, plane client.Object) {
	s := Spec{
		Name: "occupant", Servers: 1, MaxSurge: 1, Version: VersionOld, Annotations: map[string]string{controlplanev1.RolloutPlaceAnnotation: "true"},
	}
	return Object(ClusterKind, s.Name, Fields{"paused": true, "controlPlaneRef": Ref(ControlPlaneKind, s.Name)}), s.PlaneObject()
}

// OccupySlot takes a rollout slot until VacateSlot.
func (r *Run) OccupySlot(ctx context.Context) {
	cluster, plane := occupant()
	Create(ctx, r.Management, cluster, plane)
}

// VacateSlot deletes what OccupySlot has created, if that still exists.
func (r *Run) VacateSlot(ctx context.Context) error {
	cluster, plane := occupant()
	if err := r.Management.Delete(ctx, cluster); client.IgnoreNotFound(err) != nil {
		return err
	}
	// Cluster API does not finalize a paused Cluster, and without the pause Drover would create a server.
	noFinalizers := client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":null}}`))
	if err := r.Management.Patch(ctx, cluster, noFinalizers); client.IgnoreNotFound(err) != nil {
		return err
	}
	return client.IgnoreNotFound(r.Management.Delete(ctx, plane))
}

// HasSlot reports whether a control plane has a rollout slot.
func HasSlot(plane *controlplanev1.RKE2ControlPlane) bool {
	_, has := plane.Annotations[controlplanev1.RolloutPlaceAnnotation]
	return has
}

// HasSlot reports whether the control plane has a rollout slot now.
func (c *Cluster) HasSlot(ctx context.Context) bool { return HasSlot(c.TypedPlane(ctx)) }

// AwaitFreeSlot waits until the control plane has released its rollout slot.
func (c *Cluster) AwaitFreeSlot(ctx context.Context) {
	c.WaitNone(ctx, "the release of the slot", func(ctx context.Context) []string {
		if c.HasSlot(ctx) {
			return []string{"the control plane has a slot"}
		}
		return nil
	})
}
