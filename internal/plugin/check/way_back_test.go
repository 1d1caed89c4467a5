package check

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/version"
)

const (
	runs     = "v1.36.3+rke2r1"
	mistyped = "v1.36.30+rke2r1"
)

// pending returns servers whose spec has a later version, and the question about a release.
func pending(release string) *upgrade {
	u := ready()
	u.Asked, _ = version.Parse(mistyped)
	u.APIServers = nil
	u.to(release)
	return u
}

// addFailed adds a server with the mistyped version, about which little is known.
func (u *upgrade) addFailed(m model.Machine, member model.Member) {
	m.Name, m.Version, m.InfrastructureReady = "cp-d", mistyped, true
	u.Observation.Machines = append(u.Observation.Machines, m)
	u.Expiries = append(u.Expiries, Expiry{Subject: "the certificate of Machine cp-d", Machine: "cp-d"})
	u.Observation.FailingChecks = []model.FailingCheck{{Name: "cart", Problem: "not read"}}
	if member.ID != 0 {
		u.Observation.Etcd.Members.Value = append(u.Observation.Etcd.Members.Value, member)
	}
}

// failures are the ways in which a server does not work with the mistyped version.
var failures = map[string]func(*upgrade){
	"never joins":          func(u *upgrade) { u.addFailed(model.Machine{NodeAbsent: true}, model.Member{}) },
	"a member not started": func(u *upgrade) { u.addFailed(model.Machine{NodeAbsent: true}, model.Member{ID: 4, Learner: true}) },
	"is not Ready": func(u *upgrade) {
		u.addFailed(model.Machine{NodeName: "cp-d", Node: known(model.Node{Exists: true, Ready: model.ConditionUnknown})}, model.Member{ID: 4, Name: "cp-d", Machine: "cp-d"})
		u.Plan = known(Plan{Waits: []model.Wait{{Rule: plan.RequireHealthyControlPlane, Machine: "cp-d", Remedies: []model.WaitRemedy{model.RemedyChangeSpec}}}})
	},
	"fails in place": func(u *upgrade) {
		m := &u.Observation.Machines[1]
		m.Change, m.Components["kube-apiserver"] = &model.Change{Version: mistyped, Step: model.StepEnded}, known(false)
	},
}

// troubles block an upgrade.
var troubles = map[string]func(*upgrade){
	"unhealthy server": func(u *upgrade) { u.Observation.Machines[0].Components["kube-apiserver"] = known(false) },
	"unreachable":      func(u *upgrade) { u.Unreachable = "no route" },
	"hold":             func(u *upgrade) { u.Plan = known(Plan{Waits: []model.Wait{{Rule: plan.HoldRollout}}}) },
	"pause":            func(u *upgrade) { u.Plan.Value.Paused = []string{"spec.paused"} },
	"stopped wave": func(u *upgrade) {
		u.Plan.Value.Gates = []model.Wait{{Rule: plan.WaitForRolloutSlot, NeedsOperator: true}}
	},
	"no plan":      func(u *upgrade) { u.Plan = model.Unknown[Plan]("nothing settles", now) },
	"health check": func(u *upgrade) { u.Observation.FailingChecks = []model.FailingCheck{{Name: "cart"}} },
	"budget":       func(u *upgrade) { u.hold("cart-0", Drained, 0) },
	"no worker":    func(u *upgrade) { u.Observation.Workers.Available = 0 },
	"newer worker": func(u *upgrade) { u.Kubelets.Value["v1.37.1+rke2r1"] = []string{"w3"} },
	"task pod":     func(u *upgrade) { u.tried(known(Trial{Refusal: "Node w1 is full"})) },
	"alarm":        func(u *upgrade) { u.member(1).Alarms = []string{"CORRUPT"} },
	"bucket":       func(u *upgrade) { u.Backup.Incomplete = "denied" },
	"certificate":  func(u *upgrade) { u.Expiries[0].At.Value = now.Add(time.Hour) },
}

func TestNothingBlocksTheWayBack(t *testing.T) {
	for _, all := range []map[string]func(*upgrade){failures, troubles} {
		for name, given := range all {
			u := pending(runs)
			given(u)
			got := u.judge()
			NewWithT(t).Expect(got).To(And(HaveField("Result", Warning), HaveField("GoesBack", true)), "%s:\n%s", name, got.Findings())
		}
	}
}

func TestAFailedServerBlocksNoCorrection(t *testing.T) {
	for name, given := range failures {
		g, u := NewWithT(t), pending("v1.36.3+rke2r3")
		given(u)
		got := u.judge()
		g.Expect(got).To(And(HaveField("Result", Warning), HaveField("GoesBack", false)), "%s:\n%s", name, got.Findings())
		g.Expect(got.Findings()).To(ContainSubstring("does not work with " + mistyped))
	}
}

