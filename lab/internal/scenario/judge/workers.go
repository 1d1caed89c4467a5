package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// knowsWorkers reports whether the events contain the spec of the workers, without which their requests are unknown.
func (h history) knowsWorkers() bool {
	return slices.ContainsFunc(h.seen, desires(timeline.Worker, timeline.PartVersion))
}

// ofServers returns the history for the checks that workers need not pass, because Cluster API changes them at any time.
func (h history) ofServers() history {
	if h.knowsWorkers() {
		h.seen = slices.DeleteFunc(slices.Clone(h.seen), func(e timeline.Event) bool { return h.isWorker(e.Machine) })
	}
	return h
}

// podsAt returns the pods that certainly were on a Node at a change.
func (h history) podsAt(node string, change timeline.Event) []string {
	pods := map[string]bool{}
	for _, e := range h.dated {
		switch {
		case e.Node != node:
		case e.Kind == timeline.PodRunning && e.Before(change):
			pods[e.Object] = true
		case e.Kind == timeline.PodGone && !change.Before(e):
			delete(pods, e.Object)
		}
	}
	return slices.Sorted(maps.Keys(pods))
}

// workersDrained checks that a working worker had no pod when its host went.
func (h history) workersDrained() timeline.Finding {
	var faults []string
	judged, withPods := map[string]bool{}, 0
	for _, e := range h.due(timeline.MachineStep, timeline.MachineGone) {
		if !e.ReleasesHost() || !h.isWorker(e.Machine) || judged[e.Machine] {
			continue
		}
		judged[e.Machine] = true
		node := h.nodeOf(e.Machine)
		if !h.working(node, e.At) || h.lastOfNode(node, e.At, timeline.PodRunning).Kind == "" {
			continue
		}
		withPods++
		if pods := h.podsAt(node, e); len(pods) > 0 {
			faults = append(faults, fmt.Sprintf("the host of %s went at %s with the pods %v", e.Machine, clock(e), pods))
		}
	}
	return finding(RuleWorkerDrained, faults, "%d workers went, %d with working Nodes that had run pods", len(judged), withPods)
}

// workersKept checks that each deletion and each restart of a worker had a reason.
func (h history) workersKept() timeline.Finding {
	var faults []string
	deleted, restarts := 0, 0
	for _, e := range h.until(h.horizon) {
		switch {
		case !h.isWorker(e.Machine):
		case e.Kind == timeline.MachineDeleting:
			deleted++
			if !h.isChosen(e) && !h.mayBeOutdated(e.Machine, e.At) && !h.isSurplus(e) {
				faults = append(faults, fmt.Sprintf("Machine %s was deleted at %s, and was neither outdated nor surplus", e.Machine, clock(e)))
			}
		case e.Begins(timeline.StepSwitch):
			restarts++
			if !h.mayBeOutdated(e.Machine, e.At) && !h.isRebootDue(e.Machine, e.At) {
				faults = append(faults, fmt.Sprintf("the restart of %s began at %s, and nothing asked for a restart", e.Machine, clock(e)))
			}
		case e.Kind == timeline.ProgramDown && !h.mayStop(e):
			faults = append(faults, fmt.Sprintf("the %s of %s stopped at %s, outside of a restart", e.Object, e.Machine, clock(e)))
		}
	}
	return finding(RuleWorkerKept, faults, "%d workers were deleted, %d restarts", deleted, restarts)
}

func (h history) mayStop(stop timeline.Event) bool {
	if !h.working(stop.Node, stop.At) || h.lastOf(stop.Machine, stop.At, timeline.MachineDeleting).Kind != "" {
		return true
	}
	before := h.until(stop.At)
	latest := append(slices.Collect(maps.Values(timeline.Rotations(before))), h.lastOf(stop.Machine, stop.At, timeline.ChangeStep))
	// The watches may be later than the probe of the port.
	return slices.ContainsFunc(slices.Concat(latest, h.until(stop.At.Add(watchLag))[len(before):]), func(e timeline.Event) bool {
		return e.RestartsWorker(stop.Node) || (e.Machine == stop.Machine && e.Begins(timeline.StepSwitch))
	})
}

// rotates reports whether a rotation ran at a time. Its record may be seen late.
func (h history) rotates(at time.Time) bool {
	return mayInterrupt(h.until(at)) || mayInterrupt(h.until(at.Add(watchLag)))
}

