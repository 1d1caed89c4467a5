package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/version"
)

// withEtcd skips a check for a cluster with an external datastore.
func withEtcd(judge func(*upgrade) []Finding) func(*upgrade) []Finding {
	return func(u *upgrade) []Finding {
		if u.Observation.ControlPlane.Datastore == model.External {
			return []Finding{finding(Skipped, "the control plane uses an external datastore")}
		}
		return judge(u)
	}
}

// membersUnknown returns why no etcd member has returned the list, empty if one has. The list of a supervisor has no
// versions and no alarms.
func (u *upgrade) membersUnknown() string {
	switch etcd := u.Observation.Etcd; {
	case u.Unreachable != "":
		return u.Unreachable
	case u.Forbidden != "":
		return u.Forbidden
	case !etcd.Members.Known:
		return "etcd is unreachable: " + etcd.Members.Reason
	case etcd.Path == model.Supervisor:
		return "etcd is unreachable: only RKE2's supervisor has returned the member list"
	default:
		return ""
	}
}

func (u *upgrade) etcdVersion() []Finding {
	if waits := ask(plan.EtcdUpgradePath, u.Observation); len(waits) > 0 {
		return waits
	}
	if reason := u.membersUnknown(); reason != "" {
		return unknown(reason)
	}
	joining := version.EtcdIn(u.Target)
	if joining == (version.Etcd{}) {
		return []Finding{finding(Unknown, "this plugin does not know the etcd version of %s", u.Target).
			advise("upgrade the plugin, or compare the release notes of RKE2 with %s", model.Manual+"operate/etcd-upgrade.md")}
	}
	var found []Finding
	var versions []string
	for _, m := range u.Observation.Etcd.Members.Value {
		if version.ParseEtcd(m.Version) == (version.Etcd{}) {
			found = append(found, finding(Unknown, "etcd member %s has not reported its version", m.Label()))
		}
		versions = append(versions, m.Version)
	}
	slices.Sort(versions)
	return orPassed(found, "etcd %d.%d may join members with etcd %s", joining.Major, joining.Minor, strings.Join(slices.Compact(versions), ", "))
}

// raiseOnHosts is the advice for an etcd that refuses the writes with which Drover would apply a change of the spec.
const raiseOnHosts = "raise the quota on each server with the steps that kubectl drover explain prints; a change of the spec alone has no effect"

func (u *upgrade) etcdAlarms() []Finding {
	if reason := u.membersUnknown(); reason != "" {
		return unknown(reason)
	}
	var found []Finding
	for _, m := range u.Observation.Etcd.Members.Value {
		advice := "end the alarm first (" + model.Manual + "operate/quorum-lost.md)"
		if slices.Contains(m.Alarms, model.AlarmNoSpace) {
			advice = raiseOnHosts
		}
		if len(m.Alarms) > 0 {
			found = append(found, finding(Blocked, "etcd member %s has the alarm %s", m.Label(), strings.Join(m.Alarms, ", ")).
				advise("%s", advice))
		}
	}
	return orPassed(found, "no alarm on %s", explain.Plural(len(u.Observation.Etcd.Members.Value), "member"))
}

// Shares of the quota, in percent. The quota limits the file, but etcd fills the free pages before the file grows.
const (
	// fullShare of data leaves no room for the writes of a rollout.
	fullShare = 95
	// largeShare is the size of a file that causes a warning.
	largeShare = 80
)

func (u *upgrade) etcdSpace() []Finding {
	if reason := u.membersUnknown(); reason != "" {
		return unknown(reason)
	}
	const raise = "raise quota-backend-bytes in spec.serverConfig.etcd.customConfig.extraArgs before etcd is full"
	var found []Finding
	var largest Database
	for _, m := range u.Observation.Etcd.Members.Value {
		fact := u.Databases[m.ID]
		db := fact.Value
		if db.Size >= largest.Size {
			largest = db
		}
		usage := fmt.Sprintf("the database of etcd member %s has %s, with %s in use", m.Label(), db.usage(), mebibytes(db.InUse))
		switch {
		case !fact.Known:
			found = append(found, finding(Unknown, "the size of etcd member %s is unknown: %s", m.Label(), fact.Reason))
		case db.Quota < 0:
		case u.Observation.Etcd.IsFull() && db.share(db.Size) >= largeShare:
			found = append(found, finding(Blocked, "%s", usage).advise(raiseOnHosts))
		case db.share(db.InUse) >= fullShare:
			found = append(found, finding(Blocked, "%s", usage).advise("delete objects and defragment the member, or %s", raise))
		case db.Size >= db.Quota:
			found = append(found, finding(Blocked, "%s", usage).advise("defragment the member with etcdctl defrag"))
		case db.share(db.Size) >= largeShare:
			found = append(found, finding(Warning, "%s", usage).advise("defragment the member with etcdctl defrag, or %s", raise))
		}
	}
	return orPassed(found, "the largest database has %s", largest.usage())
}

// share returns a size in percent of the quota.
func (d Database) share(size int64) int64 { return size * 100 / max(d.Quota, 1) }

func (d Database) usage() string {
	if d.Quota < 0 {
		return mebibytes(d.Size) + " and no quota"
	}
	return fmt.Sprintf("%s of %s (%d%%)", mebibytes(d.Size), mebibytes(d.Quota), d.share(d.Size))
}

func mebibytes(size int64) string { return fmt.Sprintf("%d MiB", (size+1<<20-1)>>20) }
