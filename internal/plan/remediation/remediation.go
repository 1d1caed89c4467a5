// Package remediation decides whether Drover deletes a failed worker whose rollout waits for a maintenance window.
// The package is pure.
//
// Cluster API remediates only the Machines of the current MachineSet, and leaves the others to the rollout. Drover
// deletes such a worker only if Cluster API would do so in the current MachineSet, and if a replacement follows
// (ADR 34). The facts about Cluster API are from its controllers in release 1.14.
package remediation

import "slices"

// Facts describe a worker that its MachineSet has left to the rollout. They must not come from a cache. Each text is for
// a message, and is empty if the fact does not hold. No rule reads the words.
type Facts struct {
	// Unhealthy is true if the last health check of the Machine has failed.
	Unhealthy bool
	// SkipsRemediation is true if the Machine has the annotation cluster.x-k8s.io/skip-remediation.
	SkipsRemediation bool
	// Updating is true if the worker itself is being changed in place.
	Updating bool

	// WindowClosed is true if workers follow the maintenance windows, and none is open.
	WindowClosed bool
	// OtherUpdating is true if another worker of the MachineDeployment is being changed in place.
	OtherUpdating bool
	// OtherDeleting is true if another worker of the MachineDeployment is being deleted.
	OtherDeleting bool
	// OldRevision is true if the MachineSet does not have the revision of its MachineDeployment.
	OldRevision bool
	// ServersWork is true if the control plane is available, and is neither restored nor deleted.
	ServersWork bool
	// Paused is a paused object among the Machine, its owners, its MachineHealthChecks and the control plane.
	Paused string
	// Leaving is an object among the Machine and its owners that is missing or is being deleted.
	Leaving string

	// Checked is true if a MachineHealthCheck selects the Machine, and if the status of each one is up-to-date and lists
	// the Machine.
	Checked bool
	// ShortCircuited is a MachineHealthCheck of the Machine that allows no remediation.
	ShortCircuited string
	// External is a MachineHealthCheck of the Machine that has a remediation template.
	External string
	// MayBeInFlight is true unless maxInFlight of the MachineDeployment is zero.
	MayBeInFlight bool

	// FailedChecks are the preflight checks that the MachineSet fails and does not skip.
	FailedChecks string
	// CreationDisabled is true if the MachineSet creates no Machines, as with the strategy OnDelete.
	CreationDisabled bool
	// MissingTemplate is a template of the MachineSet that does not exist, or that Drover can't read.
	MissingTemplate string
	// Surplus is the number of Machines of the MachineSet minus its desired replicas.
	Surplus int
}

// Decision is what Drover does with the worker.
type Decision struct {
	Rule   string
	Delete bool
	// Problem is why a failed worker stays until the window opens. Problem is empty if the worker needs nothing from
	// Drover, or only has to wait until other workers are replaced.
	Problem string
}

// Rule is one reason to leave or to delete a worker.
type Rule struct {
	Name string
	// Why is what would go wrong without the rule.
	Why string
	// decide returns false if the rule does not apply.
	decide func(*Facts) (Decision, bool)
}

// Rules are in the order of their priority.
type Rules []Rule

// All returns the rules of Next.
func All() Rules { return slices.Clone(rules) }

// Next returns the decision for a worker.
func Next(f Facts) Decision { return rules.Next(f) }

// Next returns the decision of the first rule that applies. Without a rule, the worker stays.
func (rs Rules) Next(f Facts) Decision {
	for _, r := range rs {
		if d, applies := r.decide(&f); applies {
			d.Rule = r.Name
			return d
		}
	}
	return Decision{}
}
