package render

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/test/support/need"
)

// TestCloudInitSchema validates the documents with cloud-init. cloud-init does not validate templates, so the template
// header is removed, and the expressions count as text.
func TestCloudInitSchema(t *testing.T) {
	need.Time(t)
	program := need.Program(t, "cloud-init", "cloud-init")
	inputs := map[string]Input{"everything": everything(), "air-gapped": airGapped()}
	for _, c := range truthCases() {
		if c.in.Config.AgentConfig.Format == bootstrapv1.CloudConfig {
			inputs[c.name] = c.in
		}
	}
	for name, in := range inputs {
		t.Run(name, func(t *testing.T) {
			text := strings.TrimPrefix(string(mustBootstrap(t, in)), templateHeader)
			path := filepath.Join(t.TempDir(), "user-data")
			if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			output, err := exec.CommandContext(t.Context(), program, "schema", "--config-file", path).CombinedOutput()
			if err != nil || strings.Contains(strings.ToLower(string(output)), "deprecat") {
				t.Errorf("%v:\n%s", err, output)
			}
		})
	}
}
