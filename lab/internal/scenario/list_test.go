package scenario

import (
	"os"
	"strings"
	"testing"
)

func TestEveryScenarioHasANameAndOneSentence(t *testing.T) {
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

func TestTheManualNamesTheShortScenariosInOrder(t *testing.T) {
	var names []string
	for _, s := range All() {
		if s.Short {
			names = append(names, "`"+s.Name+"`")
		}
	}
	page, err := os.ReadFile("../../../docs/laboratory.md")
	if err != nil {
		t.Fatal(err)
	}
	if want := ": " + strings.Join(names, ", ") + "."; !strings.Contains(string(page), want) {
		t.Errorf("docs/laboratory.md lacks the list%s", want)
	}
}
