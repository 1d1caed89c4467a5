package compat

import (
	"fmt"
	"io"
	"path"
	"strings"
)

const (
	// width is the width of the table, and otherColumns the width of the columns between file and notes, in characters.
	width        = 150
	otherColumns = 39
	// longestName is the width of the file's column. Longer names have a separate line.
	longestName = 50
)

// printTable prints the rows and a summary, and reports whether all files work.
func printTable(out io.Writer, rows []row) bool {
	t := &table{out: out}
	for i := range rows {
		t.nameWidth = max(t.nameWidth, min(longestName, len(path.Base(rows[i].file))+2))
	}
	t.line("")
	t.cells("FILE", "ADMITTED", "RENDERED", "BOOTED", "TIME", "NOTES")
	folder := ""
	for i := range rows {
		if dir := path.Dir(rows[i].file); dir != folder {
			folder = dir
			t.line("%s/", folder)
		}
		t.row(&rows[i])
	}
	return t.sum(rows)
}

type table struct {
	out       io.Writer
	nameWidth int
}

func (t *table) line(format string, args ...any) { _, _ = fmt.Fprintf(t.out, format+"\n", args...) }

func (t *table) cells(file string, cells ...string) {
	line := fmt.Sprintf("%-*s", t.nameWidth, file)
	for i, width := range []int{8, 8, 6, 5, 0} {
		line += fmt.Sprintf("  %-*s", width, cells[i])
	}
	t.line("%s", strings.TrimRight(line, " "))
}

func (t *table) row(r *row) {
	name := "  " + path.Base(r.file)
	if len(name) > t.nameWidth {
		t.line("%s", name)
		name = ""
	}
	var notes []string
	for _, text := range r.faults {
		notes = append(notes, t.wrap("FAIL "+text)...)
	}
	for _, text := range r.notes {
		notes = append(notes, t.wrap(text)...)
	}
	admitted, rendered, booted, took := share(r.accepted, r.objects), share(r.rendered, r.controlPlanes), share(r.booted, r.controlPlanes),
		fmt.Sprintf("%.0f s", r.took.Seconds())
	if len(notes) == 0 {
		notes = []string{""}
	}
	t.cells(name, admitted, rendered, booted, took, notes[0])
	for _, more := range notes[1:] {
		t.cells("", "", "", "", "", more)
	}
}

func share(part, whole int) string {
	if whole == 0 {
		return "–"
	}
	return fmt.Sprintf("%d of %d", part, whole)
}

// wrap splits a note into lines. All lines except the first are indented.
func (t *table) wrap(text string) []string {
	columns := width - t.nameWidth - otherColumns
	var lines []string
	line := ""
	for _, word := range strings.Fields(text) {
		switch {
		case line == "":
			line = word
		case len([]rune(line))+1+len([]rune(word)) <= columns:
			line += " " + word
		default:
			lines = append(lines, line)
			line = "  " + word
		}
	}
	return append(lines, line)
}

// sum prints the summary, and reports whether all files work.
func (t *table) sum(rows []row) bool {
	total, failed := row{}, 0
	for i := range rows {
		r := &rows[i]
		if len(r.faults) > 0 {
			failed++
		}
		total.objects, total.accepted = total.objects+r.objects, total.accepted+r.accepted
		total.controlPlanes, total.rendered, total.booted = total.controlPlanes+r.controlPlanes, total.rendered+r.rendered, total.booted+r.booted
		total.machines, total.replaced = total.machines+r.machines, total.replaced+r.replaced
	}
	t.line("")
	t.line("ADMITTED  objects that were accepted as they stand. Where one was refused and it is clear what was meant, that was applied instead.")
	t.line("RENDERED  control planes whose first server got its bootstrap data.")
	t.line("BOOTED    first servers that booted from these data in a machine of the lab.")
	t.line("")
	t.line("%s, %d failed", count(len(rows), "file"), failed)
	t.line("%d of %d objects admitted; %d of %d control planes rendered, %d booted", total.accepted, total.objects, total.rendered, total.controlPlanes, total.booted)
	t.line("%d of %d Machines replaced when the files were applied again, also as %s", total.replaced, total.machines, oldVersion)
	return failed == 0
}

func count(n int, what string) string {
	if n != 1 {
		what += "s"
	}
	return fmt.Sprintf("%d %s", n, what)
}
