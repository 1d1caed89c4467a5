package plan

import "time"

// Activity is the part of a control plane's life that a rule belongs to.
type Activity string

// The activities.
const (
	Pausing    Activity = "pausing"
	Deleting   Activity = "deleting the control plane"
	Restoring  Activity = "restoring"
	Rotating   Activity = "rotating"
	Repairing  Activity = "repairing"
	RollingOut Activity = "rolling out"
	Adding     Activity = "adding a server"
	Removing   Activity = "removing a server"
	Restarting Activity = "restarting a server"
)

// RolloutWaits is the Phrase of the rules that postpone a rollout.
const RolloutWaits = "a rollout waits"

// Values of Rule.Patience.
const (
	// stepPatience is for steps that show their progress, or that usually take seconds.
	stepPatience = 5 * time.Minute
	// transferPatience is for steps that copy all data of etcd, and show no progress.
	transferPatience = 30 * time.Minute
)
