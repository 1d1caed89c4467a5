package rollout

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/retry"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/fieldowner"
	"github.com/drover-project/drover/internal/plugin/operate"
)

// DefaultReason is the reason of a hold for which the user names none.
const DefaultReason = "by kubectl drover hold"

const (
	// separator stands between the reasons in the annotation. The manager shows the whole text as one reason.
	separator = "; "
	// longestReasons keeps the reasons of all holds within the messages of the status.
	longestReasons = 600
)

// Holder holds and resumes rollouts.
type Holder struct {
	Client  client.Client
	Console *operate.Console
}

// hold is one reason for which a control plane is held.
type hold struct {
	reason string
	// isField is true for spec.rollout.hold, and false for a reason in the annotation.
	isField bool
	// instruction says how to end a hold that a tool would set again, and is empty for any other hold.
	instruction string
}

// holds returns the holds of a cluster. Those of the annotation come first, the oldest first.
func (c *cluster) holds() []hold {
	var out []hold
	if _, isSet := c.plane.Annotations[controlplanev1.HoldRolloutAnnotation]; isSet {
		var instruction string
		if owner := fieldowner.OfField(c.plane, "metadata", "annotations", controlplanev1.HoldRolloutAnnotation); owner != "" {
			instruction = fmt.Sprintf("remove the annotation %s of RKE2ControlPlane %s in %s", controlplanev1.HoldRolloutAnnotation, c.plane.Name, owner)
		}
		text, _ := desired.Hold(c.plane)
		for _, reason := range reasonsIn(text) {
			out = append(out, hold{reason: reason, instruction: instruction})
		}
	}
	if ptr.Deref(c.plane.Spec.Rollout.Hold, false) {
		h := hold{reason: "spec.rollout.hold is true", isField: true}
		if owner := fieldowner.OfField(c.plane, "spec", "rollout", "hold"); owner != "" {
			h.instruction = fmt.Sprintf("remove spec.rollout.hold of RKE2ControlPlane %s in %s", c.plane.Name, owner)
		}
		out = append(out, h)
	}
	return out
}

// reasonsIn splits the value of the annotation.
func reasonsIn(text string) []string { return strings.Split(strings.TrimSpace(text), separator) }

// reasonsOf returns the reasons of holds as the annotation has them.
func reasonsOf(holds []hold) string {
	var reasons []string
	for _, h := range holds {
		reasons = append(reasons, h.reason)
	}
	return strings.Join(reasons, separator)
}

func inAnnotation(holds []hold) []hold {
	return slices.DeleteFunc(slices.Clone(holds), func(h hold) bool { return h.isField })
}

// hasReason reports whether a text of --reason names holds. The text may itself contain the separator.
func hasReason(holds []hold, reason string) bool {
	return strings.Contains(separator+reasonsOf(holds)+separator, separator+strings.TrimSpace(reason)+separator)
}

// Hold sets the annotation, and not the field: the annotation has a reason, and neither a topology nor Git has to know
// about it. The reason joins those of earlier holds, so that the end of one hold does not end another.
func (h Holder) Hold(ctx context.Context, keys []client.ObjectKey, reason string) error {
	reason = cmp.Or(strings.TrimSpace(reason), DefaultReason)
	return h.each(ctx, keys, func(c *cluster) error {
		return h.onLatest(ctx, c, func() error { return h.add(ctx, c, reason) })
	})
}

func (h Holder) add(ctx context.Context, c *cluster, reason string) error {
	earlier := inAnnotation(c.holds())
	all := append(slices.Clone(earlier), hold{reason: reason})
	var note string
	switch {
	case hasReason(earlier, reason):
	case len(earlier) > 0 && earlier[0].instruction != "":
		note = "your reason is not added, because a tool would remove it: the cluster is held only as long as that tool says"
	case len(reasonsOf(all)) > longestReasons:
		note = "your reason is not added, because the annotation is full: the cluster is held only until these holds end"
	default:
		if err := h.setHolds(ctx, c, all, false); err != nil {
			return err
		}
		note = "your reason is added: " + reason
	}
	if len(earlier) == 0 {
		h.Console.Line("%s is held. No further server is begun, and repairs go on.", c.key)
		return nil
	}
	h.Console.Line("%s is already held: %s.", c.key, reasonsOf(earlier))
	if note != "" {
		h.Console.Line("  - %s", note)
	}
	return nil
}

// setHolds writes the annotation, and may remove the field. The write fails if the control plane has changed since it was read.
func (h Holder) setHolds(ctx context.Context, c *cluster, annotated []hold, removesField bool) error {
	var value any
	if len(annotated) > 0 {
		value = reasonsOf(annotated)
	}
	var spec map[string]any
	if removesField {
		spec = map[string]any{"rollout": map[string]any{"hold": nil}}
	}
	metadata := map[string]any{"resourceVersion": c.plane.ResourceVersion, "annotations": map[string]any{controlplanev1.HoldRolloutAnnotation: value}}
	return h.patch(ctx, c, metadata, spec)
}

// onLatest repeats a change with the latest control plane after a conflict, because another user may have added a hold.
func (h Holder) onLatest(ctx context.Context, c *cluster, change func() error) error {
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		err := change()
		if apierrors.IsConflict(err) {
			latest := &controlplanev1.RKE2ControlPlane{}
			if err := h.Client.Get(ctx, client.ObjectKeyFromObject(c.plane), latest); err != nil {
				return fmt.Errorf("failed to read RKE2ControlPlane %s/%s: %w", c.plane.Namespace, c.plane.Name, err)
			}
			c.plane = latest
		}
		return err
	})
}

// each changes every cluster, also after an error: a hold must reach as many clusters as possible.
func (h Holder) each(ctx context.Context, keys []client.ObjectKey, change func(*cluster) error) error {
	clusters, err := read(ctx, h.Client, keys)
	if err != nil {
		return err
	}
	sortByWave(clusters)
	return changeEach(ctx, clusters, change)
}

func changeEach(ctx context.Context, clusters []*cluster, change func(*cluster) error) error {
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

func (h Holder) patch(ctx context.Context, c *cluster, metadata, spec map[string]any, options ...client.PatchOption) error {
	changes := map[string]any{"metadata": metadata}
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
