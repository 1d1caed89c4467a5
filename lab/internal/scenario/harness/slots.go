package harness

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

const (
	// OneSlot is the flag of a manager with one rollout slot.
	OneSlot = "--max-concurrent-rollouts=1"
	// SlotRule is the rule that Drover reports while a rollout waits for a slot.
	SlotRule = "wait_for_rollout_place"
)

// Occupant returns a control plane that has a rollout slot, and keeps the slot because it has no Cluster.
func Occupant() client.Object {
	return Spec{
		Name: "occupant", Servers: 1, MaxSurge: 1, Version: VersionOld, Annotations: map[string]string{controlplanev1.RolloutPlaceAnnotation: "true"},
	}.PlaneObject()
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
