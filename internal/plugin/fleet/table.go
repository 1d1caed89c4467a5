package fleet

import (
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/plugin/screen"
)

// Table formats clusters as lines. A column never becomes narrower, so that later lines match the first heading.
type Table struct {
	// Namespaces adds the namespace, and Wide adds details.
	Namespaces, Wide bool

	widths map[string]int
	// hasWaves and hasFleets are decided with the first heading.
	hasWaves, hasFleets bool
}

const (
	gap = "  "
	// The narrowest useful cells.
	leastMessage, leastName = len(noBackup), 16
)

// IsNew reports whether the Table has not returned a heading yet.
func (t *Table) IsNew() bool { return t.widths == nil }

// Lines returns the heading, and a line for each cluster. With a limit above 0, no line is longer.
func (t *Table) Lines(clusters []Cluster, now time.Time, limit int) []string {
	if t.IsNew() {
		t.hasWaves = slices.ContainsFunc(clusters, func(c Cluster) bool { return c.Wave != nil })
		// A fleet of one namespace adds nothing to the column of the namespace.
		t.hasFleets = slices.ContainsFunc(clusters, func(c Cluster) bool { return c.Fleet != "" && !strings.Contains(c.Fleet, "/") })
	}
	rows := []map[string]string{{}}
	columns := t.columns()
	for _, column := range columns {
		rows[0][column] = column
	}
	for _, c := range clusters {
		rows = append(rows, t.cells(c, now))
	}
	if t.widths == nil {
		t.widths = map[string]int{}
	}
	for _, row := range rows {
		for _, column := range columns {
			t.widths[column] = max(t.widths[column], screen.Width(row[column]))
		}
	}
	columns, widths := t.fit(columns, limit)
	lines := make([]string, 0, len(rows))
	for _, row := range rows {
		var b strings.Builder
		for _, column := range columns[:len(columns)-1] {
			cell := screen.CutMiddle(row[column], widths[column])
			b.WriteString(cell + strings.Repeat(" ", widths[column]-screen.Width(cell)) + gap)
		}
		lines = append(lines, screen.WithMessage(b.String(), row[colMessage], limit)...)
	}
	return lines
}

// fit makes room for the message: first in long names, and then by leaving out columns.
func (t *Table) fit(columns []string, limit int) ([]string, map[string]int) {
	widths, excess := map[string]int{}, min(t.widths[colMessage], leastMessage)-limit
	for _, column := range columns[:len(columns)-1] {
		widths[column] = t.widths[column]
		excess += widths[column] + len(gap)
	}
	if limit <= 0 {
		return columns, widths
	}
	shorten := func(column string, least int) {
		by := max(0, min(excess, widths[column]-least))
		widths[column] -= by
		excess -= by
	}
	shorten(colNamespace, leastName)
	shorten(colName, leastName+len("-0000"))
	for _, column := range []string{colRule, colControlPlane, colSlot, colReady, colCert, colSnapshot, colTolerance, colWorkers, colVersion, colSince, colFleet, colWave} {
		if i := slices.Index(columns, column); i >= 0 && excess > 0 {
			columns = slices.Delete(columns, i, i+1)
			excess = excess - widths[column] - len(gap)
		}
	}
	return columns, widths
}
