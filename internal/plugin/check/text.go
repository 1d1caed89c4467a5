package check

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/plugin/explain"
)

const (
	// maxNamed is the number of objects that a message names.
	maxNamed = 3
	// maxShown is the number of findings of one check that a table shows.
	maxShown = 10
)

// some returns the first names of a list, and the number of the others.
func some(names []string) string {
	if len(names) <= maxNamed {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d more", strings.Join(names[:maxNamed], ", "), len(names)-maxNamed)
}

// label returns the Result for a table. Capitals mark the results that fail a pipeline.
func (r Result) label() string {
	if r == Blocked || r == Unknown {
		return strings.ToUpper(string(r))
	}
	return string(r)
}

// writeRow writes the columns CHECK, RESULT and MESSAGE after a prefix.
func writeRow(b *strings.Builder, prefix string, name Name, result, message string) {
	explain.WriteLine(b, "%s%-*s  %-*s  %s", prefix, len(RemovedFlags), name, len(Blocked), result, message)
}

func (c Check) write(b *strings.Builder, prefix string) {
	for i, f := range c.Findings {
		if i == maxShown {
			writeRow(b, prefix, c.Name, f.Result.label(), fmt.Sprintf("%d more: use -o json", len(c.Findings)-i))
			return
		}
		writeRow(b, prefix, c.Name, f.Result.label(), f.Message)
		if f.Advice != "" {
			writeRow(b, strings.Repeat(" ", len(prefix)), "", "", "Advice: "+f.Advice)
		}
	}
}

// repeats reports whether a check is unknown only for a reason that an earlier check has, such as an unreachable cluster.
func (c Check) repeats(earlier Check) bool {
	return c.Result == Unknown && len(c.Findings) == 1 && slices.Contains(earlier.Findings, c.Findings[0])
}

// Rows returns a table with all checks.
func Rows(checks []Check) string {
	var b strings.Builder
	writeRow(&b, "", "CHECK", "RESULT", "MESSAGE")
	for i, c := range checks {
		if first := slices.IndexFunc(checks[:i], c.repeats); first >= 0 {
			c.Findings = unknown("as for " + string(checks[first].Name))
		}
		c.write(&b, "")
	}
	return b.String()
}

// Text returns the result and a table with all checks for each cluster.
func (r Report) Text() string {
	var b strings.Builder
	for _, cluster := range r.Clusters {
		explain.WriteLine(&b, "Result: %s. Checks: %s.", cluster.Result.label(), cluster.Count())
		explain.WriteLine(&b, "Upgrade of cluster %s to %s", cluster.Key(), r.Version)
		b.WriteString("\n" + Rows(cluster.Checks))
		explain.WriteDenied(&b, cluster.Denied)
	}
	return b.String()
}

// Count returns the number of checks with each result, the worst first.
func (c Cluster) Count() string {
	var outcomes []Result
	for _, one := range c.Checks {
		outcomes = append(outcomes, one.Result)
	}
	return count(outcomes)
}

// Findings returns the rows of the checks that have found something, and the missing permissions.
func (c Cluster) Findings() string {
	var b strings.Builder
	c.writeFindings(&b, "  ")
	explain.WriteDenied(&b, c.Denied)
	return b.String()
}

func (c Cluster) writeFindings(b *strings.Builder, prefix string) {
	for i, one := range c.Checks {
		if one.Result == Passed || one.Result == Skipped || slices.ContainsFunc(c.Checks[:i], one.repeats) {
			continue
		}
		one.write(b, prefix)
		var also []string
		for _, later := range c.Checks[i+1:] {
			if later.repeats(one) {
				also = append(also, string(later.Name))
			}
		}
		if len(also) > 0 {
			writeRow(b, strings.Repeat(" ", len(prefix)), "", "", "Also unknown: "+strings.Join(also, ", "))
		}
	}
}

// count returns the number of each result, the worst first.
func count(all []Result) string {
	numbers := map[Result]int{}
	for _, r := range all {
		numbers[r]++
	}
	var parts []string
	for _, r := range slices.Backward(results) {
		if numbers[r] > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", numbers[r], r))
		}
	}
	return strings.Join(parts, ", ")
}

// Table is the table for many clusters, which is printed cluster by cluster.
type Table struct {
	// Width is the length of the longest Key of a Cluster.
	Width int
}

func (t Table) cell(text string) string {
	return fmt.Sprintf("%-*s  ", max(t.Width, len("CLUSTER")), text)
}

// Header returns the first line.
func (t Table) Header() string {
	var b strings.Builder
	writeRow(&b, t.cell("CLUSTER"), "CHECK", "RESULT", "MESSAGE")
	return b.String()
}

// Rows returns the checks of a cluster that have found something, or one line if there is none.
func (t Table) Rows(cluster Cluster) string {
	var b strings.Builder
	cluster.writeFindings(&b, t.cell(cluster.Key()))
	if b.Len() == 0 {
		writeRow(&b, t.cell(cluster.Key()), "all", cluster.Result.label(), cluster.Count())
	}
	return b.String()
}

// Footer returns the missing permissions and the summary.
func (t Table) Footer(r Report) string {
	var b strings.Builder
	b.WriteString("\n")
	var outcomes []Result
	for _, c := range r.Clusters {
		outcomes = append(outcomes, c.Result)
	}
	// The names of Secrets differ for each cluster, so one cluster stands for all.
	if i := slices.IndexFunc(r.Clusters, func(c Cluster) bool { return len(c.Denied) > 0 }); i >= 0 {
		explain.WriteLine(&b, "Missing permissions for cluster %s; -o json lists those for all clusters:", r.Clusters[i].Key())
		explain.WriteDenied(&b, r.Clusters[i].Denied)
	}
	explain.WriteLine(&b, "Result for %s: %s. Clusters: %s.", r.Version, r.Result.label(), count(outcomes))
	return b.String()
}
