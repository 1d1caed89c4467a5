package verdict

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// No concern about workers stalls a control plane: Helm would take back a version that the servers already have.

const (
	// mostGroups limits the waits and the timers of unavailable groups.
	mostGroups = 8
	// nodePatience is the time in which a worker gets a Node of its own: the previous one has to fall silent, and RKE2 restarts.
	nodePatience = 5 * model.FailureAfter / 2
)

// forGroup times the upgrade of a group as a whole, and the deletion of a worker by its message, which names the pods
// that remain. A MachineHealthCheck that replaces one failed worker after the other is no progress.
func (j *judge) forGroup(c concern) []concern {
	blocker := firstBlocker(c.wait)
	c.subject = c.wait.Rule + "/" + blocker.Kind + "/" + blocker.Name
	c.neverStalls = true
	if c.proven || IsPlanned(c.cause) {
		c.subject += "/" + string(c.cause)
		return []concern{c}
	}
	whole := c
	whole.cause = model.CauseWork
	whole.patience = plan.Of(c.wait.Rule).Patience
	if i := slices.IndexFunc(j.s.Workers.Groups, func(g model.WorkerGroup) bool { return g.Kind == blocker.Kind && g.Name == blocker.Name }); i >= 0 {
		whole.left.Steps = j.s.Workers.Groups[i].Left
	}
	if c.cause == model.CauseWork {
		return []concern{whole}
	}
	message := fnv.New32a()
	_, _ = message.Write([]byte(c.wait.Message))
	c.subject += fmt.Sprintf("/%x", message.Sum32())
	c.patience = plan.Of(plan.DrainBeforeMemberRemoval).Patience
	whole.patience = UsualPatience
	return []concern{c, whole}
}

// ofUnavailableWorkers returns the concerns about workers that do not work. A worker that restarts or joins gets the
// time of a join, and only a cluster without any worker is urgent.
func (j *judge) ofUnavailableWorkers() []concern {
	workers := &j.s.Workers
	// Users install the network plugin after the control plane, and no worker is available before.
	if !j.shouldServe() || j.lostContact() || j.s.ControlPlane.NetworkOptional {
		return nil
	}
	var out []concern
	for _, w := range workers.WithoutNode {
		c := workersConcern("Machine", w.Machine, "worker Machine "+w.Machine+" waits for its Node: "+w.Problem, cmp.Or(w.Remedy, "wait until the Node is Ready"))
		c.patience = nodePatience
		out = append(out, c)
	}
	if workers.AreDown {
		c := workersConcern("Cluster", j.s.Cluster.Name, fmt.Sprintf("no worker is available (%d desired)", workers.Desired), repairAdvice(workers, firstMachine(workers.Groups)))
		c.patience = model.FailureAfter
		return append(out, c)
	}
	for i := range workers.Groups {
		g := &workers.Groups[i]
		isTimedAsUpgrade := slices.ContainsFunc(j.Decision.Waits, func(w model.Wait) bool {
			return w.Rule == plan.UpgradeWorkersAfterServers && !IsPlanned(w.Cause) && firstBlocker(&w).Name == g.Name
		})
		if g.Unavailable == "" || isTimedAsUpgrade || len(out) >= mostGroups {
			continue
		}
		c := workersConcern(g.Kind, g.Name, g.Unavailable, repairAdvice(workers, g.Machine))
		c.subject += fmt.Sprintf("/%d", g.UnavailableAt.Unix()) // the group may have been available between two observations
		c.patience = model.JoinTime
		c.left.Steps = g.Missing
		out = append(out, c)
	}
	return out
}

func firstMachine(groups []model.WorkerGroup) string {
	for _, g := range groups {
		if g.Machine != "" {
			return g.Machine
		}
	}
	return ""
}

// repairAdvice names a Machine that is not available, if there is one.
func repairAdvice(w *model.Workers, machine string) string {
	advice := "repair the workers, or delete their Machines"
	if machine != "" {
		advice += ", such as " + machine
	}
	if w.Leftover != "" {
		advice += "; " + w.Leftover
	}
	return advice + " (" + model.RunbookWorkersUnavailable + ")"
}

func workersConcern(kind, name, message, unblock string) concern {
	c := newConcern(model.CauseWorkersUnavailable, plan.RequireAvailableWorkers, message, model.RemedyRepairWorker)
	c.subject += "/" + kind + "/" + name
	c.wait.Blockers = []model.Blocker{{Kind: kind, Name: name, Unblock: unblock}}
	return c
}
