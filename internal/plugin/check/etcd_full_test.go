package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
)

func TestAdviceForAFullEtcdNeedsNoWrite(t *testing.T) {
	u := ready()
	u.member(1).Alarms = []string{model.AlarmNoSpace}
	u.database(2048, 2040, 2048)
	for _, name := range []Name{EtcdAlarms, EtcdSpace} {
		if text := fmt.Sprint(u.judge().check(name)); !strings.Contains(text, "on each server") || strings.Contains(text, "extraArgs") {
			t.Errorf("%s: %s", name, text)
		}
	}
}
