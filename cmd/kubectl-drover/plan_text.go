package main

import (
	"fmt"
	"strings"

	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/report"
)

// line writes one printable line.
func line(b *strings.Builder, format string, args ...any) {
	b.WriteString(explain.Printable(fmt.Sprintf(format, args...)) + "\n")
}

// Text returns the plan with a heading for each server.
func (o outlook) Text() string {
	var b strings.Builder
	with := ""
	if len(o.Changes) > 0 {
		with = ", with " + strings.Join(o.Changes, ", ")
	}
	line(&b, "Plan for cluster %s/%s, control plane %s%s", o.Namespace, o.Cluster, o.ControlPlane, with)
	for _, w := range o.Warnings {
		line(&b, "Warning: %s", w)
	}
	for _, reason := range o.Paused {
		line(&b, "Paused: %s. No step is carried out until the pause ends.", reason)
	}
	for _, reason := range o.Refused {
		line(&b, "REFUSED: %s", reason)
	}
	if len(o.Refused) > 0 {
		return b.String()
	}
	o.writeEvents(&b)
	o.writeEnd(&b)
	if o.Consent != nil {
		line(&b, "The restore does not start without your consent:")
		line(&b, "  %s", report.WaitText(*o.Consent))
	}
	explain.WriteDenied(&b, o.Denied)
	return b.String()
}

func (o outlook) writeEvents(b *strings.Builder) {
	server := "\x00" // no server's name
	for i, e := range o.Events {
		if e.Server != server {
			server = e.Server
			heading := "Machine " + server
			if server == "" {
				heading = "The control plane"
			}
			b.WriteString("\n" + heading + "\n")
		}
		text := e.Text
		if e.Rule != "" {
			text = "Drover: " + e.Text + " [" + e.Rule + "]"
		}
		line(b, "%4d. %s", i+1, text)
	}
	b.WriteString("\n")
}

func (o outlook) writeEnd(b *strings.Builder) {
	switch {
	case len(o.Events) == 0 && o.Settled:
		b.WriteString("No steps are necessary.\n")
		return
	case o.Settled:
		b.WriteString("In the end, the control plane matches the spec.\n")
	case o.Gone:
		b.WriteString("In the end, the control plane is deleted.\n")
	default:
		b.WriteString("The change does not complete without an operator. The last wait:\n")
		for _, w := range o.Waits {
			line(b, "  %s", report.WaitText(w))
		}
	}
	t := o.Totals
	line(b, "Servers: %d replaced, %d created, %d deleted. Members: %d removed by RKE2, %d through another voter. Leader moves: %d.",
		t.Replaced, t.Created, t.Deleted, t.RemovedByRKE2, t.RemovedByCall, t.LeaderMoves)
}
