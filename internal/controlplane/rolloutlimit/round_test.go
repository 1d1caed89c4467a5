package rolloutlimit

import (
	"context"
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/wave"
)

// interrupted is a cache whose list is old when the round gets it.
type interrupted struct {
	*fleet
	meanwhile func()
}

func (c interrupted) List(ctx context.Context, list client.ObjectList, _ ...client.ListOption) error {
	err := c.fleet.List(ctx, list)
	c.g.Expect(c.mu.TryLock()).To(BeTrue(), "a reconcile would wait for the round")
	c.mu.Unlock()
	c.meanwhile()
	return err
}

func TestARoundKeepsWhatArrivesMeanwhile(t *testing.T) {
	f := newFleet(t, 2)
	f.WatchFilter = "a"
	own := map[string]string{clusterv1.WatchLabel: "a"}
	moved := f.add("moved", "", Idle)
	moved.Labels = map[string]string{clusterv1.WatchLabel: "b"}
	f.Cache = interrupted{f, func() {
		created := f.add("new", "", Idle)
		created.Labels, moved.Labels = own, own
		f.Note(created, Waiting)
		f.Note(moved, Waiting)
	}}
	f.g.Expect(f.after(quiet)).To(BeEmpty())
	f.Cache = f
	f.g.Expect(f.after(quiet)).To(ConsistOf("new", "moved"))
}

// The steps of a round are called one by one, with a reconcile in between.
func TestAResultAllowsNothingAfterALaterReconcile(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*waves)
		want      model.Slot
	}{
		"nothing happens":  {func(*waves) {}, model.SlotOffered},
		"a reconcile":      {func(w *waves) { w.reconcile("canary") }, model.SlotQueued},
		"a further change": {func(w *waves) { w.edit("canary", "newer") }, model.SlotQueued},
		"no more need":     {func(w *waves) { w.Note(w.planes["canary"], Idle) }, model.SlotQueued},
	} {
		w := newWaves(t, 0)
		w.edit("canary", "new")
		fleets, _ := w.count([]plane{*w.planes["canary"], *w.planes["prod"]}, clusters{}, w.now)
		w.judge(fleets[""], w.now)
		c.meanwhile(w)
		w.assign(fleets[""], w.now)
		w.g.Expect(w.SlotState(w.planes["canary"])).To(Equal(c.want), name)
		w.pass(0)
		w.g.Expect(w.reconcile("canary")).To(Equal(model.SlotOffered), "%s: the next rounds", name)
	}
}

func TestAResultBlocksAlsoAfterALaterReconcile(t *testing.T) {
	w := newWaves(t, 0)
	w.edit("canary", "new")
	w.pass(0)
	w.g.Expect(w.reconcile("canary")).To(Equal(model.SlotOffered))

	fleets, _ := w.count([]plane{*w.planes["canary"]}, clusters{}, w.now)
	c := fleets[""]
	w.judge(c, w.now)
	w.reconcile("canary")
	w.accept(c, c.all[0], wave.Result{Hold: wave.Hold{Reason: wave.Failing}}, w.now)
	w.g.Expect(w.SlotState(w.planes["canary"])).To(Equal(model.SlotQueued))
}

// copied is a cache whose objects no reconcile changes.
type copied struct {
	client.Reader
	items []plane
}

func (c copied) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	list.(*controlplanev1.RKE2ControlPlaneList).Items = c.items
	return nil
}

// waitingFleet returns a fleet whose control planes all wait for the canary.
func waitingFleet(t testing.TB, size int) *waves {
	w := newWaves(t, 20)
	for i := range size {
		name := fmt.Sprint("c", i)
		w.add(name, fmt.Sprint(1+i%4), Idle).Annotations[controlplanev1.InitializedAnnotation] = "true"
		w.reconcile(name)
	}
	var cache copied
	for name := range w.planes {
		w.edit(name, "new")
		cache.items = append(cache.items, *w.planes[name].DeepCopy())
	}
	w.Cache, w.Wake = cache, func(context.Context, client.ObjectKey) {}
	return w
}

// duringRounds calls a function again and again while some rounds run.
func (w *waves) duringRounds(rounds int, do func()) {
	ended := make(chan error, 1)
	go func() {
		var err error
		for i := 0; i < rounds && err == nil; i++ {
			w.locked(func() { w.changed = true })
			err = w.Offer(w.ctx)
		}
		ended <- err
	}()
	for len(ended) == 0 {
		do()
	}
	w.g.Expect(<-ended).To(Succeed())
}

// The test is meant for the race detector, too.
func TestReconcilesDuringRoundsOpenNoBarrier(t *testing.T) {
	w := waitingFleet(t, 20)
	w.now = w.now.Add(patience)
	w.duringRounds(200, func() {
		for name := range w.planes {
			slot := w.reconcile(name)
			if name != "canary" {
				w.g.Expect(slot).To(Equal(model.SlotQueued))
			}
		}
	})
	w.g.Expect(w.after(waveInterval)).NotTo(ContainElement("prod"))
	w.g.Expect(w.reconcile("canary")).To(Equal(model.SlotOffered))
}

// BenchmarkRound reports the longest wait of a reconcile for the lock, beside the time of a round.
func BenchmarkRound(b *testing.B) {
	for _, size := range []int{1000, 10000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			w := waitingFleet(b, size)
			var longest time.Duration
			for b.Loop() {
				w.duringRounds(1, func() {
					began := time.Now()
					w.Watched(w.planes["canary"])
					longest = max(longest, time.Since(began))
					time.Sleep(time.Millisecond)
				})
			}
			b.ReportMetric(float64(longest), "ns-longest-wait")
		})
	}
}
