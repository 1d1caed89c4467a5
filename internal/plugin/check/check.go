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
	name  Name
	judge func(*upgrade) []Finding
}{
	{Version, (*upgrade).version},
	{RemovedAPIs, (*upgrade).removedAPIs},
	{RemovedFlags, (*upgrade).removedFlags},
	{Charts, (*upgrade).charts},
	{Hosts, (*upgrade).hosts},
	{Budgets, (*upgrade).budgets},
	{WorkerSkew, (*upgrade).workerSkew},
	{EtcdVersion, withEtcd((*upgrade).etcdVersion)},
	{EtcdAlarms, withEtcd((*upgrade).etcdAlarms)},
	{EtcdSpace, withEtcd((*upgrade).etcdSpace)},
	{Snapshot, withEtcd((*upgrade).snapshot)},
	{Certificates, (*upgrade).certificates},
	{Rollout, (*upgrade).rollout},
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
	for _, c := range checks {
		var findings []Finding
		switch {
		case !o.Runs(c.name):
			findings = []Finding{finding(Skipped, "left out with --skip")}
		case f.Unreadable != "":
			findings = unknown(f.Unreadable)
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
