//go:build ui

package ui

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

// TestPage starts an API server for the tests in page.test.js.
func TestPage(t *testing.T) {
	g := NewWithT(t)
	log.SetLogger(logr.Discard())
	node, chromium := need.Program(t, "node", "nodejs"), need.Program(t, "chromium", "chromium")
	plugin, err := filepath.Abs(filepath.Join("..", "..", "bin", "kubectl-drover"))
	g.Expect(err).NotTo(HaveOccurred())
	config := apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}}).Config
	folder := t.TempDir()
	planes, err := json.Marshal(samples(time.Now()))
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(os.WriteFile(filepath.Join(folder, "samples.json"), planes, 0o600)).To(Succeed())
	settings, err := json.Marshal(map[string]string{
		"plugin": plugin, "chromium": chromium, "folder": folder,
		"server": config.Host, "ca": string(config.CAData), "cert": string(config.CertData), "key": string(config.KeyData),
	})
	g.Expect(err).NotTo(HaveOccurred())
	for _, args := range [][]string{{"seed.js"}, {"--test-reporter=spec", "page.test.js"}} {
		command := exec.CommandContext(t.Context(), node, args...)
		command.Env = append(os.Environ(), "DROVER_UI_TEST="+string(settings))
		command.Stdout, command.Stderr = t.Output(), t.Output()
		g.Expect(command.Run()).To(Succeed())
	}
}
