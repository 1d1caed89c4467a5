package controlplane

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// limited is the watch filter of the control planes that share one rollout slot. The other tests have no limit.
const limited = "limited"

// fleetNames has the fleet of each Namespace that can be read.
var fleetNames sync.Map

func (w *world) joinFleet(name string) { fleetNames.Store(w.namespace, name) }

// oneAtATime returns a queue with one rollout slot, waves and a fast clock, and the slot state of all control planes.
func oneAtATime(cache client.Reader) (*rolloutlimit.Queue, func(*controlplanev1.RKE2ControlPlane) model.Slot) {
	began := time.Now()
	queue := &rolloutlimit.Queue{Limit: 1, Soak: time.Minute, Cache: cache, Clusters: cache, WatchFilter: limited, Now: func() time.Time { return began.Add(5 * time.Since(began)) }}
	queue.FleetOf = func(namespace string) (string, error) {
		if name, found := fleetNames.Load(namespace); found {
			return name.(string), nil
		}
		return "", errors.New("forbidden")
	}
	return queue, func(cp *controlplanev1.RKE2ControlPlane) model.Slot {
		if cp.Labels[clusterv1.WatchLabel] != limited {
			return model.SlotNotNeeded
		}
		return queue.SlotState(cp)
	}
}

// joinQueue puts the control plane under the limit of the test's fleet until the test ends.
func (w *world) joinQueue() {
	w.joinFleet(w.Name())
	w.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Labels[clusterv1.WatchLabel] = limited })
	w.Cleanup(func() {
		w.ctx = context.WithoutCancel(w.ctx)
		w.update(func(cp *controlplanev1.RKE2ControlPlane) { delete(cp.Labels, clusterv1.WatchLabel) })
	})
}

func addFile(cp *controlplanev1.RKE2ControlPlane) {
	cp.Spec.Files = []bootstrapv1.File{{Path: "/etc/motd", Content: "hello"}}
}

// awaitWait waits until the current spec waits under a rule.
func (w *world) awaitWait(rule string) controlplanev1.Wait {
	w.Helper()
	var cp *controlplanev1.RKE2ControlPlane
	w.g.Eventually(func(g Gomega) {
		cp = w.get()
		g.Expect(cp.Status.ObservedGeneration).To(Equal(cp.Generation))
		g.Expect(cp.Status.Waits).To(ConsistOf(HaveField("Rule", rule)))
	}).WithTimeout(patience).Should(Succeed())
	return cp.Status.Waits[0]
}

func TestRolloutWaitsForItsWindow(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	opening := time.Now().UTC().Add(6 * time.Hour)
	w.update(func(cp *controlplanev1.RKE2ControlPlane) {
		addFile(cp)
		cp.Spec.Rollout.Windows = []controlplanev1.MaintenanceWindow{{Start: opening.Format("15:04"), Length: "1h", TimeZone: "Atlantis"}}
	})
	w.g.Expect(w.awaitWait("hold_rollout").Message).To(ContainSubstring("spec.rollout.windows[0].timeZone"))

	w.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.Windows[0].TimeZone = "" })
	w.g.Expect(w.awaitWait(plan.WaitForMaintenanceWindow).Message).To(HaveSuffix(opening.Format("Monday 2006-01-02 15:04 UTC")))
	w.expectQuiet()
	w.g.Expect(w.machines()).To(HaveLen(1))

	w.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.Windows[0].Length = "23h" })
	w.awaitMachines(2)
}

func TestStuckRolloutKeepsTheOnlySlot(t *testing.T) {
	stuck, next := newWorld(t), newWorld(t)
	for _, w := range []*world{stuck, next} {
		w.joinedServer()
		// No second server joins.
		first := w.machines()[0].Name
		seen.show(w.namespace, func(o *model.Observation) {
			all := o.Machines
			i := slices.IndexFunc(all, func(m model.Machine) bool { return m.Name == first })
			o.Machines = all[i : i+1]
			joined(o)
			o.Machines = all
		})
		w.joinQueue()
		w.update(addFile)
		if w == stuck {
			w.awaitMachines(2)
		}
	}
	next.awaitWait(plan.WaitForRolloutSlot)
	stuck.update(func(cp *controlplanev1.RKE2ControlPlane) { cp.Annotations[controlplanev1.HoldRolloutAnnotation] = "" })
	next.g.Consistently(next.machines, 4*time.Second).Should(HaveLen(1))
	stuck.g.Expect(stuck.get().Annotations).To(HaveKey(controlplanev1.RolloutPlaceAnnotation))

	stuck.update(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[controlplanev1.RolloutOrderAnnotation] = controlplanev1.RolloutOrderUnlimited
	})
	next.awaitMachines(2)
	next.g.Expect(next.get().Annotations).To(And(HaveKey(controlplanev1.RolloutPlaceAnnotation), HaveKey(controlplanev1.RolloutFromAnnotation)))
}
