package judge

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// isProgress matches events that happen a limited number of times for each Machine or rotation, and restarts, which Converges
// limits. Conditions can change forever.
func isProgress(e timeline.Event) bool {
	return isStepOfMachine(e) || e.Begins(timeline.StepSwitch) || e.Kind == timeline.RotationStep
}

var isStepOfMachine = is(
	timeline.MachineCreated, timeline.MachineBooted, timeline.MachineJoined, timeline.MachineDeleting, timeline.MachineGone,
	timeline.MemberAdded, timeline.MemberVoter, timeline.MemberGone, timeline.NodeExcluded, timeline.NodeGone, timeline.PodGone,
	timeline.AdviceFollowed,
)

// Quiet returns for how long the cluster has made no progress, counted from since at the earliest.
func Quiet(events []timeline.Event, since, now time.Time) time.Duration {
	return min(now.Sub(since), now.Sub(last(events, isProgress).At))
}

// Goal is the state that a cluster must reach.
type Goal struct {
	// Since is the time of the operator's last step.
	Since            time.Time
	Servers, Workers int
	// Stall is the longest time without progress.
	Stall time.Duration
}

// Converges fails if something is missing, and the cluster makes no progress or replaces or restarts servers without end.
func (g Goal) Converges(events []timeline.Event, missing []string, now time.Time) timeline.Finding {
	roles, created, restarts, advice := map[string]timeline.Event{}, map[timeline.Role]int{}, map[timeline.Role]int{}, 0
	for _, e := range withoutRotations(events) {
		if e.Kind == timeline.MachineCreated {
			roles[e.Machine] = e
		}
		switch {
		case e.Kind == timeline.AdviceFollowed:
			advice++
		case !e.At.After(g.Since):
		case e.Kind == timeline.MachineCreated:
			created[roleOf(e)]++
		case e.Begins(timeline.StepSwitch):
			restarts[roleOf(roles[e.Machine])]++
		}
	}
	faults := g.stalls(events, missing, now)
	limit := func(role timeline.Role, desired int) {
		if created[role] > 2*desired+1 {
			faults = append(faults, fmt.Sprintf("%d Machines were created for %d %ss after the last step", created[role], desired, role))
		}
		if restarts[role] > 2*desired+1 {
			faults = append(faults, fmt.Sprintf("%d restarts began for %d %ss after the last step", restarts[role], desired, role))
		}
	}
	limit(timeline.Server, g.Servers)
	limit(timeline.Worker, g.Workers)
	all := created[timeline.Server] + created[timeline.Worker]
	return finding(RuleConverges, faults, "with %d new Machines after the last step; advice was followed %d times", all, advice)
}

func (g Goal) stalls(events []timeline.Event, missing []string, now time.Time) []string {
	if quiet := Quiet(events, g.Since, now); len(missing) > 0 && quiet > g.Stall {
		return []string{fmt.Sprintf("no progress for %s: %s", quiet.Round(time.Second), strings.Join(missing, "; "))}
	}
	return nil
}

// revertEnough checks that the operator did not have to delete a Machine whose only fault was a bad spec.
func (h history) revertEnough() timeline.Finding {
	var faults, bad []string
	broken := false
	for _, e := range h.seen {
		switch {
		case is(timeline.SpecBroken, timeline.SpecReverted)(e):
			broken = e.Kind == timeline.SpecBroken
		case e.Kind == timeline.MachineCreated && broken:
			bad = append(bad, e.Machine)
		case e.Kind == timeline.AdviceFollowed && slices.Contains(bad, e.Machine) && h.working(h.nodeOf(e.Machine), e.At):
			// An exception of I3: only a replacement helps a server that has never joined, and Require replaces none.
			neverJoined := h.lastOfNode(h.nodeOf(e.Machine), e.At, timeline.NodeReady, timeline.NodeNotReady).Kind == ""
			if neverJoined && h.mayRequireInPlace(e.At) {
				continue
			}
			faults = append(faults, fmt.Sprintf("the operator had to delete Machine %s: %s", e.Machine, e.Detail))
		}
	}
	return finding(RuleRevert, faults, "%d Machines had a bad spec", len(bad))
}
