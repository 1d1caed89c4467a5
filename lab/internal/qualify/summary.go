package qualify

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
)

// Of returns the part of a result that is about some checks. A pass with other files of the user does not count.
func (r *Result) Of(checks []Check) *Result { return r.part(checks, (*Record).IsDone) }

// part returns the records of some checks. A check whose pass does not count has not run.
func (r *Result) part(checks []Check, counts func(*Record, Check) bool) *Result {
	part := &Result{Product: r.Product, Commit: r.Commit, Inputs: r.Inputs}
	for _, c := range checks {
		record := r.Record(c.Name)
		if record.Outcome() != NotRun && record.last().Passed && !counts(record, c) {
			record = &Record{Name: c.Name, Lacks: c.Lacks, Skipped: record.Skipped}
		}
		part.Records = append(part.Records, record)
	}
	return part
}

// Having returns the records with one of these outcomes.
func (r *Result) Having(outcomes ...Outcome) []*Record {
	return slices.DeleteFunc(slices.Clone(r.Records), func(record *Record) bool { return !slices.Contains(outcomes, record.Outcome()) })
}

// Totals returns the number of checks with each outcome, as text.
func (r *Result) Totals() string {
	var parts []string
	for _, o := range []Outcome{Passed, Flaky, Failed, NotRun} {
		parts = append(parts, fmt.Sprintf("%d %s", len(r.Having(o)), o))
	}
	return strings.Join(parts, ", ")
}

// IsPending reports whether a check could run, and has not had its turn.
func (r *Record) IsPending() bool {
	return r.Outcome() == NotRun && len(r.Lacks) == 0 && len(r.Skipped) == 0
}

// Why explains an outcome other than a pass.
func (r *Record) Why() string {
	switch {
	case r.Outcome() == Passed:
		return ""
	case r.Outcome() != NotRun:
		return r.causes()
	case len(r.Lacks) > 0:
		return "Needs " + strings.Join(r.Lacks, ", ") + "."
	case len(r.Skipped) > 0:
		return "Passed only in part: " + strings.Join(r.Skipped, "; ") + "."
	case len(r.Attempts) > 0:
		return "An input has changed since the last pass."
	}
	return "No run has come this far with the present product."
}

// LacksCause reports whether a failure has no cause. The cause of one failure does not explain the next.
func (r *Record) LacksCause() bool {
	return slices.ContainsFunc(r.Attempts, func(a Attempt) bool { return !a.Passed && a.Cause == "" })
}

func (r *Record) causes() string {
	var causes []string
	for _, a := range r.Attempts {
		if !a.Passed && a.Cause != "" && !slices.Contains(causes, a.Cause) {
			causes = append(causes, a.Cause)
		}
	}
	if len(causes) == 0 {
		return "The cause is not known."
	}
	if r.LacksCause() {
		causes = append(causes, "The cause of another failure is not known.")
	}
	return strings.Join(causes, " ")
}

// Table prints one row for each record.
func Table(out io.Writer, records []*Record) {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for _, r := range records {
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\n", r.Name, r.Outcome(), r.Why())
	}
	_ = w.Flush()
}
