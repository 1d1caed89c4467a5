package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/clustertest"
)

const (
	january  = "2026-01-01T00:00:00Z"
	february = "2026-02-01T00:00:00Z"
)

// A move has created the outdated Machine m1 before or after the up-to-date Machine m0.
func TestMoveDoesNotChangeWhatIsSuperseded(t *testing.T) {
	type records struct{ sequence, createdAt string }
	for name, test := range map[string]struct {
		upToDate, outdated records
		superseded         bool
	}{
		"rollout":                           {records{"2", february}, records{"1", january}, false},
		"rollout with a clock that is late": {records{"10", january}, records{"9", february}, false},
		"first rollout after an adoption":   {records{"1", january}, records{"", february}, false},
		"rollout of an earlier release":     {records{"", february}, records{"", january}, false},
		"revert":                            {records{"1", february}, records{"2", january}, true},
		"revert after an adoption":          {records{"", february}, records{"1", january}, true},
		"revert of an earlier release":      {records{"", january}, records{"", february}, true},
		"invalid numbers":                   {records{"-1", february}, records{"x", january}, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := clustertest.New(t, 0)
			w.AddServer(0)
			w.AddServer(1)
			for _, later := range []int64{-1, 1} {
				s := w.Scope()
				for name, r := range map[string]records{"m0": test.upToDate, "m1": test.outdated} {
					s.Machines[name].Annotations[controlplanev1.SequenceAnnotation] = r.sequence
					s.Machines[name].Annotations[controlplanev1.CreatedAtAnnotation] = r.createdAt
				}
				s.Machines["m0"].CreationTimestamp, s.Machines["m1"].CreationTimestamp = metav1.Unix(1000, 0), metav1.Unix(1000+later, 0)
				s.Machines["m1"].Spec.Version = "v1.36.2+rke2r1"
				NewWithT(t).Expect(observed(t, observer(w, &network{}), s).Machines[1].Superseded).To(Equal(test.superseded))
			}
		})
	}
}

func TestMoveKeepsTheAgeOfAMachine(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	s, created := w.Scope(), time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	m := s.Machines["m0"]
	m.CreationTimestamp, m.Annotations[controlplanev1.CreatedAtAnnotation] = metav1.NewTime(created.AddDate(0, 0, 2)), january
	s.ControlPlane.Spec.Rollout.After = metav1.NewTime(created.AddDate(0, 0, 1))
	o := observer(w, &network{})
	o.Now = func() time.Time { return created.AddDate(0, 0, 3) }
	seen := observed(t, o, s).Machines[0]
	g.Expect(seen.Created).To(BeTemporally("==", created))
	g.Expect(seen.Outdated).To(ConsistOf(ContainSubstring("rollout.after")))
}

func TestMoveUndoesADeletion(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	s := w.Scope()
	s.Machines["m1"].Annotations[controlplanev1.DeletedAtAnnotation] = january
	g.Expect(observed(t, observer(w, &network{}), s).Machines).To(HaveExactElements(HaveField("DeletionUndone", false), HaveField("DeletionUndone", true)))

	s.Machines["m1"].DeletionTimestamp = new(metav1.Now())
	again := observed(t, observer(w, &network{}), s).Machines[1]
	g.Expect(again.DeletionUndone).To(BeFalse())
	g.Expect(again.DeletingSince.Format(time.RFC3339)).To(Equal(january), "deleted Machines keep their order")
}
