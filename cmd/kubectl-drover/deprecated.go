package main

// This file keeps the names of earlier releases. docs/compatibility.md lists them.

import (
	"fmt"
	"io"

	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/plugin/inspect"
)

// Previous names of flags, with today's names.
var (
	previousFaultFlags = map[string]string{
		"deaths":         "host-failures",
		"freezes":        "host-outages",
		"kubelet-deaths": "kubelet-failures",
		"rke2-silences":  "removal-outages",
		"whole-deletes":  "control-plane-deletes",
	}
	previousSimulateFlags = map[string]string{
		"blackouts":         "read-failures",
		"deaths-in-removal": "failures-during-removal",
		"hidden-etcd":       "inaccessible-etcd",
		"whole":             "unreduced",
	}
)

// addPreviousFlags adds hidden flags that set the value of today's flags. cobra prints
// the warning of a deprecated flag to stderr.
func addPreviousFlags(flags *pflag.FlagSet, names map[string]string) {
	for name, currentName := range names {
		current := flags.Lookup(currentName)
		addSecondName(flags, current, name, current.Value).Deprecated = "use --" + currentName
	}
}

func addPreviousSimulateFlags(flags *pflag.FlagSet) {
	addPreviousFlags(flags, previousSimulateFlags)
	flags.Bool("stale", false, "No effect")
	stale := flags.Lookup("stale")
	stale.Hidden = true
	stale.Deprecated = "the flag has no effect: Drover refuses an action whose observation is out of date, so the model has no stale reads"
}

// currentRule returns today's name of the rule in --without-rule, and warns about a previous
// name. The result is empty for a removed rule: the planner is without that rule already.
func currentRule(name string, warnings io.Writer) string {
	if plan.IsRemovedRule(name) {
		_, _ = fmt.Fprintf(warnings, "Rule %s has been removed, so no other rule is left out\n", name)
		return ""
	}
	current := plan.CurrentRuleName(name)
	if current != name {
		_, _ = fmt.Fprintf(warnings, "Rule name %s has been deprecated, use %s; all of that rule is left out\n", name, current)
	}
	return current
}

// The JSON of explain and plan, with the previous keys beside today's. A field hides the
// embedded field of the same key.
type (
	explanationJSON struct {
		explain.Explanation
		Servers  serversJSON       `json:"servers"`
		Leaving  *leavingJSON      `json:"leaving,omitzero"`
		Waits    []explainWaitJSON `json:"waits,omitzero"`
		Troubled []explain.Row     `json:"troubledMembers,omitzero"`
		Broken   []string          `json:"broken,omitzero"`
		Blind    string            `json:"blind,omitzero"`
	}
	serversJSON struct {
		explain.Servers
		Wished  int `json:"wished"`
		Present int `json:"present"`
	}
	leavingJSON struct {
		explain.Leaving
		Behind []string `json:"behind,omitzero"`
	}
	explainWaitJSON struct {
		explain.Wait
		Operator bool `json:"operator,omitzero"`
	}

	outlookJSON struct {
		inspect.Outlook
		Totals totalsJSON     `json:"totals"`
		Waits  []planWaitJSON `json:"waits,omitzero"`
	}
	totalsJSON struct {
		forecast.Totals
		AskedRKE2   int `json:"askedRKE2"`
		MemberCalls int `json:"memberCalls"`
	}
	planWaitJSON struct {
		model.Wait
		Operator bool `json:"operator,omitzero"`
	}
)

func explanationWithPreviousKeys(e explain.Explanation) explanationJSON {
	out := explanationJSON{
		Explanation: e, Servers: serversJSON{e.Servers, e.Servers.Desired, e.Servers.Current},
		Troubled: e.UnhealthyMembers, Broken: e.UnhealthyComponents, Blind: e.Limited,
	}
	if e.Leaving != nil {
		out.Leaving = &leavingJSON{*e.Leaving, e.Leaving.Queued}
	}
	for _, w := range e.Waits {
		out.Waits = append(out.Waits, explainWaitJSON{w, w.NeedsOperator})
	}
	return out
}

func outlookWithPreviousKeys(o inspect.Outlook) outlookJSON {
	out := outlookJSON{Outlook: o, Totals: totalsJSON{o.Totals, o.Totals.RemovedByRKE2, o.Totals.RemovedByCall}}
	for _, w := range o.Waits {
		out.Waits = append(out.Waits, planWaitJSON{w, w.NeedsOperator})
	}
	return out
}
