package judge

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// noticeTime is how long a provider may overlook the fault of a server: the task of a restart starts after the decision.
const noticeTime = 30 * time.Second

// Switching returns the Nodes whose Machines announce, after the events, that RKE2 restarts.
func Switching(events []timeline.Event) map[string]bool {
	nodes, nodeOf := switching{}, map[string]string{}
	for _, e := range events {
		nodes.take(e)
		if e.Kind == timeline.ChangeStep {
			nodeOf[e.Machine] = e.Node
		}
		if e.Kind == timeline.MachineGone { // a worker has no member that could go
			delete(nodes, nodeOf[e.Machine])
		}
	}
	return nodes
}

type switching map[string]bool

func (s switching) take(e timeline.Event) {
	switch {
	case e.Begins(timeline.StepSwitch):
		s[e.Node] = true
	case e.Kind == timeline.ChangeStep, e.Kind == timeline.MemberGone:
		delete(s, e.Node)
	}
}

// oneDown checks that each restart began while no other voter restarted, and no other voter was known to be down.
func (h history) oneDown() timeline.Finding {
	var faults []string
	voters, hurt, down, restarts, count := map[string]bool{}, map[string]time.Time{}, timeline.Outages{}, switching{}, 0
	for _, e := range h.seen {
		switch {
		case e.Votes():
			voters[e.Node] = true
		case e.Kind == timeline.MemberGone:
			delete(voters, e.Node)
		case e.Kind == timeline.FaultBegan:
			hurt[e.Node] = e.At
		case e.Kind == timeline.FaultEnded:
			delete(hurt, e.Node)
		case e.Begins(timeline.StepSwitch):
			count++
			for _, node := range slices.Sorted(maps.Keys(voters)) {
				since := slices.Collect(maps.Values(down[node]))
				if at, is := hurt[node]; is {
					since = append(since, at)
				}
				known := slices.ContainsFunc(since, func(at time.Time) bool { return e.At.Sub(at) > noticeTime })
				if node != e.Node && !h.givenUp(node, e.At) && (restarts[node] || known) {
					faults = append(faults, fmt.Sprintf("the restart of %s began at %s, while %s was down", e.Node, clock(e), node))
				}
			}
		}
		down.Take(e)
		restarts.take(e)
	}
	return finding(RuleOneDown, faults, "%d restarts", count)
}

// outageAccepted checks that one of two voters restarted only for a rotation whose outage the operator has accepted. The
// only voter can't restart otherwise. With more voters, oneDown proves that the others have a majority.
func (h history) outageAccepted() timeline.Finding {
	var faults []string
	accepted := 0
	for _, e := range h.seen {
		if !e.Begins(timeline.StepSwitch) || e.At.After(h.horizon) {
			continue
		}
		// The member list and the record of the rotation may be seen later than the restart.
		now, later := h.until(e.At), h.until(e.At.Add(watchLag))
		switch {
		case !isOneOfTwo(e.Node, now) || !isOneOfTwo(e.Node, later):
		case mayInterrupt(now) || mayInterrupt(later):
			accepted++
		default:
			faults = append(faults, fmt.Sprintf("the restart of %s began at %s, and etcd had two voters", e.Node, clock(e)))
		}
	}
	return finding(RuleOutage, faults, "%d restarts were confirmed", accepted)
}

// isOneOfTwo reports whether etcd has two voters after the events, and one is the member of a Node.
func isOneOfTwo(node string, events []timeline.Event) bool {
	voters := map[string]bool{}
	for _, e := range events {
		switch {
		case e.Votes():
			voters[e.Node] = true
		case e.Kind == timeline.MemberGone:
			delete(voters, e.Node)
		}
	}
	return len(voters) == 2 && voters[node]
}

// mayInterrupt reports whether a rotation runs after the events, and the operator has accepted its outage.
func mayInterrupt(events []timeline.Event) bool {
	rotations := timeline.Rotations(events)
	return slices.ContainsFunc(events, func(e timeline.Event) bool {
		return e.Kind == timeline.OutageAccepted && rotations[e.Rotation].Round > 0
	})
}

// notAgain checks that a restart followed a reverted change only if the spec has changed since that change was prepared.
func (h history) notAgain() timeline.Finding {
	var faults []string
	// The spec of a change is identified by the number of changes of the spec before.
	spec, prepared, refused := 0, map[string]int{}, map[int]bool{}
	for _, e := range withoutRotations(h.seen) {
		switch {
		case e.Kind == timeline.SpecChanged:
			spec++
		case e.Begins(timeline.StepPrepare):
			prepared[e.Machine] = spec
		case e.Begins(timeline.StepEnded):
			refused[prepared[e.Machine]] = true
		case e.Begins(timeline.StepSwitch) && refused[spec]:
			faults = append(faults, fmt.Sprintf("the restart of %s began at %s", e.Node, clock(e)))
		}
	}
	return finding(RuleNotAgain, faults, "%d specs were reverted", len(refused))
}

// stayedInPlace checks that steps which need no replacement cost neither a Machine nor a pod.
func (h history) stayedInPlace() timeline.Finding {
	return h.untouched(RuleInPlace, timeline.InPlaceStep, func(e timeline.Event) bool {
		return changesMachines(e) || (e.Kind == timeline.PodTerminating && h.working(e.Node, e.At))
	})
}
