package explorer

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/sim/environment"
)

// Run is a row of the table in docs/explored.md: one or more explorations of one
// control plane.
type Run struct {
	// Name is the control plane, Failures the faults in words.
	Name, Failures string
	Explorations   []Options
}

// Runs returns the explorations of `make explore`.
func Runs() []Run {
	var out []Run
	for _, r := range []struct {
		servers, surge    int
		failures, deletes uint8
	}{
		{1, 1, 2, 2}, {2, 0, 2, 2}, {2, 1, 2, 2}, {3, 0, 2, 2}, {3, 1, 2, 2}, {5, 0, 2, 3}, {5, 1, 2, 3},
	} {
		o := Options{Start: environment.Start{Servers: r.servers, Surge: r.surge}, Assumptions: environment.Assumptions{Restarts: true}}
		o.Budget[environment.HostFailure] = r.failures
		o.Budget[environment.UserDelete] = r.deletes
		out = append(out, Run{
			Name:         controlPlane(r.servers, r.surge),
			Failures:     fmt.Sprintf("host failures ≤ %d, user deletes ≤ %d", r.failures, r.deletes),
			Explorations: []Options{o},
		})
	}
	for _, surge := range []int{0, 1} {
		out = append(out, Run{Name: controlPlane(3, surge), Failures: "any two faults", Explorations: Pairs(3, surge)})
	}
	for _, surge := range []int{0, 1} {
		out = append(out, Run{Name: controlPlane(3, surge), Failures: "a kubelet failure and any other fault, with client ports", Explorations: KubeletFailurePairs(3, surge)})
	}
	for _, surge := range []int{0, 1} {
		out = append(out, Run{Name: controlPlane(3, surge) + ", external datastore", Failures: "any two faults", Explorations: ExternalDatastorePairs(3, surge)})
	}
	for _, surge := range []int{0, 1} {
		out = append(out, Run{Name: controlPlane(3, surge), Failures: "a restore and any other fault", Explorations: RestorePairs(3, surge)})
	}
	for _, servers := range []int{3, 5} {
		out = append(out, Run{Name: controlPlane(servers, 1) + ", in place", Failures: "any one fault", Explorations: InPlaceFaults(servers, 1)})
	}
	for _, surge := range []int{0, 1} {
		out = append(out, Run{Name: controlPlane(3, surge) + ", windows and a limit", Failures: "any one fault", Explorations: ScheduleFaults(3, surge)})
	}
	out = append(out, Run{Name: controlPlane(3, 1) + ", windows and health checks", Failures: "any one fault", Explorations: GateFaults(3, 1)})
	return slices.Concat(out, siteRuns(), rotationRuns())
}

// ScheduleFaults returns an exploration for any one fault during a rollout that needs a maintenance window, a rollout
// slot and a snapshot: by replacement and in place.
func ScheduleFaults(servers, surge int) []Options {
	var out []Options
	for _, o := range InPlaceFaults(servers, surge) {
		if o.InPlace == environment.Require {
			o.InPlace = environment.Never
		}
		o.Windows = true
		o.Limited = true
		o.SnapshotBefore = true
		out = append(out, o)
	}
	return out
}

// GateFaults is ScheduleFaults with health checks instead of the snapshot, for changes that can be reverted.
func GateFaults(servers, surge int) []Options {
	var out []Options
	for _, o := range ScheduleFaults(servers, surge) {
		o.Gated = true
		o.SnapshotBefore = false
		if !o.MinorChange {
			out = append(out, o)
		}
	}
	return out
}

