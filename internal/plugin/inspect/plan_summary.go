package inspect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// headline says what the change does, and whether an operator is needed.
func (o Outlook) headline() string {
	gate := slices.IndexFunc(o.Gates, func(w model.Wait) bool { return w.NeedsOperator })
	subject := "Nothing"
	if len(o.risks) > 0 {
		subject = "No step"
	}
	switch {
	case len(o.Refused) > 0:
		return "Needs you: the change is refused."
	case len(o.Paused) > 0:
		return "Needs you: the control plane is paused."
	case gate >= 0:
		return explain.NeedsYou(o.Gates[gate], "")
	case o.Unfinished != "" && !o.Blocked():
		return explain.FirstThatFits(explain.Capital(o.Unfinished) + ". " + subject + " needs you yet.")
	case len(o.Waits) > 0:
		return explain.NeedsYou(o.Waits[0], "")
	case o.Confirmation != nil:
		return explain.NeedsYou(*o.Confirmation, "")
	case o.held:
		return "Needs you: the steps do not begin until you act."
	case o.Gone:
		return "The control plane is deleted. " + subject + " needs you."
	case len(o.Events) == 0:
		return "No steps are necessary."
	default:
		end := ". " + subject + " needs you."
		return explain.FirstThatFits(o.summary()+end, explain.Plural(len(o.Events), "step")+" follow"+end)
	}
}

// summary counts what happens to the servers.
func (o Outlook) summary() string {
	t := o.Totals
	var parts []string
	add := func(n int, what string) {
		if n > 0 {
			parts = append(parts, explain.Plural(n, "server")+" "+what)
		}
	}
	// Totals.Replaced does not count a server whose replacement exists already.
	replaced := max(t.Replaced, min(t.Deleted, o.outdated))
	add(replaced, "replaced")
	add(t.ChangedInPlace, "changed in place")
	add(t.Rebooted, "rebooted")
	add(t.Created-replaced, "added")
	add(t.Deleted-replaced, "removed")
	if len(parts) == 0 {
		return explain.Plural(len(o.Events), "step") + " to go"
	}
	return fmt.Sprintf("%s, in %s", strings.Join(parts, ", "), explain.Plural(len(o.Events), "step"))
}
