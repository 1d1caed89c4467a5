package check

import (
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/release"
)

// beyondTable returns a finding if the target is newer than the table of releases.
func (u *upgrade) beyondTable() []Finding {
	if !release.IsNewer(u.Target) {
		return nil
	}
	return []Finding{finding(Unknown, "this plugin does not know what RKE2 %s changes", minor(u.Target)).
		advise("upgrade the plugin, or read the release notes of RKE2 and Kubernetes")}
}

func (u *upgrade) changedDefaults() []Finding {
	return u.ofServers(func(f release.Finding) bool { return f.Area == release.Settings && f.AtUpgrade })
}

func (u *upgrade) charts() []Finding {
	found := u.ofServers(func(f release.Finding) bool { return f.Area == release.Charts })
	if reason, isUnread := u.Servers.Unread[OnHost]; isUnread && !slices.Contains(found, unknown(reason)[0]) {
		found = append(found, unknown(reason)...)
	}
	return orPassed(slices.Concat(u.pendingChart(), found, u.beyondTable()), "no known change of a chart affects the cluster")
}

// pendingChart only warns, because the new release may be the repair.
func (u *upgrade) pendingChart() []Finding {
	switch chart := u.PendingChart; {
	case chart == nil:
		return nil
	case chart.Name == "":
		return []Finding{finding(Warning, "the state of RKE2's charts is unknown: %s", chart.Problem)}
	default:
		return []Finding{finding(Warning, "HelmChart %s is not rolled out, and can stop the upgrade after the first server: %s", chart.Name, chart.Problem).
			advise("repair the chart first (%s)", model.RunbookChartNotReady)}
	}
}

func (u *upgrade) ofServers(counts func(release.Finding) bool) []Finding {
	var found []Finding
	for _, f := range release.Between(u.Servers.Before, u.Servers.After) {
		if !counts(f) {
			continue
		}
		if one := u.Servers.judge(f); !slices.Contains(found, one) {
			found = append(found, one)
		}
	}
	return found
}

func (u *upgrade) hosts() []Finding {
	if !u.Hosts.Known {
		return unknown(u.Hosts.Reason)
	}
	var found []Finding
	nodes := map[Finding][]string{}
	for _, h := range u.Hosts.Value {
		for _, f := range release.Between(h.Before, h.After) {
			// The check removed-flags has the settings of the spec.
			isRemovedFlag := f.Area == release.Settings && !f.AtUpgrade
			isOnlyOnHost := isRemovedFlag && f.Item.Field == OnHost && h.After.Config.Unused(f.Key) == ""
			var one Finding
			switch {
			case isOnlyOnHost:
				one = h.judgeOwn(f)
			case f.Area == release.Hosts:
				one = h.judge(f)
			default:
				continue
			}
			if len(nodes[one]) == 0 {
				found = append(found, one)
			}
			nodes[one] = slices.Compact(append(nodes[one], h.Name))
		}
	}
	for i, f := range found {
		found[i].Message = "Node " + some(nodes[f]) + ": " + f.Message
	}
	return orPassed(append(found, u.beyondTable()...), "no known demand of the release is unmet on %s", explain.Plural(len(u.Hosts.Value), "Node"))
}

// judgeOwn returns the result of a setting that only the host has.
func (h Host) judgeOwn(f release.Finding) Finding {
	result := Warning // A pending change of the spec may remove the setting.
	if h.IsUpToDate && f.Effect.Refuses() {
		result = Blocked
	}
	return finding(result, "RKE2 runs with a value of %s that the spec does not have: %s", f.Key, f.Problem).
		advise("%s on the host, and in the commands or the image that write it; then restart RKE2", f.Advice)
}

// judge returns the result of a row of the table of releases.
func (h Host) judge(f release.Finding) Finding {
	if !f.IsCertain() {
		return Finding{Result: Unknown, Message: h.Unread[f.Unknown[0]]}
	}
	out := Finding{Result: Blocked, Message: f.Problem, Advice: f.Advice}
	if f.Effect == release.Caution {
		out.Result = Warning
	}
	if f.Doubtful && out.Result == Blocked {
		out.Result = Unknown
		out.Message = "unless a referenced file in config.yaml.d prevents it, " + f.Problem
	}
	if len(f.Names) > 0 && f.When[0].Keys[0] == release.ForeignCRDs {
		out.Message += ": " + strings.Join(f.Names, ", ")
	}
	return out
}
