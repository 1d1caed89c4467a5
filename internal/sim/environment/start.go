package environment

// Start is the control plane at the beginning of a run, and what may happen to
// it.
type Start struct {
	// Servers is spec.replicas, Surge is maxSurge.
	Servers, Surge int
	// Empty begins before the first server. Otherwise a run begins with all
	// servers up-to-date and, unless AtRest is true, also with all servers
	// outdated.
	Empty, AtRest bool
	// External uses an external datastore: the servers run no etcd.
	External bool
	// Inaccessible means that the servers run etcd, and Drover can't reach the
	// members. Two servers never become one. If a host fails or RKE2 is late
	// with a removal, the quorum may be lost.
	Inaccessible bool
	// ClientPorts means that Drover reaches the members' client ports and does
	// not depend on kubelets.
	ClientPorts bool
	// Endpoint is the kind of the control-plane endpoint.
	Endpoint Endpoint
	// SnapshotBefore means that a rollout requires a snapshot.
	SnapshotBefore bool
	// Limited means that a rollout needs a rollout slot.
	Limited bool
	// Gated means that a rollout has health checks and a minimum time of health. Such a rollout always needs a rollout slot.
	Gated bool
	// WithoutLimit means that a Gated rollout gets its slot without a queue.
	WithoutLimit bool
	// RotationFollows means that the Rotation follows the maintenance windows.
	RotationFollows bool
	// InPlace is the mode of changes in place, MinorChange as in a World.
	InPlace     Mode
	MinorChange bool
	// RestoreOnFailure and Worker are as in a World. Reboot means that all hosts have to reboot.
	RestoreOnFailure, Reboot bool
	Worker                   DueWorker
	// Renewal means that the certificates of all servers are due, which needs a mode of changes in place.
	Renewal bool
	// ManagesItself is as in a World.
	ManagesItself bool
	// NeedReplacement is how many of the outdated servers need a replacement.
	NeedReplacement int
	// Rotation is the rotation that a user requests: at once if all servers are up-to-date, and
	// at any time during a rollout.
	Rotation Rotation
	// Budget is which faults may happen, and how often.
	Budget Budget
}

// Worlds returns the Worlds at the beginning of a run.
func (o Start) Worlds() []World {
	w := World{Replicas: uint8(o.Servers), Surge: uint8(o.Surge), ClientPorts: o.ClientPorts, External: o.External, Inaccessible: o.Inaccessible, FaultsLeft: o.Budget}
	w.InPlace = o.InPlace
	w.MinorChange = o.MinorChange
	w.RestoreOnFailure = o.RestoreOnFailure
	w.Worker = o.Worker
	w.ManagesItself = o.ManagesItself
	w.Schedule.Limited = o.Limited || (o.Gated && !o.WithoutLimit)
	w.Schedule.Gates.Enabled = o.Gated
	w.Schedule.RotationFollows = o.RotationFollows
	w.Rotation = o.Rotation
	w.Endpoint = o.Endpoint
	if o.SnapshotBefore {
		w.RolloutSnapshot = SnapshotMissing
	}
	if o.Empty {
		return []World{w}
	}
	s := Server{
		Machine: Staying, Host: Up, Node: Ready, Member: Voter,
		PreDrainHook: true, PreTerminateHook: true, Provisioned: true, NodeRef: true, Joined: true, RebootDue: o.Reboot, RenewalDue: o.Renewal,
	}
	w.Initialized = true
	for i := range o.Servers {
		w.Servers[i] = s
	}
	if !o.External {
		w.Servers[0].Leader = true
	}
	if o.AtRest {
		return []World{w}
	}
	outdated := w
	outdated.outdateAll()
	if o.Rotation.Subject != NoSubject {
		outdated.Rotation.Step = StepUnrequested
	}
	for i := range min(o.NeedReplacement, o.Servers) {
		outdated.Servers[i].NeedsReplacement = true
	}
	return []World{outdated, w}
}
