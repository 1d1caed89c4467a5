package unset

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestDoubts(t *testing.T) {
	for spec, want := range map[string]string{
		`{rollout: {}}`:            "",
		`{rollout: {windows: []}}`: "spec.rollout.windows: is empty, so a rollout may begin at any time",
		`{rollout: {windows: [{start: "22:00"}, {timeZone: UTC}]}}`:    "",
		`{rollout: {windows: [{}, {timeZone: ""}]}}`:                   "spec.rollout.windows[1].timeZone: is empty, so the window opens by UTC",
		`{template: {spec: {rollout: {windows: [{timeZone: null}]}}}}`: "spec.template.spec.rollout.windows[0].timeZone: is empty, so the window opens by UTC",
	} {
		var object map[string]any
		if err := yaml.Unmarshal([]byte("spec: "+spec), &object); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(Doubts(object), "; "); got != want {
			t.Errorf("%s: got %q, want %q", spec, got, want)
		}
	}
}
