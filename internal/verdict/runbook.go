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
	return cmp.Or(runbookOfSituation(w), causeRunbooks[w.Cause], subjectRunbooks[w.Rule], runbookOfProblem(w), stepRunbooks[w.Rule], model.RunbookIndex)
}

// Runbook returns the URL of the page that helps with the verdict, empty unless an operator is needed.
func (v Verdict) Runbook() string {
	if v.State != NeedsOperator {
		return ""
	}
	return Runbook(model.Wait{Rule: v.Rule, Cause: v.Cause, Remedies: v.Remedies})
}

// runbookOfSituation returns a page that fits better than the page of the cause or of the rule, empty for none.
func runbookOfSituation(w model.Wait) string {
	activity := plan.Of(w.Rule).Activity
	// Many rules wait for a new server, and the verdict calls a late join overdue once the host has given a sign.
	joinsLate := w.Cause == model.CauseOverdue && w.Offers(model.RemedyChangeSpec) && activity != plan.Restarting
	joins := w.Cause == model.CauseJoin || joinsLate
	pausesMatter := slices.Contains([]plan.Activity{plan.Pausing, plan.Deleting, plan.Restoring, plan.Rotating, plan.Restarting}, activity)
	switch {
	case w.Rule == plan.NeverAcceptInheritedNode:
		return model.RunbookNodeRemains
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
	case w.Cause == model.CauseEndpoint && subjectRunbooks[w.Rule] == model.RunbookVirtualIP:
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
	model.CauseDrain:        model.RunbookStuckDrain,
	model.CauseHostDeletion: model.RunbookHostNotDeleted,
	model.CauseWindow:       model.RunbookWindows,
	model.CauseQueue:        model.RunbookRolloutSlots,
	model.CauseTopology:     model.RunbookRolloutWaits,
	model.CauseWave:         model.RunbookWaveStopped,
	model.CauseWorker:       model.RunbookWorkerStranded,
	model.CauseHold:         model.RunbookHold,
	model.CauseForeignHook:  model.RunbookForeignHook,
	model.CauseUnhealthy:    model.RunbookUnhealthyServers,
	model.CauseHealth:       model.RunbookCheckFails,
	model.CauseUnreachable:  model.RunbookUnreachable,
	model.CauseEndpoint:     model.RunbookEndpointDown,
	model.CauseQuorumLost:   model.RunbookQuorumLost,
	model.CauseAlarm:        model.RunbookAlarm,
}

// subjectRunbooks are for rules with a subject of their own, whose page also covers their prerequisites and failures.
var subjectRunbooks = map[string]string{
	plan.DeleteWholeControlPlane: model.RunbookClusterNotDeleted,

	plan.DeleteNodeOfRemovedServer: model.RunbookNodeRemains,
	plan.NeverAcceptInheritedNode:  model.RunbookNodeRemains,

	plan.RefuseNeedlessRestore:              model.RunbookRestoreStuck,
	plan.VerifyDataBeforeRestore:            model.RunbookRestoreStuck,
	plan.AcceptLossBeforeRestore:            model.RunbookRestoreStuck,
	plan.RemovePreviousServersBeforeRestore: model.RunbookRestoreStuck,
	plan.StartRestoredServer:                model.RunbookRestoreStuck,
	plan.DeletePreviousNodes:                model.RunbookRestoreStuck,

	plan.RefuseImpossibleRestoreOnHost: model.RunbookWithoutBucket,
	plan.RestoreOnHost:                 model.RunbookWithoutBucket,

	plan.RequireQuorumForReboot:    model.RunbookReboot,
	plan.RebootWorkersAfterServers: model.RunbookReboot,
	plan.RenewWorkerCertificates:   model.RunbookReboot,

	plan.RefuseImpossibleRotation:     model.RunbookRotationStuck,
	plan.StartRotationWhenSettled:     model.RunbookRotationStuck,
	plan.PrepareRotationOnAllServers:  model.RunbookRotationStuck,
	plan.ChangeSharedSecretAlone:      model.RunbookRotationStuck,
	plan.RestartAllServersForRotation: model.RunbookRotationStuck,
	plan.RestartWorkersOneAtATime:     model.RunbookRotationStuck,

	plan.RollBackOnlySingleServer:   model.RunbookInPlaceFails,
	plan.RequireChangeInPlace:       model.RunbookInPlaceFails,
	plan.NeverRepeatRevertedChange:  model.RunbookInPlaceFails,
	plan.PrepareChangeBeforeRestart: model.RunbookInPlaceFails,
	plan.RestartServer:              model.RunbookInPlaceFails,
	plan.WaitForRestart:             model.RunbookInPlaceFails,
	plan.WaitForOverdueRestart:      model.RunbookInPlaceFails,
	plan.WaitForRestartedServer:     model.RunbookInPlaceFails,
	plan.WaitForCharts:              model.RunbookChartNotReady,

	plan.TakeSnapshotBeforeRollout:  model.RunbookSnapshotsMissing,
	plan.TakeSnapshotBeforeRotation: model.RunbookSnapshotsMissing,

	plan.MoveVirtualIP:            model.RunbookVirtualIP,
	plan.KeepVirtualIPDuringDrain: model.RunbookVirtualIP,
	plan.WaitForVirtualIP:         model.RunbookVirtualIP,

	plan.KeepQuorumWithoutEtcdAccess: model.RunbookLegacyCluster,
	plan.RequireEtcdAccess:           model.RunbookLegacyCluster,
	plan.EtcdUpgradePath:             model.RunbookEtcdUpgrade,
	plan.NeverDowngradeServers:       model.RunbookUpgradedByOther,
	plan.NeverReinitializeCluster:    model.RunbookQuorumLost,
}

// stepRunbooks are for all other rules, when their step takes too long or has failed.
var stepRunbooks = map[string]string{
	plan.Settled:      model.RunbookUnhealthyServers,
	plan.RespectPause: model.RunbookPause,

	plan.StartFirstServerAlone:  model.RunbookNoJoin,
	plan.CreateMissingServer:    model.RunbookNoJoin,
	plan.JoinOneServerAtATime:   model.RunbookNoJoin,
	plan.ReplacementBeforeDrain: model.RunbookNoJoin,

	plan.RequireHealthyControlPlane: model.RunbookUnhealthyServers,
	plan.ReplaceUnhealthyServer:     model.RunbookUnhealthyServers,
	plan.ReplaceFailedServerFirst:   model.RunbookHostGone,
	plan.RemoveFailedMemberFirst:    model.RunbookHostGone,
	plan.RemoveUnmatchedMember:      model.RunbookUnmatchedMembers,
	plan.RemovePlaceholder:          model.RunbookUnmatchedMembers,

	plan.DeleteSurplusServer:                model.RunbookActionFails,
	plan.KeepDeletionHooks:                  model.RunbookActionFails,
	plan.RecordNodeBeforeDrain:              model.RunbookActionFails,
	plan.OneServerLeavesAtATime:             model.RunbookSeveralDeleted,
	plan.ResumeUndoneDeletion:               model.RunbookUnreachable,
	plan.WaitForEndpoint:                    model.RunbookEndpointDown,
	plan.RemoveFromLoadBalancersBeforeDrain: model.RunbookUnreachable,
	plan.DrainBeforeMemberRemoval:           model.RunbookStuckDrain,
	plan.WaitForForeignHooks:                model.RunbookForeignHook,
	plan.KeepQuorum:                         model.RunbookSeveralDeleted,
	plan.MoveLeaderFirst:                    model.RunbookUnhealthyServers,
	plan.RemoveMemberSafely:                 model.RunbookUnhealthyServers,
	plan.WaitForJoinBeforeRelease:           model.RunbookSeveralDeleted,
	plan.ConfirmMemberRemoval:               model.RunbookUnreachable,
	plan.WaitForHostDeletion:                model.RunbookHostNotDeleted,

	plan.RestartOneServerAtATime:              model.RunbookInPlaceFails,
	plan.RemoveFromLoadBalancersBeforeRestart: model.RunbookInPlaceFails,
	plan.DrainBeforeRestart:                   model.RunbookStuckDrain,
	plan.KeepQuorumDuringRestart:              model.RunbookUnhealthyServers,
	plan.MoveLeaderBeforeRestart:              model.RunbookUnhealthyServers,
	plan.CancelChangeBeforeRestart:            model.RunbookInPlaceFails,
	plan.EndChangeAfterRestart:                model.RunbookInPlaceFails,

	plan.ReplaceOutdatedServer:    model.RunbookChangeFails,
	plan.HoldRollout:              model.RunbookHold,
	plan.WaitForHealthChecks:      model.RunbookCheckFails,
	plan.WaitForLastingHealth:     model.RunbookCheckFails,
	plan.WaitForMaintenanceWindow: model.RunbookWindows,
	plan.WaitForRolloutSlot:       model.RunbookRolloutSlots,
	plan.ReleaseRolloutSlot:       model.RunbookRolloutSlots,
	plan.StopLaterWaves:           model.RunbookWaveStopped,
}
