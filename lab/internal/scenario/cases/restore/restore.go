package restore

import (
	"context"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/await"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/harness/restores"
	"github.com/drover-project/drover/lab/internal/scenario/probe"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// restoreTarget is how long a cluster may be without its API after it has lost quorum.
const restoreTarget = 2 * time.Minute

// AfterQuorumLoss is the scenario restore-after-quorum-loss.
var AfterQuorumLoss = harness.Scenario{
	Name: "restore-after-quorum-loss",
	Purpose: "Two of three hosts are destroyed while clients write. The cluster comes back in new machines with all data of the third, " +
		"and no pod of a worker restarts. A request from before the loss stays refused.",
	Setup: harness.Setup{S3: true},
	Play: func(ctx context.Context, r *harness.Run) {
		restoreFromSurvivor(ctx, r, func(restored func()) { restored() })
	},
}

// KilledHalfway is the scenario restore-killed-halfway.
var KilledHalfway = harness.Scenario{
	Name: "restore-killed-halfway",
	Purpose: "Drover is killed after each change that it makes while it restores a cluster from the last server: each start goes " +
		"on where the one before stopped.",
	Setup: harness.Setup{S3: true},
	Play: func(ctx context.Context, r *harness.Run) {
		restoreFromSurvivor(ctx, r, func(restored func()) { killAtEachChange(ctx, r, restored) })
	},
}

// restoreFromSurvivor destroys two of three hosts and restores the data of the third. A request from before the loss
// stays refused. during calls restored, which waits for the end of the restore.
func restoreFromSurvivor(ctx context.Context, r *harness.Run, during func(restored func())) {
	backups := restores.KeepBackups(ctx, r)
	c := r.Incident(ctx, harness.Spec{Name: "quorum", Servers: 3, Workers: 1,
		Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, Backups: backups}, 0)
	pods := c.RunWorkerPods(ctx)
	needless := restores.Create(ctx, r, c.Spec, "needless", memberSource())
	needless.ExpectEnd(ctx, "Refused")
	survivor := c.Follower(ctx)
	previous := loseQuorum(ctx, c, survivor)
	lost := time.Now()
	applied := appliedRevision(ctx, c, survivor)
	// A write that only the destroyed hosts had can't come back. Restored servers continue at a much higher revision.
	c.Clients.Unexpected = func(w probe.Write) bool { return w.Revision > applied && w.Revision < 2*applied }
	order := restores.Create(ctx, r, c.Spec, "survivor", memberSource())
	var answers time.Duration
	during(func() {
		r.WaitEvent(ctx, "an acknowledged write after the loss of quorum",
			timeline.Event{At: lost.Add(restoreGap), Kind: timeline.ClientGap, Object: "writer"})
		answers = time.Since(lost)
		order.ExpectEnd(ctx, "Completed")
	})
	r.Figure(timeline.AtMost("from the loss of quorum to an answer of the API, new machines included", answers, restoreTarget))
	needless.ExpectEnd(ctx, "Refused")
	endRestore(ctx, c, lost, previous, pods)
}

// loseQuorum destroys all hosts but one and returns the names of all Machines.
func loseQuorum(ctx context.Context, c *harness.Cluster, survivor *clusterv1.Machine) []string {
	machines := harness.Must(c.Servers(ctx))
	c.Run.Note("all hosts but that of %s are destroyed", survivor.Name)
	for _, m := range machines {
		if m.Name != survivor.Name {
			c.Disturb(ctx, &m, control.Kill)
		}
	}
	return harness.MachineNames(machines)
}

// appliedRevision returns the revision of the data of a member that has lost its leader.
func appliedRevision(ctx context.Context, c *harness.Cluster, m *clusterv1.Machine) (revision int64) {
	member := harness.Must(c.Etcd.Client(harness.InternalIP(m)))
	harness.Require(c.Run.WaitFor(ctx, "the member of "+m.Name+" to notice the loss", func(ctx context.Context) (bool, string, error) {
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
func endRestore(ctx context.Context, c *harness.Cluster, since time.Time, previous []string, pods map[string]string) {
	r := c.Run
	c.WaitComplete(ctx, c.Spec.Servers, c.Spec.Version)
	r.Figure(timeline.Took("from the loss to a complete cluster", time.Since(since)))
	kept := harness.Must(c.Remaining(ctx, previous))
	r.Check("control plane", "no previous server is left", len(kept) == 0, "%v", kept)
	c.Finish(ctx)
	c.CheckWorkerPods(ctx, pods)
	c.DrawPage(c.Spec.Name)
}

// killAtEachChange kills and starts the manager after each change that the manager makes, until the steps are done.
func killAtEachChange(ctx context.Context, r *harness.Run, steps func()) {
	changes := func() int { return len(r.Interventions(time.Time{}, func(timeline.Event) bool { return true })) }
	known := changes()
	kills := r.KillManager(ctx, &control.StartRequest{}, func(ctx context.Context, _ int) error {
		for changes() == known {
			if err := await.Duration(ctx, harness.PollPeriod/5); err != nil {
				return err
			}
		}
		known = changes()
		return nil
	}, steps)
	r.Check("manager", "was killed at many changes", kills >= 5, "%d times", kills)
}

// memberSource returns the spec of an RKE2Restore for the newest member.
func memberSource() harness.Fields {
	return harness.Fields{"source": harness.Fields{"newestMember": harness.Fields{}}}
}
