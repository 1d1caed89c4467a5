package remediations

// runHealthCheck is one reconcile of the MachineHealthCheck controller.
func (o *objects) runHealthCheck(h health) {
	o.reported = h
	check, m := &o.check, &o.machine
	if check.missing {
		return
	}
	check.status.paused = check.paused || o.clusterPaused
	if check.status.paused {
		return
	}
	isTarget := !m.paused && !m.skipsRemediation
	check.status = checkStatus{listsMachine: isTarget, shortCircuited: h.tooManyFailed}
	switch {
	case !isTarget:
	case h.tooManyFailed:
		m.unhealthy = h.nodeFailed
	case !h.nodeFailed:
		// With a template, the controller writes the Machine only if a remediation request exists. The model has none.
		m.unhealthy = m.unhealthy && check.external
	default:
		m.unhealthy = true
		if !check.external && m.mark == unmarked {
			m.mark = waitingForRemediation
		}
	}
}

// runMachineSet is the part of a reconcile of the MachineSet controller that handles unhealthy Machines. In the model,
// maxInFlight is 0 or 1.
func (o *objects) runMachineSet() {
	m := &o.machine
	switch {
	case o.set.paused || o.clusterPaused || o.set.deleting || m.mark == unmarked:
	case !m.unhealthy:
		m.mark = unmarked
	case !o.set.current:
		m.mark = leftToRollout
	case o.noneInFlight || o.siblingIsDeleted || o.set.failsPreflight:
		m.mark = deferred
	default:
		m.deleting = true
	}
}

// wouldRemediate reports whether Cluster API would mark and delete the worker now, if its MachineSet were the current
// revision. Earlier marks do not count, because the current MachineSet acts on a mark at once.
func (o objects) wouldRemediate() bool {
	o.set.current = true
	o.machine.unhealthy, o.machine.mark = false, unmarked
	o.runHealthCheck(o.reported)
	o.runMachineSet()
	return o.machine.deleting
}

// wouldReplace reports whether the MachineSet creates a Machine after the worker is gone.
func (s surroundings) wouldReplace() bool {
	runs := !s.set.paused && !s.clusterPaused
	stays := !s.set.deleting && !s.deploymentDeleting && !s.clusterDeleting
	wants := !s.set.shrinking && !s.set.creationDisabled
	can := !s.set.failsPreflight && !s.set.templateMissing && !s.set.lacking
	return runs && stays && wants && can
}

// actsItself reports whether the MachineSet or the rollout gets to the worker without Drover.
func (s surroundings) actsItself() bool {
	return s.set.current || s.windowOpen || s.updateEnded
}
