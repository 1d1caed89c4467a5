package inspect

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
)

// Text returns the plan with a heading for each server.
func (o Outlook) Text() string {
	var b strings.Builder
	with := ""
	if len(o.Changes) > 0 {
		with = ", with " + strings.Join(o.Changes, ", ")
	}
	explain.WriteLine(&b, "%s", o.headline())
	explain.WriteLine(&b, "Plan for cluster %s/%s, control plane %s%s", o.Namespace, o.Cluster, o.ControlPlane, with)
	for _, w := range slices.Concat(o.Warnings, o.risks) {
		explain.WriteLine(&b, "Warning: %s", w)
	}
	for _, reason := range o.Paused {
		explain.WriteLine(&b, "Paused: %s. No step is carried out until the pause ends.", reason)
	}
	o.writeGates(&b)
	if r := o.rotation; r != nil {
		explain.WriteLine(&b, "Rotation: RKE2Rotation %s rotates %s. While the rotation is in progress, a rollout waits.", r.Name, explain.Subject(r.What))
	}
	for _, reason := range o.Refused {
		explain.WriteLine(&b, "REFUSED: %s", reason)
	}
	if len(o.Refused) > 0 {
		return b.String()
	}
	if o.showsServers {
		o.writeServers(&b)
	}
	o.writeEvents(&b)
	o.writeEnd(&b)
	if o.Confirmation != nil {
		if o.rotation != nil {
			explain.WriteLine(&b, "The rotation does not continue without your confirmation:")
		} else {
			explain.WriteLine(&b, "The restore does not start without your confirmation:")
		}
		explain.WriteLine(&b, "  %s", report.WaitText(*o.Confirmation))
	}
	explain.WriteDenied(&b, o.Denied)
	return b.String()
}

// writeGates writes what comes before the steps.
func (o Outlook) writeGates(b *strings.Builder) {
	if o.Hold != "" {
		explain.WriteLine(b, "Hold: %s. No outdated server is changed, no host reboots and no further group of workers follows until the hold ends.", o.Hold)
	}
	for _, text := range o.Scheduled {
		explain.WriteLine(b, "Later: %s. The steps end before that time.", text)
	}
	if w := o.ClosedWindow; w != nil {
		explain.WriteLine(b, "Window: the rollout begins its next server on %s. If the window closes before the end, the rollout goes on in the following window.", w.Opening)
	}
	if o.EarlierWave != "" {
		explain.WriteLine(b, "Wave: %s. The steps assume that the earlier waves succeed.", o.EarlierWave)
	} else if o.Wave != nil {
		explain.WriteLine(b, "Wave: the control plane is in wave %d. The steps assume that earlier waves, if there are any, succeed.", *o.Wave)
	}
	for _, c := range o.FailingChecks {
		if !o.checksUnread {
			explain.WriteLine(b, "Health check %s is not known to pass: %s. The steps assume that the check passes.", c.Name, c.Problem)
		}
	}
	for _, w := range o.Gates {
		hasWindowLine := w.Cause == model.CauseWindow && o.ClosedWindow != nil
		hasWaveLine := w.Rule == plan.WaitForRolloutSlot && o.EarlierWave != ""
		isNamed := hasWindowLine || hasWaveLine
		switch {
		case w.NeedsOperator:
			explain.WriteLine(b, "BLOCKED: %s", gateText(w))
		case !isNamed && w.Rule != plan.WaitForHealthChecks:
			explain.WriteLine(b, "Wait: %s. The steps assume that the wait ends.", w.Message)
		}
	}
}

// gateText returns the text of a wait. A problem that no rule waits for has one blocker with the advice.
func gateText(w model.Wait) string {
	if w.Rule == "" && len(w.Blockers) > 0 {
		return w.Message + ": " + w.Blockers[0].Unblock
	}
	return report.WaitText(w)
}

// writeServers writes what happens to each server. Servers with the same text share the text.
func (o Outlook) writeServers(b *strings.Builder) {
	var texts []string
	names := map[string][]string{}
	for _, s := range o.Servers {
		text := o.serverText(s)
		names[text] = append(names[text], s.Machine)
		if len(names[text]) == 1 {
			texts = append(texts, text)
		}
	}
	for _, text := range texts {
		b.WriteString("\n" + strings.Join(names[text], ", ") + ": " + text)
	}
}

