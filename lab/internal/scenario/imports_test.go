package scenario

import (
	"os/exec"
	"strings"
	"testing"
)

func TestOnlyTheListImportsCases(t *testing.T) {
	const format = `{{.ImportPath}} {{join .Imports " "}}`
	out, err := exec.Command("go", "list", "-f", format, "./cases/...", "./harness/...", "./soak").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "scenario/cases/") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for line := range strings.Lines(string(out)) {
		name, imports, _ := strings.Cut(line, " ")
		for imported := range strings.FieldsSeq(imports) {
			if strings.Contains(imported, "scenario/cases/") {
				t.Errorf("%s imports %s; move what both need to the harness", name, imported)
			}
		}
	}
}
