package check

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/version"
)

// MayLoseAPIs reports whether a server may serve an API that the target has removed. A patch release removes no API.
func MayLoseAPIs(m model.Machine, target version.Version) bool {
	return m.NodeName != "" && target.HasNewerMinor(running(m))
}

// removedAPIs needs every API server for a pass, because each has its own metric and forgets the calls at a restart.
// One API server is enough to prove a call.
func (u *upgrade) removedAPIs() []Finding {
	if u.Unreachable != "" {
		return unknown(u.Unreachable)
	}
	if len(u.APIServers) == 0 {
		return orPassed(nil, "no server has a minor version before %s, and a patch release removes no API", minor(u.Target))
	}
	found := u.removedCalls()
	var uptimes []time.Duration
	for _, s := range u.APIServers {
		switch usage := s.Usage.Value; {
		case s.Endpoint:
		case !s.Usage.Known:
			found = append(found, finding(Unknown, "the metrics of the API server on %s are unknown: %s", s.Name, s.Usage.Reason))
		case usage.DisablesMetrics && len(usage.Deprecated) == 0:
			found = append(found, finding(Unknown, "the API server on %s has disabled metrics, and reports no deprecated API", s.Name).
				advise("make sure that --disabled-metrics does not contain apiserver_requested_deprecated_apis"))
		case usage.Uptime < u.MinUptime:
			found = append(found, finding(Unknown, "the API server on %s started %s ago, and has forgotten earlier calls", s.Name, explain.Age(usage.Uptime)).
				advise("check again in %s, or lower --min-api-uptime", explain.Age(u.MinUptime-usage.Uptime)))
		default:
			uptimes = append(uptimes, usage.Uptime)
		}
	}
	if len(found) > 0 {
		return found
	}
	return orPassed(nil, "no call of an API that %s removes, on %s in the last %s", minor(u.Target),
		explain.Plural(len(uptimes), "API server"), explain.Age(slices.Min(uptimes)))
}

func (u *upgrade) removedCalls() []Finding {
	servers := map[API][]string{}
	for _, s := range u.APIServers {
		for _, api := range s.Usage.Value.Deprecated {
			removal, planned := version.OfKubernetes(api.RemovedIn + ".0")
			if planned && !removal.HasNewerMinor(u.Target) && !slices.Contains(servers[api], s.Name) {
				servers[api] = append(servers[api], s.Name)
			}
		}
	}
	var out []Finding
	for _, api := range slices.SortedFunc(maps.Keys(servers), func(a, b API) int { return strings.Compare(a.Name, b.Name) }) {
		out = append(out, finding(Blocked, "a client has called %s, which Kubernetes %s removes (seen on %s)", api.Name, api.RemovedIn, some(servers[api])).
			advise("find the client in the audit log by the annotation k8s.io/removed-release, and update the client"))
	}
	return out
}

func minor(v version.Version) string { return fmt.Sprintf("%d.%d", v.Major, v.Minor) }
