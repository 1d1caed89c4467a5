package guest

import (
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// deviceMount is the file system of a machine with Config.OnDevice.
const deviceMount = sandbox.Tree(3)

// mountOnDevice is mountAll for a disk that can lose data. /var/log stays on the computer, so that the logs explain
// what a power loss has interrupted.
func mountOnDevice(config Config) error {
	dir := filepath.Join(config.Disk, "var", "log")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("prepare logs: %w", err)
	}
	logs, err := sandbox.CopyTree(dir, 0)
	if err != nil {
		return err
	}
	if err := deviceMount.Attach(config.Disk); err != nil {
		return err
	}
	if err := mountAll(config); err != nil {
		return err
	}
	return logs.Attach("/var/log")
}

// syncImage makes the user data durable, and the files that stand in for the machine's image.
func syncImage() error {
	root, err := os.Open("/")
	if err != nil {
		return fmt.Errorf("sync disk: %w", err)
	}
	defer func() { _ = root.Close() }()
	if err := unix.Syncfs(int(root.Fd())); err != nil {
		return fmt.Errorf("sync disk: %w", err)
	}
	return nil
}
