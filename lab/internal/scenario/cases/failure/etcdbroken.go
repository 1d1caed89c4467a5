package failure

import (
	"context"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// EtcdBroken is the scenario etcd-broken.
var EtcdBroken = harness.Scenario{
	Name: "etcd-broken",
	Purpose: "The write-ahead log of one etcd member is damaged, and the static pod cannot start. An upgrade waits and names the " +
		"server. When a user deletes the Machine, the upgrade replaces this server first.",
	Play: playEtcdBroken,
}

// breakEtcd stops the etcd of a server permanently, because etcd can't read its log any more. The pattern does not
// match this script.
const breakEtcd = `for f in /var/lib/rancher/rke2/server/db/etcd/member/wal/*.wal; do
  head -c 4096 /dev/urandom >"$f" || exit 1
done
for p in /proc/[0-9]*; do
  if tr '\0' ' ' <"$p/cmdline" 2>/dev/null | grep -q -- 'etcd --config-fil[e]='; then kill -9 "${p#/proc/}"; fi
done`

func playEtcdBroken(ctx context.Context, r *harness.Run) {
	c := r.Incident(ctx, harness.Spec{Name: "broken", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 30}, 0)
	victim := c.Follower(ctx)
	r.Note("damaging the write-ahead log of %s and ending its etcd", victim.Name)
	broken := time.Now()
	harness.Must(r.Script(ctx, victim.Name, breakEtcd))
	// Without its etcd the API server is none, so that the kubelet, which knows no other, hears of no eviction: there is
	// no drain to wait for, and the dead member has to go first, or no replacement could join.
	c.Hurt[victim.Name] = append(slices.Clone(harness.DeadHost), timeline.RuleStep)
	waitNodeLost(ctx, c, victim, broken)
	c.AskForUpgrade(ctx)
	r.WaitEvent(ctx, "the rollout to wait for "+victim.Name, timeline.Event{
		At: time.Now(), Kind: timeline.ControlPlaneState, Object: "RollingOut", Detail: victim.Name,
	})
	early := len(timeline.Departures(r.Log.Events()))
	r.Check("control plane", "no server is replaced for an unhealthy etcd member without a request", early == 0, "%d servers leave", early)
	c.DeleteMachine(ctx, victim)
	c.End(ctx, harness.VersionNew)
	checkDepartures(r, "the broken server goes first", 3, victim.Name)
}

// checkDepartures records the number of servers that have left, and which server left first.
func checkDepartures(r *harness.Run, rule string, servers int, first string) {
	left, was := timeline.Departures(r.Log.Events()), "none"
	if len(left) > 0 {
		was = left[0].Machine
	}
	r.Check("control plane", rule, len(left) == servers && was == first, "%d servers left, first %s", len(left), was)
}