// InPlaceFaults returns an exploration for any one fault during a rollout in place: with
// both modes, and for a change of the patch and of the minor version.
func InPlaceFaults(servers, surge int) []Options {
	var out []Options
	for _, mode := range []environment.Mode{environment.Prefer, environment.Require} {
		for _, minor := range []bool{false, true} {
			for f := range environment.NumFaults {
				if f.IsPart() {
					continue // the wider fault includes this one
				}
				if f == environment.NodeLeftBehind {
					continue // no Machine is deleted
				}
				if isLeftOut(f, servers) {
					continue // see docs/explored.md
				}
				start := environment.Start{Servers: servers, Surge: surge, InPlace: mode, MinorChange: minor, Budget: environment.BudgetOf(f)}
				start.ClientPorts = f == environment.KubeletFailure // see Pairs
				out = append(out, Options{Start: start, Assumptions: environment.Assumptions{Restarts: true, NoHealthCheck: f == environment.BadChange}, ReadFailures: true})
			}
		}
	}
	return out
}

// isLeftOut reports whether the rows with any one fault leave a fault out (docs/explored.md): the failures of a restore,
// a reset of etcd, and the restore itself with more than three servers.
func isLeftOut(f environment.Fault, servers int) bool {
	if f == environment.RestoreRequest {
		return servers > 3
	}
	return f > environment.RestoreRequest && f < environment.BadChange
}

func controlPlane(servers, surge int) string {
	if servers == 1 {
		return fmt.Sprintf("1 server, maxSurge %d", surge)
	}
	return fmt.Sprintf("%d servers, maxSurge %d", servers, surge)
}

// Pairs returns an exploration for any two faults. The failure of a kubelet is
// excluded: if etcd is reached only through kubelets, Drover may have to wait for
// an operator.
func Pairs(servers, surge int) []Options {
	return pairs(environment.Start{Servers: servers, Surge: surge}, func(a, b environment.Fault) bool {
		once := a == b && (a == environment.RemovalOutage || a == environment.WholeDelete)
		return once || a == environment.KubeletFailure || b == environment.KubeletFailure
	})
}

// KubeletFailurePairs returns an exploration for the failure of a kubelet and any
// other fault, with client ports that Drover can reach.
func KubeletFailurePairs(servers, surge int) []Options {
	return pairs(environment.Start{Servers: servers, Surge: surge, ClientPorts: true}, func(a, b environment.Fault) bool {
		return a != environment.KubeletFailure && b != environment.KubeletFailure
	})
}

// ExternalDatastorePairs returns an exploration for any two faults with an external
// datastore. Faults of etcd members are excluded.
func ExternalDatastorePairs(servers, surge int) []Options {
	ofMembers := func(f environment.Fault) bool {
		return f == environment.EtcdFailure || f == environment.NodeDelete || f == environment.RemovalOutage
	}
	return pairs(environment.Start{Servers: servers, Surge: surge, External: true}, func(a, b environment.Fault) bool {
		deletesTwice := a == environment.WholeDelete && b == environment.WholeDelete
		return deletesTwice || ofMembers(a) || ofMembers(b)
	})
}

// RestorePairs returns an exploration for a restore and any other fault.
func RestorePairs(servers, surge int) []Options {
	var out []Options
	for f := range environment.EtcdReset { // see docs/safety.md
		if f == environment.KubeletFailure || f == environment.HostRestoreRequest {
			continue // see Pairs and HostRestoreFaults
		}
		o := Options{Start: environment.Start{Servers: servers, Surge: surge}, Assumptions: environment.Assumptions{Restarts: true}}
		o.Budget = environment.BudgetOf(environment.RestoreRequest, f)
		out = append(out, o)
	}
	return out
}

func pairs(start environment.Start, excluded func(a, b environment.Fault) bool) []Options {
	var out []Options
	// RestorePairs and TestMistakeAndAnyFault explore the faults from RestoreRequest on.
	for a := range environment.RestoreRequest {
		for b := a; b < environment.RestoreRequest; b++ {
			if !excluded(a, b) {
				o := Options{Start: start, Assumptions: environment.Assumptions{Restarts: true}}
				o.Budget = environment.BudgetOf(a, b)
				out = append(out, o)
			}
		}
	}
	return out
}
