package rolloutlimit

import (
	"cmp"
	"errors"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// unreadable is the label of a Namespace that can't be read.
const unreadable = "?"

// group turns fleets on. The map has the label of each Namespace, and may be changed later.
func (f *fleet) group(labels map[string]string) {
	f.FleetOf = func(namespace string) (string, error) {
		if labels[namespace] == unreadable {
			return "", errors.New("forbidden")
		}
		return cmp.Or(labels[namespace], FleetOfItsOwn(namespace)), nil
	}
}

// addIn stores a control plane that has the name of its Namespace.
func (f *fleet) addIn(namespace string, use Use) *plane {
	cp := f.add(namespace, "", use)
	cp.Namespace = namespace
	cp.Status.Fleet = f.Fleet(cp)
	return cp
}

// apart puts the canary and production into two Namespaces.
func apart(t *testing.T) *waves {
	w := newWaves(t, 0)
	w.planes["canary"].Namespace, w.planes["prod"].Namespace = "team-a", "team-b"
	w.pass(0)
	return w
}

func TestEachFleetHasItsSlots(t *testing.T) {
	f := newFleet(t, 1)
	f.group(map[string]string{"a1": "a", "a2": "a", "named-like-b": "b"})
	for _, namespace := range []string{"a1", "a2", "a", "b", "named-like-b"} {
		f.addIn(namespace, Waiting)
	}
	f.g.Expect(f.after(quiet)).To(ConsistOf("a1", "a", "b", "named-like-b"))
	f.take("a1")

	// Nothing on the control plane chooses the fleet.
	a2 := f.planes["a2"]
	a2.Labels, a2.Status.Fleet = map[string]string{clusterv1.WatchLabel: "other", "team": "other"}, "other"
	f.g.Expect(f.after(time.Minute)).To(BeEmpty())
	f.g.Expect(f.Waves(a2).Fleet).To(Equal("a"))
	f.release("a1")
	f.g.Expect(f.after(time.Second)).To(Equal([]string{"a2"}))
}

func TestChurnDelaysOnlyItsFleet(t *testing.T) {
	f := newFleet(t, 1)
	f.group(map[string]string{"busy": "noisy", "unobserved": "noisy"})
	f.addIn("calm", Waiting)
	f.addIn("unobserved", Idle).Generation++
	f.now = f.now.Add(quiet - time.Second)
	f.addIn("busy", Waiting)
	f.g.Expect(f.after(time.Second)).To(Equal([]string{"calm"}))
}

func TestASlotMovesWithItsNamespaceAndAnOfferEnds(t *testing.T) {
	f, labels := newFleet(t, 1), map[string]string{}
	f.group(labels)
	f.addIn("holder", Waiting)
	offered := f.addIn("offered", Waiting)
	f.g.Expect(f.after(quiet)).To(ConsistOf("holder", "offered"))
	f.take("holder")

	labels["holder"], labels["offered"] = "both", "both"
	f.g.Expect(f.Claim(offered)).To(BeFalse())
	f.g.Expect(f.after(quiet)).To(ConsistOf("holder", "offered"), "each status gets its fleet")
	f.g.Expect(f.SlotState(offered)).To(Equal(model.SlotQueued))
	f.g.Expect(f.SlotState(f.planes["holder"])).To(Equal(model.SlotTaken))
}

func TestOnlyTheCanariesOfTheFleetCount(t *testing.T) {
	for label, want := range map[string]model.Slot{"b": model.SlotQueued, "a": model.SlotOffered, "": model.SlotOffered} {
		w := apart(t)
		w.group(map[string]string{"team-a": label, "team-b": "b"})
		w.edit("prod", "bad")
		w.edit("canary", "bad")
		w.edit("canary")
		w.expectSlotState(want)
		w.g.Expect(w.Waves(w.planes["canary"]).Stops.Message == "").To(Equal(want == model.SlotOffered), label)
	}
}

func TestANewFleetOpensNoGateAndShowsNothingOfTheOldOne(t *testing.T) {
	for name, c := range map[string]struct {
		isRolledBack, isNewFlag bool
		want                    string
	}{
		"a stop, and the flag is new":    {true, true, "a control plane that is not in the fleet any more has stopped the change of preRKE2Commands"},
		"a stop, and a label is removed": {true, false, "not in the fleet any more"},
		"a wait, and the flag is new":    {false, true, "no control plane of the awaited wave is left in the fleet"},
		"a wait, and a label is removed": {false, false, "no control plane of the awaited wave is left in the fleet"},
	} {
		t.Run(name, func(t *testing.T) {
			w, labels := apart(t), map[string]string{"team-a": "both", "team-b": "both"}
			if !c.isNewFlag {
				w.group(labels)
			}
			w.edit("prod", "bad")
			w.edit("canary", "bad")
			if c.isRolledBack {
				w.edit("canary")
			}
			w.expectWait("team-a/canary")

			delete(labels, "team-a")
			if c.isNewFlag {
				w.restartManager()
				w.group(labels)
			}
			w.expectWait(c.want)
			prod := w.planes["prod"]
			hold := w.Waves(prod).WaitsFor
			w.g.Expect(hold.NeedsOperator).To(BeTrue())
			w.g.Expect([]string{hold.ControlPlane, hold.Message, hold.Unblock, prod.Status.Wave.Record, prod.Annotations[controlplanev1.WaveRecordAnnotation]}).
				To(HaveEach(Not(Or(ContainSubstring("team-a"), ContainSubstring("wave 0")))))
			w.g.Expect(w.Waves(w.planes["canary"]).Stops).To(BeZero())

			prod.Annotations[controlplanev1.PassStopAnnotation] = strconv.FormatInt(prod.Status.Wave.Revision, 10)
			w.expectSlotState(model.SlotOffered)
		})
	}
}

func TestAnUnlimitedControlPlaneStoresNoNameOfAnotherFleet(t *testing.T) {
	w := apart(t)
	w.edit("prod", "bad")
	w.edit("canary", "bad")
	w.edit("canary")
	w.expectWait("team-a/canary")
	w.planes["prod"].Annotations[controlplanev1.RolloutOrderAnnotation] = controlplanev1.RolloutOrderUnlimited
	w.group(nil)
	w.pass(0)
	w.g.Expect(w.planes["prod"].Status.Wave.Record).To(And(ContainSubstring(`"stops"`), Not(ContainSubstring("team-a"))))
}

func TestANamespaceThatCannotBeReadOpensNoGate(t *testing.T) {
	for _, namespace := range []string{"team-a", "team-b"} {
		w, labels := apart(t), map[string]string{"team-a": "both", "team-b": "both"}
		w.group(labels)
		w.edit("prod", "new")
		w.expectSlotState(model.SlotOffered)

		labels[namespace] = unreadable
		w.g.Expect(w.after(waveInterval)).To(ContainElement("prod"))
		w.g.Expect(w.Claim(w.planes["prod"])).To(BeFalse())
		w.g.Expect(w.Waves(w.planes["prod"]).Excluded).To(And(HaveField("Message", HaveSuffix("in its fleet: forbidden")), HaveField("NeedsOperator", false)))
		w.expectSlotState(model.SlotQueued)
		w.g.Expect(w.Waves(w.planes["prod"]).Excluded.NeedsOperator).To(BeTrue())

		labels[namespace] = "both"
		w.expectSlotState(model.SlotOffered)
		w.g.Expect(w.Waves(w.planes["prod"]).Excluded).To(BeZero())
	}
}
