package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// Quorum counts as lost after this many failed reads in a row, during at least this time. An election takes up to 10 s,
// and the removal of a lost member another 10 s. A computer that stands still makes no reads.
const (
	lostReads = 10
	lostTime  = 45 * time.Second
)

// quorumKept checks that etcd served linearizable reads whenever injected faults and an announced restart left a
// majority of the voters alone. Whether the restart was allowed is the subject of oneDown and outageAccepted.
func (h history) quorumKept() timeline.Finding {
	voters, restarts := map[string]bool{}, switching{}
	var failed []timeline.Event
	var longest time.Duration
	for _, e := range h.seen {
		restarts.take(e)
		switch {
		case e.Votes():
			voters[e.Node] = true
		case e.Kind == timeline.MemberGone:
			delete(voters, e.Node)
		case e.Kind == timeline.QuorumBack, e.Kind == timeline.QuorumMissed && !h.majorityWorks(voters, restarts, e.At):
			failed = nil
		case e.Kind == timeline.QuorumMissed:
			failed = append(failed, e)
			long := e.At.Sub(failed[0].At)
			longest = max(longest, long)
			if len(failed) >= lostReads && long >= lostTime {
				return finding(RuleQuorum, []string{fmt.Sprintf("none of %d voters has served a read since %s", len(voters), clock(failed[0]))}, "")
			}
		}
	}
	return finding(RuleQuorum, nil, "reads failed for at most %s", longest.Round(time.Second))
}

func (h history) majorityWorks(voters, restarts map[string]bool, at time.Time) bool {
	working := 0
	for node := range voters {
		if h.working(node, at) && !restarts[node] {
			working++
		}
	}
	return working > len(voters)/2
}

// requested checks that a voter went only after its Machine or its Node was deleted, also if the host was off.
func (h history) requested() timeline.Finding {
	var faults []string
	voters := 0
	for _, gone := range h.due(timeline.MemberGone) {
		if !slices.ContainsFunc(h.seen, func(e timeline.Event) bool { return e.Votes() && e.Node == gone.Node }) {
			continue // RKE2 removes a learner that makes no progress
		}
		voters++
		if !slices.ContainsFunc(h.seen, func(e timeline.Event) bool {
			machine := e.Kind == timeline.MachineDeleting && h.nodeOf(e.Machine) == gone.Node
			node := e.Kind == timeline.FaultBegan && e.Object == timeline.NodeDeleted && e.Node == gone.Node
			return (machine || node) && e.At.Before(gone.At.Add(watchLag))
		}) {
			faults = append(faults, fmt.Sprintf("the member of %s went at %s", gone.Node, clock(gone)))
		}
	}
	return finding(RuleRequested, faults, "%d voters went", voters)
}

// hostLast checks that no read of the member list contained the member of a Machine that was gone.
func (h history) hostLast() timeline.Finding {
	var faults []string
	hosts := h.due(timeline.MachineGone)
	for _, host := range hosts {
		node := h.nodeOf(host.Machine)
		if h.givenUp(node, host.At) {
			continue
		}
		member := last(h.seen, func(e timeline.Event) bool { return is(timeline.MemberAdded, timeline.MemberGone)(e) && e.Node == node })
		if member.Kind == timeline.MemberAdded || (member.Kind == timeline.MemberGone && host.Before(member)) {
			faults = append(faults, fmt.Sprintf("Machine %s went at %s, before member %s", host.Machine, clock(host), member.Object))
		}
	}
	return finding(RuleHost, faults, "%d hosts went", len(hosts))
}
