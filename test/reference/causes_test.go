package reference

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

func causesPage() string {
	var b strings.Builder
	fmt.Fprintf(&b, causesHead, inWords(verdict.StallAfter))
	for _, c := range causes() {
		writeCause(&b, c)
	}
	b.WriteString(retriesHead)
	for _, r := range retries() {
		fmt.Fprintf(&b, "| %s | %s | %s later |\n", r.what, r.needsOperator, inWords(r.grace))
	}
	fmt.Fprintf(&b, timers, inWords(verdict.StallAfter), inWords(model.FailureAfter))
	b.WriteString(remediesHead)
	for _, r := range remedies {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.name, r.advice)
	}
	b.WriteString(runbooksHead)
	for _, r := range append(plan.Rules(), plan.Of(plan.OneServerLeavesAtATime)) {
		fmt.Fprintf(&b, "| [`%s`](../rules.md#%[1]s) | %s |\n", r.Name, runbookLink(verdict.Runbook(model.Wait{Rule: r.Name, Cause: model.CauseOverdue})))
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
		fmt.Fprintf(b, "- Usual runbook: %s.\n", runbookLink(url))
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
		return fmt.Sprintf("%s later, with the reason `%s`", inWords(grace), report.StalledReason(c))
	}
}

// runbookLink returns a relative link to a runbook.
func runbookLink(url string) string {
	path := strings.TrimPrefix(url, model.Manual)
	return fmt.Sprintf("[%s](../%s)", strings.TrimPrefix(path, "operate/"), path)
}

func inWords(d time.Duration) string {
	switch {
	case d == time.Hour:
		return "an hour"
	case d%time.Hour == 0:
		return fmt.Sprintf("%.0f hours", d.Hours())
	default:
		return fmt.Sprintf("%g minutes", d.Minutes())
	}
}

// valuesOf returns the values of all constants of a type of the model.
func valuesOf(g Gomega, kind string) []string {
	files, err := filepath.Glob(root + "/internal/model/*.go")
	g.Expect(err).NotTo(HaveOccurred())
	var out []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		g.Expect(err).NotTo(HaveOccurred())
		for _, value := range regexp.MustCompile(kind+` = "(\w+)"`).FindAllSubmatch(source, -1) {
			out = append(out, string(value[1]))
		}
	}
	return out
}

func TestEveryCauseHasADescriptionAndARunbook(t *testing.T) {
	g := NewWithT(t)
	var described []string
	var leftToTheRule []model.WaitCause
	for _, c := range causes() {
		g.Expect([]string{c.waitsFor, c.needsOperator}).NotTo(ContainElement(""), string(c.name))
		described = append(described, string(c.name))
		if verdict.Runbook(model.Wait{Cause: c.name}) == model.RunbookIndex {
			leftToTheRule = append(leftToTheRule, c.name)
		}
	}
	g.Expect(described).To(ConsistOf(valuesOf(g, "WaitCause")))
	g.Expect(leftToTheRule).To(ConsistOf(model.CauseWork, model.CauseConfirmation, model.CauseOverdue, model.CauseFailed))
}

func TestEveryRemedyHasADescription(t *testing.T) {
	g := NewWithT(t)
	var described []string
	for _, r := range remedies {
		g.Expect(r.advice).NotTo(BeEmpty(), string(r.name))
		described = append(described, string(r.name))
	}
	g.Expect(described).To(ConsistOf(valuesOf(g, "WaitRemedy")))
}
