package explorer

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// without returns the planner without one rule.
func without(name string) Planner {
	var rest []plan.Rule
	for _, r := range plan.Rules() {
		if r.Name != name {
			rest = append(rest, r)
		}
	}
	return func(s model.Observation) model.Decision { return plan.DecideWith(rest, s) }
}

// instead returns the planner with another decision where f returns an action.
func instead(f func(model.Observation) model.Action) Planner {
	return func(s model.Observation) model.Decision {
		if a := f(s); a != nil {
			return model.Decision{Rule: "mutation", Action: a}
		}
		return plan.Decide(s)
	}
}

// mistaking returns the planner for Machines that are changed by f.
func mistaking(f func(*model.Machine)) Planner {
	return func(s model.Observation) model.Decision {
		s.Machines = slices.Clone(s.Machines)
		for i := range s.Machines {
			f(&s.Machines[i])
		}
		return plan.Decide(s)
	}
}

// mutation is a planner with a mistake, and the smallest run that shows the
// mistake.
type mutation struct {
	name   string
	decide Planner
	run    Options
	breach string // what the violation must begin with
}

// small returns Options with a limit of states.
func small(servers, surge int, b environment.Budget) Options {
	return Options{Start: environment.Start{Servers: servers, Surge: surge, Budget: b}, MaxStates: 2_000_000}
}

