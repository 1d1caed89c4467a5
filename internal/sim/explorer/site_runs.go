package explorer

import "github.com/drover-project/drover/internal/sim/environment"

// siteRuns are the explorations of what a site without a spare host or a bucket needs.
func siteRuns() []Run {
	return []Run{
		{Name: controlPlane(1, 1) + ", reboot", Failures: "any one fault", Explorations: RebootFaults(1)},
		{Name: controlPlane(3, 1) + ", reboot", Failures: "any one fault", Explorations: RebootFaults(3)},
		{Name: controlPlane(1, 1) + ", rollback", Failures: "a bad change and any other fault", Explorations: RollbackFaults()},
		{Name: controlPlane(1, 1) + ", without a bucket", Failures: "a restore and any other fault", Explorations: HostRestoreFaults(1)},
		{Name: controlPlane(1, 1) + ", groups of workers", Failures: "any one fault", Explorations: GroupFaults(1)},
		{Name: controlPlane(3, 1) + ", groups of workers", Failures: "any one fault", Explorations: GroupFaults(3)},
	}
}

// RebootFaults returns an exploration for any one fault while all servers and a worker have to reboot, with and without
// a change of the spec.
func RebootFaults(servers int) []Options {
	var out []Options
	for _, o := range InPlaceFaults(servers, 1) {
		if o.MinorChange || o.Budget[environment.RestoreRequest] > 0 {
			continue
		}
		if o.InPlace == environment.Require {
			o.InPlace = environment.Never
		}
		o.Reboot = true
		o.Worker = environment.WorkerAwaitsReboot
		out = append(out, o)
	}
	return out
}

// GroupFaults returns an exploration for any one fault during an upgrade that two groups of workers follow.
func GroupFaults(servers int) []Options {
	out := InPlaceFaults(servers, 1)
	for i := range out {
		out[i].Worker = environment.TwoGroupsDue
	}
	return out
}

// RenewalFaults returns an exploration for any one fault in place while the certificates of all servers are due.
func RenewalFaults(servers int) []Options {
	var out []Options
	for _, o := range InPlaceFaults(servers, 1) {
		// The model renews no certificates by a replacement, which these faults can ask for.
		replaces := o.Budget[environment.ModeChange]+o.Budget[environment.ScaleUp]+o.Budget[environment.ScaleDown] > 0
		if !replaces && o.Budget[environment.RestoreRequest] == 0 {
			o.Renewal = true
			out = append(out, o)
		}
	}
	return out
}

// RollbackFaults returns an exploration for a bad minor upgrade that a single server may roll back, and any other fault.
func RollbackFaults() []Options {
	var out []Options
	for _, o := range InPlaceFaults(1, 1) {
		// An outage ends by itself, which a health check can't know when it replaces the server of a bad change.
		if o.MinorChange && fitsSingleHost(o) && o.Budget[environment.HostOutage] == 0 {
			o.RestoreOnFailure = true
			o.Budget[environment.BadChange] = 1
			out = append(out, o)
		}
	}
	return out
}

// HostRestoreFaults returns an exploration for a restore without a bucket and any other fault, at any moment of an upgrade in place.
func HostRestoreFaults(servers int) []Options {
	var out []Options
	for _, o := range InPlaceFaults(servers, 1) {
		if o.InPlace == environment.Prefer && fitsSingleHost(o) {
			o.Budget[environment.HostRestoreRequest] = 1
			o.Budget[environment.RestoreCancel] = 1
			out = append(out, o)
		}
	}
	return out
}

// fitsSingleHost leaves out a restore from a bucket, and the failure of the only kubelet, after which no task reports.
func fitsSingleHost(o Options) bool {
	return o.Budget[environment.RestoreRequest] == 0 && o.Budget[environment.KubeletFailure] == 0
}
