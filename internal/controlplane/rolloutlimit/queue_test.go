package rolloutlimit

import (
	"context"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

type plane = controlplanev1.RKE2ControlPlane

// fleet is a cache of control planes, with a queue and its clock.
type fleet struct {
	client.Reader
	*Queue
	g      Gomega
	ctx    context.Context
	now    time.Time
	planes map[string]*plane
}

func newFleet(t testing.TB, limit int) *fleet {
	t.Helper()
	f := &fleet{g: NewWithT(t), ctx: t.Context(), now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), planes: map[string]*plane{}}
	f.restart(limit)
	return f
}

func (f *fleet) restart(limit int) {
	f.Queue = &Queue{Limit: limit, Cache: f, Now: func() time.Time { return f.now }}
}

func (f *fleet) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	out := list.(*controlplanev1.RKE2ControlPlaneList)
	for _, cp := range f.planes {
		out.Items = append(out.Items, *cp)
	}
	return nil
}

// add stores a control plane that has been reconciled.
func (f *fleet) add(name, order string, use Use) *plane {
	cp := &plane{ObjectMeta: metav1.ObjectMeta{Name: name, UID: types.UID(name), Generation: 1, ResourceVersion: "9", Annotations: map[string]string{}}}
	if order != "" {
		cp.Annotations[controlplanev1.RolloutOrderAnnotation] = order
	}
	f.planes[name] = cp
	f.Note(cp, use)
	return cp
}

// after returns the new offers after a time.
func (f *fleet) after(d time.Duration) (names []string) {
	f.now = f.now.Add(d)
	f.Wake = func(_ context.Context, key client.ObjectKey) { names = append(names, key.Name) }
	f.g.Expect(f.Offer(f.ctx)).To(Succeed())
	return names
}

func (f *fleet) take(name string) {
	cp := f.planes[name]
	f.g.Expect(f.SlotState(cp)).To(Equal(model.SlotOffered))
	f.g.Expect(f.Claim(cp)).To(BeTrue())
	cp.Annotations[controlplanev1.RolloutPlaceAnnotation], cp.ResourceVersion = "true", "10"
	f.Note(cp, Idle)
}

func (f *fleet) release(name string) {
	delete(f.planes[name].Annotations, controlplanev1.RolloutPlaceAnnotation)
}

func TestOrder(t *testing.T) {
	f := newFleet(t, 1)
	f.add("z-early", "", Waiting)
	f.now = f.now.Add(time.Second)
	for name, order := range map[string]string{"ten": "10", "two": "2", "a": "0", "b": "", "canary": "-1", "invalid": "first"} {
		f.add(name, order, Waiting)
	}
	for _, want := range []string{"canary", "z-early", "a", "b", "two", "ten", "invalid"} {
		f.g.Expect(f.after(quiet)).To(Equal([]string{want}))
		f.g.Expect(f.after(quiet)).To(BeEmpty(), "an offer is a slot")
		f.take(want)
		f.g.Expect(f.after(time.Hour)).To(BeEmpty())
		f.release(want)
	}
}

func TestFirstInTheOrderMayArriveLast(t *testing.T) {
	f := newFleet(t, 1)
	canary := f.add("canary", "-1", Idle)
	for i := range 5 {
		f.add(strconv.Itoa(i), "", Waiting)
		f.g.Expect(f.after(quiet - time.Second)).To(BeEmpty())
	}
	canary.Generation++
	f.g.Expect(f.after(quiet)).To(BeEmpty(), "the new spec is not reconciled")
	f.Note(canary, Waiting)
	f.g.Expect(f.after(quiet)).To(Equal([]string{"canary"}))
}

func TestNoControlPlaneBlocksTheQueueForEver(t *testing.T) {
	f := newFleet(t, 1)
	f.add("never-reconciled", "", Idle).Generation++
	silent := f.add("a-silent", "", Waiting)
	f.add("b", "", Waiting)
	f.g.Expect(f.after(patience)).To(Equal([]string{"a-silent"}))
	f.g.Expect(f.after(patience)).To(Equal([]string{"b"}))
	f.g.Expect(f.Claim(silent)).To(BeFalse())
}

