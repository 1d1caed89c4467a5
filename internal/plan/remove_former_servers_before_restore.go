package plan

import "github.com/drover-project/drover/internal/model"

// RemovePreviousServersBeforeRestore is the name of the rule below.
const RemovePreviousServersBeforeRestore = "remove_former_servers_before_restore"

// removePreviousServersBeforeRestore deletes all servers before a new server starts
// with the restored data. The servers are not drained, because their API may not
// respond. No server is deleted while a new server can't be created.
var removePreviousServersBeforeRestore = Rule{
	Name:           RemovePreviousServersBeforeRestore,
	Activity:       Restoring,
	Patience:       stepPatience,
	SubjectRunbook: model.RunbookRestoreStuck,
	Why: "A previous server that comes back would be a second cluster with the same name, address and certificates. " +
		"A deletion can't be undone, so everything that the new server needs is checked first.",
	Next: "a new server starts with the restored data",
	Options: []Option{
		{text: "before the start, correct the blockers: until then no server is deleted"},
		{text: "check the finalizers of the remaining Machines and infrastructure machines"},
		{text: "if a host no longer exists, delete its infrastructure machine"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil {
			return pass()
		}
		if !r.Started {
			if w, blocked := v.restoreBlocker(); blocked {
				return wait(w)
			}
			return do(model.StartRestore{Restore: r.Name})
		}
		if len(v.machines) == 0 || v.restoredServer() != nil {
			return pass()
		}
		if w, runs := v.otherServerRuns("restore " + r.Name + " deletes no further server"); runs {
			return wait(w)
		}
		return v.removeWithoutDrain(v.machines, "restore "+r.Name+" replaces all servers")
	},
}
