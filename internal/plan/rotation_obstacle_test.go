package plan_test

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// A worker may begin to join after the checks of a pending rotation.
func TestAnObstacleAfterThePreparationDelaysTheStart(t *testing.T) {
	s := healthy(3)
	s.Rotation = &model.Rotation{
		Name: "r", What: model.Token, Step: model.RotationPrepare, Calls: []model.Call{model.ReplaceToken},
		Possible: model.Fact[bool]{Known: true, Reason: "a worker joins"},
	}
	if d := plan.Decide(s); d.Action != nil || len(d.Waits) == 0 || !strings.Contains(d.Waits[0].Message, "a worker joins") {
		t.Errorf("got %+v, want a wait for the worker", d)
	}
}