// rulesLeftOut are the rules whose absence the explorer finds.
var rulesLeftOut = []mutation{
	{name: plan.RespectPause, run: small(1, 1, environment.BudgetOf(environment.Pause)), breach: "I18"},
	{name: plan.DeleteWholeControlPlane, run: small(1, 1, environment.BudgetOf(environment.WholeDelete)), breach: "I3"},
	{name: plan.AccountForEveryServer, run: losingOwners(1, 1), breach: "I46"},
	{name: plan.CompareBackupWithCluster, run: losingOwners(1, 1), breach: "I47"},
	{name: plan.RefuseNeedlessRestore, run: returningQuorum(), breach: "I24"},
	{name: plan.RefuseImpossibleRestoreOnHost, run: restoringOnHost(3), breach: "I3"},
	{name: plan.RestoreOnHost, run: restoringOnHost(1), breach: "I42"},
	{name: plan.RollBackOnlySingleServer, run: rollingBack(environment.ScaleUp, environment.ScaleUp), breach: "I42"},
	{name: plan.NeverRollBackOwnCluster, run: rollingBackItself(), breach: "I42"},
	{name: plan.RenewWorkerCertificates, run: renewingWorker(), breach: "I3"},
	{name: plan.UpgradeWorkersAfterServers, run: withGroups(inPlace(1, environment.Prefer)), breach: "I3"},
	{name: plan.RebootWorkersAfterServers, run: rebooting(1), breach: "I3"},
	{name: plan.VerifyDataBeforeRestore, run: restoring(1), breach: "I19"},
	{name: plan.AcceptLossBeforeRestore, run: restoring(1), breach: "I20"},
	{name: plan.RemovePreviousServersBeforeRestore, run: restoring(1), breach: "I19"},
	{name: plan.StartRestoredServer, run: restoring(1), breach: "I"},
	{name: plan.DeletePreviousNodes, run: restoring(1), breach: "I"},
	{name: plan.KeepDeletionHooks, run: small(1, 1, environment.BudgetOf(environment.HookLoss)), breach: "I3"},
	{name: plan.RemovePlaceholder, run: small(1, 1, environment.BudgetOf(environment.BadChange)), breach: "I3"},
	{name: plan.RemoveFailedMemberFirst, run: small(3, 0, environment.BudgetOf(environment.HostFailure)), breach: "I3"},
	{name: plan.RemoveUnmatchedMember, run: small(2, 1, environment.BudgetOf(environment.HookLoss, environment.UserDelete)), breach: "I3"},
	{name: plan.ReplaceFailedServerFirst, run: Options{Start: environment.Start{Servers: 3, Surge: 1, Budget: environment.BudgetOf(environment.InfrastructureLoss)}, Assumptions: environment.Assumptions{NoHealthCheck: true}}, breach: "I3"},
	{name: plan.ReplaceUnhealthyServer, run: Options{Start: environment.Start{Servers: 3, Surge: 1, AtRest: true, Budget: environment.BudgetOf(environment.HostFailure)}}, breach: "I3"},
	{name: plan.WaitForHostDeletion, run: small(2, 1, environment.BudgetOf(environment.UserDelete)), breach: "I"},
	{name: plan.ReplacementBeforeDrain, run: small(1, 1, environment.BudgetOf(environment.UserDelete)), breach: "I12"},
	{name: plan.KeepQuorumWithoutEtcdAccess, run: inaccessibleEtcd(small(1, 1, environment.BudgetOf(environment.UserDelete))), breach: "I2"},
	{name: plan.RemoveFromLoadBalancersBeforeDrain, run: small(1, 1, environment.BudgetOf()), breach: "I14"},
	{name: plan.DrainBeforeMemberRemoval, run: small(1, 1, environment.BudgetOf()), breach: "I"},
	{name: plan.WaitForForeignHooks, run: small(1, 1, environment.BudgetOf(environment.ForeignHookAddition)), breach: "I13"},
	{name: plan.KeepQuorum, run: small(3, 0, environment.BudgetOf(environment.HostFailure)), breach: "I"},
	{name: plan.MoveVirtualIP, run: withVirtualIP(small(3, 1, environment.BudgetOf())), breach: "I3:"},
	{name: plan.WaitForVirtualIP, run: withVirtualIP(inPlace(3, environment.Prefer)), breach: "I37"},
	{name: plan.WaitForEndpoint, run: dropsDeleted(withClientPorts(small(2, 0, environment.BudgetOf(environment.UserDelete, environment.UserDelete)))), breach: "I37"},
	{name: plan.MoveLeaderFirst, run: small(2, 1, environment.BudgetOf()), breach: "I5"},
	{name: plan.RemoveMemberSafely, run: small(2, 1, environment.BudgetOf()), breach: "I"},
	{name: plan.WaitForJoinBeforeRelease, run: small(1, 1, environment.BudgetOf(environment.UserDelete)), breach: "I"},
	{name: plan.ConfirmMemberRemoval, run: small(1, 1, environment.BudgetOf()), breach: "I"},
	{name: plan.StartFirstServerAlone, run: Options{Start: environment.Start{Servers: 1, Surge: 1, Empty: true}}, breach: "I3"},
	{name: plan.JoinOneServerAtATime, run: Options{Start: environment.Start{Servers: 3, Surge: 1, Empty: true}}, breach: "I15"},
	{name: plan.RequireHealthyControlPlane, run: small(3, 0, environment.BudgetOf(environment.EtcdFailure)), breach: "I"},
	{name: plan.NeverAcceptInheritedNode, run: earlyReplacement(), breach: "I3:"},
	{name: plan.DeleteNodeOfRemovedServer, run: usedHosts(1, 1), breach: "I3:"},
	{name: plan.CreateMissingServer, run: Options{Start: environment.Start{Servers: 3, Surge: 1, AtRest: true, Budget: environment.BudgetOf(environment.HostFailure)}}, breach: "I3"},
	{name: plan.DeleteSurplusServer, run: small(1, 1, environment.BudgetOf()), breach: "I"},
	{name: plan.TakeSnapshotBeforeRollout, run: Options{Start: environment.Start{Servers: 1, Surge: 1, SnapshotBefore: true}}, breach: "I22"},
	{name: plan.CancelChangeBeforeRestart, run: inPlace(3, environment.Prefer, environment.TaskFailure), breach: "I3"},
	{name: plan.EndChangeAfterRestart, run: inPlace(1, environment.Prefer), breach: "I3"},
	{name: plan.WaitForRestart, run: inPlace(3, environment.Prefer, environment.UserDelete), breach: "I26"},
	{name: plan.WaitForOverdueRestart, run: inPlace(3, environment.Require, environment.HostFailure), breach: "I3"},
	{name: plan.HoldRollout, run: inPlace(1, environment.Prefer, environment.Hold), breach: "I27"},
	{name: plan.NeverRepeatRevertedChange, run: inPlace(3, environment.Prefer, environment.BadChange), breach: "I28"},
	{name: plan.WaitForMaintenanceWindow, run: Options{Start: environment.Start{Servers: 1, Surge: 1}, Assumptions: environment.Assumptions{Windows: true}}, breach: "I29"},
	{name: plan.WaitForRolloutSlot, run: withSchedule(small(1, 1, environment.BudgetOf())), breach: "I29"},
	{name: plan.WaitForHealthChecks, run: gated(small(1, 1, environment.BudgetOf())), breach: "I38"},
	{name: plan.WaitForLastingHealth, run: gated(small(1, 1, environment.BudgetOf())), breach: "I38"},
	{name: plan.ReleaseRolloutSlot, run: withSchedule(small(1, 1, environment.BudgetOf())), breach: "I3:"},
	{name: plan.PrepareChangeBeforeRestart, run: inPlace(1, environment.Prefer), breach: "I3"},
	{name: plan.RestartOneServerAtATime, run: inPlace(1, environment.Prefer), breach: "I3"},
	{name: plan.RemoveFromLoadBalancersBeforeRestart, run: inPlace(3, environment.Prefer), breach: "I14"},
	{name: plan.DrainBeforeRestart, run: minorChange(inPlace(3, environment.Prefer)), breach: "I27"},
	{name: plan.KeepQuorumDuringRestart, run: Rotation(environment.Token, 3, environment.HostFailure), breach: "I26"},
	{name: plan.MoveLeaderBeforeRestart, run: inPlace(3, environment.Prefer), breach: "I5"},
	{name: plan.RestartServer, run: inPlace(1, environment.Prefer), breach: "I3"},
	{name: plan.RefuseImpossibleRotation, run: impossible(Rotation(environment.AESKeys, 1)), breach: "I3:"},
	{name: plan.StartRotationWhenSettled, run: Rotation(environment.Token, 1), breach: "I3:"},
	{name: plan.PrepareRotationOnAllServers, run: Rotation(environment.Token, 1), breach: "I35"},
	{name: plan.TakeSnapshotBeforeRotation, run: Rotation(environment.Token, 1), breach: "I35"},
	{name: plan.ChangeSharedSecretAlone, run: Rotation(environment.Token, 1), breach: "I35"},
	{name: plan.RestartAllServersForRotation, run: Rotation(environment.Token, 1), breach: "I3:"},
	{name: plan.RestartWorkersOneAtATime, run: Rotation(environment.Token, 1), breach: "I3:"},
	{name: plan.ReplaceOutdatedServer, run: small(1, 1, environment.BudgetOf()), breach: "I3"},
}

