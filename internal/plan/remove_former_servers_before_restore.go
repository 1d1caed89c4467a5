package plan

import (
	"github.com/drover-project/drover/internal/model"
)

// removeFormerServersBeforeRestore deletes all servers before a new server starts
// with the restored data. The servers are not drained, because their API may not
// respond. No server is deleted while a new server can't be created.
var removeFormerServersBeforeRestore = Rule{
	Name: "remove_former_servers_before_restore",
	Why:  "A former server that comes back would be a second cluster with the same name, address and certificates.",
	Next: "a new server starts with the restored data",
	Options: []string{
		"check the finalizers of the remaining Machines and infrastructure machines",
		"if a host no longer exists, delete its infrastructure machine",
	},
	exempt: true,
	decide: func(v *view) (model.Decision, bool) {
		r := v.Restore
		if r == nil || v.restoredServer() != nil {
			return pass()
		}
		if w, blocked := v.missingPrerequisite(); blocked && !r.Started {
			return wait(w)
		}
		if !r.Started {
			return do(model.StartRestore{Restore: r.Name})
		}
		if len(v.machines) == 0 {
			return pass()
		}
		return v.removeWithoutDrain(v.machines, "restore "+r.Name+" replaces all servers")
	},
}

// removeWithoutDrain deletes Machines at once, and waits until they are gone.
func (v *view) removeWithoutDrain(machines []*model.Machine, why string) (model.Decision, bool) {
	for _, m := range machines {
		if !m.Deleting && !m.Paused {
			return do(model.DeleteMachine{Machine: m.Name, Why: why})
		}
	}
	for _, m := range machines {
		if (m.PreDrainHook || m.PreTerminateHook) && !m.Paused {
			return do(model.ReleasePreTerminateHook{Machine: m.Name})
		}
	}
	return wait(v.lastMachines())
}
