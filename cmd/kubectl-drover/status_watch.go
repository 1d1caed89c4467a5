package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/screen"
)

// statusWatch prints the Views of a watch.
type statusWatch struct {
	*statusPrinter
	started bool
	last    fleet.View
	// lostAt is when the connection was lost.
	lostAt time.Time
	// screen is what the terminal shows, and gone are the names of the clusters that were deleted last.
	screen string
	gone   []string
}

// follow prints changes until the context ends, and returns the outcome of the last View.
func (p *statusPrinter) follow(ctx context.Context, source *fleet.Source) error {
	w := &statusWatch{statusPrinter: p}
	if err := source.Watch(ctx, func(v fleet.View) error { return w.show(v, time.Now()) }); err != nil {
		return err
	}
	switch {
	case !w.started:
		return errors.New("interrupted before the management cluster has responded")
	case w.last.Disconnected != nil:
		return w.last.Disconnected
	case p.filter.Name != "" && len(w.last.Clusters) == 0:
		return fmt.Errorf("found %s", nothing(p.filter))
	default:
		return fleetOutcome(w.last.Clusters)
	}
}

func (w *statusWatch) show(v fleet.View, now time.Time) error {
	defer func() {
		w.started = true
		w.last = v
	}()
	if w.last.Disconnected == nil {
		w.lostAt = now
	}
	switch columns, rows := w.size(); {
	case columns > 0 && w.output.format != "json":
		return w.redraw(v, now, columns, rows)
	case !w.started:
		if err := w.all(v.Clusters, now); err != nil || v.Disconnected == nil {
			return err
		}
		w.last.Clusters = v.Clusters
	}
	return w.printChanges(v, now)
}

// changes returns the clusters whose output differs from the last View, apart from ages.
func (w *statusWatch) changes(v fleet.View, now time.Time) (changed, deleted []fleet.Cluster) {
	before := map[string]fleet.Cluster{}
	for _, c := range w.last.Clusters {
		before[c.Key()] = c
	}
	changed = []fleet.Cluster{}
	for _, c := range v.Clusters {
		if old, ok := before[c.Key()]; !ok || !w.same(old, c, now) {
			changed = append(changed, c)
		}
		delete(before, c.Key())
	}
	return changed, slices.SortedFunc(maps.Values(before), fleet.Compare)
}

func (w *statusWatch) same(a, b fleet.Cluster, now time.Time) bool {
	if reflect.DeepEqual(a, b) {
		return true
	}
	if w.output.format != "json" {
		return w.table.Same(a, b, now)
	}
	first, _ := json.Marshal(a)
	second, _ := json.Marshal(b)
	return slices.Equal(first, second)
}

// printChanges prints what has changed since the last View.
func (w *statusWatch) printChanges(v fleet.View, now time.Time) error {
	result := overview{Summary: fleet.Summarize(v.Clusters)}
	result.Clusters, result.Deleted = w.changes(v, now)
	if v.Disconnected != nil {
		result.Disconnected = v.Disconnected.Error()
	}
	switch {
	case v.Disconnected != nil && w.last.Disconnected == nil:
		result.lines = w.disconnected(v)
	case v.Disconnected == nil && w.last.Disconnected != nil:
		result.lines = []string{"Connected again at " + now.Format(time.TimeOnly) + "."}
	}
	rows := slices.Clone(result.Clusters)
	for _, c := range result.Deleted {
		rows = append(rows, fleet.Cluster{Namespace: c.Namespace, Name: c.Name, ControlPlane: c.ControlPlane, State: "gone", Message: w.whyGone()})
	}
	if len(rows) > 0 {
		first := w.table.IsNew()
		lines := w.table.Lines(rows, now, 0)
		if !first {
			lines = lines[1:]
		}
		result.lines = append(result.lines, lines...)
	}
	if len(result.lines) == 0 {
		return nil
	}
	return w.output.write(w.out, result)
}

func (w *statusWatch) whyGone() string {
	if w.filter.Selector == "" {
		return "deleted"
	}
	return "deleted, or no longer selected"
}

func (w *statusWatch) disconnected(v fleet.View) []string {
	head := "DISCONNECTED since " + w.lostAt.Format(time.TimeOnly) + ": the lines may be outdated. Trying again."
	return append([]string{head}, strings.Split(v.Disconnected.Error(), "\n")...)
}

// mostGone is the number of deleted clusters that a terminal names.
const mostGone = 5

// fitting returns the table of the first clusters that fit into a number of rows below the heading, and their number.
func (w *statusWatch) fitting(clusters []fleet.Cluster, now time.Time, columns, room int) ([]string, int) {
	for n := max(0, min(room, len(clusters))); ; n-- {
		table := fleet.Table{Namespaces: w.table.Namespaces, Wide: w.table.Wide}
		if lines := table.Lines(clusters[:n], now, columns); n == 0 || len(lines)-1 <= room {
			return lines, n
		}
	}
}

// redraw replaces the content of a terminal. The content never scrolls, so the most urgent clusters stay visible.
func (w *statusWatch) redraw(v fleet.View, now time.Time, columns, rows int) error {
	_, deleted := w.changes(v, now)
	for _, c := range deleted {
		w.gone = slices.Insert(w.gone[:min(len(w.gone), mostGone-1)], 0, c.Namespace+"/"+c.Name+" at "+now.Format(time.TimeOnly))
	}
	var lines []string
	if v.Disconnected != nil {
		lines = w.disconnected(v)
	}
	foot := []string{"", fleet.Summarize(v.Clusters).Text()}
	if len(w.gone) > 0 {
		foot = append(foot, "Gone ("+w.whyGone()+"): "+strings.Join(w.gone, ", "))
	}
	// The heading and the cursor need a row each.
	table, shown := w.fitting(v.Clusters, now, columns, rows-len(lines)-len(foot)-2)
	if shown < len(v.Clusters) {
		foot[0] = fmt.Sprintf("… and %d more", len(v.Clusters)-shown)
	}
	if len(v.Clusters) == 0 {
		table = []string{"Found " + nothing(w.filter) + "."}
	}
	lines = append(lines, table...)
	lines = append(lines, foot...)
	// Up to the left corner. Each line is cleared just before it is written, so that the screen does not flicker.
	content := "\x1b[H"
	for _, text := range lines[:min(len(lines), max(1, rows-1))] {
		content += "\x1b[2K" + screen.Cut(text, columns) + "\n"
	}
	content += "\x1b[J"
	if content == w.screen {
		return nil
	}
	w.screen = content
	_, err := io.WriteString(w.out, content)
	return err
}
