package rollout

import (
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/version"
)

// courseOf returns how a group of the cluster gets a version.
func (c *cluster) courseOf(g *workers.Group, target version.Version) (workers.Course, string) {
	course, reason := g.CourseTo(target, &c.object.Spec.Topology)
	// The way back repeats no release that has broken a group, and no annotation of a group blocks it.
	if c.goesBack && (course == workers.SetBack || course == workers.InvalidConsent) {
		return workers.LeftOut, reason
	}
	return course, reason
}

// withoutConsent returns the groups that the manager would upgrade if it were allowed to.
func (c *cluster) withoutConsent(target version.Version) []*workers.Group {
	var out []*workers.Group
	for _, g := range c.groups {
		if course, _ := c.courseOf(g, target); course == workers.LacksConsent || course == workers.SetBack {
			out = append(out, g)
		}
	}
	return out
}

// allow lets the manager give one version to a group, also if the group was set back from that version.
func allow(ctx context.Context, c client.Client, g *workers.Group, target version.Version, options ...client.PatchOption) error {
	updated := g.DeepCopyObject().(client.Object)
	marks := updated.GetAnnotations()
	if marks == nil {
		marks = map[string]string{}
	}
	if !g.FollowsAlways() {
		marks[controlplanev1.FollowServersAnnotation] = target.String()
	}
	if marks[controlplanev1.FollowedVersionAnnotation] == target.String() {
		delete(marks, controlplanev1.FollowedVersionAnnotation)
	}
	updated.SetAnnotations(marks)
	// After an interrupt, the user must know whether the annotation is set.
	if err := c.Patch(context.WithoutCancel(ctx), updated, optimistic.SameObject(g.Object), options...); err != nil {
		return fmt.Errorf("failed to annotate %s: %w%s", g.Title(), err, hint(err))
	}
	return nil
}

// versionField names the field with the version of a group.
func versionField(g *workers.Group) string {
	return strings.Join(workers.VersionPath, ".") + " of " + g.Title()
}

// instructionFor returns what to change for a group whose version a tool owns.
func instructionFor(g *workers.Group, target version.Version) string {
	return fmt.Sprintf("set %s to %s in %s", versionField(g), target, g.VersionOwner())
}

func titles(groups []*workers.Group) string {
	var out []string
	for _, g := range groups {
		out = append(out, g.Title())
	}
	return strings.Join(out, ", ")
}
