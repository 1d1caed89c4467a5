package act_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

const day = 24 * time.Hour

// timeline lets the actions of a fixture happen at chosen times.
type timeline struct {
	*fixture
	now time.Time
}

func newTimeline(t *testing.T) *timeline {
	l := &timeline{fixture: setUp(t, 1, 0), now: time.Now().Add(-1000 * day)}
	l.actor.Now = func() time.Time { return l.now }
	return l
}

func (l *timeline) edit(change func(*controlplanev1.RKE2ControlPlane)) {
	cp := l.Scope().ControlPlane
	change(cp)
	l.Expect(l.Management.Update(l.t.Context(), cp)).To(Succeed())
}

func (l *timeline) ask(commands ...string) {
	l.edit(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.PreRKE2Commands = commands })
}

func (l *timeline) act(a model.Action) {
	seen := l.observe()
	seen.Now = l.now
	l.Expect(l.actor.Do(l.t.Context(), l.Scope(), seen, a)).To(Succeed())
}

func (l *timeline) replace() {
	previous := l.machine(l.Scope().Names()[0])
	l.act(model.CreateMachine{Purpose: model.Rescue})
	previous.Finalizers = nil
	l.Expect(l.Management.Update(l.t.Context(), previous)).To(Succeed())
	l.Expect(l.Management.Delete(l.t.Context(), previous)).To(Succeed())
}

func (l *timeline) isFree() bool {
	s := l.Scope()
	var seen model.Observation
	for _, c := range comparison.Of(s, func(*clusterv1.Machine) comparison.Host { return comparison.Host{} }, l.now).Servers {
		seen.Machines = append(seen.Machines, model.Machine{
			Outdated: desired.Texts(c.Differences), OutdatedParts: c.Parts, Superseded: c.Superseded, Reverts: c.Reverts,
		})
	}
	return !seen.SpreadsChange()
}

func TestHowLongARevertIsFree(t *testing.T) {
	release := func(l *timeline) { l.act(model.ReleaseSlot{}) }
	after := func(d time.Duration) func(*timeline) { return func(l *timeline) { l.now = l.now.Add(d) } }
	dropAnnotations := func(l *timeline) { l.edit(func(cp *controlplanev1.RKE2ControlPlane) { cp.Annotations = nil }) }
	window := func(seconds int32) func(*timeline) {
		return func(l *timeline) {
			l.edit(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.RevertWindowSeconds = &seconds })
		}
	}
	takeSlot := func(l *timeline) { l.act(model.TakeSlot{}) }
	for name, c := range map[string]struct {
		steps []func(*timeline)
		want  bool
	}{
		"while the rollout is stuck":         {[]func(*timeline){after(30 * day)}, true},
		"within a day after a long rollout":  {[]func(*timeline){after(30 * day), release, after(day - time.Minute)}, true},
		"after a day":                        {[]func(*timeline){release, after(day)}, false},
		"with a longer window":               {[]func(*timeline){window(3 * 86400), release, after(2 * day)}, true},
		"without a window":                   {[]func(*timeline){window(0), release}, false},
		"without annotations, at once":       {[]func(*timeline){dropAnnotations, after(time.Hour)}, true},
		"without annotations, after a day":   {[]func(*timeline){dropAnnotations, after(day)}, false},
		"after a repair, a year later":       {[]func(*timeline){release, after(365 * day), (*timeline).replace}, false},
		"in a restart rollout, a year later": {[]func(*timeline){release, after(365 * day), takeSlot}, false},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t)
			l.ask("old")
			l.replace()
			l.ask("new")
			takeSlot(l)
			l.replace()
			for _, step := range c.steps {
				step(l)
			}
			l.ask("old")
			l.Expect(l.isFree()).To(Equal(c.want))
			if !c.want {
				takeSlot(l)
				l.Expect(l.isFree()).To(BeFalse(), "its own slot does not make the change a revert")
			}
		})
	}
}

func TestAnEarlierTemplateOfATopologyIsNoRevertAYearLater(t *testing.T) {
	l := newTimeline(t)
	for _, size := range []string{"small", "large"} {
		l.rotateTemplate(size, size)
		l.act(model.TakeSlot{})
		l.replace()
		l.act(model.ReleaseSlot{})
	}
	l.rotateTemplate("again", "small")
	l.Expect(l.isFree()).To(BeTrue())
	l.now = l.now.AddDate(1, 0, 0)
	l.Expect(l.isFree()).To(BeFalse())
}

func TestARestartInPlaceDropsAnExpiredRevert(t *testing.T) {
	l := newTimeline(t)
	l.ask("new")
	l.replace()
	l.now = l.now.Add(day)
	m := l.machine("cp-x1")
	l.Expect(m.Annotations).To(HaveKey(controlplanev1.PreviousConfigurationAnnotation))
	m.Annotations[controlplanev1.ChangeAnnotation] = `{"id":"a","onlyRestart":true,"step":"` + string(model.StepPrepare) + `"}`
	l.Expect(l.Management.Update(t.Context(), m)).To(Succeed())
	l.act(model.AnnounceRestart{Machine: "cp-x1"})
	l.Expect(l.machine("cp-x1").Annotations).NotTo(HaveKey(controlplanev1.PreviousConfigurationAnnotation))
}
