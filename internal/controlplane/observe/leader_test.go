package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/utils/ptr"

	"github.com/drover-project/drover/test/support/clustertest"
)

// Only a member without a leader is evidence of a lost quorum. An API server or members
// that do not respond are none.
func TestLeaderlessVoters(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 3)
	for i := range 3 {
		w.AddServer(i)
	}
	w.Connected = false
	o, s := observer(w, &network{}), w.Scope()
	o.AskSurvivors, s.ControlPlane.Status.Initialization.ControlPlaneInitialized = true, ptr.To(true)
	leaderless := func() ([]string, error) {
		observed, err := o.Observe(t.Context(), s)
		return observed.Etcd.Leaderless, err
	}
	g.Eventually(leaderless, time.Minute).Should(BeEmpty())
	w.Etcd.Kill(w.Etcd.Members[0])
	w.Etcd.Kill(w.Etcd.Members[1])
	g.Eventually(leaderless, time.Minute, 200*time.Millisecond).Should(Equal([]string{"n2"}))
	w.Etcd.Kill(w.Etcd.Members[2])
	g.Expect(leaderless()).To(BeEmpty())
}
