package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"

	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/operate"
	"github.com/drover-project/drover/internal/plugin/screen"
	"github.com/drover-project/drover/internal/version"
)

// view shows an upgrade: on a terminal as one table that is redrawn, and otherwise as a line for each change.
type view struct {
	console *operate.Console
	target  version.Version
	began   time.Time
	// shown are the last cells by the name of their row, and since is when these cells appeared.
	shown map[string]string
	since map[string]time.Time
}

func newView(console *operate.Console, target version.Version) *view {
	return &view{console: console, target: target, began: time.Now(), shown: map[string]string{}, since: map[string]time.Time{}}
}

// frame is what a view shows at one moment.
type frame struct {
	headline string
	heading  []string
	rows     []row
	// foot are whole messages.
	foot []string
}

type row struct {
	// cells begin with a unique name.
	cells   []string
	message string
	// isActive is true while something happens.
	isActive bool
}

// show prints the progress. failure is the error of the last round, nil for none.
func (v *view) show(all []progress, failure error) {
	var f frame
	switch len(all) {
	case 0:
	case 1:
		f = v.ofOne(all[0])
	default:
		f = v.ofMany(all)
	}
	if failure != nil {
		f.headline = "The management cluster does not respond as expected. Trying again."
		f.foot = []string{failure.Error()}
	}
	if v.console.IsLive() {
		v.draw(f)
	} else {
		v.log(f)
	}
}

