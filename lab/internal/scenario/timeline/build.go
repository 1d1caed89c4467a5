package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Build converts events to a chart that ends at end. The events may be in any order. Each name in clients gets a row,
// even without a gap.
func Build(events []Event, end time.Time, clients ...string) Chart {
	events = Dated(events)
	b := &builder{machineOf: map[string]string{}, rows: map[string]*building{}, chart: Chart{End: end}}
	for _, name := range clients {
		b.chart.Clients = append(b.chart.Clients, Client{Name: name})
	}
	for machine, node := range NodesOf(events) {
		b.machineOf[node] = machine
	}
	for _, e := range events {
		if e.Kind != LeaseRenewed && (b.chart.Start.IsZero() || e.At.Before(b.chart.Start)) {
			b.chart.Start = e.At
		}
		b.take(e)
	}
	for _, name := range b.order {
		r := b.rows[name]
		if !r.row.Gone {
			r.close(end)
		}
		b.chart.Rows = append(b.chart.Rows, r.row)
	}
	return b.chart
}

type builder struct {
	chart     Chart
	machineOf map[string]string
	rows      map[string]*building
	order     []string
}

// building is a row whose last phase is still open.
type building struct {
	row       Row
	open      Phase
	voter     bool
	nodeReady bool
}

func (b *builder) rowOf(e Event) *building {
	// A member joins before its Machine names the Node. Most Nodes have the name of their Machine.
	return b.rows[cmp.Or(e.Machine, b.machineOf[e.Node], e.Node)]
}

// followMember updates the states of the etcd members with an event of a row.
func (b *builder) followMember(row *Row, e Event) {
	const leader = "leader"
	switch {
	case e.Kind == LeaderChanged:
		for _, other := range b.rows {
			if other.row.Member == leader && clusterOf(other.row.Machine) == clusterOf(row.Machine) {
				other.row.Member = "voter"
			}
		}
		row.Member = leader
	case e.Kind == MemberGone:
		row.Member = "removed"
	case e.Votes() && row.Member != leader:
		row.Member = "voter"
	case e.Kind == MemberAdded && row.Member != leader:
		row.Member = e.Detail
	}
}

// clusterOf returns the name of a server without its random end.
func clusterOf(server string) string { return server[:max(strings.LastIndex(server, "-"), 0)] }

func (b *builder) take(e Event) {
	switch e.Kind {
	case Note:
		b.chart.Remarks = append(b.chart.Remarks, Remark{At: e.At, Text: e.Detail})
	case ClientGap:
		b.addGap(e)
	case MachineCreated:
		if _, known := b.rows[e.Machine]; known {
			return
		}
		b.rows[e.Machine] = &building{
			row:  Row{Machine: e.Machine, Role: e.Role, Version: e.Version},
			open: Phase{Kind: Provisioning, From: e.At},
		}
		b.order = append(b.order, e.Machine)
	default:
		if r := b.rowOf(e); r != nil && !r.row.Gone {
			b.followMember(&r.row, e)
			r.mark(e)
			r.advance(e)
		}
	}
}

func (b *builder) addGap(e Event) {
	i := slices.IndexFunc(b.chart.Clients, func(c Client) bool { return c.Name == e.Object })
	if i < 0 {
		b.chart.Clients = append(b.chart.Clients, Client{Name: e.Object})
		i = len(b.chart.Clients) - 1
	}
	b.chart.Clients[i].Gaps = append(b.chart.Clients[i].Gaps, Gap{From: e.earliest(), To: e.At})
}

func (r *building) mark(e Event) {
	kind := e.Kind
	if kind == NodeNotReady && (!r.nodeReady || r.open.Kind == Deleting) {
		return // it was never ready, or its machine is being ended: nothing to lose
	}
	if kind == MemberAdded && e.Detail == "voter" {
		kind = MemberVoter // it was promoted between two looks at the member list
	}
	if i := slices.IndexFunc(marks, func(m mark) bool { return m.event == kind }); i >= 0 {
		r.row.Marks = append(r.row.Marks, Mark{mark: marks[i], At: e.At, Label: e.Object})
	}
}

// advance moves the row to the phase that an event opens. Phases only go forward.
func (r *building) advance(e Event) {
	switch e.Kind {
	case MachineBooted:
		r.enter(Joining, e)
	case NodeReady:
		r.nodeReady = true
		r.serveWhenComplete(e)
	case MemberAdded:
		r.voter = e.Detail == "voter"
		r.serveWhenComplete(e)
	case MemberVoter:
		r.voter = true
		r.serveWhenComplete(e)
	case NodeExcluded:
		r.enter(Excluded, e)
	case MachineStep:
		if phase, ok := phaseOfStep[e.Object]; ok {
			r.enter(phase, e)
		}
	case NodeRemoveAsked, MemberGone:
		// Only Drover's hook precedes the phase. An earlier removal of the member is drawn as a mark.
		if r.open.Kind == Hook {
			r.enter(Removing, e)
		}
	case HookReleased:
		if r.open.Kind == Hook || r.open.Kind == Removing {
			r.enter(Deleting, e)
		}
	case MachineGone:
		r.row.Gone = true
		r.close(e.At)
	default:
		// Nothing else begins a phase.
	}
}

// phaseOfStep maps the reasons of CAPI's Deleting condition (cluster-api v1.14 api/core/v1beta2) to phases.
var phaseOfStep = map[string]PhaseKind{
	"WaitingForPreDrainHook": Excluded, "DrainingNode": Draining, "WaitingForVolumeDetach": Draining,
	"WaitingForPreTerminateHook": Hook, "WaitingForInfrastructureDeletion": Deleting,
	"WaitingForBootstrapDeletion": Deleting, "DeletingNode": Deleting,
}

func (r *building) serveWhenComplete(e Event) {
	if r.nodeReady && (r.voter || r.row.Role == Worker) {
		r.enter(Serving, e)
	}
}

func (r *building) enter(k PhaseKind, e Event) {
	if k == r.open.Kind {
		r.open.Detail = e.Detail
	}
	if slices.Index(Phases(), k) <= slices.Index(Phases(), r.open.Kind) {
		return
	}
	r.close(e.At)
	r.open = Phase{Kind: k, From: e.At, Detail: e.Detail}
}

func (r *building) close(at time.Time) {
	r.open.To = maxTime(at, r.open.From)
	r.row.Phases = append(r.row.Phases, r.open)
}
