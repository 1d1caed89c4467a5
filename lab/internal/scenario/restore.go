package scenario

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// restoreTarget is how long a cluster may be without its API after it has lost quorum.
const restoreTarget = 2 * time.Minute

var restoreAfterQuorumLoss = Scenario{
	Name: "restore-after-quorum-loss",
	Purpose: "Two of three hosts are destroyed while clients write: the cluster comes back in new machines with all data of the " +
		"third, and no pod of a worker restarts.",
	setup: Setup{S3: true},
	play: func(ctx context.Context, r *Run) {
		r.restoreFromSurvivor(ctx, func(restored func()) { restored() })
	},
}

var restoreKilledHalfway = Scenario{
	Name: "restore-killed-halfway",
	Purpose: "Drover is killed after each change that it makes while it restores a cluster from the last server: each start goes " +
		"on where the one before stopped.",
	setup: Setup{S3: true},
	play: func(ctx context.Context, r *Run) {
		r.restoreFromSurvivor(ctx, func(restored func()) { r.killAtEachChange(ctx, restored) })
	},
}

// restoreFromSurvivor destroys two of three hosts and restores the data of the third. A request from before the loss
// stays refused. during calls restored, which waits for the end of the restore.
func (r *Run) restoreFromSurvivor(ctx context.Context, during func(restored func())) {
	backups := r.keepBackups(ctx)
	c := r.incident(ctx, Spec{Name: "quorum", Servers: 3, Workers: 1, Version: versionOld, MaxSurge: 1, DrainSeconds: 60, Backups: backups}, 0)
	pods := c.runWorkerPods(ctx)
	needless := r.restore(ctx, c.Spec, "needless", memberSource())
	needless.expectEnd(ctx, "Refused")
	survivor := c.follower(ctx)
	former := c.loseQuorum(ctx, survivor)
	lost := time.Now()
	applied := c.appliedRevision(ctx, survivor)
	// A write that only the destroyed hosts had can't come back. Restored servers continue at a much higher revision.
	c.clients.unexpected = func(w probe.Write) bool { return w.Revision > applied && w.Revision < 2*applied }
	order := r.restore(ctx, c.Spec, "survivor", memberSource())
	var answers time.Duration
	during(func() {
		r.waitEvent(ctx, "an acknowledged write after the loss of quorum", timeline.Event{At: lost.Add(restoreGap), Kind: timeline.ClientGap, Object: "writer"})
		answers = time.Since(lost)
		order.expectEnd(ctx, "Completed")
	})
	r.Figure(timeline.AtMost("from the loss of quorum to an answer of the API, new machines included", answers, restoreTarget))
	needless.expectEnd(ctx, "Refused")
	c.endRestore(ctx, lost, former, pods)
}

// loseQuorum destroys all hosts but one and returns the names of all Machines.
func (c *Cluster) loseQuorum(ctx context.Context, survivor *clusterv1.Machine) []string {
	machines := must(c.servers(ctx))
	c.r.Note("all hosts but that of %s are destroyed", survivor.Name)
	for _, m := range machines {
		if m.Name != survivor.Name {
			c.disturb(ctx, &m, control.Kill)
		}
	}
	return machineNames(machines)
}

// appliedRevision returns the revision of the data of a member that has lost its leader.
func (c *Cluster) appliedRevision(ctx context.Context, m *clusterv1.Machine) (revision int64) {
	member := must(c.Etcd.Client(internalIP(m)))
	require(c.r.WaitFor(ctx, "the member of "+m.Name+" to notice the loss", func(ctx context.Context) (bool, string, error) {
		status, err := member.Status(ctx, member.Endpoints()[0])
		if err != nil {
			return false, "", err
		}
		revision = status.Header.Revision
		return status.Leader == 0, "it knows a leader", nil
	}))
	return revision
}

// restoreGap is a time in which no cluster is restored: an answer before was on its way when quorum was lost.
const restoreGap = 5 * time.Second

// endRestore waits until the cluster is complete, and checks what every restore promises.
func (c *Cluster) endRestore(ctx context.Context, since time.Time, former []string, pods map[string]string) {
	r := c.r
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	r.Figure(timeline.Took("from the loss to a complete cluster", time.Since(since)))
	kept := must(c.remaining(ctx, former))
	r.Check("control plane", "no former server is left", len(kept) == 0, "%v", kept)
	c.finish(ctx)
	c.checkWorkerPods(ctx, pods)
	c.drawPage(c.Spec.Name)
}

// killAtEachChange kills and starts the manager after each change that the manager makes, until the steps are done.
func (r *Run) killAtEachChange(ctx context.Context, steps func()) {
	changes := func() int { return len(r.interventions(time.Time{}, func(timeline.Event) bool { return true })) }
	known := changes()
	kills := r.killManager(ctx, &control.StartRequest{}, func(ctx context.Context, _ int) error {
		for changes() == known {
			if err := await.Duration(ctx, pollPeriod/5); err != nil {
				return err
			}
		}
		known = changes()
		return nil
	}, steps)
	r.Check("manager", "was killed at many changes", kills >= 5, "%d times", kills)
}