func TestSlotsSurviveARestart(t *testing.T) {
	f := newFleet(t, 2)
	for _, name := range []string{"a", "b", "c"} {
		f.add(name, "", Waiting)
	}
	for _, name := range f.after(quiet) {
		f.take(name)
	}
	for limit, want := range map[int][]string{1: nil, 2: nil, 3: {"c"}} {
		f.restart(limit)
		f.Note(f.planes["c"], Waiting)
		f.g.Expect(f.after(time.Hour)).To(Equal(want), "limit %d", limit)
	}
}

func TestWriteWithoutAnAnswerCounts(t *testing.T) {
	f := newFleet(t, 1)
	a, b := f.add("a", "", Waiting), f.add("b", "", Waiting)
	f.g.Expect(f.after(quiet)).To(Equal([]string{"a"}))
	f.g.Expect(f.Claim(b)).To(BeFalse())
	f.g.Expect(f.Claim(a)).To(BeTrue())
	f.Note(a, Idle)
	f.g.Expect(f.after(time.Hour)).To(BeEmpty())
	a.ResourceVersion = "10"
	f.g.Expect(f.after(0)).To(Equal([]string{"b"}))
}

// The control plane still waits, so its own claim must not keep the slot from it.
func TestFailedWriteIsOfferedAgain(t *testing.T) {
	f := newFleet(t, 1)
	a := f.add("a", "", Waiting)
	f.add("b", "", Waiting)
	f.g.Expect(f.after(quiet)).To(Equal([]string{"a"}))
	f.g.Expect(f.Claim(a)).To(BeTrue())
	f.g.Expect(f.after(patience)).To(BeEmpty())
	f.Note(a, Waiting)
	f.g.Expect(f.Claim(a)).To(BeTrue())
}

func TestWhatFreesASlot(t *testing.T) {
	for name, free := range map[string]func(*fleet, *plane){
		"deleting":  func(_ *fleet, cp *plane) { cp.DeletionTimestamp = &metav1.Time{Time: time.Unix(1, 0)} },
		"gone":      func(f *fleet, cp *plane) { delete(f.planes, cp.Name) },
		"unlimited": func(_ *fleet, cp *plane) { cp.Annotations[controlplanev1.RolloutOrderAnnotation] = "unlimited" },
		"finished":  func(f *fleet, cp *plane) { f.Note(cp, Idle) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFleet(t, 1)
			busy := f.add("busy", "", Busy)
			f.add("next", "", Waiting)
			f.g.Expect(f.after(time.Hour)).To(BeEmpty())
			free(f, busy)
			f.g.Expect(f.after(0)).To(Equal([]string{"next"}))
		})
	}
}

func TestBegunServerCountsWithoutASlot(t *testing.T) {
	outdated := model.Machine{NodeName: "old", Outdated: []string{"version"}}
	changing := func(step model.ChangeStep) model.Machine {
		m := outdated
		m.Change = &model.Change{Step: step}
		return m
	}
	for name, c := range map[string]struct {
		second []model.Machine
		want   Use
	}{
		"not begun":             {[]model.Machine{outdated}, Idle},
		"between two servers":   {[]model.Machine{{NodeName: "new"}}, Idle},
		"surge":                 {[]model.Machine{outdated, {NodeName: "new"}}, Busy},
		"joining without surge": {[]model.Machine{{}}, Busy},
		"unhealthy":             {[]model.Machine{{NodeName: "new", UnhealthyFor: time.Second}}, Busy},
		"prepared":              {[]model.Machine{changing(model.StepPrepare)}, Idle},
		"restarting":            {[]model.Machine{changing(model.StepSwitch)}, Busy},
		"reverted by the host":  {[]model.Machine{changing(model.StepEnded)}, Busy},
	} {
		o := model.Observation{ControlPlane: model.ControlPlane{Replicas: 2}, Machines: append(c.second, outdated)}
		NewWithT(t).Expect(UseOf(o, model.Decision{})).To(Equal(Idle), name)
		o.ControlPlane.Slot = model.SlotQueued
		NewWithT(t).Expect(UseOf(o, model.Decision{})).To(Equal(c.want), name)
	}
}
