package rolloutlimit

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/need"
)

// shards are two managers of the same objects, each with its own clock. Manager a has the canary, and b has production.
// A manager reconciles only what its queue wakes or watches.
type shards struct {
	a, b *waves
	g    Gomega
	down *waves
}

func newShards(t *testing.T, limit int, skew time.Duration) *shards {
	manager := func(name string) *waves {
		w := &waves{fleet: newFleet(t, limit), api: &writer{}, runs: map[string][]string{}}
		w.Soak, w.WatchFilter = soak, name
		return w
	}
	s := &shards{a: manager("a"), b: manager("b"), g: NewWithT(t)}
	s.b.planes, s.a.now = s.a.planes, s.a.now.Add(skew)
	s.add(s.a, "canary", "0")
	s.add(s.b, "prod", "1")
	s.run(time.Minute)
	return s
}

func (s *shards) add(to *waves, name, order string) {
	cp := to.add(name, order, Idle)
	cp.Annotations[controlplanev1.InitializedAnnotation] = "true"
	cp.Labels = map[string]string{clusterv1.WatchLabel: to.WatchFilter}
	s.reconcile(to, name)
}

// reconcile also writes the status.
func (s *shards) reconcile(w *waves, name string) {
	slot := w.reconcile(name)
	cp := w.planes[name]
	cp.Status.ObservedGeneration, cp.Status.Waits = cp.Generation, nil
	if slot == model.SlotQueued || slot == model.SlotOffered {
		blocker := controlplanev1.Blocker{Kind: model.BlockerFlag}
		if w.Waves(cp).WaitsFor.Message != "" {
			blocker.Kind = model.BlockerEarlierWave
		}
		cp.Status.Waits = []controlplanev1.Wait{{Rule: plan.WaitForRolloutSlot, Blockers: []controlplanev1.Blocker{blocker}}}
	}
}

func (s *shards) run(d time.Duration) {
	for ; d > 0; d -= waveInterval {
		s.a.now, s.b.now = s.a.now.Add(waveInterval), s.b.now.Add(waveInterval)
		for _, w := range []*waves{s.a, s.b} {
			if w == s.down {
				continue
			}
			woken := w.after(0)
			for name, cp := range w.planes {
				if w.covers(cp) && (slices.Contains(woken, name) || w.Watched(cp)) {
					s.reconcile(w, name)
				}
			}
		}
	}
}

func (s *shards) restart(w *waves) {
	name := w.WatchFilter
	w.restartManager()
	w.WatchFilter = name
	for name, cp := range w.planes {
		if w.covers(cp) {
			s.reconcile(w, name)
		}
	}
}

// rollOutCanary lets the canary run its spec.
func (s *shards) rollOutCanary() {
	s.a.runs["canary"] = s.a.planes["canary"].Spec.PreRKE2Commands
	s.reconcile(s.a, "canary")
}

func (s *shards) hold() model.WaveHold { return s.b.Waves(s.b.planes["prod"]).WaitsFor }

// expectClosed checks that production gets no offer during a time, and what it waits for in the end.
func (s *shards) expectClosed(d time.Duration, part string) {
	for ; d > 0; d -= waveInterval {
		s.run(waveInterval)
		s.g.ExpectWithOffset(1, s.b.SlotState(s.b.planes["prod"])).To(Equal(model.SlotQueued))
	}
	s.g.ExpectWithOffset(1, s.hold().Message).To(ContainSubstring(part))
}

func (s *shards) expectOpen(within time.Duration) {
	for ; within > 0 && s.b.SlotState(s.b.planes["prod"]) != model.SlotOffered; within -= waveInterval {
		s.run(waveInterval)
	}
	s.g.ExpectWithOffset(1, s.b.SlotState(s.b.planes["prod"])).To(Equal(model.SlotOffered), "%v", s.hold())
}

// withEachSkew runs a test with a clock of the canary's manager that is right, ahead and behind.
func withEachSkew(t *testing.T, test func(*shards)) {
	need.Time(t)
	for _, skew := range []time.Duration{0, 5 * soak, -5 * soak} {
		t.Run(fmt.Sprint(skew), func(t *testing.T) { test(newShards(t, 0, skew)) })
	}
}

func TestACanaryOfAnotherShardSoaksFirst(t *testing.T) {
	withEachSkew(t, func(s *shards) {
		s.b.edit("prod", "good")
		s.a.edit("canary", "good")
		s.expectClosed(2*soak, "control plane /canary of wave 0 has not completed its rollout")
		s.rollOutCanary()
		s.expectClosed(soak-time.Minute, "has not been observed healthy for 1h0m0s")
		s.expectOpen(3 * time.Minute)
	})
}

