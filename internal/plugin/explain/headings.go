package explain

// Term is a word of the output with its meaning, for the help of a command.
type Term struct{ Name, Meaning string }

// Terms returns words with their meanings, in the order of the words.
func Terms[W ~string](words []W, meanings map[W]string) []Term {
	var out []Term
	for _, word := range words {
		out = append(out, Term{Name: string(word), Meaning: meanings[word]})
	}
	return out
}

// The headings of the lines of an Explanation.
const (
	headCluster   = "Cluster"
	headWarning   = "Warning"
	headWaitsOn   = "depends on"
	headPaused    = "Paused"
	headHeld      = "Held"
	headNote      = "Note"
	headServers   = "Servers"
	headRotation  = "Rotation"
	headRollout   = "Rollout"
	headSlot      = "Slot"
	headWindow    = "Window"
	headEtcd      = "etcd"
	headUnhealthy = "Unhealthy"
	headReported  = "Reported"
	headLeaving   = "Leaving"
	headQueued    = "Queued"
	headInPlace   = "In place"
	headRestarts  = "Restarts"
	headNow       = "Now"
	headPending   = "Pending"
	headWaitsFor  = "Waits for"
	headBecause   = "because"
	headBlockedBy = "blocked by"
	headStuck     = "blocked by!"
	headTimeout   = "Timeout"
	headError     = "Error"
	headNeedsYou  = "Needs you"
	headCause     = "Cause"
	headWayOut    = "Way out"
	headNext      = "Next"
	headYouCan    = "You can"
	headRunbook   = "Runbook"
	headForbidden = "Forbidden"
)

// Headings returns the headings of the lines of an Explanation, in the order of the output.
func Headings() []Term {
	return []Term{
		{headCluster, "The Cluster, its control plane, and the desired version."},
		{headPaused, "The field or annotation that pauses the control plane."},
		{headHeld, "A hold or a paused Machine, also while nothing waits for it, and the work that a hold or a pause delays."},
		{headNote, "A fact that does not need you, such as a missing backup. In a limited view, the waits are those that the manager has reported."},
		{headServers, "The numbers of servers, and which server a rollout has reached."},
		{headRotation, "The round and the step of a rotation."},
		{headRollout, "A rollout that waits for the end of the rotation."},
		{headSlot, "The manager limits concurrent rollouts, and this one has a rollout slot (docs/operate/waves.md#limit-concurrent-rollouts)."},
		{headWindow, "No maintenance window is open."},
		{headEtcd, "The voters, the failure tolerance, and each unhealthy member with its lag."},
		{headUnhealthy, "A Node or a static pod that is not healthy."},
		{headReported, "In a limited view, a condition of the control plane that is not true."},
		{headLeaving, "The step that the leaving server has reached (docs/architecture.md#how-a-server-leaves)."},
		{headQueued, "Deleted Machines that wait, because one server leaves at a time."},
		{headInPlace, "The step of each server in a change in place: Prepare, Announce, Drain, Switch, or Ended after a revert. Also the fields that need a replacement."},
		{headRestarts, "The step of each restart during a rotation."},
		{headNow, "The action that Drover takes, and its rule."},
		{headPending, "The action that Drover takes after the pause."},
		{headWaitsFor, "A wait, and its rule (docs/rules.md)."},
		{headBecause, "The reason for the rule."},
		{headWaitsOn, "An object that the wait depends on, while nothing needs you."},
		{headBlockedBy, "The same while the control plane is blocked, with what ends the wait."},
		{headStuck, "An object that needs you. The mark appears only while the control plane is blocked."},
		{headTimeout, "The time that a drain has left, and the pods whose PDBs are overridden afterwards."},
		{headError, "An action that has failed. Drover tries again."},
		{headNeedsYou, "The reason of the verdict (docs/operate/explain.md#the-verdict) if no wait shows it, such as the time without progress."},
		{headWarning, "A warning of \"kubectl drover status\", such as an overdue snapshot."},
		{headCause, "A full etcd, or a server or worker whose host has another name or address (docs/design/hosts.md)."},
		{headWayOut, "The steps that end this cause, with their commands."},
		{headNext, "What happens after the current step."},
		{headYouCan, "What you can do. Only if you are needed, during a planned wait, or before a drain overrides a PDB."},
		{headRunbook, "The page of the manual for the problem that needs you."},
		{headForbidden, "A permission that you lack, with a sufficient RBAC rule."},
	}
}
