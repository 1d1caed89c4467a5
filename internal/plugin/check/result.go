package check

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// Result is the outcome of a finding. A check, a cluster and a report have the worst Result of their parts.
type Result string

// The results.
const (
	// Skipped means that the user has left the check out, or that the check does not apply.
	Skipped Result = "skipped"
	// Passed means that everything was read, and nothing was found.
	Passed Result = "passed"
	// Warning is a risk that does not stop the upgrade.
	Warning Result = "warning"
	// Unknown means that something could not be read or is not known, and may stop the upgrade.
	Unknown Result = "unknown"
	// Blocked means that the upgrade would be refused, would not end, or would break something.
	Blocked Result = "blocked"
)

// results are sorted from the best to the worst.
var results = []Result{Skipped, Passed, Warning, Unknown, Blocked}

func (r Result) weight() int { return slices.Index(results, r) }

// Worse returns the worse of two results.
func Worse(a, b Result) Result {
	if b.weight() > a.weight() {
		return b
	}
	return a
}

// Finding is one statement of a check.
type Finding struct {
	Result  Result `json:"result"`
	Message string `json:"message"`
	// Advice is what the user can do.
	Advice string `json:"advice,omitzero"`
}

func finding(r Result, format string, args ...any) Finding {
	return Finding{Result: r, Message: fmt.Sprintf(format, args...)}
}

func (f Finding) advise(format string, args ...any) Finding {
	f.Advice = fmt.Sprintf(format, args...)
	return f
}

func unknown(reason string) []Finding { return []Finding{{Result: Unknown, Message: reason}} }

// orPassed returns the findings, or else a pass that states what was examined.
func orPassed(found []Finding, format string, args ...any) []Finding {
	if len(found) > 0 {
		return found
	}
	return []Finding{finding(Passed, format, args...)}
}

// ofWait returns the finding for a wait of the planner.
func ofWait(w model.Wait) Finding {
	out := Finding{Result: Blocked, Message: w.Message}
	if len(w.Blockers) > 0 {
		out.Advice = w.Blockers[0].Unblock
	}
	return out
}

// Check is the outcome of one check.
type Check struct {
	Name   Name   `json:"name"`
	Result Result `json:"result"`
	// Findings is never empty. The worst finding comes first.
	Findings []Finding `json:"findings"`
}

// NewCheck returns the Check with at least one finding.
func NewCheck(name Name, findings []Finding) Check {
	slices.SortStableFunc(findings, func(a, b Finding) int { return b.Result.weight() - a.Result.weight() })
	return Check{Name: name, Result: findings[0].Result, Findings: findings}
}

// Cluster is the outcome of all checks for one cluster.
type Cluster struct {
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// From is the lowest version of a server, empty if unknown.
	From string `json:"from,omitzero"`
	// GoesBack is true if the servers run the version, which ends an upgrade to a later one.
	GoesBack bool             `json:"goesBack,omitzero"`
	Result   Result           `json:"result"`
	Checks   []Check          `json:"checks"`
	Denied   []explain.Denied `json:"denied,omitzero"`
}

// Key returns namespace/name.
func (c Cluster) Key() string { return c.Namespace + "/" + c.Name }

// Report is the outcome for one or more clusters.
type Report struct {
	// Version is the release after the upgrade.
	Version string `json:"version"`
	Result  Result `json:"result"`
	// Clusters are sorted by namespace and name.
	Clusters []Cluster `json:"clusters"`
}

// NewReport returns the Report about clusters.
func NewReport(o Options, clusters []Cluster) Report {
	out := Report{Version: o.Target.String(), Clusters: slices.SortedFunc(slices.Values(clusters), func(a, b Cluster) int {
		return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
	})}
	for _, c := range clusters {
		out.Result = Worse(out.Result, c.Result)
	}
	return out
}

// Warns reports whether any finding is a warning.
func (r Report) Warns() bool {
	for _, cluster := range r.Clusters {
		for _, c := range cluster.Checks {
			if slices.ContainsFunc(c.Findings, func(f Finding) bool { return f.Result == Warning }) {
				return true
			}
		}
	}
	return false
}
