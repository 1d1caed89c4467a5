package rollout

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Scale313 is the scenario scale-3-1-3.
var Scale313 = harness.Scenario{
	Name:    "scale-3-1-3",
	Purpose: "Three servers become one, and three again. One server leaves at a time, and clients are served.",
	Play:    playScale,
}

func playScale(ctx context.Context, r *harness.Run) {
	c := r.Create(ctx, harness.Spec{Name: "scale", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60})
	c.CoverServers(ctx)
	c.StartClients(ctx)
	pair := watchForPair(ctx, c)
	down := scale(ctx, c, 1)
	up := scale(ctx, c, 3)
	c.Conclude(ctx, "Three servers to one and back")
	const never = "never seen"
	seen := never
	select {
	case seen = <-pair:
	default:
	}
	r.Check("etcd", "exactly two started voters answered a quorum read between the removals", seen != never, "%s", seen)
	r.Figure(
		timeline.Took("three servers to one", down),
		timeline.Took("one server to three", up),
	)
}

// scale sets the number of servers, waits until this number exists, and returns the duration.
func scale(ctx context.Context, c *harness.Cluster, servers int) time.Duration {
	c.Run.Note("setting the number of servers to %d", servers)
	began := time.Now()
	c.PatchPlane(ctx, harness.Fields{"replicas": int64(servers)})
	c.WaitComplete(ctx, servers, c.Spec.Version)
	return time.Since(began)
}

// watchForPair waits for the moment at which exactly two started voters remain, reads through one of them, and sends a
// description.
func watchForPair(ctx context.Context, c *harness.Cluster) <-chan string {
	found := make(chan string, 1)
	go func() {
		for await.Duration(ctx, 100*time.Millisecond) == nil {
			if text := readThroughPair(ctx, c); text != "" {
				found <- text
				return
			}
		}
	}()
	return found
}

func readThroughPair(ctx context.Context, c *harness.Cluster) string {
	members, at := c.Members.Current()
	starting := func(m probe.Member) bool { return m.Learner || m.Name == "" }
	if len(members) != 2 || slices.ContainsFunc(members, starting) || time.Since(at) > time.Second {
		return ""
	}
	for _, m := range members {
		if c.AskMember(ctx, m) == nil {
			return fmt.Sprintf("%s and %s, read through %s", members[0].Name, members[1].Name, m.Name)
		}
	}
	return ""
}
