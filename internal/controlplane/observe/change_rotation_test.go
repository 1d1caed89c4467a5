package observe_test

import (
	"encoding/json"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestRestartForARotationIsDesired(t *testing.T) {
	w := clustertest.New(t, 0)
	w.AddServer(0)
	for name, c := range map[string]struct {
		edit         func(*scope.Scope)
		due, desired bool
	}{
		"mode Never, up-to-date": {func(*scope.Scope) {}, true, true},
		"a replacement reason": {func(s *scope.Scope) {
			spec := &s.ControlPlane.Spec
			spec.Version, spec.PreRKE2Commands, spec.Rollout.InPlace.Mode = nextPatch, []string{"true"}, controlplanev1.InPlaceRequire
		}, true, true},
		"more time":         {func(s *scope.Scope) { s.ControlPlane.Spec.Rollout.InPlace.HealthTimeoutSeconds = ptr.To[int32](900) }, true, true},
		"a lost RKE2Config": {func(s *scope.Scope) { delete(s.Configs, "m0") }, true, true},
		"the next round":    {func(s *scope.Scope) { s.Operation.Rotating().Round++ }, true, false},
		"another rotation":  {func(s *scope.Scope) { s.Operation.Rotating().ID = "other" }, true, false},
		"a rollout's change": {func(s *scope.Scope) {
			rollout := changing(t, w, model.StepPrepare, model.ChangeSucceeded)
			s.ControlPlane, s.Machines = rollout.ControlPlane, rollout.Machines
		}, true, false},
		"restarted already": {func(s *scope.Scope) { s.Machines["m0"].Annotations[controlplanev1.RotatedAnnotation] = "r-1" }, false, false},
		"joined later":      {func(s *scope.Scope) { s.Operation.Rotating().Servers = []string{"m1"} }, false, false},
		"no rotation":       {func(s *scope.Scope) { s.Operation = nil }, false, false},
	} {
		for _, step := range []model.ChangeStep{model.StepPrepare, model.StepSwitch, model.StepEnded} {
			g, s := NewWithT(t), w.Scope()
			r := &record.Rotation{
				ID: "r", What: model.EncryptionKeys, Calls: []model.Call{model.AddKey, model.UseKey}, Step: model.RotationRestart, Servers: []string{"m0"},
			}
			s.Operation = &record.Operation{Kind: record.Rotations, Name: "keys", Record: &record.Record{Kind: record.Rotations, Phase: record.Started, Rotation: r}}
			_, to := restart.States(s, s.Machines["m0"], time.Now())
			text, err := json.Marshal(restart.ChangeRecord{ID: "a", Step: step, Digest: to.Digest(), Restart: to.Restart, HealthTimeoutSeconds: 600})
			g.Expect(err).NotTo(HaveOccurred())
			s.Machines["m0"].Annotations[controlplanev1.ChangeAnnotation] = string(text)
			c.edit(s)
			m := observed(t, observer(w, &network{}), s).Machines[0]
			g.Expect([]bool{m.IsDue(model.ForRotation), m.Change.Desired}).To(Equal([]bool{c.due, c.desired}), "%s in step %s", name, step)
		}
	}
}
