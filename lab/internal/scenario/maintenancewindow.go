package scenario

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // the computer may have no database

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/lab/internal/host/control"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

var maintenanceWindow = Scenario{
	Name: "maintenance-window",
	Purpose: "An upgrade of three servers waits for a window of one minute, and begins by itself. After the window, the begun " +
		"server is finished and another one is repaired, but the last one waits.",
	play: playMaintenanceWindow,
}

const (
	// windowZone is 5 hours and 45 minutes ahead of UTC, all year.
	windowZone = "Asia/Kathmandu"
	windowRule = "wait_for_maintenance_window"
	// windowLead is the shortest time between the change and the opening.
	windowLead = 40 * time.Second
	// openingTarget is the target for the time between the opening and the first new Machine.
	openingTarget = 5 * time.Second
	week          = 7 * 24 * time.Hour
)

// inWindowZone returns the start of the minute of a time.
func inWindowZone(t time.Time) time.Time {
	return t.Truncate(time.Minute).In(must(time.LoadLocation(windowZone)))
}

// weeklyWindow returns the value of spec.rollout.windows.
func weeklyWindow(opens time.Time, length string) []any {
	return []any{fields{"days": []any{opens.Weekday().String()}, "start": opens.Format("15:04"), "length": length, "timeZone": windowZone}}
}

func playMaintenanceWindow(ctx context.Context, r *Run) {
	// No window is open while the cluster is created.
	later := weeklyWindow(inWindowZone(time.Now().Add(week/2)), "1h")
	c := r.incident(ctx, Spec{Name: "window", Servers: 3, Version: versionOld, MaxSurge: 1, DrainSeconds: 60, Windows: later}, 0)
	opens := inWindowZone(time.Now().Add(windowLead + time.Minute))
	closes := opens.Add(time.Minute)
	r.Note("setting the version %s, and a window of one minute at %s", versionNew, opens.Format("15:04 MST"))
	c.PatchPlane(ctx, fields{
		"version": versionNew, "rollout": fields{"windows": weeklyWindow(opens, "1m")},
		// Also on a fast computer, the window closes before the first new server has joined.
		"preRKE2Commands": []any{fmt.Sprintf(`while [ "$(date +%%s)" -le %d ]; do sleep 1; done`, closes.Unix())},
	})
	first := c.awaitOpening(ctx, opens)
	c.finishAfterClosing(ctx, first, closes)
	c.checkClosed(ctx, "after the begun server", opens.Add(week), 2)
	c.repairWhileClosed(ctx)
	c.checkClosed(ctx, "after the repair", opens.Add(week), 1)

	r.Note("moving the window, so that the window is open")
	c.PatchPlane(ctx, fields{"rollout": fields{"windows": weeklyWindow(inWindowZone(time.Now()), "2h")}})
	c.end(ctx, versionNew)
	c.checkReplaced(c.Spec.Servers)
}

// awaitOpening records that nothing begins before the window opens, and returns the first new Machine.
func (c *Cluster) awaitOpening(ctx context.Context, opens time.Time) (first clusterv1.Machine) {
	r, generation := c.r, c.typedPlane(ctx).Generation
	c.checkWindowWait(ctx, "before the window", opens)
	r.Note("restarting the manager before the window")
	require(r.restartManager(ctx, control.StartRequest{}))
	c.waitNone(ctx, "the first new server", func(ctx context.Context) []string {
		if servers := c.serversAt(ctx, versionNew); len(servers) > 0 {
			first = servers[0]
			return nil
		}
		return []string{"none yet"}
	})
	// The API server, the manager and the scenario have the clock of one computer.
	delay := first.CreationTimestamp.Sub(opens)
	early := r.interventions(c.began, func(e timeline.Event) bool { return e.At.Before(opens) })
	r.checkNone("control plane", "begins nothing before the window", early, "%s without a change", opens.Sub(c.began).Round(time.Second))
	r.Check(first.Name, "is created in the window", delay >= 0 && delay < time.Minute, "%s after the opening", delay)
	now := c.typedPlane(ctx).Generation
	r.Check("control plane", "was not changed while waiting", now == generation, "generation %d, then %d", generation, now)
	r.Figure(timeline.AtMost("from the opening to the first new Machine", delay, openingTarget))
	return first
}

