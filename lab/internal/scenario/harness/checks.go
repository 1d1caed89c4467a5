package harness

import (
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// QuietTime is how long a scenario watches a cluster in which nothing may happen.
const QuietTime = time.Minute

// ReactionTime is how long a scenario watches for a change that must not come.
const ReactionTime = 8 * time.Second

// CheckReplacedOnce records that an upgrade has created one new Machine of a role for each old Machine, and no more.
func (c *Cluster) CheckReplacedOnce(role timeline.Role, desired int) {
	created := map[string]int{}
	for _, e := range c.Run.Log.Events() {
		if e.Kind == timeline.MachineCreated && e.Role == role {
			created[e.Version]++
		}
	}
	c.Run.Check("machines", fmt.Sprintf("each %s is replaced once", role), created[c.Spec.Version] == desired && created[VersionNew] == desired,
		"%d desired, %d old and %d new were created", desired, created[c.Spec.Version], created[VersionNew])
}

// ReleasedAt returns when Drover released its hook on a Machine, zero if Drover did not.
func ReleasedAt(events []timeline.Event, machine string) time.Time {
	at := time.Time{}
	for _, e := range events {
		if e.Kind == timeline.HookReleased && e.Machine == machine && e.Object == OurHook {
			at = e.At
		}
	}
	return at
}

// CheckTold waits until a condition contains all words, which begin with status and reason, and records the result.
func (c *Cluster) CheckTold(ctx context.Context, kind schema.GroupVersionKind, name, condition string, words ...string) {
	var told string
	err := c.Run.WaitFor(ctx, fmt.Sprintf("%s of %s %s", condition, kind.Kind, name), func(ctx context.Context) (bool, string, error) {
		found, err := c.Run.Condition(ctx, Object(kind, name, nil), condition)
		told = fmt.Sprintf("%s %s: %s", found.Status, found.Reason, found.Message)
		return containsAll(told, words), told, err
	})
	c.Run.Check(kind.Kind+" "+name, condition+" says "+strings.Join(words, ", "), err == nil, "%s", OneLine(told))
}

// CheckReplaced records that exactly this number of servers came and left.
func (c *Cluster) CheckReplaced(servers int) {
	events := c.Run.Log.Events()
	made, left := timeline.ServersCreated(events), len(timeline.Departures(events))
	c.Run.Check("control plane", "no Machine beyond the planned ones is replaced", made == c.Spec.Servers+servers && left == servers,
		"%d servers were ever created, %d left", made, left)
}

// CheckLeaderMoved records that a leader gave its leadership to another member before its own member was removed.
func (r *Run) CheckLeaderMoved() {
	events := r.Log.Events()
	r.Check("etcd", "leadership moved before the old member went", timeline.LeaderMovedFirst(events), "%s", timeline.LeadersText(events))
}
