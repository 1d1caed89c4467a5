package rollout

import (
	"cmp"
	"strings"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/restart"
)

// deletion is the last message about a deleted Machine, and since when the message has stayed the same.
type deletion struct {
	message string
	since   time.Time
}

// ofWorkers returns the progress of a group that has the version. The manager has no verdict about workers, so the limits
// of servers apply here, by the clock of the workstation. The message of a drain names the pods and their budgets.
func (u *Upgrade) ofWorkers(p progress, g group) progress {
	text := cmp.Or(g.message, "Cluster API changes the workers")
	for i := range p.machines {
		switch m := &p.machines[i]; {
		case !g.has(*m):
		case !m.DeletionTimestamp.IsZero():
			text = "Machine " + m.Name + ": " + cmp.Or(conditions.GetMessage(m, clusterv1.MachineDeletingCondition), "is being deleted")
			if u.withoutProgress(m, text) < plan.Of(plan.DrainBeforeMemberRemoval).Patience {
				continue
			}
			if model.Phase(conditions.GetReason(m, clusterv1.MachineDeletingCondition)).PastHooks() {
				return p.needing(needsOperator, explain.NeedsYou(model.Wait{Cause: model.CauseHostDeletion}, "a worker"), oneLine(text), model.RunbookHostNotDeleted)
			}
			return p.needing(needsOperator, explain.NeedsYou(model.Wait{Cause: model.CauseDrain}, "a worker"), oneLine(text), model.RunbookStuckDrain)
		case !m.Status.NodeRef.IsDefined() && time.Since(m.CreationTimestamp.Time) > model.JoinTime:
			return p.needing(needsOperator, "Needs you: a new worker does not join.", oneLine("Machine "+m.Name+": "+conditions.GetMessage(m, clusterv1.MachineReadyCondition)))
		case blockedBy(m) != "":
			return p.needing(needsOperator, "Needs you: the change of a worker is blocked.", oneLine("Machine "+m.Name+": "+blockedBy(m)), model.RunbookWorkerWaits)
		case isUpdating(m):
			text = "Machine " + m.Name + ": " + cmp.Or(conditions.GetMessage(m, clusterv1.MachineUpdatingCondition), "is being changed in place")
		}
	}
	p.message = oneLine(text)
	return p
}

// blockedBy returns what keeps the host of a worker from its change in place, empty for nothing.
func blockedBy(m *clusterv1.Machine) string {
	record, _ := restart.RecordOf(m)
	if record.State == model.ChangeBlocked {
		return record.Message
	}
	return record.Refusal
}

// withoutProgress returns for how long the deletion of a Machine has had a message. The first message counts from the
// deletion, so that a second run does not begin again.
func (u *Upgrade) withoutProgress(m *clusterv1.Machine, message string) time.Duration {
	switch last, seen := u.deletions[m.UID]; {
	case !seen:
		u.deletions[m.UID] = deletion{message, m.DeletionTimestamp.Time}
	case last.message != message:
		u.deletions[m.UID] = deletion{message, time.Now()}
	}
	return time.Since(u.deletions[m.UID].since)
}

func oneLine(text string) string { return strings.Join(strings.Fields(text), " ") }