func TestARollbackInAnotherShardStops(t *testing.T) {
	withEachSkew(t, func(s *shards) {
		s.b.edit("prod", "bad", "own")
		s.a.edit("canary", "bad")
		s.rollOutCanary()
		s.run(time.Minute)
		s.a.edit("canary")
		s.rollOutCanary()
		s.expectClosed(2*soak, "has rolled back or corrected a change of preRKE2Commands")
		s.g.Expect(s.a.Waves(s.a.planes["canary"]).Stops.Message).To(HavePrefix("later waves are stopped"))

		s.restart(s.b)
		s.b.edit("prod", "good")
		s.a.edit("canary", "good")
		s.rollOutCanary()
		s.expectClosed(soak-time.Minute, "")
		s.expectOpen(3 * time.Minute)
		s.g.Expect(s.a.Waves(s.a.planes["canary"]).Stops).To(BeZero())
	})
}

func TestAFailureInAnotherShardStops(t *testing.T) {
	withEachSkew(t, func(s *shards) {
		s.a.observe = func(o *model.Observation) {
			if o.Watched {
				o.FailingChecks = []model.FailingCheck{{Name: "shop", Problem: "no pods"}}
			}
		}
		s.b.edit("prod", "new")
		s.expectClosed(2*soak, "has a problem: health check shop fails: no pods")
		s.a.observe = nil
		s.expectClosed(soak-time.Minute, "has not been observed healthy")
		s.expectOpen(3 * time.Minute)
	})
}

func TestAShardThatIsDownOpensNothing(t *testing.T) {
	withEachSkew(t, func(s *shards) {
		s.b.edit("prod", "new")
		s.run(soak - 5*time.Minute)
		s.g.Expect(s.a.planes["canary"].Status.Wave.Report).To(ContainSubstring(`"complete":true`))
		s.b.edit("prod", "newer")
		s.run(10 * time.Minute)
		s.g.Expect(s.a.planes["canary"].Status.Wave.Report).To(ContainSubstring(`"soaked":true`))

		s.down = s.a
		s.expectClosed(2*soak, "is not reported by the manager with --watch-filter=a")
		s.restart(s.b)
		s.expectClosed(s.b.barrier().Patience()+time.Minute, "is not reported by the manager with --watch-filter=a")
		s.g.Expect(s.hold().NeedsOperator).To(BeTrue())

		s.down = nil
		s.expectOpen(3 * time.Minute)
	})
}

func TestAPassEndsWithTheNextChangeInAShardThatIsDown(t *testing.T) {
	s := newShards(t, 0, 0)
	s.down = s.a
	canary := s.a.planes["canary"]
	canary.Annotations[controlplanev1.PassWaveAnnotation] = strconv.FormatInt(canary.Status.Wave.Revision, 10)
	s.b.edit("prod", "new")
	s.expectOpen(soak + time.Minute)

	canary.Generation++
	s.b.edit("prod", "bad")
	s.expectClosed(2*soak, "is not reported")
}

func TestACanaryDoesNotLeaveItsWaveWithItsLabel(t *testing.T) {
	for _, label := range []string{"", "no-such-manager"} {
		s := newShards(t, 0, 0)
		s.a.planes["canary"].Labels[clusterv1.WatchLabel] = label
		s.b.edit("prod", "new")
		s.expectClosed(2*soak, "is not reported by the manager with --watch-filter=")
	}
}

func TestShardsWriteNothingAtRest(t *testing.T) {
	s := newShards(t, 0, 0)
	s.a.api.patches, s.b.api.patches = 0, 0
	s.run(soak)
	s.reconcile(s.a, "canary")
	s.reconcile(s.b, "prod")
	s.g.Expect(s.a.api.patches + s.b.api.patches).To(BeZero())
}

// queued returns shards with one slot, and two control planes of one wave that wait.
func queued(t *testing.T, soak time.Duration) *shards {
	s := newShards(t, 1, time.Hour)
	s.a.Soak, s.b.Soak = soak, soak
	s.b.planes["prod"].Annotations[controlplanev1.RolloutOrderAnnotation] = "0"
	for w, name := range map[*waves]string{s.a: "canary", s.b: "prod"} {
		w.edit(name, "new")
		s.reconcile(w, name)
		w.planes[name].Status.Conditions = []metav1.Condition{{
			Type: controlplanev1.RollingOutCondition, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(s.b.now),
		}}
	}
	return s
}

func TestShardsShareTheSlots(t *testing.T) {
	for _, soak := range []time.Duration{0, soak} {
		s := queued(t, soak)
		s.expectClosed(time.Minute, "")
		s.a.takeSlot("canary")
		s.expectClosed(time.Hour, "")
		s.a.release("canary")
		s.rollOutCanary()
		s.expectOpen(quiet)
	}
}

func TestAShardThatIsDownKeepsNoFreeSlot(t *testing.T) {
	s := queued(t, 0)
	s.down = s.a
	s.expectClosed(patience, "")
	s.expectOpen(time.Minute)
}
