package preflight

import (
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// checks are names of preflight checks.
type checks []clusterv1.MachineSetPreflightCheck

// knownChecks are the names that the webhook for MachineSets accepts in Cluster API 1.11 to 1.14.
var knownChecks = checks{
	clusterv1.MachineSetPreflightCheckAll,
	clusterv1.MachineSetPreflightCheckControlPlaneIsStable,
	clusterv1.MachineSetPreflightCheckControlPlaneVersionSkew,
	clusterv1.MachineSetPreflightCheckKubeadmVersionSkew,
	clusterv1.MachineSetPreflightCheckKubernetesVersionSkew,
}

// failingChecks returns the checks that a waiting version fails. With a topology, Cluster API also requires that a
// MachineSet has exactly the version of the control plane's spec.
func failingChecks(cluster *clusterv1.Cluster) checks {
	if cluster.Spec.Topology.IsDefined() {
		return checks{clusterv1.MachineSetPreflightCheckControlPlaneIsStable, clusterv1.MachineSetPreflightCheckControlPlaneVersionSkew}
	}
	return checks{clusterv1.MachineSetPreflightCheckControlPlaneIsStable}
}

// parseChecks returns the known checks in a value of the annotation. Like Cluster API, it ignores other names.
func parseChecks(value string) checks {
	var out checks
	for name := range strings.SplitSeq(value, ",") {
		if check := clusterv1.MachineSetPreflightCheck(strings.TrimSpace(name)); slices.Contains(knownChecks, check) {
			out = append(out, check)
		}
	}
	return out
}

// without returns the checks that still run if skipped are skipped.
func (c checks) without(skipped checks) checks {
	if slices.Contains(skipped, clusterv1.MachineSetPreflightCheckAll) {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(c), func(check clusterv1.MachineSetPreflightCheck) bool { return slices.Contains(skipped, check) })
}

// String returns a value of the annotation, sorted and without repetitions.
func (c checks) String() string {
	var names []string
	for _, check := range c {
		names = append(names, string(check))
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), ",")
}
