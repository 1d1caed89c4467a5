package scenario

import (
	"os"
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

func TestThePageOfScenariosIsCurrent(t *testing.T) {
	page, err := os.ReadFile("../../../docs/reference/scenarios.md")
	if err != nil || string(page) != Page() {
		t.Errorf("docs/reference/scenarios.md is not up-to-date (%v); run `make generate`", err)
	}
}

func TestThePageNamesWhatAScenarioNeeds(t *testing.T) {
	page := Page()
	for _, row := range []string{
		"| `install` | yes |  |",
		"| `haproxy` |  | the Debian packages `haproxy`, ",
		"| `kube-vip` |  | `--image ghcr.io/kube-vip/kube-vip=BINARY` |",
		"| `minor-replace` |  | `--rke2 DIR`; releases of two minor versions |",
	} {
		if !strings.Contains(page, row) {
			t.Errorf("no row begins with %s", row)
		}
	}
}
