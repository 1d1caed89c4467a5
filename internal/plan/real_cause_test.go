package plan_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestFullEtcdAsksForTheQuotaAndForNoDeletion(t *testing.T) {
	for _, servers := range []int{1, 3} {
		for _, mode := range []model.InPlaceMode{model.InPlaceNever, model.InPlacePrefer, model.InPlaceRequire} {
			s := healthy(servers)
			s.ControlPlane.InPlace = mode
			for i := range servers {
				outdated(i + 1)(&s)
				s.Machines[i].UnhealthyFor, s.Etcd.Members.Value[i].Alarms = time.Hour, []string{model.AlarmNoSpace}
			}
			d := plan.Decide(s)
			if d.Action != nil || len(d.Waits) == 0 {
				t.Fatalf("%d servers, mode %q: %+v", servers, mode, d)
			}
			w := d.Waits[0]
			if w.Cause != model.CauseAlarm || w.Offers(model.RemedyDeleteMachine) || !strings.Contains(w.Blockers[0].Unblock, "raise etcd's quota") {
				t.Errorf("%d servers, mode %q: %+v", servers, mode, w)
			}
		}
	}
}

func TestWaitNamesTheDriftOfItsServer(t *testing.T) {
	for want, drift := range map[string]model.Drift{"runs as Node long": {Twin: "long"}, "has the address b": {PreviousAddress: "a", Address: "b"}} {
		d := plan.Decide(healthy(3, outdated(1), machine(2, func(m *model.Machine) { m.Node.Value.Ready, m.Drift = model.ConditionUnknown, drift })))
		if text := fmt.Sprint(d.Waits); !strings.Contains(text, want) || !strings.Contains(text, "do not delete a Node") {
			t.Errorf("%s: %s", want, text)
		}
	}
}