func TestACorrectionIsStillAnUpgrade(t *testing.T) {
	for name, given := range troubles {
		u := pending("v1.36.3+rke2r3")
		given(u)
		NewWithT(t).Expect(u.judge().Result).To(BeElementOf(Blocked, Unknown), name)
	}
}

func TestTheWayBackEndsAtARefusal(t *testing.T) {
	for name, given := range map[string]func(*upgrade){
		"admission":            func(u *upgrade) { u.Step.Errors = []string{"a downgrade"} },
		"another tool's minor": func(u *upgrade) { u.Observation.Machines[1].Runs = "v1.37.1+rke2r1" },
		"deleted":              func(u *upgrade) { u.Observation.Cluster.Deleting = true },
	} {
		u := pending(runs)
		given(u)
		NewWithT(t).Expect(u.judge().Result).To(Equal(Blocked), name)
	}
}

func TestTheFailedVersionItselfStaysBlocked(t *testing.T) {
	u := pending(mistyped)
	failures["never joins"](u)
	NewWithT(t).Expect(u.judge().check(Rollout).Findings).To(ContainElement(And(
		HaveField("Result", Blocked), HaveField("Advice", HaveSuffix("kubectl drover upgrade prod -n shop --version "+runs)))))
}

func TestOtherRemediesOfAWrongVersion(t *testing.T) {
	g, u := NewWithT(t), pending(runs)
	u.Asked, _ = version.Parse("v1.35.3+rke2r1")
	troubles["unhealthy server"](u)
	g.Expect(u.judge()).To(And(HaveField("Result", Warning), HaveField("GoesBack", false)), "another tool has upgraded the servers")

	u = pending(runs)
	u.Observation.ControlPlane.Initialized, u.Unreachable = false, "no server has a Node yet"
	u.Observation.Machines = []model.Machine{{Name: "cp-a", Version: mistyped}}
	g.Expect(u.judge().Result).To(Equal(Warning), "the first server has the mistyped version")
}

func TestAnUpgradeThatDestroysTheOnlyBackupSaysSo(t *testing.T) {
	const destroys, take = "destroys the only backup", "run kubectl drover snapshot prod -n shop"
	g, u := NewWithT(t), ready()
	u.Backup, u.Plan.Value.LosesHosts = Backup{OnHost: true}, true
	g.Expect(u.judge().check(Snapshot).Findings).To(HaveExactElements(
		And(HaveField("Message", HaveSuffix(destroys)), HaveField("Advice", ContainSubstring("set up a bucket"))),
		HaveField("Advice", HavePrefix(take+", and copy the file from the host before the upgrade")),
	))
	u.Backup.OnHost = false
	g.Expect(u.judge().Findings()).To(And(ContainSubstring(destroys), Not(ContainSubstring(take))), "several servers")
	u.Backup = Backup{HasBucket: true}
	g.Expect(u.judge().Findings()).To(And(Not(ContainSubstring(destroys)), HaveSuffix(take+"\n")))
	u.Backup, u.Plan.Value.LosesHosts = Backup{OnHost: true}, false
	g.Expect(u.judge().Findings()).To(And(Not(ContainSubstring(destroys)), HaveSuffix(take+"\n")), "in place")
	u.Plan = model.Fact[Plan]{}
	g.Expect(u.judge().Findings()).To(ContainSubstring("a replacement destroys the file"))
	u.Plan = known(Plan{LosesHosts: true})
	u.to(runs)
	g.Expect(u.judge().Findings()).NotTo(ContainSubstring(destroys), "the way back")
}

func TestAFailedServerHidesNoOtherProblem(t *testing.T) {
	for name, given := range map[string]func(*upgrade){
		"another wait": func(u *upgrade) {
			u.Plan = known(Plan{Waits: []model.Wait{{Rule: plan.RequireChangeInPlace, Machine: "cp-a", Remedies: []model.WaitRemedy{model.RemedyChangeSpec}}}})
		},
		"no quorum": func(u *upgrade) {
			for i := 1; i < 3; i++ {
				m := &u.Observation.Machines[i]
				m.Version, m.Node.Value.Ready = mistyped, model.ConditionUnknown
				u.member(i).Answers = known(false)
			}
		},
	} {
		u := pending("v1.36.3+rke2r3")
		failures["never joins"](u)
		given(u)
		NewWithT(t).Expect(u.judge().Result).To(Equal(Blocked), name)
	}
}