var methods = map[forecast.Method]string{
	forecast.InPlace: "in place", forecast.Replacement: "replaced", forecast.Removal: "removed", forecast.None: "not changed, the mode Require replaces no server",
}

func (o Outlook) serverText(s forecast.Server) string {
	var b strings.Builder
	explain.WriteLine(&b, "%s", methods[s.Method])
	for _, text := range s.Differences {
		explain.WriteLine(&b, "  differs  %s", text)
	}
	for _, text := range s.Reasons {
		explain.WriteLine(&b, "  because  %s", text)
	}
	r := s.Restart
	switch {
	case r == nil:
		return b.String()
	case r.Drained:
		explain.WriteLine(&b, "  drain    yes, because the minor version changes")
	case r.DrainSkipped != "":
		explain.WriteLine(&b, "  drain    no, because %s", r.DrainSkipped)
	default:
		explain.WriteLine(&b, "  drain    no, the pods keep running")
	}
	if r.APIUnreachable {
		explain.WriteLine(&b, "  API      unreachable while RKE2 restarts, because there is no other server")
	}
	switch {
	case r.RenewsOnly:
		explain.WriteLine(&b, "  revert   no, because the restart only renews the certificates")
	case r.Reversible:
		explain.WriteLine(&b, "  revert   yes, by the host, if RKE2 is not healthy within %s", explain.Age(time.Duration(o.HealthTimeoutSeconds)*time.Second))
	case r.RollsBack:
		explain.WriteLine(&b, "  revert   yes, by the host from a snapshot, if RKE2 is not healthy within %s; later writes are lost", explain.Age(time.Duration(o.HealthTimeoutSeconds)*time.Second))
	default:
		explain.WriteLine(&b, "  revert   no, because the previous release may not read the new data (%s)", model.Manual+"operate/in-place.md")
	}
	return b.String()
}

func (o Outlook) writeEvents(b *strings.Builder) {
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
		explain.WriteLine(b, "%4d. %s", i+1, text)
	}
	if len(o.Events) > 0 || o.Blocked() {
		b.WriteString("\n")
	}
}

func (o Outlook) writeEnd(b *strings.Builder) {
	switch {
	case o.Unfinished != "":
		for _, w := range o.Waits {
			explain.WriteLine(b, "The last wait: %s", w.Message)
		}
		b.WriteString("Run the command again later.\n")
		return
	case len(o.Events) == 0 && o.Settled && o.isGated():
		b.WriteString("There are no steps, but the control plane needs an operator: see BLOCKED above.\n")
		return
	case (o.Settled || o.Gone) && o.isGated():
		b.WriteString("The change does not complete without an operator: see BLOCKED above.\n")
	case len(o.Events) == 0 && o.Settled:
		return
	case o.Settled:
		b.WriteString("In the end, the control plane matches the spec.\n")
	case o.Gone:
		b.WriteString("In the end, the control plane is deleted.\n")
	default:
		b.WriteString("The change does not complete without an operator. The last wait:\n")
		for _, w := range o.Waits {
			explain.WriteLine(b, "  %s", report.WaitText(w))
		}
	}
	t, inPlace := o.Totals, ""
	if o.showsServers || t.ChangedInPlace > 0 {
		inPlace = fmt.Sprintf("%d changed in place, ", t.ChangedInPlace)
	}
	if t.Rebooted+t.WorkersRebooted > 0 && o.Hold == "" {
		explain.WriteLine(b, "Reboots: %s, then %s.", explain.Plural(t.Rebooted, "server"), explain.Plural(t.WorkersRebooted, "worker"))
	}
	if t.RotationRestarts > 0 {
		explain.WriteLine(b, "Restarts of servers for the rotation: %d.", t.RotationRestarts)
	}
	explain.WriteLine(b, "Servers: %s%d replaced, %d created, %d deleted. Members: %d removed by RKE2, %d through another voter. Leader moves: %d.",
		inPlace, t.Replaced, t.Created, t.Deleted, t.RemovedByRKE2, t.RemovedByCall, t.LeaderMoves)
}
