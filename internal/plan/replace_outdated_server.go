package plan

import "github.com/drover-project/drover/internal/model"

// ReplaceOutdatedServer is the name of the rule below.
const ReplaceOutdatedServer = "replace_outdated_server"

// replaceOutdatedServer changes one server after the other: with surge the new
// server is created first. Without surge the old server is deleted first, and only
// when everything that the new one needs is proven to be there. So is a server whose
// unhealthy member keeps the new server from joining.
var replaceOutdatedServer = Rule{
	Name:     ReplaceOutdatedServer,
	Activity: RollingOut,
	Runbook:  model.RunbookChangeFails,
	Why:      "If a change of the version or the configuration is not made in place, only a new server gets the change.",
	Next:     "the replacement joins and votes, then the outdated server leaves",
	Options:  []Option{{text: "correct the blockers: until then no replacement can be created"}},
	decide:   (*view).replaceOutdated,
}
