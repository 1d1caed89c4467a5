package scenario

import (
	"strings"
	"testing"
)

func TestEveryScenarioHasANameAndADescription(t *testing.T) {
	seen := map[string]bool{}
	for _, s := range listed() {
		if s.Name == "" || seen[s.Name] || s.Play == nil || !strings.HasSuffix(s.Purpose, ".") {
			t.Errorf("scenario %q: %q", s.Name, s.Purpose)
		}
		seen[s.Name] = true
	}
	if _, err := Find("founding-bug", "nonsense"); err == nil || !strings.Contains(err.Error(), "scale-3-1-3") {
		t.Errorf("an unknown name must be answered with the known ones: %v", err)
	}
}