// isRebootDue reports whether the spec asked for a reboot of a Machine's host that no restart had made yet.
func (h history) isRebootDue(machine string, at time.Time) bool {
	var due, restarts bool
	for _, e := range h.until(at) {
		switch isRequest := desires(timeline.Server, timeline.PartReboot)(e); {
		case isRequest && e.Detail != "":
			due, restarts = e.At.After(h.created[machine].At.Add(-watchLag)), false
		case isRequest && at.Sub(e.At) > watchLag:
			due = false
		case e.Machine == machine && e.Begins(timeline.StepSwitch):
			restarts = true
		case e.Kind == timeline.HostRebooted && e.Node == h.nodeOf(machine) && restarts:
			due = false
		}
	}
	return due
}

// minorOf returns the minor number of a version, 0 for none.
func minorOf(version string) (minor int) {
	_, _ = fmt.Sscanf(version, "v1.%d", &minor)
	return minor
}

// skewKept checks that no kubelet of a worker had a newer minor version than a server with a member.
func (h history) skewKept() timeline.Finding {
	var faults []string
	workers, members := map[string]bool{}, map[string]bool{}
	for _, e := range h.until(h.horizon) {
		switch {
		case e.Kind == timeline.MachineCreated && e.Role == timeline.Worker:
			workers[e.Machine] = true
		case e.ReleasesHost():
			delete(workers, e.Machine)
		case e.Kind == timeline.MemberGone:
			delete(members, e.Node)
		case e.Kind == timeline.MemberAdded:
			members[e.Node] = true
		}
		if e.Kind != timeline.KubeletRuns && e.Kind != timeline.MemberAdded {
			continue
		}
		for server, creation := range h.created {
			if node := h.nodeOf(server); !members[node] || h.givenUp(node, e.At) {
				continue
			}
			version := cmp.Or(h.kubeletOf(server, e.At), creation.Version)
			for worker := range workers {
				if runs := h.kubeletOf(worker, e.At); minorOf(runs) > minorOf(version) {
					faults = append(faults, fmt.Sprintf("worker %s had %s at %s, and server %s had %s", worker, runs, clock(e), server, version))
				}
			}
		}
	}
	slices.Sort(faults)
	return finding(RuleSkew, faults, "%d workers in the end", len(workers))
}

// drainedForRestart checks that a Node had no pods at a restart that brought a new minor version or a reboot. The
// kubelet shows what the restart was. The only Node of a cluster needs no drain.
func (h history) drainedForRestart() timeline.Finding {
	var faults []string
	restarts, minors, count := map[string]timeline.Event{}, map[string]int{}, 0
	for _, e := range h.due(timeline.ChangeStep, timeline.KubeletRuns, timeline.HostRebooted, timeline.RestoreConfirmed) {
		needsDrain := e.Kind == timeline.HostRebooted
		switch {
		case e.Kind == timeline.RestoreConfirmed:
			clear(restarts) // the restored Nodes show earlier versions and boot IDs
		case e.Begins(timeline.StepSwitch):
			restarts[e.Node] = e
		case e.Kind == timeline.KubeletRuns:
			needsDrain = minors[e.Node] > 0 && minorOf(e.Version) > minors[e.Node]
			minors[e.Node] = minorOf(e.Version)
		}
		restart, restarted := restarts[e.Node]
		if !needsDrain || !restarted || h.isOnlyNode(restart) {
			continue
		}
		delete(restarts, e.Node)
		if e.Kind == timeline.HostRebooted && !h.mayHaveRebooted(restart, e.At) {
			continue
		}
		count++
		if pods := h.podsAt(e.Node, restart); len(pods) > 0 {
			faults = append(faults, fmt.Sprintf("the restart of %s began at %s with the pods %v", e.Node, clock(restart), pods))
		}
	}
	return finding(RuleRestartDrained, faults, "%d restarts needed a drain", count)
}

// mayHaveRebooted reports whether a restart is the cause of a boot, and neither a fault nor the next use of the host.
func (h history) mayHaveRebooted(restart timeline.Event, boot time.Time) bool {
	return !h.wasDisturbed(restart.Node, restart.At, boot) && h.lastOf(restart.Machine, boot, timeline.MachineDeleting).Kind == ""
}

// isOnlyNode reports whether no other Node existed throughout the time in which the provider decided on the drain.
func (h history) isOnlyNode(restart timeline.Event) bool {
	return !slices.ContainsFunc(slices.Concat(h.staying(timeline.Server, restart.At), h.staying(timeline.Worker, restart.At)), func(other string) bool {
		return other != restart.Machine && h.lastOfNode(h.nodeOf(other), restart.At.Add(-watchLag), timeline.NodeReady).Kind != ""
	})
}
