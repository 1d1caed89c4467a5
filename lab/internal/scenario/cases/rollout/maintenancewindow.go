package rollout

import (
	"context"
	"fmt"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// MaintenanceWindow is the scenario maintenance-window.
var MaintenanceWindow = harness.Scenario{
	Name: "maintenance-window",
	Purpose: "An upgrade of three servers waits for a window of one minute in another time zone, and begins by itself. After the " +
		"window, the begun server is finished and another one is repaired, but the last one waits. Drover is killed before and " +
		"after the window.",
	Play: playMaintenanceWindow,
}

const (
	// windowLead is the shortest time between the change and the opening.
	windowLead = 40 * time.Second
	// openingTarget is the target for the time between the opening and the first new Machine.
	openingTarget = 5 * time.Second
)

func playMaintenanceWindow(ctx context.Context, r *harness.Run) {
	// No window is open while the cluster is created.
	later := harness.ClosedWindow()
	c := r.Incident(ctx, harness.Spec{Name: "window", Servers: 3, Version: harness.VersionOld, MaxSurge: 1, DrainSeconds: 60, Windows: later}, 0)
	opens := harness.InWindowZone(time.Now().Add(windowLead + time.Minute))
	closes := opens.Add(time.Minute)
	r.Note("setting the version %s, and a window of one minute at %s", harness.VersionNew, opens.Format("15:04 MST"))
	c.PatchPlane(ctx, harness.Fields{
		"version": harness.VersionNew, "rollout": harness.Fields{"windows": harness.WeeklyWindow(opens, "1m")},
		// Also on a fast computer, the window closes before the first new server has joined.
		"preRKE2Commands": []any{fmt.Sprintf(`while [ "$(date +%%s)" -le %d ]; do sleep 1; done`, closes.Unix())},
	})
	first := awaitOpening(ctx, c, opens)
	finishAfterClosing(ctx, c, first, closes)
	checkClosed(ctx, c, "after the begun server", opens.Add(harness.Week), 2)
	repairWhileClosed(ctx, c)
	checkClosed(ctx, c, "after the repair", opens.Add(harness.Week), 1)

	r.Note("moving the window, so that the window is open")
	c.PatchPlane(ctx, harness.Fields{"rollout": harness.Fields{"windows": harness.WeeklyWindow(harness.InWindowZone(time.Now()), "2h")}})
	c.End(ctx, harness.VersionNew)
	c.CheckReplaced(c.Spec.Servers)
}

// awaitOpening records that nothing begins before the window opens, and returns the first new Machine.
func awaitOpening(ctx context.Context, c *harness.Cluster, opens time.Time) (first clusterv1.Machine) {
	r, generation := c.Run, c.TypedPlane(ctx).Generation
	checkWindowWait(ctx, c, "before the window", opens)
	r.Note("restarting the manager before the window")
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	c.WaitNone(ctx, "the first new server", func(ctx context.Context) []string {
		if servers := c.ServersAt(ctx, harness.VersionNew); len(servers) > 0 {
			first = servers[0]
			return nil
		}
		return []string{"none yet"}
	})
	// The API server, the manager and the scenario have the clock of one computer.
	delay := first.CreationTimestamp.Sub(opens)
	early := r.Interventions(c.Began, func(e timeline.Event) bool { return e.At.Before(opens) })
	r.CheckNone("control plane", "begins nothing before the window", early, "%s without a change", opens.Sub(c.Began).Round(time.Second))
	r.Check(first.Name, "is created in the window", delay >= 0 && delay < time.Minute, "%s after the opening", delay)
	now := c.TypedPlane(ctx).Generation
	r.Check("control plane", "was not changed while waiting", now == generation, "generation %d, then %d", generation, now)
	r.Figure(timeline.AtMost("from the opening to the first new Machine", delay, openingTarget))
	return first
}

// finishAfterClosing restarts the manager after the window has closed, and records that an old server leaves afterwards.
func finishAfterClosing(ctx context.Context, c *harness.Cluster, begun clusterv1.Machine, closes time.Time) {
	r := c.Run
	harness.Require(r.WaitFor(ctx, "the window to close", func(context.Context) (bool, string, error) {
		return time.Now().After(closes), "still open", nil
	}))
	r.Note("restarting the manager after the window has closed, while %s joins", begun.Name)
	harness.Require(r.RestartManager(ctx, control.StartRequest{}))
	r.WaitEvent(ctx, "an old server to be gone", timeline.Event{Kind: timeline.MachineGone})
	left := timeline.Departures(r.Log.Events())[0]
	r.Check(left.Machine, "leaves for the begun server after the window", left.Deleting.At.After(closes),
		"deleted %s after the closing", left.Deleting.At.Sub(closes).Round(time.Second))
}

// repairWhileClosed lets a MachineHealthCheck mark an outdated server, and waits until the server is replaced.
func repairWhileClosed(ctx context.Context, c *harness.Cluster) {
	r, victim, began := c.Run, c.ServersAt(ctx, harness.VersionOld)[0], time.Now()
	r.Note("requesting the remediation of Machine %s", victim.Name)
	harness.Create(ctx, r.Management, c.HealthCheck())
	c.Annotate(ctx, &victim, clusterv1.RemediateMachineAnnotation, "")
	c.WaitServersGone(ctx, victim.Name)
	r.Figure(timeline.Took("repair while the window is closed", time.Since(began)))
	c.CheckRecord(ctx, victim.Name)
}

// checkClosed records that the rollout waits for the next window, and that some servers stay outdated.
func checkClosed(ctx context.Context, c *harness.Cluster, when string, opens time.Time, outdated int) {
	checkWindowWait(ctx, c, when, opens)
	replaced := c.Spec.Servers - outdated
	_, faults := c.Run.Watch(ctx, 2*harness.ReactionTime, func(context.Context) (faults []string, _ error) {
		events := c.Run.Log.Events()
		if created, left := timeline.ServersCreated(events)-c.Spec.Servers, len(timeline.Departures(events)); created != replaced || left != replaced {
			faults = append(faults, fmt.Sprintf("%d Machines were created and %d deleted, not %d", created, left, replaced))
		}
		return faults, nil
	})
	if n := len(c.ServersAt(ctx, harness.VersionOld)); n != outdated {
		faults = append(faults, harness.Count("outdated servers", n, outdated))
	}
	c.Run.CheckNone("control plane", "begins no further server "+when, faults, "%d replaced, %d outdated", replaced, outdated)
}

// checkWindowWait waits for the wait for a window, and records that the wait names the opening and needs no operator.
func checkWindowWait(ctx context.Context, c *harness.Cluster, when string, opens time.Time) {
	wait := c.AwaitWait(ctx, harness.WindowRule)
	named := strings.Contains(wait.Message, opens.Format("Monday 2006-01-02 15:04 ")+harness.WindowZone)
	c.Run.Check("control plane", "names the next opening "+when, named && !wait.NeedsOperator, "%s", wait.Message)
}
