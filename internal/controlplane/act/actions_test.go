package act_test

import (
	"fmt"
	"reflect"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

// The compiler does not find a missing case. Most actions are refused here, because nothing asks for them.
func TestTheActorKnowsEveryAction(t *testing.T) {
	const unknown = "unknown action type"
	for _, kind := range model.Actions() {
		t.Run(model.KindOf(kind), func(t *testing.T) {
			f := setUp(t, 1, 0)
			f.actor.Changer = &restart.Changer{Client: f.Management, Live: f.Management, Clusters: f.Connector().Clusters}
			action := reflect.New(reflect.TypeOf(kind)).Elem()
			for _, name := range []string{"Machine", "From", "To"} {
				if field := action.FieldByName(name); field.Kind() == reflect.String {
					field.SetString("m0")
				}
			}
			seen := f.observe()
			seen.Restore = &model.Restore{}
			err := f.actor.Do(t.Context(), f.Scope(), seen, action.Interface().(model.Action))
			f.Expect(fmt.Sprint(err)).NotTo(ContainSubstring(unknown))
		})
	}
	f := setUp(t, 1, 0)
	f.Expect(f.do(struct{ model.TakeSlot }{})).To(MatchError(ContainSubstring(unknown)))
}
