// Package live shows the progress of a scenario on a terminal, as a table that is updated in place.
package live

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
	"unicode"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// View is a run at one moment.
type View struct {
	// Purpose describes the scenario, Stage is its current part, and Latest is the last line of its log.
	Purpose, Stage, Latest string
	// Log is the file with the full log, empty for none.
	Log     string
	Elapsed time.Duration
	Chart   timeline.Chart
}

// steps are the names of the phases in the table. With the name of a worker, a row must fit into 80 characters.
var steps = map[timeline.PhaseKind]string{
	timeline.Excluded: "leaving balancer", timeline.Hook: "drained", timeline.Removing: "removing member",
}

// Lines returns the view within a size: the stage, a row for each machine, and what machines wait for. In a small
// terminal, the texts around the table are left out first, and then rows.
func (v View) Lines(size Size) []string {
	stage := wrap(clock(v.Elapsed)+"  ", v.Stage, size.Width, 1)
	lines := slices.Concat(stage, paragraph(Table(v.Chart, size.Height-len(stage)-1)))
	var waits, log []string
	for _, row := range v.Chart.Rows {
		waits = append(waits, wrap(row.Machine+": ", waitsFor(row), size.Width, 2)...)
	}
	if v.Log != "" {
		log = wrap("Full log: ", v.Log, size.Width, 1)
	}
	for _, part := range [][]string{waits, slices.Concat(wrap("Latest: ", v.Latest, size.Width, 1), log)} {
		if more := slices.Concat(lines, paragraph(part)); len(more) <= size.Height {
			lines = more
		}
	}
	if more := slices.Concat(wrap("", v.Purpose, size.Width, 3), paragraph(lines)); v.Purpose != "" && len(more) <= size.Height {
		lines = more
	}
	lines = lines[:max(min(len(lines), size.Height), 0)]
	for i, line := range lines {
		lines[i] = Cut(line, size.Width)
	}
	return lines
}

// Table returns a header and a row for each machine, in about height lines. Machines that are gone are left out first.
func Table(chart timeline.Chart, height int) []string {
	rows, hidden := slices.Clone(chart.Rows), 0
	if len(rows) == 0 {
		return nil
	}
	for ; len(rows) > 0 && 1+len(rows)+min(hidden, 1) > height; hidden++ {
		i := slices.IndexFunc(rows, func(r timeline.Row) bool { return r.Gone })
		if i < 0 {
			i = len(rows) - 1
		}
		rows = slices.Delete(rows, i, i+1)
	}
	var b strings.Builder
	tw := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(tw, "MACHINE\tVERSION\tETCD\tSTEP\tFOR")
	for _, row := range rows {
		phase := row.Phases[len(row.Phases)-1]
		step, took := cmp.Or(steps[phase.Kind], string(phase.Kind)), clock(phase.To.Sub(phase.From))
		if row.Gone {
			step, took = "gone", "-"
		}
		_, _ = fmt.Fprintf(tw, "%s\t%s\t%s\t%s\t%s\n", row.Machine, row.Version, cmp.Or(row.Member, "-"), step, took)
	}
	_ = tw.Flush() // a strings.Builder takes everything
	if hidden > 0 {
		_, _ = fmt.Fprintf(&b, "and %d more\n", hidden)
	}
	return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
}

// waitsFor describes what ends the current phase of a machine, "" if the machine waits for nothing.
func waitsFor(row timeline.Row) string {
	switch phase := row.Phases[len(row.Phases)-1]; {
	case row.Gone || phase.Kind == timeline.Serving:
		return ""
	case phase.Kind == timeline.Provisioning:
		return "waits for its host to boot"
	case phase.Kind == timeline.Joining && row.Role == timeline.Worker:
		return "waits for its Node to be ready"
	case phase.Kind == timeline.Joining:
		return "waits for its Node to be ready and its etcd member to vote"
	case phase.Kind == timeline.Excluded:
		return "waits for the load balancer to send clients to other servers"
	case phase.Kind == timeline.Removing:
		return "waits for RKE2 to remove its etcd member"
	case phase.Kind == timeline.Deleting:
		return "waits for its host and Node to be deleted"
	default:
		// The message of a drain begins with a time, and then lists the pods.
		_, list, _ := strings.Cut(phase.Detail, "\n* ")
		return cmp.Or(list, phase.Detail)
	}
}

// paragraph puts an empty line before lines, if there are any.
func paragraph(lines []string) []string {
	if len(lines) == 0 {
		return nil
	}
	return append([]string{""}, lines...)
}

// wrap breaks a label and a text into at most some lines. The last line contains the rest, and may be too long. A text
// without words has no line. Control characters become spaces, because messages come from the cluster.
func wrap(label, text string, width, most int) (lines []string) {
	for i, word := range strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) }) {
		last := len(lines) - 1
		switch {
		case i == 0:
			lines = []string{label + word}
		case len(lines) < most && len([]rune(lines[last]+" "+word)) > width:
			lines = append(lines, strings.Repeat(" ", min(len(label), 2))+word)
		default:
			lines[last] += " " + word
		}
	}
	return lines
}

func clock(d time.Duration) string {
	return fmt.Sprintf("%d:%02d", int(d.Minutes()), int(d.Seconds())%60)
}

// Cut shortens a line to a width in characters, and replaces the rest by an ellipsis.
func Cut(line string, width int) string {
	if runes := []rune(line); len(runes) > width {
		return string(runes[:max(width-1, 0)]) + "…"
	}
	return line
}
