package rollout

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/plugin/operate"
)

// DefaultReason is the reason of a hold for which the user names none.
const DefaultReason = "by kubectl drover hold"

// Holder holds and resumes rollouts.
type Holder struct {
	Client  client.Client
	Console *operate.Console
}

// Hold sets the annotation, and not the field: the annotation has a reason, and neither a topology nor Git has to know
// about it. An existing hold keeps its reason and its owner, which may be another user or Git.
func (h Holder) Hold(ctx context.Context, keys []client.ObjectKey, reason string) error {
	return h.each(ctx, keys, func(c *cluster) error {
		current, isHeld := c.plane.Annotations[controlplanev1.HoldRolloutAnnotation]
		if isHeld {
			h.Console.Line("%s is already held: %s.", c.key, current)
			return nil
		}
		if err := h.patch(ctx, c, map[string]any{controlplanev1.HoldRolloutAnnotation: cmp.Or(reason, DefaultReason)}, nil); err != nil {
			return err
		}
		h.Console.Line("%s is held. No further server is begun, and repairs go on.", c.key)
		return nil
	})
}

// Resume removes the annotation and the field. The error is ErrNeedsOperator if a tool would set one of them again, or if
// the cluster stays paused.
func (h Holder) Resume(ctx context.Context, keys []client.ObjectKey) error {
	return h.each(ctx, keys, func(c *cluster) error {
		if owned := c.ownedHolds(); len(owned) > 0 {
			h.Console.Line("Needs you: %s stays held, because a tool has set the hold.", c.key)
			for _, instruction := range owned {
				h.Console.Line("  - %s", instruction)
			}
			return ErrNeedsOperator
		}
		text := "%s is not held."
		if reason, _ := desired.Hold(c.plane); reason != "" {
			var spec map[string]any
			if ptr.Deref(c.plane.Spec.Rollout.Hold, false) {
				spec = map[string]any{"rollout": map[string]any{"hold": nil}}
			}
			if err := h.patch(ctx, c, map[string]any{controlplanev1.HoldRolloutAnnotation: nil}, spec); err != nil {
				return err
			}
			text = "%s is resumed."
		}
		h.Console.Line(text, c.key)
		if annotations.IsPaused(c.object, c.plane) {
			h.Console.Line("Needs you: %s is paused, and resume ends no pause.", c.key)
			h.Console.Line("  - see %s", c.command("explain"))
			return ErrNeedsOperator
		}
		return nil
	})
}

// ownedHolds returns an instruction for each hold that a tool has set.
func (c *cluster) ownedHolds() []string {
	var out []string
	if _, isSet := c.plane.Annotations[controlplanev1.HoldRolloutAnnotation]; isSet {
		if owner := fieldowner.OfField(c.plane, "metadata", "annotations", controlplanev1.HoldRolloutAnnotation); owner != "" {
			out = append(out, fmt.Sprintf("remove the annotation %s of RKE2ControlPlane %s in %s", controlplanev1.HoldRolloutAnnotation, c.plane.Name, owner))
		}
	}
	if owner := fieldowner.OfField(c.plane, "spec", "rollout", "hold"); owner != "" && ptr.Deref(c.plane.Spec.Rollout.Hold, false) {
		out = append(out, fmt.Sprintf("remove spec.rollout.hold of RKE2ControlPlane %s in %s", c.plane.Name, owner))
	}
	return out
}

// each changes every cluster, also after an error: a hold must reach as many clusters as possible.
func (h Holder) each(ctx context.Context, keys []client.ObjectKey, change func(*cluster) error) error {
	clusters, err := read(ctx, h.Client, keys)
	if err != nil {
		return err
	}
	sortByWave(clusters)
	var failures []error
	var outcome error
	for _, c := range clusters {
		if ctx.Err() != nil {
			return errors.Join(append(failures, fmt.Errorf("interrupted before %s", c.key))...)
		}
		if missing := c.missing(); missing != "" {
			failures = append(failures, errors.New(missing))
		} else if err := change(c); errors.Is(err, ErrNeedsOperator) {
			outcome = err
		} else if err != nil {
			failures = append(failures, err)
		}
	}
	return cmp.Or(errors.Join(failures...), outcome)
}

func (h Holder) patch(ctx context.Context, c *cluster, annotations, spec map[string]any, options ...client.PatchOption) error {
	changes := map[string]any{"metadata": map[string]any{"annotations": annotations}}
	if spec != nil {
		changes["spec"] = spec
	}
	patch, err := json.Marshal(changes)
	if err == nil {
		err = h.Client.Patch(context.WithoutCancel(ctx), c.plane, client.RawPatch(types.MergePatchType, patch), options...)
	}
	if err != nil {
		return fmt.Errorf("failed to change RKE2ControlPlane %s/%s: %w%s", c.plane.Namespace, c.plane.Name, err, hint(err))
	}
	return nil
}
