package explorer

import "github.com/drover-project/drover/internal/sim/environment"

// Rotation returns an exploration of a rotation that comes with a snapshot and two workers, and without the
// confirmation of an outage. All servers are up-to-date.
func Rotation(subject environment.Subject, servers int, faults ...environment.Fault) Options {
	start := environment.Start{Servers: servers, Surge: 1, AtRest: true, Budget: environment.BudgetOf(faults...)}
	start.Rotation = environment.Rotation{Subject: subject, Snapshot: environment.SnapshotMissing, Workers: 2}
	start.ClientPorts = start.Budget[environment.KubeletFailure] > 0 // see Pairs
	noHealthCheck := start.Budget[environment.BadChange] > 0
	return Options{Start: start, Assumptions: environment.Assumptions{Restarts: true, NoHealthCheck: noHealthCheck}, ReadFailures: true}
}

// RotationFaults returns an exploration for any one fault during a rotation.
func RotationFaults(subject environment.Subject, servers int) []Options {
	var out []Options
	for f := range environment.Hold { // see docs/explored.md
		if f == environment.RestoreCancel || !isLeftOut(f, servers) {
			out = append(out, Rotation(subject, servers, f))
		}
	}
	return out
}

// rotationRuns are the rotations of `make explore`. Tests explore smaller control planes.
func rotationRuns() []Run {
	run := func(subject environment.Subject, servers int) Run {
		return Run{Name: controlPlane(servers, 1) + ", rotation (" + subject.String() + ")", Failures: "any one fault", Explorations: RotationFaults(subject, servers)}
	}
	return []Run{run(environment.Certificates, 3), run(environment.AESKeys, 3), run(environment.SecretboxKeys, 3), run(environment.Token, 3), run(environment.Token, 5)}
}
