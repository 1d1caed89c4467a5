package plan

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
)

func TestEveryActionHasAClass(t *testing.T) {
	for _, a := range model.Actions() {
		if classOf(a) == "" {
			t.Errorf("%s has no class", model.KindOf(a))
		}
	}
}
