// Command causesdoc writes docs/reference/causes.md to its standard output.
package main

import (
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

func main() {
	if _, err := os.Stdout.WriteString(page()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func page() string {
	var b strings.Builder
	fmt.Fprintf(&b, head, words(verdict.StallAfter))
	for _, c := range causes() {
		writeCause(&b, c)
	}
	b.WriteString(retriesHead)
	for _, r := range retries() {
		fmt.Fprintf(&b, "| %s | %s | %s later |\n", r.what, r.needsOperator, words(r.grace))
	}
	fmt.Fprintf(&b, timers, words(verdict.StallAfter), words(model.FailureAfter))
	b.WriteString(remediesHead)
	for _, r := range remedies {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.name, r.advice)
	}
	b.WriteString(rulesHead)
	for _, r := range append(plan.Rules(), plan.Of(plan.OneServerLeavesAtATime)) {
		fmt.Fprintf(&b, "| [`%s`](../rules.md#%[1]s) | %s |\n", r.Name, link(verdict.Runbook(model.Wait{Rule: r.Name, Cause: model.CauseOverdue})))
	}
	return b.String()
}

func writeCause(b *strings.Builder, c cause) {
	fmt.Fprintf(b, "\n### %s\n\nDrover waits for %s.\n\n", c.name, c.waitsFor)
	fmt.Fprintf(b, "- Needs you: %s.\n", c.needsOperator)
	fmt.Fprintf(b, "- `Stalled`: %s.\n", stalls(c.name))
	if url := verdict.Runbook(model.Wait{Cause: c.name}); url == model.RunbookIndex {
		b.WriteString("- Runbook: [that of the rule](#runbooks-of-the-rules).\n")
	} else {
		fmt.Fprintf(b, "- Usual runbook: %s.\n", link(url))
	}
	if c.note != "" {
		fmt.Fprintf(b, "\n%s\n", c.note)
	}
}

func stalls(c model.WaitCause) string {
	grace, ever := verdict.Grace(c)
	switch {
	case c == model.CauseWork:
		return "as [`Overdue`](#overdue)"
	case c == model.CauseFailing:
		return "see [Retries](#retries); the reason is `" + report.StalledReason(c) + "`"
	case !ever:
		return "never"
	default:
		return fmt.Sprintf("%s later, with the reason `%s`", words(grace), report.StalledReason(c))
	}
}

// link returns a relative link to a runbook.
func link(url string) string {
	path := strings.TrimPrefix(url, model.Manual)
	return fmt.Sprintf("[%s](../%s)", strings.TrimPrefix(path, "operate/"), path)
}

func words(d time.Duration) string {
	switch {
	case d == time.Hour:
		return "an hour"
	case d%time.Hour == 0:
		return fmt.Sprintf("%.0f hours", d.Hours())
	default:
		return fmt.Sprintf("%g minutes", d.Minutes())
	}
}
