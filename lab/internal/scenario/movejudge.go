package scenario

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// judgeMove records whether all objects were moved, none remained, and none was changed during and after the move.
func (c *Cluster) judgeMove(ctx context.Context, before *picture) {
	c.awaitArrival(ctx, before)
	c.r.Note("complete in the second management cluster; nothing may be replaced for %s", quietTime)
	c.staysQuiet(ctx)
	after := c.picture(ctx)
	c.judgeArrival(before, after)
	c.judgeWorld(before, after)
}

// awaitArrival records whether all objects have left and have their status again, and follows the moved Machines.
func (c *Cluster) awaitArrival(ctx context.Context, before *picture) {
	r := c.r
	left := must(objectsOf(ctx, c.source, c.Spec.Name, graphKinds))
	r.checkNone("first management cluster", "nothing of the cluster is left", slices.Sorted(maps.Keys(left)), "%d objects left", len(left))

	began := time.Now()
	var differs []string
	err := r.WaitFor(ctx, "the status of all objects to be what it was", func(ctx context.Context) (bool, string, error) {
		objects, err := objectsOf(ctx, r.Management, c.Spec.Name, graphKinds)
		if err != nil {
			return false, "", err
		}
		differs = diff(before.status(), (&picture{objects: objects}).status())
		return len(differs) == 0, strings.Join(differs, "; "), nil
	})
	r.Figure(timeline.Took("status rebuilt after", time.Since(began)))
	r.Check("status", "is what it was, of every object", err == nil, "%d objects, %d differ %s", len(before.objects), len(differs), some(differs))
	// From here on what was known of the machines is true again.
	c.Machines.FollowAt(ctx, r.Management)
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
}

// staysQuiet checks for quietTime whether the machines stay the same objects, and returns early after a change.
func (c *Cluster) staysQuiet(ctx context.Context) {
	arrived := must(c.machineIdentities(ctx))
	looks, faults := c.r.watch(ctx, quietTime, func(ctx context.Context) ([]string, error) {
		machines, err := c.machineIdentities(ctx)
		return diff(arrived, machines), err
	})
	c.r.checkNone("machines", "none is replaced for "+quietTime.String(), faults, "%d looks at %d machines", looks, len(arrived))
}

// judgeArrival compares the objects.
func (c *Cluster) judgeArrival(before, after *picture) {
	r := c.r
	const there = "second management cluster"
	r.checkNone(there, "every object arrived, and no other", diff(before.names(), after.names()), "%s", after.census())
	r.checkNone(there, "no spec differs", diff(before.specs(), after.specs()), "%d objects", len(after.objects))
	r.checkNone(there, "every object has the owners that it had", diff(before.owners(), after.owners()), "%d owner references", after.references())
	dangling := after.dangling()
	r.checkNone(there, "every owner reference names an object that is there", dangling, "%d dangling", len(dangling))
	secrets := after.secrets()
	differs := diff(before.secrets(), secrets)
	r.Check("secrets", "authorities, token, kubeconfig and bootstrap data are the same bytes", len(differs) == 0 && len(secrets) > 0,
		"%s %s", strings.Join(slices.Sorted(maps.Keys(secrets)), ", "), some(differs))
}

// judgeWorld compares what is outside of the management clusters.
func (c *Cluster) judgeWorld(before, after *picture) {
	r := c.r
	r.checkNone("laboratory", "no machine was booted or ended", diff(before.booted, after.booted), "%d machines run since they were booted", len(after.booted))
	r.checkNone("workload cluster", "the Nodes are the same objects", diff(before.nodes, after.nodes), "%d Nodes", len(after.nodes))
	r.checkNone("etcd", "the member list is the same", diff(before.members, after.members), "%d members", len(after.members))
}

// diff words the differences of two maps, by key and in order.
func diff(before, after map[string]string) []string {
	var out []string
	for key, was := range before {
		switch is, kept := after[key]; {
		case !kept:
			out = append(out, key+" is missing")
		case is != was:
			out = append(out, key+" "+firstDifference(was, is))
		}
	}
	for key := range after {
		if _, known := before[key]; !known {
			out = append(out, key+" is new")
		}
	}
	slices.Sort(out)
	return out
}

// firstDifference returns the first lines that differ in two texts. Texts of one line are returned completely.
func firstDifference(was, is string) string {
	old, now := strings.Split(was, "\n"), strings.Split(is, "\n")
	line := func(lines []string, i int) string {
		if i < len(lines) {
			return lines[i]
		}
		return "nothing"
	}
	for i := range max(len(old), len(now)) {
		if a, b := line(old, i), line(now, i); a != b {
			return fmt.Sprintf("was %s, is %s", shorten(a), shorten(b))
		}
	}
	return "is the same"
}

// some shows the first few of a list.
func some(list []string) string {
	const few = 5
	switch {
	case len(list) == 0:
		return ""
	case len(list) > few:
		return "(" + strings.Join(list[:few], "; ") + "; …)"
	}
	return "(" + strings.Join(list, "; ") + ")"
}
