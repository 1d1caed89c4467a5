package preflight

import (
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/version"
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

// maxMinorSkew is how many minor versions a MachineSet may be behind the control plane.
const maxMinorSkew = 3

// failedChecks returns the checks that keep a MachineSet from creating a Machine. Drover can't see the flags of Cluster
// API, and assumes that all checks run. Only the annotation of the MachineSet skips a check in every release.
// KubeadmVersionSkew does not apply to the only bootstrap templates that Drover can read.
func failedChecks(cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane, set *clusterv1.MachineSet) checks {
	var failed checks
	if !isStable(cluster, cp) {
		failed = append(failed, clusterv1.MachineSetPreflightCheckControlPlaneIsStable)
	}
	if release := set.Spec.Template.Spec.Version; release != "" {
		if !isSupportedSkew(cp.Spec.Version, release) {
			failed = append(failed, clusterv1.MachineSetPreflightCheckKubernetesVersionSkew)
		}
		if cluster.Spec.Topology.IsDefined() && release != cp.Spec.Version {
			failed = append(failed, clusterv1.MachineSetPreflightCheckControlPlaneVersionSkew)
		}
	}
	return failed.without(parseChecks(set.Annotations[skipAnnotation]))
}

// isStable reports whether the control plane reports only the version of its spec, and a topology has no other version
// to pass on. Cluster API also accepts a status with a newer version.
func isStable(cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) bool {
	desired := cp.Spec.Version
	isStep := cluster.Annotations[clusterv1.ClusterTopologyUpgradeStepAnnotation] == desired
	if cluster.Spec.Topology.IsDefined() && cluster.Spec.Topology.Version != desired && !isStep {
		return false
	}
	differs := func(v clusterv1.StatusVersion) bool { return v.Version != desired }
	return cp.Status.Version == desired && !slices.ContainsFunc(cp.Status.Versions, differs)
}

func isSupportedSkew(servers, workers string) bool {
	s, serversKnown := version.OfKubernetes(servers)
	w, workersKnown := version.OfKubernetes(workers)
	if !serversKnown || !workersKnown {
		return false
	}
	return w.Minor <= s.Minor && s.Minor-w.Minor <= maxMinorSkew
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
