package check

import (
	"slices"

	"github.com/drover-project/drover/internal/plugin/explain"
)

// budgets returns one finding for all pods with the same budgets and the same kind of drain.
func (u *upgrade) budgets() []Finding {
	if !u.Holds.Known {
		return unknown(u.Holds.Reason)
	}
	var kinds []Hold
	pods := map[Hold][]string{}
	for _, h := range u.Holds.Value {
		pod := h.Pod + " on Node " + h.Node
		h.Pod = ""
		h.Node = ""
		if !slices.Contains(kinds, h) {
			kinds = append(kinds, h)
		}
		pods[h] = append(pods[h], pod)
	}
	var found []Finding
	for _, h := range kinds {
		f := finding(Blocked, "namespace %s, pod %s: %s", h.Namespace, some(pods[h]), h.Why).advise("%s", h.Unblock)
		switch {
		case h.Limit > 0:
			f.Result = Warning
			f.Message += "; a drain ends after " + explain.Age(h.Limit) + " without the eviction"
		case h.Drain == DrainedIfReplaced:
			f.Result = Warning
			f.Message += "; the worker is drained only if it is not changed in place"
		case h.Drain == DrainUnknown:
			f.Result = Unknown
			f.Message += "; the steps of the server are unknown, and may include a drain"
		}
		found = append(found, f)
	}
	return orPassed(found, "no PodDisruptionBudget holds a pod that the upgrade evicts")
}
