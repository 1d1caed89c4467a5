// Package plan decides the one next step of a control plane's life.
//
// Decide reads an Observation and nothing else: no clock, no client, no memory.
// Decide asks an ordered list of small named rules, and the first rule with an
// answer wins. What a rule forbids or waits for carries the rule's name to
// conditions, events and the command line.
//
// Each rule stands in a file of its own name, together with everything that
// people are told about the rule. docs/rules.md is made from that.
package plan

import (
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Rule is one named piece of the order.
type Rule struct {
	// Name is an instruction in snake case, as shown in messages.
	Name string
	// Activity is what the control plane does while the rule decides.
	Activity Activity
	// Patience is how long the rule may wait for work, a drain or the deletion of a host without progress,
	// before the verdict asks for an operator. Zero means the verdict's own limit. No decision depends on Patience.
	Patience time.Duration
	// AwaitsRestart is true if the work that the rule waits for is a restart. The spec limits that work, not Patience.
	AwaitsRestart bool
	// Phrase replaces Activity in a headline, for a rule that holds back work that has not begun.
	Phrase string
	// Runbook is the URL of the page that helps if the step of the rule takes too long or has failed.
	Runbook string
	// SubjectRunbook replaces Runbook if the rule has a subject of its own, whose page also covers prerequisites and failures.
	SubjectRunbook string
	// Why says in one or two sentences what would go wrong without the rule.
	Why string
	// Step is the step of a leaving server that the rule belongs to, 0 for none.
	Step Step
	// Next says what follows when the rule has nothing to wait for any more.
	Next string
	// NextAlone replaces a Next that speaks of other servers, in a control plane with one server.
	NextAlone string
	// Options are what an operator can do to end a wait sooner. OptionsFor chooses those that apply.
	Options []Option

	priority priority
	decide   func(*view) (model.Decision, bool)
}

// NextFor returns what follows in a control plane that has, or is to have, this number of servers.
func (r Rule) NextFor(servers int) string {
	if servers == 1 && r.NextAlone != "" {
		return r.NextAlone
	}
	return r.Next
}

// rules is the order of precedence.
func rules() []Rule { //nolint:funlen // a table
	return []Rule{
		respectPause,
		deleteWholeControlPlane,
		compareBackupWithCluster,
		refuseNeedlessRestore,
		refuseImpossibleRestoreOnHost,
		verifyDataBeforeRestore,
		acceptLossBeforeRestore,
		restoreOnHost,
		removePreviousServersBeforeRestore,
		startRestoredServer,
		deletePreviousNodes,
		refuseImpossibleRotation,
		keepDeletionHooks,
		resumeUndoneDeletion,
		removePlaceholder,
		cancelChangeBeforeRestart,
		endChangeAfterRestart,
		moveVirtualIP,
		waitForRestart,
		changeSharedSecretAlone,
		accountForEveryServer,
		removeFailedMemberFirst,
		removeUnmatchedMember,
		replaceFailedServerFirst,
		replaceUnhealthyServer,
		waitForOverdueRestart,
		waitForHostDeletion,
		recordNodeBeforeDrain,
		replacementBeforeDrain,
		keepQuorumWithoutEtcdAccess,
		waitForEndpoint,
		keepVirtualIPDuringDrain,
		removeFromLoadBalancersBeforeDrain,
		drainBeforeMemberRemoval,
		waitForForeignHooks,
		keepQuorum,
		waitForVirtualIP,
		moveLeaderFirst,
		removeMemberSafely,
		waitForJoinBeforeRelease,
		confirmMemberRemoval,
		etcdUpgradePath,
		neverDowngradeServers,
		startFirstServerAlone,
		neverReinitializeCluster,
		neverAcceptInheritedNode,
		joinOneServerAtATime,
		waitForRestartedServer,
		requireHealthyControlPlane,
		deleteNodeOfRemovedServer,
		createMissingServer,
		requireEtcdAccess,
		deleteSurplusServer,
		startRotationWhenSettled,
		renewWorkerCertificates,
		waitForHealthChecks,
		waitForLastingHealth,
		releaseRolloutSlot,
		holdRollout,
		neverRepeatRevertedChange,
		requireQuorumForReboot,
		rollBackOnlySingleServer,
		neverRollBackOwnCluster,
		prepareChangeBeforeRestart,
		waitForMaintenanceWindow,
		waitForRolloutSlot,
		takeSnapshotBeforeRotation,
		prepareRotationOnAllServers,
		requireChangeInPlace,
		takeSnapshotBeforeRollout,
		waitForCharts,
		restartOneServerAtATime,
		removeFromLoadBalancersBeforeRestart,
		drainBeforeRestart,
		keepQuorumDuringRestart,
		moveLeaderBeforeRestart,
		restartServer,
		restartAllServersForRotation,
		restartWorkersOneAtATime,
		replaceOutdatedServer,
		upgradeWorkersAfterServers,
		rebootWorkersAfterServers,
		stopLaterWaves,
	}
}

// ordered is the list as Decide uses it, made once: the explorer decides
// millions of times.
var ordered = rules()

// named are all rules that a decision or a wait can name.
var named = append(rules(), oneServerLeavesAtATime, requireAvailableWorkers, settled)

// Rules lists the rules in the order in which they are asked.
func Rules() []Rule { return rules() }

// Of returns the rule of a name, for everything that people are told about the
// rule. OneServerLeavesAtATime, RequireAvailableWorkers and Settled are among them. The result is empty
// for a name that no rule has.
func Of(name string) Rule {
	for _, r := range named {
		if r.Name == name {
			return r
		}
	}
	return Rule{}
}

// Decide returns the next step for an observation. The same observation always
// leads to the same decision.
func Decide(s model.Observation) model.Decision { return DecideWith(ordered, s) }

// DecideWith is Decide for a chosen list of rules. A test can leave a rule out
// and see what goes wrong.
//
// Two steps around the rules keep a change that waits apart from renewals and repairs: withRenewal may ask the rules again
// without the change, and deferringChange may rewrite the action. The file of a rule shows neither, so add no third.
func DecideWith(rules []Rule, s model.Observation) model.Decision {
	v := newView(&s)
	d := v.decide(rules)
	if v.firstToExpire() == nil && s.WorkerRestarts.Renewals.Left == 0 {
		return d
	}
	return v.withExpiry(v.withRenewal(rules, d))
}

// decide returns the answer of the first rule that has one.
func (v *view) decide(rules []Rule) model.Decision {
	for _, r := range rules {
		if !v.allowed.asks(r.priority) {
			continue
		}
		d, ok := r.decide(v)
		if !ok {
			continue
		}
		if r.priority != operating {
			d = v.withinOperation(d)
		}
		rule, d := v.beforeCreation(r.Name, d)
		d.Rule = rule
		d.Action = v.deferringChange(d.Action)
		for i := range d.Waits {
			if d.Waits[i].Rule == "" {
				d.Waits[i].Rule = rule
			}
			d.Waits[i] = v.withWayBack(v.withRealCause(d.Waits[i]))
		}
		d.Waits = append(d.Waits, v.heldBack()...)
		d.Waits = append(d.Waits, v.rotationHeld()...)
		return d
	}
	if held := v.rotationHeld(); len(held) > 0 {
		return model.Decision{Rule: StartRotationWhenSettled, Waits: append(held, v.heldBack()...)}
	}
	return model.Decision{Rule: Settled, Waits: v.heldBack()}
}

// Settled is the rule name of a decision that leaves nothing to do.
const Settled = "settled"

// settled holds what people are told when nothing is left to do.
var settled = Rule{
	Name:    Settled,
	Runbook: model.RunbookUnhealthyServers,
	Next:    "nothing",
}

// do is the decision to carry out an action.
func do(a model.Action) (model.Decision, bool) { return model.Decision{Action: a}, true }

// wait is the decision to wait.
func wait(w ...model.Wait) (model.Decision, bool) { return model.Decision{Waits: w}, true }

// pass leaves the decision to the next rule.
func pass() (model.Decision, bool) { return model.Decision{}, false }