// unnoticed are the rules whose absence the explorer can't find, with the
// reason to keep them.
var unnoticed = map[string]string{
	plan.RequireQuorumForReboot:   "keep_quorum_during_restart also waits, and this rule names the cause before the window",
	plan.RequireEtcdAccess:        "keep_quorum_without_etcd_access already keeps the last server",
	plan.RecordNodeBeforeDrain:    "in a World, the Machine controller finds every Node",
	plan.ResumeUndoneDeletion:     "a World has one management cluster",
	plan.KeepVirtualIPDuringDrain: "no drain deletes kube-vip in a World",
	plan.EtcdUpgradePath:          "a World has no releases",
	plan.StopLaterWaves:           "a World has one control plane, and the rule only reports; test/sim/waves explores the barrier",
	plan.WaitForCharts:            "a World has no charts",
	plan.NeverDowngradeServers:    "the rules that create and replace servers also check the version, and this rule names the cause",
	plan.WaitForRestartedServer:   "restart_one_server_at_a_time also waits, and this rule names the result of the restart",
	plan.RequireChangeInPlace:     "the rules that replace servers also check the mode, and this rule names the fields",
	plan.NeverReinitializeCluster: "no invariant holds after the data are lost",
}

// Every rule is in one of the two lists.
func TestNoRuleIsForgotten(t *testing.T) {
	listed := map[string]bool{}
	for _, m := range rulesLeftOut {
		listed[m.name] = true
	}
	for _, r := range plan.Rules() {
		if _, excused := unnoticed[r.Name]; listed[r.Name] == excused {
			t.Errorf("rule %s: left out %v, excused %v", r.Name, listed[r.Name], excused)
		}
	}
	if got, want := len(listed)+len(unnoticed), len(plan.Rules()); got != want {
		t.Errorf("%d rules are named, there are %d", got, want)
	}
}

