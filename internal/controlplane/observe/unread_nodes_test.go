package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// With an external datastore, this clock ends the wait before the replacement of an unhealthy server.
func TestAnUnreadNodeHasItsOwnClock(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	cp := w.Scope().ControlPlane
	cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Name: "db"}
	g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
	w.AddServer(0)
	now := time.Now()
	o := observer(w, &network{})
	o.Now = func() time.Time { return now }
	after := func(d time.Duration, connected bool) time.Duration {
		now, w.Connected = now.Add(d), connected
		return look(t, w, o).Machines[0].UnreadFor
	}
	g.Expect(after(0, true)).To(BeZero())
	g.Expect(after(time.Hour, false)).To(BeZero(), "one failed read")
	g.Expect(after(model.FailureAfter, false)).To(Equal(model.FailureAfter))
	g.Expect(after(time.Second, true)).To(BeZero())
	g.Expect(after(time.Second, false)).To(BeZero(), "a successful read resets the clock")
}
