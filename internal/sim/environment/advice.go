package environment

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// waysOut are the steps that a user takes only on Drover's advice.
var waysOut = [...]struct {
	step   Kind
	remedy model.WaitRemedy
	// rule is the rule that must give the advice, empty for any.
	rule string
}{
	{step: UserAcceptsOutage, remedy: model.RemedyAcceptOutage},
	{step: UserRestoresKeys, remedy: model.RemedyRestore},
	{step: UserRestartsServer, remedy: model.RemedyRestartServer},
	{step: UserRepairsWorker, remedy: model.RemedyRepairWorker},
	{step: UserDeletesCalled, remedy: model.RemedyDeleteMachine, rule: plan.ChangeSharedSecretAlone},
	{step: UserDeletesInherited, remedy: model.RemedyDeleteMachine},
	{step: UserAcceptsBackup, remedy: model.RemedyCorrectBlocker, rule: plan.CompareBackupWithCluster},
}

// Advice is a set of things that Drover asks an operator to do.
type Advice [len(waysOut)]bool

// Add adds what the waits of a decision ask an operator to do about a rotation, an inherited Node or a backup.
func (a *Advice) Add(d *model.Decision, v *View) {
	for _, w := range d.Waits {
		for i, way := range waysOut {
			applies := v.Rotation.Subject != NoSubject || way.step == UserDeletesInherited || way.step == UserAcceptsBackup
			ruleMatches := way.rule == "" || way.rule == w.Rule
			asksOperator := applies && w.NeedsOperator && ruleMatches
			if asksOperator && w.Offers(way.remedy) {
				a[i] = true
			}
		}
	}
}

// Allows reports whether a step needs no advice, or is advised.
func (a *Advice) Allows(st Step) bool {
	for i := range waysOut {
		if waysOut[i].step == st.Kind {
			return a[i]
		}
	}
	return true
}
