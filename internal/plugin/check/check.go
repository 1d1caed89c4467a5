// Package check judges what would stop the upgrade of a cluster. The package is pure: package gather reads the Facts.
package check

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// Name is the name of a check.
type Name string

// The checks.
const (
	Version      Name = "version"
	RemovedAPIs  Name = "removed-apis"
	RemovedFlags Name = "removed-flags"
	Charts       Name = "charts"
	Hosts        Name = "hosts"
	Budgets      Name = "budgets"
	TaskPods     Name = "task-pods"
	Workers      Name = "workers"
	WorkerSkew   Name = "worker-skew"
	EtcdVersion  Name = "etcd-version"
	EtcdAlarms   Name = "etcd-alarms"
	EtcdSpace    Name = "etcd-space"
	Snapshot     Name = "snapshot"
	Certificates Name = "certificates"
	Rollout      Name = "rollout"
)

// checks are in the order of the output. Each returns at least one finding, so that no check passes by silence.
var checks = []struct {
	name    Name
	judge   func(*upgrade) []Finding
	meaning string
}{
	{Version, (*upgrade).version, "Blocked by a downgrade or a skipped minor version, by the spec or by what the Nodes run. " +
		"Warns if admission warns. Names the defaults that the release changes (docs/reference/releases.md)."},
	{RemovedAPIs, (*upgrade).removedAPIs, "Blocked if a client has called an API that the release removes."},
	{RemovedFlags, (*upgrade).removedFlags, "Blocked if the release has removed a flag or a feature gate of the control plane, a MachineDeployment or a MachinePool. " +
		"Warns if admission warns."},
	{Charts, (*upgrade).charts, "Blocked if the release would install an ingress controller that you have not chosen, or remove yours. " +
		"Warns about charts that end or come or are not rolled out, and names the CRDs that a chart takes over."},
	{Hosts, (*upgrade).hosts, "Blocked if the kubelet would refuse a host, as with cgroup v1. " +
		"Also blocked by a removed flag that only the Node of an up-to-date Machine has. Warns about other such flags, kernels and runtimes."},
	{Budgets, (*upgrade).budgets, "Blocked if a PodDisruptionBudget (PDB) holds a pod that a drain evicts. " +
		"Only warns if the drain has a time limit, or if the worker may change in place without a drain."},
	{TaskPods, (*upgrade).taskPods, "Blocked if a Node that is changed in place is full, or if a quota or a policy refuses or breaks the task's pod in a dry run. " +
		"Unknown if a policy changes the pod in another way (docs/node-tasks.md)."},
	{Workers, (*upgrade).workers, "Blocked if no worker is available. Warns if Cluster API calls a group unavailable, or a worker waits for its Node."},
	{WorkerSkew, (*upgrade).workerSkew, "Blocked if a kubelet would be newer than the servers, or more than three minor versions older."},
	{EtcdVersion, withEtcd((*upgrade).etcdVersion), "Blocked if a member is too old for the new etcd (docs/upgrade.md#a-release-in-between-for-etcd)."},
	{EtcdAlarms, withEtcd((*upgrade).etcdAlarms), "Blocked if a member has an alarm (docs/operate/quorum-lost.md#etcd-has-an-alarm)."},
	{EtcdSpace, withEtcd((*upgrade).etcdSpace), "Blocked if the data fill 95% of the quota, or the file fills all of it. Warns if the file fills 80%."},
	{Snapshot, withEtcd((*upgrade).snapshot), "Warns without a bucket, and says if the upgrade destroys the only backup with the hosts. " +
		"Warns without a snapshot within --max-snapshot-age, unless snapshotBefore applies."},
	{Certificates, (*upgrade).certificates, "Blocked if a certificate of a server, a worker or a CA expires within a day from now, or from the next maintenance window. " +
		"Warns within 30 days. Unknown while the manager has not read the certificate of a server or a worker."},
	{Rollout, (*upgrade).rollout, "Blocked if a server is unhealthy, a health check fails, a canary has stopped the cluster, the cluster needs you, or the plan stops, as for a hold. " +
		"Warns if a rollout already waits for a window or a rollout slot, about mistyped or misplaced annotations, and with waves about a missing order."},
}

// Names returns the names of all checks.
func Names() []string {
	var out []string
	for _, c := range checks {
		out = append(out, string(c.name))
	}
	return out
}

// Options are the question of the user.
type Options struct {
	// Target is the release after the upgrade.
	Target version.Version
	// MinUptime is how long an API server must have run before the absence of a call counts.
	MinUptime time.Duration
	// MaxSnapshotAge is the age above which the newest snapshot causes a warning.
	MaxSnapshotAge time.Duration
	// Skip are the names of the checks that are left out.
	Skip []string
	// AcceptsHold checks the upgrade as if no hold delayed it.
	AcceptsHold bool
	// Together are all clusters that get the version, as namespace/name.
	Together []string
}

// Validate returns an error that names the invalid flag.
func (o Options) Validate() error {
	for _, name := range o.Skip {
		if !slices.Contains(Names(), name) {
			return fmt.Errorf("--skip %q: choose from %s", name, strings.Join(Names(), ", "))
		}
	}
	switch {
	case !slices.ContainsFunc(Names(), func(name string) bool { return o.Runs(Name(name)) }):
		return errors.New("--skip leaves no check")
	case o.MinUptime < 0:
		return errors.New("--min-api-uptime must not be negative")
	case o.MaxSnapshotAge <= 0:
		return errors.New("--max-snapshot-age must be greater than 0")
	default:
		return nil
	}
}

// Runs reports whether a check is not skipped.
func (o Options) Runs(name Name) bool { return !slices.Contains(o.Skip, string(name)) }

// upgrade is the input of each check.
type upgrade struct {
	Options
	Facts
}

// Judge returns the results of all checks for a cluster.
func Judge(o Options, f Facts) Cluster {
	u := &upgrade{o, f}
	out := Cluster{Namespace: f.Namespace, Name: f.Name, Denied: f.Denied}
	if from := Lowest(&f.Observation); !from.IsZero() {
		out.From = from.String()
	}
	out.GoesBack = u.goesBack()
	isRemedy := u.isRemedy()
	u.setFailedAside()
	for _, c := range checks {
		var findings []Finding
		switch {
		case !o.Runs(c.name):
			findings = []Finding{finding(Skipped, "left out with --skip")}
		case f.Unreadable != "":
			findings = unknown(f.Unreadable)
		case isRemedy:
			findings = asRemedy(c.name, c.judge(u))
		default:
			findings = c.judge(u)
		}
		result := NewCheck(c.name, findings)
		out.Checks = append(out.Checks, result)
		out.Result = Worse(out.Result, result.Result)
	}
	return out
}

// Lowest returns the lowest version that a server runs, zero if no version is known.
func Lowest(s *model.Observation) version.Version {
	var lowest version.Version
	for _, m := range s.Machines {
		if runs := running(m); !runs.IsZero() && (lowest.IsZero() || runs.Compare(lowest) < 0) {
			lowest = runs
		}
	}
	return lowest
}

// running returns the version of a server, zero if the version is invalid.
func running(m model.Machine) version.Version {
	runs, _ := version.OfKubernetes(m.RunningVersion())
	return runs
}
