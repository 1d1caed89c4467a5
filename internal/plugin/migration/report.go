// Package migration finds what a migration from CAPRKE2 would lose, while CAPRKE2's CRDs are still installed. The
// package knows no field by name: it compares schemas, so that later releases of CAPRKE2 are covered too.
package migration

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/plugin/explain"
)

// Result is the severity of a finding.
type Result string

// The results.
const (
	// Passed means that nothing was found.
	Passed Result = "passed"
	// Warning does not stop the migration.
	Warning Result = "warning"
	// InProgress means that the migration has to wait.
	InProgress Result = "inProgress"
	// Unknown means that objects were not read.
	Unknown Result = "unknown"
	// Blocked means that the migration would lose a setting.
	Blocked Result = "blocked"
)

// severities lists the results from the best to the worst.
var severities = []Result{Passed, Warning, InProgress, Unknown, Blocked}

// Finding is one thing that the migration would change.
type Finding struct {
	Result Result `json:"result"`
	// Object is the kind, followed by the namespace and the name.
	Object string `json:"object"`
	// Field is the path of the field in the object. Empty if the finding is about the whole object.
	Field string `json:"field,omitempty"`
	// Loss is the name with which a user accepts the finding: a path without indexes and keys, or the name of a CRD.
	Loss    string `json:"loss,omitempty"`
	Message string `json:"message"`
}

// Report is the result of Check.
type Report struct {
	// Result is the worst result of the findings.
	Result   Result    `json:"result"`
	Findings []Finding `json:"findings"`
}

// newReport turns the accepted losses into warnings, and drops the findings that several API versions have in common.
func newReport(findings []Finding, accepted []string) Report {
	r := Report{Result: Passed, Findings: []Finding{}}
	seen := map[Finding]bool{}
	for _, f := range findings {
		if seen[f] {
			continue
		}
		seen[f] = true
		if f.Loss != "" && slices.Contains(accepted, f.Loss) {
			f.Result = Warning
		}
		if slices.Index(severities, f.Result) > slices.Index(severities, r.Result) {
			r.Result = f.Result
		}
		r.Findings = append(r.Findings, f)
	}
	return r
}

// Text returns the report for a terminal.
func (r Report) Text() string {
	var b strings.Builder
	var losses []string
	for _, f := range r.Findings {
		explain.WriteLine(&b, "%s: %s: %s", f.Result, strings.TrimSpace(f.Object+" "+f.Field), f.Message)
		if f.Result == Blocked && f.Loss != "" {
			losses = append(losses, f.Loss)
		}
	}
	switch r.Result {
	case Passed:
		explain.WriteLine(&b, "Drover's CRDs keep every field that is in use.")
	case Warning:
		explain.WriteLine(&b, "You can migrate. Read the warnings first.")
	default:
		explain.WriteLine(&b, "Do not replace the providers yet.")
	}
	slices.Sort(losses)
	if len(losses) > 0 {
		explain.WriteLine(&b, "Use a later release of Drover, or remove these settings from your manifests.")
		explain.WriteLine(&b, "To migrate without the settings, add: --accept-loss '%s'", strings.Join(slices.Compact(losses), ","))
	}
	return b.String()
}

func named(kind, namespace, name string) string {
	return fmt.Sprintf("%s %s", kind, strings.TrimPrefix(namespace+"/"+name, "/"))
}