func (v *view) ofOne(p progress) frame {
	f := frame{headline: p.problem, heading: []string{"MACHINE", "ROLE", "VERSION", "STEP"}, foot: []string{p.message}}
	for _, text := range p.help {
		if text != "" {
			f.foot = append(f.foot, "  "+text)
		}
	}
	switch p.stage {
	case done:
		f.headline = fmt.Sprintf("The upgrade to %s is complete.", v.target)
		if len(p.leftOut) > 0 {
			f.headline = fmt.Sprintf("The upgrade to %s is complete, except for %s.", v.target, explain.Plural(len(p.leftOut), "worker group"))
		}
		if p.goesBack {
			f.headline = fmt.Sprintf("The servers are back at %s.", v.target)
		}
	case upgradingServers, upgradingWorkers:
		f.headline = fmt.Sprintf("Upgrading the %s. Nothing needs you.", p.stage)
		if p.goesBack && p.stage == upgradingServers {
			f.headline = "Taking the servers back. Nothing needs you."
		}
	case needsOperator:
		// In a terminal, the command keeps watching, and so does not reach the lines at its end.
		if command := p.wayBack(v.console); command != "" && v.console.IsLive() {
			f.foot = append(f.foot, wayBackHeading, "  "+command)
		}
	default:
	}
	role := func(m clusterv1.Machine) string {
		if util.IsControlPlaneMachine(&m) {
			return "server"
		}
		return "worker"
	}
	for _, m := range slices.SortedFunc(slices.Values(p.machines), func(a, b clusterv1.Machine) int {
		return cmp.Or(cmp.Compare(role(a), role(b)), a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	}) {
		step := stepOf(&m, v.target)
		isActive := step != stepWaiting && step != stepDone
		if step == stepWaiting && slices.ContainsFunc(p.leftOut, func(g *workers.Group) bool { return g.Has(&m) }) {
			step = "left out"
		}
		f.rows = append(f.rows, row{cells: []string{m.Name, role(m), cmp.Or(fleet.ShortVersion(m.Spec.Version), "-"), step}, isActive: isActive})
	}
	return f
}

func (v *view) ofMany(all []progress) frame {
	f := frame{heading: []string{"CLUSTER", "STAGE", "SERVERS"}}
	numbers := map[stage]int{}
	for _, p := range all {
		numbers[p.stage]++
		servers := "-"
		if p.plane != nil {
			servers = fmt.Sprintf("%d/%d", serversWith(p, v.target), p.plane.Spec.ReplicasOrDefault())
		}
		f.rows = append(f.rows, row{cells: []string{p.key.String(), p.stage.String(), servers}, message: cmp.Or(p.message, p.problem), isActive: p.stage != done})
	}
	end := "Nothing needs you."
	if n := numbers[stopped] + numbers[needsOperator]; n > 0 {
		end = fmt.Sprintf("Needs you: %s (!).", explain.Plural(n, "cluster"))
	}
	canGoBack := func(p progress) bool { return p.stage == needsOperator && p.wayBack(v.console) != "" }
	if v.console.IsLive() && slices.ContainsFunc(all, canGoBack) {
		f.foot = []string{"Ctrl-C prints the command that takes each cluster back."}
	}
	f.headline = fmt.Sprintf("%d of %d clusters have %s. %s", numbers[done], len(all), v.target, end)
	return f
}

// serversWith counts the servers with a version.
func serversWith(p progress, target version.Version) int32 {
	if p.plane.Spec.Version != target.String() {
		return 0
	}
	return fleet.ClusterOf(p.plane).Replicas.Updated()
}

// note reports whether the text of a name differs from the last one.
func (v *view) note(name, text string) bool {
	if last, seen := v.shown[name]; seen && last == text {
		return false
	}
	v.shown[name], v.since[name] = text, time.Now()
	return true
}

// log prints what has changed. The names of the headline and the foot are no names of objects.
func (v *view) log(f frame) {
	write := func(name, text string) {
		if v.note(name, text) && strings.TrimSpace(text) != "" {
			v.console.Line("%7s  %s", time.Since(v.began).Round(time.Second), text)
		}
	}
	for _, r := range f.rows {
		write(r.cells[0], strings.TrimSpace(strings.Join(r.cells, " ")+" "+r.message))
	}
	write("the headline", f.headline)
	write("the foot", screen.Wrap("", strings.Join(f.foot, " "), 0)[0])
}

// draw replaces the last frame. The frame never scrolls, so the rows in which nothing happens go first.
func (v *view) draw(f frame) {
	width, height := v.console.Size()
	var foot []string
	for _, text := range f.foot {
		if text != "" {
			foot = append(foot, strings.Split(strings.TrimSuffix(screen.Fit(explain.Printable(text)+"\n", width), "\n"), "\n")...)
		}
	}
	for _, r := range f.rows {
		v.note(r.cells[0], strings.Join(r.cells, " "))
	}
	// The headline, the heading, two empty lines and the cursor need a row each.
	room, rows := height-len(foot)-5, slices.Clone(f.rows)
	table := v.table(f.heading, rows, width)
	for len(rows) > 0 && len(table) > room {
		rows = withoutLeastUrgent(rows, max(1, len(rows)-room))
		table = append(v.table(f.heading, rows, width), fmt.Sprintf("… and %d more", len(f.rows)-len(rows)))
	}
	lines := append([]string{f.headline, ""}, table...)
	if len(foot) > 0 {
		lines = append(append(lines, ""), foot...)
	}
	v.console.Redraw(lines)
}

func withoutLeastUrgent(rows []row, n int) []row {
	for _, isActive := range []bool{false, true} {
		for i := len(rows) - 1; i >= 0 && n > 0; i-- {
			if rows[i].isActive == isActive {
				rows = slices.Delete(rows, i, i+1)
				n--
			}
		}
	}
	return rows
}

// table returns the lines of the rows, with the time for which each active row has been as it is.
func (v *view) table(heading []string, rows []row, width int) []string {
	if len(rows) == 0 {
		return nil
	}
	all := []row{{cells: append(slices.Clone(heading), "FOR")}}
	for _, r := range rows {
		age := ""
		if r.isActive {
			age = explain.Age(time.Since(v.since[r.cells[0]]))
		}
		all = append(all, row{cells: append(slices.Clone(r.cells), age), message: r.message})
	}
	widths, total := make([]int, len(all[0].cells)), 0
	for i := range widths {
		for _, r := range all {
			widths[i] = max(widths[i], screen.Width(r.cells[i]))
		}
		total += widths[i] + len(gap)
	}
	widths[0] = max(leastName, widths[0]-max(0, total-width))
	var lines []string
	for _, r := range all {
		text := ""
		for i, cell := range r.cells {
			text += fmt.Sprintf("%-*s%s", widths[i], screen.CutMiddle(cell, widths[i]), gap)
		}
		lines = append(lines, screen.WithMessage(text, r.message, width)...)
	}
	return lines
}

const (
	gap       = "  "
	leastName = 12
)
