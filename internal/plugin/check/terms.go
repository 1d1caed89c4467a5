package check

import "github.com/drover-project/drover/internal/plugin/explain"

var checkMeanings = map[Name]string{
	Version: "Blocked by a downgrade or a skipped minor version, by the spec or by what the Nodes run. " +
		"Warns if admission warns. Names the defaults that the release changes (docs/reference/releases.md).",
	RemovedAPIs: "Blocked if a client has called an API that the release removes.",
	RemovedFlags: "Blocked if the release has removed a flag or a feature gate of the control plane, a MachineDeployment or a MachinePool. " +
		"Warns if admission warns.",
	Charts: "Blocked if the release would install an ingress controller that you have not chosen, or remove yours. " +
		"Warns about charts that end or come, and names the CRDs that a chart takes over.",
	Hosts: "Blocked if the kubelet would refuse a host, as with cgroup v1. " +
		"Also blocked by a removed flag that only the Node of an up-to-date Machine has. Warns about other such flags, kernels and runtimes.",
	Budgets: "Blocked if a PodDisruptionBudget (PDB) holds a pod that a drain evicts. " +
		"Only warns if the drain has a time limit, or if the worker may change in place without a drain.",
	WorkerSkew:  "Blocked if a kubelet would be newer than the servers, or more than three minor versions older.",
	EtcdVersion: "Blocked if a member is too old for the new etcd (docs/operate/etcd-upgrade.md).",
	EtcdAlarms:  "Blocked if a member has an alarm (docs/operate/quorum-lost.md#etcd-has-an-alarm).",
	EtcdSpace:   "Blocked if the data fill 95% of the quota, or the file fills all of it. Warns if the file fills 80%.",
	Snapshot:    "Warns without a bucket. Warns without a snapshot within --max-snapshot-age, unless snapshotBefore applies.",
	Certificates: "Blocked if a certificate of a server, a worker or a CA expires within a day from now, or from the next maintenance window. " +
		"Warns within 30 days. Unknown while the manager has not read the certificate of a server or a worker.",
	Rollout: "Blocked if a server is unhealthy, a health check fails, a canary has stopped the cluster, the cluster needs you, or the plan stops, as for a hold. " +
		"Warns if a rollout already waits for a window or a rollout slot, about mistyped or misplaced annotations, and with waves about a missing order.",
}

// Terms returns all checks with what each finds, in the order of the output.
func Terms() []explain.Term {
	var out []explain.Term
	for _, c := range checks {
		out = append(out, explain.Term{Name: string(c.name), Meaning: checkMeanings[c.name]})
	}
	return out
}

var resultMeanings = map[Result]string{
	Skipped: "The check does not apply, or --skip leaves it out.",
	Passed:  "Everything was read, and nothing was found.",
	Warning: "A risk that does not stop the upgrade.",
	Unknown: "A cluster is unreachable, a permission is missing, or the plugin does not know the release.",
	Blocked: "The upgrade would be refused, would not end, or would break something.",
}

// ResultTerms returns all results with their meanings, from the best to the worst.
func ResultTerms() []explain.Term {
	var out []explain.Term
	for _, r := range results {
		out = append(out, explain.Term{Name: string(r), Meaning: resultMeanings[r]})
	}
	return out
}
