package machine

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

// keepLogs moves /var/log of a machine to the logs of the lab, because the cause of a failure is often on a host that is
// gone by then. The time tells the Machines of one host apart.
func (m *Manager) keepLogs(name string) error {
	kept := filepath.Join(m.runDir, "logs", "machines")
	if err := os.MkdirAll(kept, 0o755); err != nil {
		return err
	}
	until := time.Now().UTC().Format("-until-150405.000")
	err := os.Rename(filepath.Join(m.runDir, "machines", name, "var", "log"), filepath.Join(kept, name+until))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
