// Package remediations explores Drover's deletion of a failed worker whose rollout waits for a maintenance window.
// The package is pure.
//
// The model has one worker in an old MachineSet, the controllers of Cluster API 1.14 that act on the worker, and edits
// of all objects around the worker. The model of Cluster API knows no rule of Drover.
package remediations

// machine is the Machine of the worker. Every change of a field changes the resource version.
type machine struct {
	paused, skipsRemediation, updating, deleting bool
	// unhealthy is the condition HealthCheckSucceeded with the status False.
	unhealthy bool
	// mark is the condition OwnerRemediated.
	mark mark
}

type mark uint8

const (
	unmarked mark = iota
	waitingForRemediation
	leftToRollout
	deferred
)

// health is what a MachineHealthCheck judges.
type health struct {
	nodeFailed bool
	// tooManyFailed is true if more workers are unhealthy than the MachineHealthCheck allows.
	tooManyFailed bool
}

// healthCheck is the MachineHealthCheck of the worker.
type healthCheck struct {
	missing, paused, external bool
	status                    checkStatus
}

type checkStatus struct {
	// outdated is true if observedGeneration is behind.
	outdated, paused, listsMachine, shortCircuited bool
}

// machineSet is the MachineSet of the worker.
type machineSet struct {
	paused, deleting, current, creationDisabled, templateMissing, failsPreflight bool
	// shrinking is true for a Machine too many, and lacking for one too few.
	shrinking, lacking bool
}

// surroundings are all objects but the Machine.
type surroundings struct {
	set   machineSet
	check healthCheck
	// reported is the health at the last run of the MachineHealthCheck controller. No controller can know more.
	reported health

	clusterPaused, clusterDeleting            bool
	deploymentPaused, deploymentDeleting      bool
	noneInFlight                              bool
	controlPlanePaused, serversDown           bool
	windowOpen, updateEnded, siblingIsDeleted bool
}

// objects are the contents of the management cluster.
type objects struct {
	machine machine
	surroundings
}

// pass is a deletion that Drover has decided and not yet requested.
type pass struct {
	decided bool
	// stale is true if the Machine has changed since Drover read the Machine.
	stale bool
	// around are the true surroundings at the time of the decision.
	around surroundings
}

type world struct {
	objects
	health health
	// cache is empty unless Drover reads from a cache.
	cache objects
	pass  pass
	// edits is the number of edits that may still happen.
	edits uint8
}

// edit is something that a user, a host or a controller outside the model can do and undo at any moment.
type edit struct {
	what string
	flag func(*world) *bool
}

var edits = []edit{
	{"the Node has failed", func(w *world) *bool { return &w.health.nodeFailed }},
	{"too many workers have failed", func(w *world) *bool { return &w.health.tooManyFailed }},
	{"the Machine is paused", func(w *world) *bool { return &w.machine.paused }},
	{"the Machine has skip-remediation", func(w *world) *bool { return &w.machine.skipsRemediation }},
	{"the Machine is changed in place", func(w *world) *bool { return &w.machine.updating }},
	{"the MachineHealthCheck is missing", func(w *world) *bool { w.check.status = checkStatus{outdated: true}; return &w.check.missing }},
	{"the MachineHealthCheck is paused", func(w *world) *bool { return &w.check.paused }},
	{"the MachineHealthCheck has a template", func(w *world) *bool { w.check.status.outdated = true; return &w.check.external }},
	{"the MachineSet is paused", func(w *world) *bool { return &w.set.paused }},
	{"the MachineSet is being deleted", func(w *world) *bool { return &w.set.deleting }},
	{"the MachineSet is the current revision", func(w *world) *bool { return &w.set.current }},
	{"the MachineSet creates no Machines", func(w *world) *bool { return &w.set.creationDisabled }},
	{"a template is missing", func(w *world) *bool { return &w.set.templateMissing }},
	{"a preflight check fails", func(w *world) *bool { return &w.set.failsPreflight }},
	{"the MachineSet has a Machine too many", func(w *world) *bool { w.set.lacking = false; return &w.set.shrinking }},
	{"the MachineSet fails to create a Machine", func(w *world) *bool { w.set.shrinking = false; return &w.set.lacking }},
	{"the Cluster is paused", func(w *world) *bool { return &w.clusterPaused }},
	{"the Cluster is being deleted", func(w *world) *bool { return &w.clusterDeleting }},
	{"the MachineDeployment is paused", func(w *world) *bool { return &w.deploymentPaused }},
	{"the MachineDeployment is being deleted", func(w *world) *bool { return &w.deploymentDeleting }},
	{"maxInFlight is 0", func(w *world) *bool { return &w.noneInFlight }},
	{"the control plane is paused", func(w *world) *bool { return &w.controlPlanePaused }},
	{"the servers are down", func(w *world) *bool { return &w.serversDown }},
	{"the window is open", func(w *world) *bool { return &w.windowOpen }},
	{"no other worker is changed in place", func(w *world) *bool { return &w.updateEnded }},
	{"another worker is being deleted", func(w *world) *bool { return &w.siblingIsDeleted }},
}
