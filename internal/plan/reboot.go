package plan

import "github.com/drover-project/drover/internal/model"

// A reboot is a rollout that changes nothing in the spec of a server. It comes after all changes, because a replaced
// server needs no reboot, and it uses the rules of a restart.

// toReboot returns the servers whose hosts reboot now.
func (v *view) toReboot() []*model.Machine {
	if v.allowed.suspendsRollout() {
		return nil
	}
	var out []*model.Machine
	for _, m := range v.staying {
		if m.Paused {
			continue
		}
		if !m.UpToDate() {
			return nil
		}
		if m.RebootDue {
			out = append(out, m)
		}
	}
	return out
}

// rebootsWorkers reports whether the servers have nothing left to do, and workers have to reboot.
func (v *view) rebootsWorkers() bool {
	if v.WorkerRestarts.Reboots.Left == 0 || v.allowed.suspendsRollout() {
		return false
	}
	return len(v.outdated()) == 0 && len(v.toReboot()) == 0
}

// hasRolloutWork reports whether the rollout has a server to change, or a host to reboot.
func (v *view) hasRolloutWork() bool {
	return len(v.outdated()) > 0 || len(v.toReboot()) > 0 || v.rebootsWorkers()
}

// workerReboots reports whether the rollout has come to the workers, and one of them has begun.
func (v *view) workerReboots() bool { return v.WorkerRestarts.IsBusy() && v.rebootsWorkers() }

func reboots(m *model.Machine) bool { return m.Change != nil && m.Change.Reboots }
