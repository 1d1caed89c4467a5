package act_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/tools/events"

	"github.com/drover-project/drover/internal/model"
)

func TestNodeHasTheTimeOfTheFirstRequest(t *testing.T) {
	for annotation, action := range map[string]model.Action{
		"load-balancer-excluded-at":   model.ExcludeFromLoadBalancers{Machine: "m0"},
		"member-removal-requested-at": model.RequestMemberRemoval{Machine: "m0", Member: 1},
	} {
		f := setUp(t, 1, 0)
		first := time.Now().UTC()
		for _, now := range []time.Time{first, first.Add(time.Second)} {
			f.actor.Now = func() time.Time { return now }
			f.Expect(f.actor.Do(t.Context(), f.Scope(), observedNow(0), action)).To(Succeed())
		}
		f.Expect(f.node("n0").Annotations).To(HaveKeyWithValue("rke2.controlplane.cluster.x-k8s.io/"+annotation, first.Format(time.RFC3339)))
	}
}

func TestRequestOfARemovalHasBothEvents(t *testing.T) {
	f := setUp(t, 1, 0)
	recorder := events.NewFakeRecorder(3)
	f.actor.Recorder = recorder
	f.Expect(f.actor.Do(t.Context(), f.Scope(), observedNow(0), model.RequestMemberRemoval{Machine: "m0", Member: 1})).To(Succeed())
	f.Expect(recorder.Events).To(Receive(HavePrefix("Normal RequestMemberRemoval ")))
	f.Expect(recorder.Events).To(Receive(HavePrefix("Normal AskForMemberRemoval ")))
}
