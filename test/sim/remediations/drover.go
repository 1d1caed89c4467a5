package remediations

import "github.com/drover-project/drover/internal/plan/remediation"

// Invariant is a guarantee about the deletion.
type Invariant string

// The invariants. They hold for the Machine at the time of the deletion, and for the other objects at the time of the
// decision: the API server has no precondition on a second object.
const (
	// ClusterAPIWouldDelete means that Cluster API would delete the worker from the current MachineSet.
	ClusterAPIWouldDelete Invariant = "cluster_api_would_delete"
	// ReplacementFollows means that the MachineSet creates a Machine, and that servers work.
	ReplacementFollows Invariant = "replacement_follows"
	// ClusterAPIGoesFirst means that Drover deletes no worker that Cluster API gets to by itself.
	ClusterAPIGoesFirst Invariant = "cluster_api_goes_first"
	// PauseIsRespected means that a paused MachineDeployment or control plane loses no worker.
	PauseIsRespected Invariant = "pause_is_respected"
	// UpdateIsNotInterrupted means that Drover does not delete a worker during its change in place.
	UpdateIsNotInterrupted Invariant = "update_is_not_interrupted"
	// FailedWorkerGoes means that a failed worker is deleted once nothing stands against the deletion.
	FailedWorkerGoes Invariant = "failed_worker_goes"
)

// violations returns the invariants that a deletion violates.
func violations(o objects) []Invariant {
	var violated []Invariant
	expect := func(i Invariant, holds bool) {
		if !holds {
			violated = append(violated, i)
		}
	}
	expect(ClusterAPIWouldDelete, o.wouldRemediate())
	expect(ReplacementFollows, o.wouldReplace() && !o.serversDown)
	expect(ClusterAPIGoesFirst, !o.actsItself())
	expect(PauseIsRespected, !o.deploymentPaused && !o.controlPlanePaused)
	expect(UpdateIsNotInterrupted, !o.machine.updating)
	return violated
}

// facts returns what the manager reads from the objects.
func (o *objects) facts() remediation.Facts {
	m, set, check := o.machine, o.set, o.check
	checkPaused := !check.missing && (check.paused || check.status.paused)
	f := remediation.Facts{
		Unhealthy: m.unhealthy, SkipsRemediation: m.skipsRemediation, Updating: m.updating,
		WindowClosed: !o.windowOpen, OtherUpdating: !o.updateEnded, OtherDeleting: o.siblingIsDeleted,
		OldRevision: !set.current, ServersWork: !o.serversDown,
		Paused:         text(m.paused || set.paused || o.deploymentPaused || o.clusterPaused || o.controlPlanePaused || checkPaused),
		Leaving:        text(set.deleting || o.deploymentDeleting || o.clusterDeleting),
		Checked:        !check.missing && !check.status.outdated && check.status.listsMachine,
		ShortCircuited: text(!check.missing && check.status.shortCircuited), External: text(!check.missing && check.external),
		MayBeInFlight: !o.noneInFlight,
		FailedChecks:  text(set.failsPreflight), CreationDisabled: set.creationDisabled, MissingTemplate: text(set.templateMissing),
	}
	switch {
	case set.shrinking:
		f.Surplus = 1
	case set.lacking:
		f.Surplus = -1
	}
	return f
}

func text(holds bool) string {
	if holds {
		return "an object"
	}
	return ""
}

// decide reads the objects and asks the rules.
func (o Options) decide(w *world) {
	read := w.objects
	if o.ReadsCache {
		read = w.cache
	}
	if !w.pass.decided && read.machine.mark == leftToRollout && o.Decide(read.facts()).Delete {
		w.pass = pass{decided: true, stale: read.machine != w.machine, around: w.surroundings}
	}
}

// request sends the deletion, and returns the invariants that the deletion violates.
func (o Options) request(w *world) []Invariant {
	p := w.pass
	w.pass = pass{}
	if !p.decided || (p.stale && !o.NoPrecondition) {
		return nil
	}
	violated := violations(objects{w.machine, p.around})
	w.machine.deleting = true
	return violated
}
