package rollout

import (
	"context"
	"encoding/json"
	"fmt"

	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/version"
)

// isLater reports whether a text is a later release than another.
func isLater(text string, than version.Version) bool {
	v, err := version.Parse(text)
	return err == nil && v.Compare(than) > 0
}

// wayBack returns the command that ends the upgrade of a cluster, empty if no server has an earlier version. Admission
// compares with the same field of the status.
func (c *cluster) wayBack(console *operate.Console) string {
	if c.missing() != "" {
		return ""
	}
	running, err := version.Parse(c.plane.Status.Version)
	if err != nil || !isLater(c.serverField().value, running) {
		return ""
	}
	command := plan.WayBack(c.key.Namespace, c.key.Name, running.String())
	if !console.CanAsk() {
		command += " --yes"
	}
	return command
}

// writeWaysBack prints the command for each cluster that can still go back.
func writeWaysBack(console *operate.Console, clusters []*cluster) {
	heading := true
	for _, c := range clusters {
		command := c.wayBack(console)
		if command == "" {
			continue
		}
		if heading {
			console.Line("")
			console.Line(wayBackHeading)
			heading = false
		}
		console.Line("  %s", command)
	}
}

const wayBackHeading = "To go back, also on servers that are already upgraded:"

// withStaleConsent returns the groups that have a consent only for the version that the cluster gives up, and get no new one.
func (c *cluster) withStaleConsent(target version.Version) []*workers.Group {
	var out []*workers.Group
	for _, g := range c.groups {
		course, _ := c.courseOf(g, target)
		if c.goesBack && course != workers.LacksConsent && isLater(g.GetAnnotations()[controlplanev1.FollowServersAnnotation], target) {
			out = append(out, g)
		}
	}
	return out
}

// setTopologyBack lowers the version of a topology, and then that of its control plane, which Cluster API leaves as it is.
// Cluster API refuses any lower version, unless an annotation leaves the decision to the provider. So Drover's admission
// is asked first, and the annotation does not outlast the write.
func (c *cluster) setTopologyBack(ctx context.Context, api client.Client, target version.Version, options ...client.PatchOption) error {
	const unchecked = clusterv1.ClusterTopologyUnsafeUpdateVersionAnnotation
	if err := c.planeField().set(ctx, api, target, client.DryRunAll); err != nil {
		return err
	}
	if f := c.serverField(); f.value != target.String() {
		value, wasUnchecked := c.object.Annotations[unchecked]
		if err := annotate(ctx, api, c.object, unchecked, value, map[string]any{"topology": map[string]any{"version": target.String()}}, options...); err != nil {
			return fmt.Errorf("failed to set %s: %w%s", f, err, hint(err))
		}
		if !wasUnchecked && len(options) == 0 {
			if err := annotate(ctx, api, c.object, unchecked, nil, nil); err != nil {
				return fmt.Errorf("failed to remove the annotation %s of %s; remove it yourself: %w", unchecked, f.title, err)
			}
		}
	}
	return c.planeField().set(ctx, api, target, options...)
}

// annotate sets an annotation, or removes it for nil, together with fields of the spec.
func annotate(ctx context.Context, api client.Client, o client.Object, key string, value any, spec map[string]any, options ...client.PatchOption) error {
	changes := map[string]any{"metadata": map[string]any{"uid": o.GetUID(), "annotations": map[string]any{key: value}}}
	if spec != nil {
		changes["spec"] = spec
	}
	patch, err := json.Marshal(changes)
	if err != nil {
		return err
	}
	object, _ := o.DeepCopyObject().(client.Object)
	return api.Patch(context.WithoutCancel(ctx), object, client.RawPatch(types.MergePatchType, patch), options...)
}
