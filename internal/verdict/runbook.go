package verdict

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Runbook returns the URL of the page that helps with a wait, also if the wait needs no operator yet. Only the cause,
// the remedies and the rule count. A wait of another release, with unknown values, gets the index of all runbooks.
func Runbook(w model.Wait) string {
	rule := plan.Of(w.Rule)
	return cmp.Or(runbookOfSituation(w, rule), causeRunbooks[w.Cause], rule.SubjectRunbook, runbookOfProblem(w), rule.Runbook, model.RunbookIndex)
}

// Runbook returns the URL of the page that helps with the verdict, empty unless an operator is needed.
func (v Verdict) Runbook() string {
	if v.State != NeedsOperator {
		return ""
	}
	return Runbook(model.Wait{Rule: v.Rule, Cause: v.Cause, Remedies: v.Remedies})
}

// runbookOfSituation returns a page that fits better than the page of the cause or of the rule, empty for none.
func runbookOfSituation(w model.Wait, rule plan.Rule) string {
	activity := rule.Activity
	// Many rules wait for a new server, and the verdict calls a late join overdue once the host has given a sign.
	joinsLate := w.Cause == model.CauseOverdue && w.Offers(model.RemedyChangeSpec) && activity != plan.Restarting
	joins := w.Cause == model.CauseJoin || joinsLate
	pausesMatter := slices.Contains([]plan.Activity{plan.Pausing, plan.Deleting, plan.Restoring, plan.Rotating, plan.Restarting}, activity)
	switch {
	case w.Rule == plan.NeverAcceptInheritedNode:
		return model.RunbookNodeRemains
	case w.Rule == plan.UpgradeWorkersAfterServers && w.Cause == model.CauseHold:
		return model.RunbookWorkerUpgrade
	case joins && w.Offers(model.RemedyCheckInfrastructure) && w.Offers(model.RemedyRepairServer):
		return model.RunbookBootstrapFails
	case joins && w.Offers(model.RemedyCheckInfrastructure):
		return model.RunbookNoHost
	case joins && activity == plan.Restoring:
		return model.RunbookRestoreStuck
	case joins:
		return model.RunbookNoJoin
	case w.Cause == model.CauseHold && pausesMatter:
		return model.RunbookPause
	case w.Cause == model.CauseHostDeletion && activity == plan.Deleting:
		return model.RunbookClusterNotDeleted
	case w.Cause == model.CauseUnreachable && activity == plan.Restoring:
		return model.RunbookRestoreStuck
	case w.Cause == model.CauseEndpoint && rule.SubjectRunbook == model.RunbookVirtualIP:
		return model.RunbookVirtualIP
	case w.Offers(model.RemedyRestartServer), w.Offers(model.RemedyAcceptOutage):
		return model.RunbookRotationStuck
	case w.Cause == model.CauseUnhealthy && offersOnly(w, model.RemedyDeleteMachine): // the server has left etcd
		return model.RunbookHostGone
	case w.Cause == model.CauseFailed && offersOnly(w, model.RemedyChangeSpec): // a host has reverted the change
		return model.RunbookInPlaceFails
	default:
		return ""
	}
}

func offersOnly(w model.Wait, r model.WaitRemedy) bool { return len(w.Remedies) == 1 && w.Offers(r) }

// runbookOfProblem returns the page for something that can stop any step, empty for none.
func runbookOfProblem(w model.Wait) string {
	switch {
	case w.Cause == model.CausePrerequisite && w.Offers(model.RemedyReconnect):
		return model.RunbookRegistration
	case w.Cause == model.CausePrerequisite && w.Offers(model.RemedyCorrectBlocker):
		return model.RunbookWrongObject
	case w.Cause == model.CausePrerequisite && w.Offers(model.RemedyDeleteMachine): // the mode Require
		return model.RunbookInPlaceFails
	case w.Cause == model.CausePrerequisite:
		return model.RunbookChangeFails
	case w.Cause == model.CauseFailing && w.Offers(model.RemedyCheckInfrastructure):
		return model.RunbookNewServerFails
	case w.Cause == model.CauseFailing:
		return model.RunbookActionFails
	case w.Cause == model.CauseConfirmation && w.Offers(model.RemedyCorrectBlocker):
		return model.RunbookSingleServer
	default:
		return ""
	}
}

// causeRunbooks are the pages for causes that are the same problem under every rule.
var causeRunbooks = map[model.WaitCause]string{
	model.CauseDrain:              model.RunbookStuckDrain,
	model.CauseHostDeletion:       model.RunbookHostNotDeleted,
	model.CauseWindow:             model.RunbookWindows,
	model.CauseQueue:              model.RunbookRolloutSlots,
	model.CauseTopology:           model.RunbookRolloutWaits,
	model.CauseWave:               model.RunbookWaveStopped,
	model.CauseWorker:             model.RunbookWorkerStranded,
	model.CauseWorkersUnavailable: model.RunbookWorkersUnavailable,
	model.CauseHold:               model.RunbookHold,
	model.CauseForeignHook:        model.RunbookForeignHook,
	model.CauseUnhealthy:          model.RunbookUnhealthyServers,
	model.CauseHealth:             model.RunbookCheckFails,
	model.CauseUnreachable:        model.RunbookUnreachable,
	model.CauseEndpoint:           model.RunbookEndpointDown,
	model.CauseQuorumLost:         model.RunbookQuorumLost,
	model.CauseAlarm:              model.RunbookAlarm,
}