// TestEveryRuleIsNeeded leaves out one rule at a time. The explorer has to find
// a broken invariant.
func TestEveryRuleIsNeeded(t *testing.T) {
	for _, m := range rulesLeftOut {
		t.Run(m.name, func(t *testing.T) { m.decide = without(m.name); m.mustBeFound(t) })
	}
}

// classics are mistakes of other providers and of earlier versions.
var classics = []mutation{
	{
		name: "a failed change counts as applied when Drover sees no fault", run: minorChange(inPlace(3, environment.Require, environment.TaskFailure)), breach: "I28: a change that the host reports as failed",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				if m.Change != nil && m.Change.State == model.ChangeFailed && m.NodeReady().IsYes() && !s.IsUnhealthy(&m) {
					return model.EndChange{Machine: m.Name, Outcome: model.Applied}
				}
			}
			return nil
		}),
	},
	{
		name: "the member is removed before the drain", run: small(3, 1, environment.BudgetOf()), breach: "I1",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				member, listed := s.MemberOf(m.Name)
				if m.Deleting && listed && !member.Leader && m.Phase == model.PhaseWaitingForPreDrain {
					return model.RemoveMember{Member: member.ID, Machine: m.Name, Precondition: model.Drained}
				}
			}
			return nil
		}),
	},
	{
		name: "the member is removed before the volumes are detached", run: small(3, 1, environment.BudgetOf()), breach: "I1: the member of a healthy server is removed before its volumes",
		decide: mistaking(func(m *model.Machine) {
			if m.Phase == model.PhaseWaitingForVolumes {
				m.Phase = model.PhaseWaitingForPreTerm
			}
		}),
	},
	{
		// The count matters beside a paused Machine: the next server does not wait until that Machine is gone.
		name: "every deleted server counts as a voter", run: small(2, 1, environment.BudgetOf(environment.UserDelete, environment.MachinePause)), breach: "I12",
		decide: mistaking(func(m *model.Machine) {
			if m.Deleting && m.Paused && m.PreTerminateHook {
				m.PreDrainHook = true
				m.Phase = model.PhaseWaitingForPreDrain
			}
		}),
	},
	{
		name: "a drain that was given up counts as a drain", run: small(1, 1, environment.BudgetOf(environment.UserDelete)), breach: "I1:",
		decide: func(s model.Observation) model.Decision {
			s.Machines = slices.Clone(s.Machines)
			for i := range s.Machines {
				s.Machines[i].DrainSkipped = false
			}
			return plan.Decide(s)
		},
	},
	{
		name: "a server is drained before status.nodeRef is set", run: small(1, 1, environment.BudgetOf(environment.UserDelete)), breach: "I14",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				if m.Phase == model.PhaseWaitingForPreDrain && m.PreDrainHook && m.NodeName == "" {
					return model.ReleasePreDrainHook{Machine: m.Name}
				}
			}
			return nil
		}),
	},
	{
		name: "RKE2 is asked to remove one of two members", run: small(1, 1, environment.BudgetOf()), breach: "I2",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				member, listed := s.MemberOf(m.Name)
				if listed && !member.Leader && m.Phase == model.PhaseWaitingForPreTerm && !m.Node.Value.RemovalRequested {
					return model.RequestMemberRemoval{Machine: m.Name, Member: member.ID}
				}
			}
			return nil
		}),
	},
	{
		name: "no Machine is created while another is being deleted", run: small(3, 0, environment.BudgetOf(environment.HostFailure)), breach: "I3",
		decide: func(s model.Observation) model.Decision {
			d := plan.Decide(s)
			for _, m := range s.Machines {
				if _, creates := d.Action.(model.CreateMachine); creates && m.Deleting {
					return model.Decision{Rule: "mutation", Waits: []model.Wait{{
						Rule: "mutation", Message: "a Machine is being deleted", Blockers: []model.Blocker{{Kind: "Machine", Name: m.Name, Unblock: "never"}},
					}}}
				}
			}
			return d
		},
	},
	{
		name: "a rebooting server is deleted because a rollout is pending", run: small(3, 1, environment.BudgetOf(environment.HostOutage)), breach: "I17",
		decide: instead(func(s model.Observation) model.Action {
			for i := range s.Machines {
				if m := &s.Machines[i]; !m.Deleting && !m.UpToDate() && s.Unreachable(m).IsYes() {
					return model.DeleteMachine{Machine: m.Name}
				}
			}
			return nil
		}),
	},
	{
		name: "a restarting kubelet counts as a failed host, by the clock of the workload cluster", run: small(3, 1, environment.BudgetOf(environment.KubeletRestart, environment.UserDelete)), breach: "I1",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				member, listed := s.MemberOf(m.Name)
				node := m.Node.Value
				if m.Deleting && listed && !member.Leader && !member.Healthy() && m.Node.Known && node.Ready != model.ConditionTrue && s.Now.Sub(node.ReadySince) > time.Minute {
					return model.RemoveMember{Member: member.ID, Machine: m.Name, Precondition: model.HostFailed}
				}
			}
			return nil
		}),
	},
	{
		name: "the pause of a Machine is ignored", run: small(2, 1, environment.BudgetOf(environment.MachinePause, environment.UserDelete)), breach: "I18",
		decide: func(s model.Observation) model.Decision {
			s.Machines = slices.Clone(s.Machines)
			for i := range s.Machines {
				s.Machines[i].Paused = false
			}
			return plan.Decide(s)
		},
	},
	{
		name: "an unreachable member counts as failed", run: small(3, 1, environment.BudgetOf(environment.HostOutage)), breach: "I",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Etcd.Members.Value {
				if !m.Answers.Known && m.Machine != "" {
					return model.RemoveMember{Member: m.ID, Machine: m.Machine, Precondition: model.HostFailed}
				}
			}
			return nil
		}),
	},
	{
		name: "with an external datastore, Drover does not wait for a replacement", run: externalDatastore(small(1, 1, environment.BudgetOf(environment.UserDelete))), breach: "I12",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				switch {
				case !m.Deleting || !m.PreTerminateHook:
				case m.PreDrainHook && m.Phase == model.PhaseWaitingForPreDrain && !m.Node.Value.Excluded:
					return model.ExcludeFromLoadBalancers{Machine: m.Name}
				case m.PreDrainHook && m.Phase == model.PhaseWaitingForPreDrain && m.Node.Value.ExcludedFor >= s.ControlPlane.LoadBalancerSettle:
					return model.ReleasePreDrainHook{Machine: m.Name}
				}
			}
			return nil
		}),
	},
	{
		name: "two servers leave at once", run: small(3, 1, environment.BudgetOf(environment.UserDelete)), breach: "I",
		decide: instead(func(s model.Observation) model.Action {
			for _, m := range s.Machines {
				if m.PreDrainHook && m.Phase == model.PhaseWaitingForPreDrain {
					return model.ReleasePreDrainHook{Machine: m.Name}
				}
			}
			return nil
		}),
	},
}

// TestClassicMistakesAreFound explores planners with known mistakes.
func TestClassicMistakesAreFound(t *testing.T) {
	for _, m := range classics {
		t.Run(m.name, m.mustBeFound)
	}
}

func (m mutation) mustBeFound(t *testing.T) {
	t.Helper()
	mustHold(t, m.run) // or the violation would say nothing about the mutation
	o := m.run
	o.Decide = m.decide
	r, err := Explore(o)
	if err != nil {
		t.Fatal(err)
	}
	if r.Violation == nil {
		t.Fatalf("no violation in %d states", r.States)
	}
	if !strings.HasPrefix(r.Violation.Breach, m.breach) {
		t.Fatalf("found, but not as %s:\n%s", m.breach, r.Violation)
	}
	if slices.Contains(r.Violation.Steps, missingStep) {
		t.Errorf("the story has a gap:\n%s", r.Violation)
	}
	t.Logf("%d states\n%s", r.States, r.Violation)
}
