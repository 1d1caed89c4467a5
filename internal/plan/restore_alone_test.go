package plan_test

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Any other server would keep its data and become a second cluster, also one that Drover has not created.
func TestNoHostRestoresBesideAnotherServer(t *testing.T) {
	others := map[string]change{
		"a member without a Machine": func(s *model.Observation) {
			addServer(s, 2)
			s.Machines, s.Etcd.Members.Value[1].Machine = s.Machines[:1], ""
		},
		"a foreign Machine":          func(s *model.Observation) { s.ControlPlane.ForeignMachines = []string{"other"} },
		"a Machine without a member": joining(2),
		"a desired server":           replicas(2),
	}
	for name, other := range others {
		for step, s := range map[string]model.Observation{
			"start":  healthy(1, restoring(onHost, accepted), restoreAt(model.StepPrepare, model.ChangeSucceeded), other),
			"switch": healthy(1, restoring(onHost, accepted, started), restoreAt(model.StepAnnounce, model.ChangeSucceeded), other),
		} {
			d := plan.Decide(s)
			if refusal, _ := d.Action.(model.RefuseRestore); !strings.Contains(refusal.Why, "only a single server, and the cluster has 2") {
				t.Errorf("%s, before the %s: %+v", name, step, d)
			}
		}
	}
}

func TestOnlyAServerThatRespondsIsRestored(t *testing.T) {
	for name, silence := range map[string]change{"etcd": membersUnknown, "the kubelet": withoutKubelet(1)} {
		run(t, []tcase{
			{
				name: name + " before the start", rule: plan.RestoreOnHost, blames: "back",
				given: healthy(1, restoring(onHost, accepted), restoreAt(model.StepPrepare, model.ChangeSucceeded), silence),
			},
			{
				name: name + " before the switch", rule: plan.RestoreOnHost, blames: "back",
				given: healthy(1, restoring(onHost, accepted, started), restoreAt(model.StepAnnounce, model.ChangeSucceeded), silence),
			},
		})
	}
}