// finishAfterClosing restarts the manager after the window has closed, and records that an old server leaves afterwards.
func (c *Cluster) finishAfterClosing(ctx context.Context, begun clusterv1.Machine, closes time.Time) {
	r := c.r
	require(r.WaitFor(ctx, "the window to close", func(context.Context) (bool, string, error) {
		return time.Now().After(closes), "still open", nil
	}))
	r.Note("restarting the manager after the window has closed, while %s joins", begun.Name)
	require(r.restartManager(ctx, control.StartRequest{}))
	r.waitEvent(ctx, "an old server to be gone", timeline.Event{Kind: timeline.MachineGone})
	left := timeline.Departures(r.Log.Events())[0]
	r.Check(left.Machine, "leaves for the begun server after the window", left.Deleting.At.After(closes),
		"deleted %s after the closing", left.Deleting.At.Sub(closes).Round(time.Second))
}

// repairWhileClosed lets a MachineHealthCheck mark an outdated server, and waits until the server is replaced.
func (c *Cluster) repairWhileClosed(ctx context.Context) {
	r, victim, began := c.r, c.serversAt(ctx, versionOld)[0], time.Now()
	r.Note("requesting the remediation of Machine %s", victim.Name)
	create(ctx, r.Management, c.healthCheck())
	c.annotate(ctx, &victim, clusterv1.RemediateMachineAnnotation, "")
	c.waitServersGone(ctx, victim.Name)
	r.Figure(timeline.Took("repair while the window is closed", time.Since(began)))
	c.checkRecord(ctx, victim.Name)
}

// checkClosed records that the rollout waits for the next window, and that some servers stay outdated.
func (c *Cluster) checkClosed(ctx context.Context, when string, opens time.Time, outdated int) {
	c.checkWindowWait(ctx, when, opens)
	replaced := c.Spec.Servers - outdated
	_, faults := c.r.watch(ctx, 2*reactionTime, func(context.Context) (faults []string, _ error) {
		events := c.r.Log.Events()
		if created, left := timeline.ServersCreated(events)-c.Spec.Servers, len(timeline.Departures(events)); created != replaced || left != replaced {
			faults = append(faults, fmt.Sprintf("%d Machines were created and %d deleted, not %d", created, left, replaced))
		}
		return faults, nil
	})
	if n := len(c.serversAt(ctx, versionOld)); n != outdated {
		faults = append(faults, count("outdated servers", n, outdated))
	}
	c.r.checkNone("control plane", "begins no further server "+when, faults, "%d replaced, %d outdated", replaced, outdated)
}

// checkWindowWait waits for the wait for a window, and records that the wait names the opening and needs no operator.
func (c *Cluster) checkWindowWait(ctx context.Context, when string, opens time.Time) {
	wait := c.awaitWait(ctx, windowRule)
	named := strings.Contains(wait.Message, opens.Format("Monday 2006-01-02 15:04 ")+windowZone)
	c.r.Check("control plane", "names the next opening "+when, named && !wait.NeedsOperator, "%s", wait.Message)
}

// awaitWait waits until the status of the current spec has a wait of a rule.
func (c *Cluster) awaitWait(ctx context.Context, rule string) (found controlplanev1.Wait) {
	c.waitNone(ctx, "the rule "+rule+" of "+c.Spec.Name, func(ctx context.Context) []string {
		plane, others := c.typedPlane(ctx), []string{"no such wait"}
		for _, found = range plane.Status.Waits {
			if found.Rule == rule && plane.Status.ObservedGeneration == plane.Generation {
				return nil
			}
			others = append(others, found.Message)
		}
		return others
	})
	return found
}

// serversAt returns the servers with a version.
func (c *Cluster) serversAt(ctx context.Context, version string) []clusterv1.Machine {
	return slices.DeleteFunc(must(c.servers(ctx)), func(m clusterv1.Machine) bool { return m.Spec.Version != version })
}
