package environment

import "github.com/drover-project/drover/internal/model"

var workerGroups = [LastGroupUpgrades + 1][]model.WorkerGroup{
	TwoGroupsDue:       {groupIn("first", model.GroupDue), groupIn("last", model.GroupDue)},
	FirstGroupUpgrades: {groupIn("first", model.GroupUpgrading), groupIn("last", model.GroupDue)},
	LastGroupDue:       {groupIn("last", model.GroupDue)},
	LastGroupUpgrades:  {groupIn("last", model.GroupUpgrading)},
}

func groupIn(name string, stage model.GroupStage) model.WorkerGroup {
	return model.WorkerGroup{Kind: "MachineDeployment", Name: name, Stage: stage, Wait: model.WorkerWait{Message: "Cluster API changes the workers"}}
}

func (s DueWorker) upgrades() bool { return s == FirstGroupUpgrades || s == LastGroupUpgrades }

// hasBegun reports whether a rollout works on workers, and may still fail there.
func (s DueWorker) hasBegun() bool { return s == WorkerReboots || s.upgrades() }

// awaitsRollout reports whether a rollout has yet to reboot the worker, or to upgrade a group.
func (s DueWorker) awaitsRollout() bool { return s.needsReboot() || s >= TwoGroupsDue }

// upgradeWorkers gives the version to the next group, and checks I44.
func (w *World) upgradeWorkers() outcome {
	v := Look(w)
	out := outcome{done: true}
	switch {
	case w.Worker != TwoGroupsDue && w.Worker != LastGroupDue:
		return outcome{done: true, breach: "I44: a group of workers gets the version while another group is upgraded"}
	case v.hasServer(func(s VisibleServer) bool { return s.Outdated }), w.VersionLowered, !v.steady():
		out.breach = "I44: workers get the version before the servers have it and are healthy"
	case w.Held, w.Operation.active(), w.Rotation.active():
		out.breach = "I44: workers get the version during a hold or an operation"
	case w.Schedule.lacking():
		out.breach = withoutWindowOrSlot
	default:
		out.breach = v.gatesBreach(UpgradeWorkers)
	}
	w.Worker++
	return out
}
