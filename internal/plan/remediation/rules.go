package remediation

func leave(when bool) (Decision, bool) { return Decision{}, when }

func block(when bool, problem string) (Decision, bool) { return Decision{Problem: problem}, when }

var rules = Rules{
	{
		Name:   "leave_recovered_worker",
		Why:    "The MachineSet removes its condition only some time after the health check has passed again.",
		decide: func(f *Facts) (Decision, bool) { return leave(!f.Unhealthy) },
	},
	{
		Name:   "leave_running_rollout",
		Why:    "A rollout that does not wait for a window deletes the worker itself, and the replacement gets the new spec.",
		decide: func(f *Facts) (Decision, bool) { return leave(!f.WindowClosed || !f.OtherUpdating) },
	},
	{
		Name:   "leave_current_revision",
		Why:    "After you set the MachineDeployment back, the MachineSet remediates the worker itself.",
		decide: func(f *Facts) (Decision, bool) { return leave(!f.OldRevision) },
	},
	{
		Name:   "leave_shrinking_set",
		Why:    "A MachineSet that scales down chooses the Machine itself, and replaces none.",
		decide: func(f *Facts) (Decision, bool) { return leave(f.Surplus > 0) },
	},
	{
		Name:   "require_owners",
		Why:    "An owner that is missing or is being deleted creates no replacement.",
		decide: func(f *Facts) (Decision, bool) { return leave(f.Leaving != "") },
	},
	{
		Name:   "respect_pause",
		Why:    "A pause protects Machines, and a paused MachineHealthCheck does not notice a recovery.",
		decide: func(f *Facts) (Decision, bool) { return block(f.Paused != "", f.Paused+" is paused") },
	},
	{
		Name: "respect_skip_remediation",
		Why:  "MachineHealthChecks ignore such a Machine, so an earlier mark stays after a repair.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.SkipsRemediation, "the Machine has the annotation cluster.x-k8s.io/skip-remediation")
		},
	},
	{
		Name:   "leave_updating_worker",
		Why:    "A worker is not Ready while RKE2 restarts, and its update decides about the host.",
		decide: func(f *Facts) (Decision, bool) { return leave(f.Updating) },
	},
	{
		Name:   "require_working_servers",
		Why:    "Without working servers, all workers look failed and no replacement can join.",
		decide: func(f *Facts) (Decision, bool) { return block(!f.ServersWork, "the control plane is not available") },
	},
	{
		Name: "require_current_health_check",
		Why:  "A mark outlives its MachineHealthCheck, and then says nothing about the worker.",
		decide: func(f *Facts) (Decision, bool) {
			return block(!f.Checked, "no MachineHealthCheck has an up-to-date result for the Machine")
		},
	},
	{
		Name: "respect_short_circuit",
		Why:  "Marks collect while the rollout waits. Drover would delete more workers than the MachineHealthCheck allows.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.ShortCircuited != "", f.ShortCircuited+" allows no remediation")
		},
	},
	{
		Name: "respect_external_remediation",
		Why:  "Another controller repairs the host, and the MachineHealthCheck may never remove an earlier mark.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.External != "", f.External+" has a remediation template")
		},
	},
	{
		Name: "respect_max_in_flight",
		Why:  "With a maxInFlight of zero, Cluster API remediates no Machine.",
		decide: func(f *Facts) (Decision, bool) {
			return block(!f.MayBeInFlight, "spec.remediation.maxInFlight of the MachineDeployment is 0")
		},
	},
	{
		Name: "respect_preflight_checks",
		Why:  "Cluster API runs the preflight checks before a remediation, because the checks also stop the replacement.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.FailedChecks != "", "the MachineSet fails the preflight checks "+f.FailedChecks+" and would create no replacement")
		},
	},
	{
		Name: "require_creating_set",
		Why:  "With the strategy OnDelete, only you delete the Machines of an old MachineSet.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.CreationDisabled, "the MachineSet creates no Machines")
		},
	},
	{
		Name: "require_templates",
		Why:  "Cluster API tolerates that the templates of an old MachineSet are gone, but creates no Machine without them.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.MissingTemplate != "", "a replacement needs "+f.MissingTemplate+", which Drover can't find")
		},
	},
	{
		Name:   "one_worker_at_a_time",
		Why:    "One deletion at a time is within every maxInFlight above zero.",
		decide: func(f *Facts) (Decision, bool) { return leave(f.OtherDeleting) },
	},
	{
		Name: "require_previous_replacement",
		Why:  "A quota or a webhook can refuse new Machines. Drover would delete one worker after the other.",
		decide: func(f *Facts) (Decision, bool) {
			return block(f.Surplus < 0, "the MachineSet has yet to create another Machine")
		},
	},
	{
		Name:   "delete_failed_worker",
		Why:    "The worker that waits for the window uses up maxUnavailable, so the failed worker would stay for days.",
		decide: func(*Facts) (Decision, bool) { return Decision{Delete: true}, true },
	},
}
